package io.triadmq.ops.cli.output;

import io.triadmq.protocol.explain.ConsumerWait;

/** Puts a consumer group's state and cause into the words that all commands share. */
public final class WaitText {
    private WaitText() {}

    /** For example "stopped in Orders (no-member): messages wait, and no member subscribes to the topic". The text is not escaped. */
    public static String of(ConsumerWait wait) {
        return wait.state() + " in " + wait.topic() + " (" + wait.cause() + "): " + wait.detail();
    }
}
