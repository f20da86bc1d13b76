/**
 * Deletes the outcome rows and deduplication marks that no message needs any more.
 *
 * <p>The clean-up runs every hour. It keeps the outcomes back to the producer group's oldest unresolved message, and
 * the marks back to the oldest message, retry or dead letter that the brokers hold for the consumer group, each plus
 * {@code retention}. It keeps a heartbeat a day longer than the outcomes, and the other rows of {@code triad_metadata}
 * for ever. The clean-up deletes nothing while a broker group does not answer. If a restored broker checks a
 * transaction whose row is deleted, the producer logs an error and leaves the message to an operator.
 *
 * <p>If a producer group has not cleaned up for as long as its {@code retention}, the other producers of the database
 * delete its rows by the same rules. They do so only with the same list of NameServers and the same namespace. The
 * marks of a retired consumer group go when its messages have expired, or when you delete the consumer group.
 */
@NullMarked
package io.triadmq.client.jdbc.internal.cleanup;

import org.jspecify.annotations.NullMarked;
