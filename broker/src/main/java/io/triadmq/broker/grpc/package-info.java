/**
 * The front end for RocketMQ 5's gRPC SDKs. It calls the same services as the remoting front end.
 *
 * <p>This front end calls the same services as {@code broker.remoting}. {@code GrpcLayer} assembles the front end. A
 * node without a {@code grpcPort} loads no gRPC class and starts no gRPC thread.
 *
 * <p>The comments of the subpackages describe the parts: {@code route} answers route queries, {@code forward} passes
 * calls to the leader, {@code session} tracks clients, {@code send} and {@code consume} handle messages, and
 * {@code server} has the limits.
 *
 * <h2>A call</h2>
 *
 * <p>Handlers start on an event loop and never block. A handler returns a service's {@code Outcome}, and the server
 * puts the status into a normal response. The connection's event loop writes the answer, so all messages of a receive
 * leave with one flush. The front end has one event loop for every 2 cores, up to 16.
 *
 * <p>{@code Statuses} maps outcomes to codes. To add a call, declare an {@code Rpc} and add it to the {@code CallTable}
 * with the rights that it needs. The server authenticates every call in the table. {@code GrpcAccessIT} calls each
 * method of the service without credentials.
 *
 * <h2>Differences between SDKs</h2>
 *
 * <p>{@code SdkProfile} is the table of all differences: one row for each SDK, with its {@code SdkTrait}s. Handlers ask
 * for a trait, never for a language. {@code GrpcSdkFormsIT} makes the SDKs' calls with generated stubs.
 *
 * <h2>Namespaces</h2>
 *
 * <p>The client's node rewrites every {@code Resource} of a request before it checks rights, and those of the answer
 * back ({@code Namespaces}). Handlers, sessions and forwarded calls have only stored names. A switch ends the Telemetry
 * streams, so that clients register again.
 *
 * <p>{@code separateGrpcNamespaces} is a setting of the cluster. An operator's value beats the default, which the
 * oldest broker group decides ({@code NamespaceDefaults}).
 */
@NullMarked
package io.triadmq.broker.grpc;

import org.jspecify.annotations.NullMarked;
