/** Sends stored messages again: the one sender behind {@code triad topic copy} and {@code triad message import}. */
@NullMarked
package io.triadmq.ops.copy;

import org.jspecify.annotations.NullMarked;
