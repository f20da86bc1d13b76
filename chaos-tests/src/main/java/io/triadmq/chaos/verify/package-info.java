/**
 * Runs the harness against a cluster that a user operates.
 *
 * <p>It uses the same workloads, checkers and report as a local run, and replaces the stages that need the nodes'
 * processes or files. It leaves out {@code short-waits} and {@code follower-slows-nobody}, whose limits assume default
 * timeouts.
 */
@NullMarked
package io.triadmq.chaos.verify;

import org.jspecify.annotations.NullMarked;
