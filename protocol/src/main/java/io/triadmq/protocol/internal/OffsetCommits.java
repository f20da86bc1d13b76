package io.triadmq.protocol.internal;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of UPDATE_CONSUMER_OFFSETS. */
public record OffsetCommits(List<Commit> commits) implements Body {
    public static final int MAX_COMMITS = 256;

    /** In the response to UPDATE_CONSUMER_OFFSET: {@code true} if the leader takes batches. */
    public static final String SUPPORTED_FIELD = "offsetBatches";

    /** In the response to a batch: the response code of each commit, separated by commas. */
    public static final String CODES_FIELD = "codes";

    public OffsetCommits {
        commits = commits == null ? List.of() : List.copyOf(commits);
    }

    /**
     * A consumer's progress in one queue. {@link OffsetField} describes the values.
     *
     * @param lockEpoch 0 if the queue is not locked
     * @param finished the encoded finished offsets in Base64; null if there are none
     */
    public record Commit(
            String topic,
            int queueId,
            long offset,
            long lockEpoch,
            long lastReset,
            @Nullable String queueEpoch,
            @Nullable String finished) {

        /** Returns the request that makes this commit alone. */
        public Command toRequest(String consumerGroup) {
            Command request = Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                    .with("topic", topic)
                    .with("queueId", queueId)
                    .with("consumerGroup", consumerGroup)
                    .with("commitOffset", offset)
                    .with(OffsetField.LAST_RESET, lastReset)
                    .with(OffsetField.LOCK_EPOCH, lockEpoch == 0 ? null : Long.toString(lockEpoch))
                    .with(OffsetField.QUEUE_EPOCH, queueEpoch);
            return finished == null
                    ? request
                    : request.with(TakeoverField.WITH_FINISHED, "true")
                            .withBody(Base64.getDecoder().decode(finished));
        }
    }
}
