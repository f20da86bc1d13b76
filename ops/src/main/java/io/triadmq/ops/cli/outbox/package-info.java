/** The commands for the outbox table. */
@NullMarked
package io.triadmq.ops.cli.outbox;

import org.jspecify.annotations.NullMarked;
