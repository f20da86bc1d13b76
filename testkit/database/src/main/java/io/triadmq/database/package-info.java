/**
 * Real database servers for the tests and benchmarks of this project. MySQL's driver has the GPL, so only tests may
 * depend on it.
 */
@NullMarked
package io.triadmq.database;

import org.jspecify.annotations.NullMarked;
