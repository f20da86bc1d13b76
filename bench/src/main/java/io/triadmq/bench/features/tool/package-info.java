/** The rows of the {@code triad} command and of the console. */
@NullMarked
package io.triadmq.bench.features.tool;

import org.jspecify.annotations.NullMarked;
