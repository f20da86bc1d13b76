package io.triadmq.ops.copy;

/**
 * The queue that the original of a copy was in.
 *
 * @param topic the topic of the copy
 * @param broker the broker group; empty if a file does not name it
 */
public record SourceQueue(String topic, String broker, int id) {}
