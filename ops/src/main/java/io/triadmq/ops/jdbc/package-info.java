/** Connects commands to the user's database, and keeps its password out of their output. */
@NullMarked
package io.triadmq.ops.jdbc;

import org.jspecify.annotations.NullMarked;
