package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.model.FeatureLevel;
import java.util.Arrays;
import java.util.List;

/** Encodes entry payloads as the sequencer does, for tests in other packages. */
public final class Payloads {
    /** The byte offset of the first command in a payload with at most 127 commands. */
    public static final int COMMANDS_AT = EntryFormat.PREFIX_BYTES + 1;

    private Payloads() {}

    /** Encodes send requests, followed by optional commands. */
    public static byte[] batch(long logTime, List<SendRequest> requests, GroupCommand... commands) {
        return batch(() -> FeatureLevel.FIRST, logTime, requests, commands);
    }

    public static byte[] batch(FeatureLevel level, long logTime, List<SendRequest> requests, GroupCommand... commands) {
        MessageBatchEncoder encoder = new MessageBatchEncoder(level);
        requests.forEach(encoder::add);
        return encoder.encode(requests, encoded(commands), logTime);
    }

    /**
     * Converts a batch of one delayed message to the older format, in which the leader did not record whether the
     * message is due.
     */
    public static byte[] ofEarlierVersion(byte[] batch) {
        byte[] earlier = batch.clone();
        earlier[MessageBatchEncoder.HEADS_AT] &= ~(MessageBatchEncoder.WAITS | MessageBatchEncoder.DUE);
        return earlier;
    }

    public static byte[] commands(long logTime, GroupCommand... commands) {
        return CommandCodec.payload(encoded(commands), logTime);
    }

    private static List<byte[]> encoded(GroupCommand... commands) {
        CommandCodec codec = new CommandCodec();
        return Arrays.stream(commands).map(codec::encode).toList();
    }
}
