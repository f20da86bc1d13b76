package io.triadmq.client.consume.dedup;

import java.util.List;

/**
 * A store that can run the effects of several keys in one transaction. {@link OnceListener#batched()} needs such a
 * store.
 *
 * <p>An <i>effect</i> is the application's work for one message. <i>Marking</i> the message's key records that the
 * effect has run, so that a redelivery skips it.
 *
 * @param <T> the handle by which an effect joins the store's transaction
 */
public interface BatchDedupStore<T> extends DedupStore<T> {
    /**
     * Marks the keys, runs the effects and commits, all in one transaction.
     *
     * @throws Exception from the effects or the store. The transaction is then rolled back as a whole, or its outcome is unknown
     */
    void runBatch(List<String> keys, Effects<? super T> effects) throws Exception;

    /** As {@link #runBatch}, and treats the keys as {@link #runOnce(DedupKey, Effect)} does. */
    default void runBatchOf(List<DedupKey> keys, Effects<? super T> effects) throws Exception {
        runBatch(keys.stream().map(DedupKey::id).toList(), (marks, transaction) -> {
            for (int index = 0; index < keys.size(); index++) {
                if (!marks.isNew(index)) {
                    ReusedIdLog.skippedBy(this, keys.get(index));
                }
            }
            effects.run(marks, transaction);
        });
    }

    /** The work of one transaction. */
    @FunctionalInterface
    interface Effects<T> {
        /** Runs the effect of each key that {@link MarkBatch#isNew is new}, or gives the last keys up by {@link MarkBatch#keepFirst}. */
        void run(MarkBatch marks, T transaction) throws Exception;
    }
}
