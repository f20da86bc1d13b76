/**
 * Runs clusters of real processes with fault injection for network, disks and clocks, and cleans up after them.
 *
 * <p>Each disk is an ext4 file system in a sparse file, which the kernel shuts down, freezes, fills or slows. A Java
 * agent hangs the state disk by blocking {@code StateStore.write} while a file of the harness exists; reads still work.
 * A control group starves a broker of CPU, and libfaketime moves its wall clock. The harness reaches the nodes at
 * control addresses that no fault cuts. {@code NemesisIT} injects every fault into a real cluster.
 *
 * <p>A slow disk limits the writes that the kernel charges to the broker's control group. Version 1 of control groups
 * does not charge background writeback. Version 2 charges a file that was written before the fault only after a delay.
 * A power cut keeps whatever the kernel had already written out, as a real one does.
 */
@NullMarked
package io.triadmq.chaos.cluster;

import org.jspecify.annotations.NullMarked;
