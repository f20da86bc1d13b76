/** The entries of the merged catalog of feature level 4, which stored logs hold. */
@NullMarked
package io.triadmq.broker.oldformat.format;

import org.jspecify.annotations.NullMarked;
