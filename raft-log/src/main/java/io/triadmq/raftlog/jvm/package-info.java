/** Checks that the JVM offers what the log's libraries need. Not part of the public API. */
@NullMarked
package io.triadmq.raftlog.jvm;

import org.jspecify.annotations.NullMarked;
