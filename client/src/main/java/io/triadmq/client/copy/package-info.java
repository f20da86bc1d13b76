/** Encodes stored messages for another send. TriadMQ's tools use it; it is not offered to applications. */
@NullMarked
package io.triadmq.client.copy;

import org.jspecify.annotations.NullMarked;
