/** The command that measures a running cluster. */
@NullMarked
package io.triadmq.ops.cli.perf;

import org.jspecify.annotations.NullMarked;
