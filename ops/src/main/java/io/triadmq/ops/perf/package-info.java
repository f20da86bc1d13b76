/** Measures a running cluster for {@code triad perf}. */
@NullMarked
package io.triadmq.ops.perf;

import org.jspecify.annotations.NullMarked;
