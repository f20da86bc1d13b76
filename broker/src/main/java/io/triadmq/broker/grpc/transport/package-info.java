/**
 * The gRPC sockets: the listening port with TLS and plain connections, and the connections to other nodes.
 *
 * <h2>TLS and plain on one port</h2>
 *
 * <p>The port uses the remoting port's {@code TlsAcceptor} and certificates, with ALPN added. gRPC gets a connection
 * after the client's first decrypted byte. Connections to other nodes use the node's {@code tls.client.*} settings.
 * Both directions need gRPC's internal negotiator interface, so check {@code ServerNegotiator} and
 * {@code ClientNegotiator} when you upgrade gRPC.
 */
@NullMarked
package io.triadmq.broker.grpc.transport;

import org.jspecify.annotations.NullMarked;
