package io.triadmq.spring.internal;

/**
 * Says where the application's producers keep their rows in each database.
 *
 * @param prefix the start of each table's name, which may include an SQL schema
 * @param group the producer group with its namespace, as in the outbox table
 * @param outbox whether the producers are in outbox mode
 */
public record ProducerTables(String prefix, String group, boolean outbox) {}
