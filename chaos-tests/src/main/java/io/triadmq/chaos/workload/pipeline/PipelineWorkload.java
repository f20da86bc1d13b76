package io.triadmq.chaos.workload.pipeline;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Panel;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.form.WellFormed;
import io.triadmq.chaos.checker.pipeline.AckedIsApplied;
import io.triadmq.chaos.checker.pipeline.CommitOrderKept;
import io.triadmq.chaos.checker.pipeline.CommitsNeedNoBroker;
import io.triadmq.chaos.checker.pipeline.OnlyCommitsArrive;
import io.triadmq.chaos.checker.pipeline.PipelineFacts;
import io.triadmq.chaos.checker.pipeline.RelayGoesOn;
import io.triadmq.chaos.checker.pipeline.StoredAndAppliedOnce;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.ops.jdbc.JdbcUrl;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows messages from a database transaction to a {@code once} consumer. It always uses TriadMQ's client. */
public final class PipelineWorkload implements Workload {
    public static final String DEFAULT_MODE = "pipeline";
    public static final String OUTBOX_MODE = "pipeline-outbox";

    private final boolean outbox;

    /** Null for H2 in memory. */
    private final @Nullable JdbcUrl database;

    private PipelineWorkload(boolean outbox, @Nullable JdbcUrl database) {
        this.outbox = outbox;
        this.database = database;
    }

    public static PipelineWorkload inDefaultMode() {
        return new PipelineWorkload(/* outbox= */ false, null);
    }

    public static PipelineWorkload inOutboxMode() {
        return new PipelineWorkload(/* outbox= */ true, null);
    }

    /** Returns a copy that runs on this database. */
    public PipelineWorkload on(JdbcUrl url) {
        return new PipelineWorkload(outbox, url);
    }

    /** Creates and drops the workload's tables, so that a wrong URL or a missing right shows before a cluster starts. */
    public static void requireUsable(JdbcUrl url) throws SQLException {
        PipelineTables tables = PipelineTables.withRandomPrefix(url);
        try {
            tables.create();
        } finally {
            tables.drop();
        }
    }

    @Override
    public String name() {
        return outbox ? OUTBOX_MODE : DEFAULT_MODE;
    }

    @Override
    public String description() {
        return "database transactions of JdbcProducer in " + (outbox ? "outbox mode" : "its default mode")
                + ", whose messages a once consumer applies";
    }

    @Override
    public Panel panel(LoadSpec spec) {
        PipelineFacts facts = new PipelineFacts();
        FaultWindows faults = new FaultWindows();
        List<Checker> checkers = new ArrayList<>(List.of(
                new WellFormed(),
                new AckedIsApplied(facts),
                new OnlyCommitsArrive(facts),
                new StoredAndAppliedOnce(facts),
                new CommitOrderKept(facts)));
        if (outbox) {
            checkers.add(new CommitsNeedNoBroker(faults, spec.longestGap()));
            checkers.add(new RelayGoesOn(faults, spec.longestGap()));
        }
        return new Panel(List.of(facts, faults), checkers);
    }

    @Override
    public Load start(Target target, LoadSpec spec, HistoryWriter history) throws Exception {
        JdbcUrl url = database;
        MemoryDatabase own = null;
        if (url == null) {
            own = new MemoryDatabase(target.clientProcesses());
            url = own.url();
        }
        var config = new PipelineInstance.Config(
                target.nameServers(), target.deployment().topic(name()), outbox, PipelineTables.withRandomPrefix(url));
        PipelineLoad load = new PipelineLoad(target, spec, history, config, own);
        // The open connection keeps a user's database in memory alive until the instances have connected.
        try (Connection unused = url.getConnection()) {
            load.start();
            return load;
        } catch (Exception e) {
            load.close();
            throw e;
        }
    }
}
