/**
 * Commits and rolls back half messages, and answers the brokers' transaction checks.
 *
 * <h2>Batches</h2>
 *
 * <p>TriadMQ's client puts the half messages that wait for one queue into one SEND_HALF_MESSAGES, and the resolutions
 * that wait for one broker group into one END_TRANSACTIONS. The client starts with single requests, until a response
 * says that the broker group takes batches. The messages of a database transaction always use SEND_HALF_MESSAGES, so
 * RocketMQ's broker refuses them instead of ignoring their marks.
 *
 * <p>A producer has 2 requests with resolutions in flight per broker group. A {@code JdbcProducer} counts an answered
 * request for 10 ms more, unless it was full. Under load its commits thus share requests, log entries and pulls, and
 * are delivered up to 10 ms later.
 */
@NullMarked
package io.triadmq.client.produce.internal.transaction;

import org.jspecify.annotations.NullMarked;
