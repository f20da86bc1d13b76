package io.triadmq.client.consume.dedup;

/**
 * Remembers which messages have had their effect, by a key of the message that stays the same whenever it is delivered.
 *
 * <p>An <i>effect</i> is the application's work for one message. The store's record that it has run is the key's
 * <i>mark</i>.
 *
 * <p>Every implementation guarantees:
 *
 * <ul>
 *   <li>While a key is marked, {@link #runOnce} does not run an effect for it.
 *   <li>When the effect throws, the key is not marked: the message may be retried.
 *   <li>Two effects of one key never run at the same time with the same store; the second caller waits or gets {@link
 *       EffectUnderWayException}.
 * </ul>
 *
 * <p>Whether the effect happens <em>exactly</em> once depends on where the mark is: only when mark and effect become
 * visible in one transaction ({@link JdbcDedupStore}) can no crash come between them. A store outside that transaction
 * ({@link MemoryDedupStore}, or one in another system) narrows the window in which a crash repeats the effect, and does
 * not close it.
 *
 * <p>Implementations must be thread-safe: listeners run on several threads.
 *
 * @param <T> the handle by which an effect joins the store's transaction
 */
public interface DedupStore<T> {
    /**
     * Runs the effect and marks the key, unless the key is already marked.
     *
     * @return whether the effect ran; false if an earlier one had succeeded
     * @throws EffectUnderWayException when another caller is running an effect for this key; retry later
     * @throws Exception from the effect or the store. Nothing is marked then, except that the outcome in an external store
     *     may be unknown
     */
    boolean runOnce(String key, Effect<? super T> effect) throws Exception;

    /**
     * As {@link #runOnce(String, Effect)}, for a message whose sender may reuse ids. The stores of this library run the
     * effect once for each content of an id. The default implementation goes by the id alone, and logs each skipped
     * message that has a content.
     */
    default boolean runOnce(DedupKey key, Effect<? super T> effect) throws Exception {
        boolean ran = runOnce(key.id(), effect);
        if (!ran) {
            ReusedIdLog.skippedBy(this, key);
        }
        return ran;
    }

    /** The work that must happen once. */
    @FunctionalInterface
    interface Effect<T> {
        /**
         * Does the work. An exception leaves the key unmarked.
         *
         * @param transaction for the changes that must commit together with the mark; the effect must not commit it
         */
        void run(T transaction) throws Exception;
    }
}
