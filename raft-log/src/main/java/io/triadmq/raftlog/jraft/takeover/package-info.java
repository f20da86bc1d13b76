/**
 * The records and the file with which a node takes part in a site takeover. The package {@code io.triadmq.ops.site}
 * describes the steps and the proof.
 */
@NullMarked
package io.triadmq.raftlog.jraft.takeover;

import org.jspecify.annotations.NullMarked;
