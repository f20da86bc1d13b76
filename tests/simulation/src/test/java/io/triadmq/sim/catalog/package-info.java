/** Scripted tests of the catalog, growing topics, drains and the trash, in virtual time. */
@NullMarked
package io.triadmq.sim.catalog;

import org.jspecify.annotations.NullMarked;
