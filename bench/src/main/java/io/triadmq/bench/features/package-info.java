/** Times each feature at two sizes, beside its peer or its floor. The subpackages hold the rows of {@code bench/features}. */
@NullMarked
package io.triadmq.bench.features;

import org.jspecify.annotations.NullMarked;
