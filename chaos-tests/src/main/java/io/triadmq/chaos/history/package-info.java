/**
 * Writes and reads histories: the operations of clients and their outcomes, in Jepsen's format.
 *
 * <p>A send that the broker refused is {@code :fail}, which means certainly not stored. Any doubt makes it {@code
 * :info}. {@code WellFormed} checks in every run that the histories have Jepsen's form. Each nemesis action has two
 * lines, as Jepsen's plots expect; the harness's own checkers skip the second one (the echo). {@code log} and {@code
 * transactions} match Jepsen's log checker, with a rollback as {@code :fail}. The queue workloads match {@code
 * total-queue}, and {@code offsets} linearizability.
 */
@NullMarked
package io.triadmq.chaos.history;

import org.jspecify.annotations.NullMarked;
