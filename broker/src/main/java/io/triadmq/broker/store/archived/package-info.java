/** Knows which segments of the log are in the archive, and presents them and the local segments as one log. */
@NullMarked
package io.triadmq.broker.store.archived;

import org.jspecify.annotations.NullMarked;
