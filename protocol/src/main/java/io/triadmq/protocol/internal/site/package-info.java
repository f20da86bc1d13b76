/**
 * The requests between {@code triad site} and the nodes. The package {@code io.triadmq.ops.site} describes the steps.
 */
@NullMarked
package io.triadmq.protocol.internal.site;

import org.jspecify.annotations.NullMarked;
