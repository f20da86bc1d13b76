/**
 * Keeps the outbox rows of a producer group from reaching the wrong cluster.
 *
 * <p>A <i>binding</i> records in the database which cluster gets the rows. An <i>instance</i> is one producer in outbox mode. The
 * brokers of a <i>development cluster</i> run in development mode, and every other cluster is a <i>regular cluster</i>.
 */
@NullMarked
package io.triadmq.client.jdbc.internal.binding;

import org.jspecify.annotations.NullMarked;
