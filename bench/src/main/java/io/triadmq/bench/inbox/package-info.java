/** Runs the consumers of {@code bench/inbox-consumers} against a backlog and PostgreSQL, for {@code bench/inbox}. */
@NullMarked
package io.triadmq.bench.inbox;

import org.jspecify.annotations.NullMarked;
