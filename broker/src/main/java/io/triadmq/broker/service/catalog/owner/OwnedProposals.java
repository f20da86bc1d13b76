package io.triadmq.broker.service.catalog.owner;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.replica.StateBudget;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.raftlog.AppendOutcome;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Turns a service's change of users, ACLs, quotas, POP modes or consumer groups into a change for the whole cluster.
 * All other commands go directly to this broker group's log.
 *
 * <p>That data belongs to the catalog, the cluster-wide metadata, which one broker group (the "owner") changes through
 * {@link CatalogWriter#decide}. Requests for such changes are refused until the catalog has an owner. Thread-safe; never blocks.
 */
public final class OwnedProposals implements Proposals {

    private final StateBudget log;
    private final Catalog catalog;
    private final GroupTable groups;
    private final Supplier<CatalogWriter> writer;
    private final boolean requested;

    /**
     * @param requested true if an operator asks for the changes; false if a broker makes them by itself. A new broker
     *     group starts as a cluster of its own, and discards that cluster when it finds one to join. An operator's
     *     change must not be lost that way, so it marks the cluster as "used"
     */
    public OwnedProposals(
            StateBudget log, Catalog catalog, GroupTable groups, Supplier<CatalogWriter> writer, boolean requested) {
        this.groups = groups;
        this.log = log;
        this.catalog = catalog;
        this.writer = writer;
        this.requested = requested;
    }

    @Override
    public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        log.send(request, done);
    }

    @Override
    public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
        List<GroupCommand> parts =
                command instanceof GroupCommand.Together together ? together.commands() : List.of(command);
        if (!catalog.hasOwner() || !parts.stream().allMatch(OwnedProposals::isShared)) {
            log.propose(command, done);
            return;
        }
        String refusal = parts.stream()
                .map(log::commandRefusal)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (refusal != null) {
            done.accept(new AppendOutcome.Refused<>(AppendOutcome.Reason.BUSY, refusal, null));
            return;
        }
        var unused = writer.get()
                .decide(draft -> parts.forEach(part -> add(part, draft)))
                .whenComplete((version, failure) -> done.accept(CatalogFailure.outcomeOf(failure)
                        .<AppendOutcome<CommandResult>>match(
                                stored -> new AppendOutcome.Applied<>(0, 0, new CommandResult.Done()),
                                refused ->
                                        new AppendOutcome.Applied<>(0, 0, new CommandResult.Rejected(refused.detail())),
                                notLeader -> new AppendOutcome.Refused<>(
                                        AppendOutcome.Reason.NOT_LEADER, "the leader has changed", null),
                                unknown -> new AppendOutcome.Unknown<>(0, unknown.detail()))));
    }

    private static boolean isShared(GroupCommand command) {
        return command instanceof MetadataCommand.PutGroup
                || (command instanceof MetadataCommand.PutSetting setting && CatalogRecord.Rule.isKey(setting.name()));
    }

    private void add(GroupCommand command, Draft draft) {
        if (requested) {
            draft.put(draft.cluster().markedUsed());
        }
        if (command instanceof MetadataCommand.PutGroup put) {
            LaneDecisions.putting(draft, groups, put.settings());
            CatalogRecord.ConsumerGroup before = draft.group(put.settings().name());
            draft.put(new CatalogRecord.ConsumerGroup(
                    put.settings(), draft.sequence(), List.of(), before == null ? 0 : before.restores()));
        } else if (command instanceof MetadataCommand.PutSetting setting
                && setting.text().isEmpty()) {
            draft.remove(setting.name());
        } else if (command instanceof MetadataCommand.PutSetting setting) {
            draft.put(writer.get().open(setting.name(), setting.text()));
        }
    }
}
