package io.triadmq.ops.cli.store;

import io.triadmq.broker.store.inspection.CheckedRow;
import io.triadmq.broker.store.inspection.StoreInspection;
import io.triadmq.broker.store.inspection.StorePart;
import io.triadmq.broker.store.kv.StoreException;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.WaitProgress;
import io.triadmq.raftlog.jvm.UnsafeAccess;
import io.triadmq.raftlog.segment.DamageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Checks a store without starting its node.
 *
 * <p>The command checks every log entry, every index row, and that the two agree. It takes the node's configuration
 * file or its {@code storePathRootDir}. With a topic and a queue, it prints that queue's index.
 */
@Command(
        name = "verify",
        description = {
            "Check a stopped node's log and indexes.",
            "The command reads every log entry, and every index entry with its message. It changes nothing.",
            "With --topic and --queue it shows that queue's index instead, and checks the rows that it shows.",
            "Exit code 0 when the store is intact; 1 when it is corrupt or cannot be checked, for"
                    + " example while the node runs; 2 on wrong usage."
        },
        footer = "triad store verify -c broker.conf",
        mixinStandardHelpOptions = true)
final class StoreVerifyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @ArgGroup(multiplicity = "1")
    private StorePlace place = new StorePlace();

    @ArgGroup(exclusive = false)
    private @Nullable Queue queue;

    @Option(
            names = "--from",
            paramLabel = "OFFSET",
            defaultValue = "0",
            description = "First offset to show. Default: the oldest.")
    private long from;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "100",
            description = "Rows to show at most. Default: ${DEFAULT-VALUE}.")
    private int count;

    @Mixin
    private OutputOption output;

    /** Selects one queue. The two options must be given together. */
    static final class Queue {
        @Option(
                names = {"-t", "--topic"},
                paramLabel = "TOPIC",
                required = true,
                description = "Topic of the queue to show.")
        private String topic = "";

        @Option(names = "--queue", paramLabel = "N", required = true, description = "Id of the queue to show.")
        private int number;
    }

    @Override
    public Integer call() {
        if (from < 0 || count < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--from must be 0 or more, and --count 1 or more");
        }
        UnsafeAccess.require();
        try (StoreInspection store =
                StoreInspection.open(place.store().logDirectory(), place.store().stateDirectory())) {
            int damaged = queue == null ? checkAll(store) : show(store, queue);
            if (damaged > 0) {
                throw new CommandFailure(damaged + (queue == null ? " parts" : " rows")
                        + " of the store are corrupt. A running node repairs corrupt log entries from the other"
                        + " members of its broker group");
            }
        } catch (DamageException e) {
            throw new CommandFailure("a node cannot start with this log: " + e.getMessage()
                    + ". If the broker group has other members, move the store away and start the node: it"
                    + " copies the leader's data. Otherwise keep the corrupt store elsewhere and restore a"
                    + " backup");
        } catch (IOException | StoreException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
        return ExitCode.OK;
    }

    private int checkAll(StoreInspection store) throws IOException {
        List<StorePart> parts = new ArrayList<>();
        try (WaitProgress unused = WaitProgress.start(command, "checking the store")) {
            parts.addAll(store.checkLog());
            parts.addAll(store.checkIndex());
        }
        Listing listing = new Listing("part", "name", "queue", "begin", "end", "intact", "problem");
        for (StorePart part : parts) {
            listing.row(
                    part.kind().toString(),
                    part.name(),
                    part.queue(),
                    part.begin(),
                    part.end(),
                    part.intact(),
                    part.problem());
        }
        output.show(listing);
        return (int) parts.stream().filter(part -> part.problem() != null).count();
    }

    private int show(StoreInspection store, Queue shown) throws IOException {
        List<CheckedRow> rows;
        try {
            rows = store.rows(shown.topic, shown.number, from, count);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
        Listing listing = new Listing("offset", "position", "size", "tagHash", "stored", "message");
        for (CheckedRow checked : rows) {
            IndexRow row = checked.row();
            listing.row(
                    row.queueOffset(),
                    row.position(),
                    row.size(),
                    row.tagHash(),
                    Moments.text(row.storeTime()),
                    checked.deleted() ? "deleted" : checked.problem() == null ? "intact" : checked.problem());
        }
        output.show(listing);
        if (rows.size() == count) {
            output.note("continue with --from " + (rows.get(count - 1).row().queueOffset() + 1));
        }
        return (int) rows.stream().filter(row -> row.problem() != null).count();
    }
}
