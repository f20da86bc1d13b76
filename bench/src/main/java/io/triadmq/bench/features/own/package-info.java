/** The rows of TriadMQ's Java client. */
@NullMarked
package io.triadmq.bench.features.own;

import org.jspecify.annotations.NullMarked;
