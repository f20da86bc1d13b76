package io.triadmq.broker.store.model;

/**
 * Which topic of a name a RocketMQ broadcasting consumer reads, and which offsets it may still hold from an earlier one.
 *
 * @param lastStale the offset at which it first pulled from this topic, if it came from an earlier one; else 0
 * @param highestStale the highest such offset of all topics of the name. The consumer's file never goes back
 */
public record BroadcastPosition(int topicId, long lastStale, long highestStale) {}
