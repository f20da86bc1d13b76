/**
 * Buffers the messages of the assigned queues until the application polls.
 *
 * <p>A {@code PullConsumer} with subscriptions locks its queues, as an orderly consumer does. Only the application
 * knows how far it has got. So the client revokes a queue at the owner's next {@code poll}, after asking it to commit,
 * and the next owner continues exactly there.
 */
@NullMarked
package io.triadmq.client.consume.internal.polled;

import org.jspecify.annotations.NullMarked;
