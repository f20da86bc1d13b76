/** Scripted tests of restores from an archive, in virtual time. */
@NullMarked
package io.triadmq.sim.archive;

import org.jspecify.annotations.NullMarked;
