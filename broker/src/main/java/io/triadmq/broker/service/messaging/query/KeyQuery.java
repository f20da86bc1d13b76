package io.triadmq.broker.service.messaging.query;

/**
 * A search for the newest messages with a key.
 *
 * @param topic empty for all topics
 * @param unique whether the key is the client's message id; else it is one of the application's keys
 * @param fromMillis earliest store time, inclusive
 * @param toMillis latest store time, inclusive
 * @param skip how many of the index's newest candidates earlier searches have read
 */
public record KeyQuery(
        String topic, String key, boolean unique, long fromMillis, long toMillis, int maxMessages, int skip) {}
