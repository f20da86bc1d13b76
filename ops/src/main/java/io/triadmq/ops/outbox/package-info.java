/** Runs the outbox's relay as a service, and inspects its table. */
@NullMarked
package io.triadmq.ops.outbox;

import org.jspecify.annotations.NullMarked;
