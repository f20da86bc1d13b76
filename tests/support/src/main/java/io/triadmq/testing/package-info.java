/** Waits, ports, a TCP relay and other tools, which the tests of all modules share. */
@NullMarked
package io.triadmq.testing;

import org.jspecify.annotations.NullMarked;
