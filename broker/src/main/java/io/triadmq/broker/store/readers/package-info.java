/** Stores which topic of a name RocketMQ's consumers have read, because their requests do not say it. */
@NullMarked
package io.triadmq.broker.store.readers;

import org.jspecify.annotations.NullMarked;
