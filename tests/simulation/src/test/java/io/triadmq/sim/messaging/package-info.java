/** Scripted tests of sends, transactions and consumer groups on one broker group, in virtual time. */
@NullMarked
package io.triadmq.sim.messaging;

import org.jspecify.annotations.NullMarked;
