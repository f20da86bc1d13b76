/** Stores which topic of a name each RocketMQ broadcasting consumer has read. */
@NullMarked
package io.triadmq.broker.store.broadcast;

import org.jspecify.annotations.NullMarked;
