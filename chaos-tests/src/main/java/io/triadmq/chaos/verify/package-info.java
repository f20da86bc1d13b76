/** Runs the harness against a cluster that a user operates. */
@NullMarked
package io.triadmq.chaos.verify;

import org.jspecify.annotations.NullMarked;
