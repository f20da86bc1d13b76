/** Scripted tests of the nodes' settings, in virtual time. */
@NullMarked
package io.triadmq.sim.config;

import org.jspecify.annotations.NullMarked;
