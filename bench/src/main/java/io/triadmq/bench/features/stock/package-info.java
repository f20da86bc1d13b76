/** The rows of RocketMQ's remoting client. They run in a class loader with that client's jars. */
@NullMarked
package io.triadmq.bench.features.stock;

import org.jspecify.annotations.NullMarked;
