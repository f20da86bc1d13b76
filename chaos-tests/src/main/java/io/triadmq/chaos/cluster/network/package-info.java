/**
 * Connects the nodes through links that a fault can cut or slow down.
 *
 * <p>Without root, the network is a TCP relay. Nodes listen on 127.77.1.x and advertise the relay's 127.77.0.x. Each
 * node resolves its peers through its own hosts file, and Linux tells the relay which process is calling. As root, each
 * node has a network namespace, and another holds a router between them. On a link that the relay has cut, a caller
 * still connects and then receives nothing. Packet loss in the relay is only the stall of a retransmission. Only the
 * relay can delay packets, so every third of several runs uses it. The relay limits the bandwidth of each connection.
 * The router limits each link, and drops the excess packets.
 */
@NullMarked
package io.triadmq.chaos.cluster.network;

import org.jspecify.annotations.NullMarked;
