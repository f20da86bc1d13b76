/** Measures the load from outside a run, and stores it with the run. */
@NullMarked
package io.triadmq.chaos.run.load;

import org.jspecify.annotations.NullMarked;
