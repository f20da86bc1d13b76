/** The rows of RocketMQ's gRPC SDK for Java. They run in a class loader with the SDK's jars. */
@NullMarked
package io.triadmq.bench.features.grpc;

import org.jspecify.annotations.NullMarked;
