package io.triadmq.chaos.nemesis.disk;

import io.triadmq.chaos.cluster.Together;
import io.triadmq.chaos.nemesis.base.FaultContext;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.base.FaultLog;
import io.triadmq.chaos.nemesis.base.Needs;
import io.triadmq.chaos.nemesis.base.Victims;
import java.util.Optional;

/**
 * Cuts the power of brokers: their processes die, and their unsynced writes are lost. Healing remounts the disks, which replays the
 * ext4 journal, and restarts the brokers. {@code power-all} simulates the failure of a whole site.
 *
 * <p>Each broker has an ext4 file system of its own. A power cut shuts that file system down without a flush. All nodes
 * share one kernel, so each broker reads its boot id from a file outside its store ({@code -Dtriad.bootIdFile}). The
 * harness writes a new id at each power cut, and not at {@code kill -9} or a disk error. Only a power cut of a majority
 * under {@code ASYNC_FLUSH} may lose messages. The broker group must always return without an operator.
 */
public final class CutPower extends LostWritesNemesis {

    public CutPower(Victims victims) {
        super("power-" + victims.word(), victims, FaultKind.POWER);
    }

    /**
     * Returns why this run must not cut the power of several brokers at once; empty if it may. Such a cut can lose the
     * last acknowledged messages (the log's tail), so it needs SYNC_FLUSH unless all workloads tolerate that loss.
     */
    @Override
    Optional<String> whyNotSeveral(FaultContext context) {
        return context.mayLoseTail() ? Optional.empty() : Needs.syncFlush(context);
    }

    @Override
    protected void inject(FaultContext context, FaultLog.Entry record) throws Exception {
        Together.each(targets(), node -> context.cluster().cutPower(node.name()));
    }

    @Override
    protected void undo(FaultContext context, FaultLog.Entry record) throws Exception {
        startFromDisk(context);
    }
}
