package io.triadmq.client.consume.dedup;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what a store does with messages whose sender may have reused an id. Thread-safe. */
final class ReusedIdLog {
    /** Logs under the name of the public class, by which applications configure their logging. */
    private static final Logger LOG = LoggerFactory.getLogger(OnceListener.class);

    private static final String ADVICE =
            "That is right for a redelivery. If the sender has reused the id, send the message again as a new object.";

    private final AtomicBoolean warnedOfOtherContent = new AtomicBoolean();
    private final AtomicBoolean warnedOfSkip = new AtomicBoolean();

    /** Warns of the first message that is applied although its id is marked. */
    void otherContent(DedupKey key) {
        if (!warnedOfOtherContent.getAndSet(true)) {
            LOG.warn(
                    "message {} has the id of an earlier message but another body, tag or key, so it is applied too."
                            + " RocketMQ's clients keep the id when an application sends one message object again."
                            + " If equal ids must mean the same message, use JdbcProducerBuilder.compareContent(false),"
                            + " triadmq.transaction.compare-content=false or OnceListener.by. This is logged only once.",
                    key.id());
        }
    }

    /** Logs each message that is skipped without a comparison, the first one as a warning. */
    void skippedByIdAlone(DedupKey key) {
        String text = "message {} is skipped, because its id was marked without a content to compare. " + ADVICE;
        if (warnedOfSkip.getAndSet(true)) {
            LOG.info(text, key.id());
        } else {
            LOG.warn(text, key.id());
        }
    }

    /** Logs a message that a store of the application has skipped, if the message's id may be reused. */
    static void skippedBy(DedupStore<?> store, DedupKey key) {
        if (key.content() != null) {
            LOG.info(
                    "message {} is skipped, because {} has marked its id and compares no content. " + ADVICE,
                    key.id(),
                    store.getClass().getName());
        }
    }
}
