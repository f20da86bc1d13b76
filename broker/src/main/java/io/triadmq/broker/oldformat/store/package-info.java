/** Applies the commands of the merged catalog of feature level 4. Begin at {@link LegacyApplier}. */
@NullMarked
package io.triadmq.broker.oldformat.store;

import org.jspecify.annotations.NullMarked;
