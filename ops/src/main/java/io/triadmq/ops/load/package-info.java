/** Workloads and meters of {@code triad perf} and the benchmarks. They run beside any client, so they use only the JDK and
 * HdrHistogram. */
@NullMarked
package io.triadmq.ops.load;

import org.jspecify.annotations.NullMarked;
