package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/**
 * Creates, changes and deletes consumer groups. Runs on the leader and never blocks. Each method calls its callback exactly once,
 * either directly or on an internal thread. Thread-safe.
 */
public final class GroupSettingsService {
    /** The consumer groups of one change share log entries. Other changes of the catalog can run between two such changes. */
    private static final int GROUPS_PER_CHANGE = 100;

    private final GroupTable stored;
    private final CommandProposer proposer;
    private final Supplier<CompletableFuture<Void>> flushOffsets;

    /** @param flushOffsets completes when the buffered consumer offsets are in the log; never fails */
    public GroupSettingsService(
            GroupTable stored, CommandProposer proposer, Supplier<CompletableFuture<Void>> flushOffsets) {
        this.stored = stored;
        this.proposer = proposer;
        this.flushOffsets = flushOffsets;
    }

    /** Creates or replaces consumer groups. Validates all of them before it stores the first. */
    public void putAll(List<SubscriptionGroupConfig> groups, Consumer<Outcome<?>> done) {
        List<MetadataCommand.PutGroup> commands;
        try {
            commands = groups.stream()
                    .map(group -> new MetadataCommand.PutGroup(
                            GroupValidator.checked(stored.get(group.groupName()), group), /* onlyIfAbsent= */ false))
                    // A list may name a lane before its parent.
                    .sorted(Comparator.comparing(put -> !put.settings().laneOf().isEmpty()))
                    .toList();
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        proposer.proposeAll(
                commands.stream()
                        .<GroupCommand>map(put -> put)
                        .gather(Gatherers.windowFixed(GROUPS_PER_CHANGE))
                        .map(part -> part.size() == 1 ? part.getFirst() : new GroupCommand.Together(part))
                        .toList(),
                done);
    }

    /**
     * Deletes a consumer group. Flushes the buffered offsets first: if they were saved after the deletion, they would
     * belong to the next consumer group of that name.
     */
    public void delete(String group, boolean withOffsets, Consumer<Outcome<?>> done) {
        Collection<String> lanes = stored.lanes().lanesOf(group).values();
        if (!lanes.isEmpty()) {
            done.accept(GroupValidator.stillHasLanes(group, lanes).outcome());
            return;
        }
        var unused = flushOffsets
                .get()
                .thenRun(() -> proposer.propose(new MetadataCommand.DeleteGroup(group, withOffsets), done));
    }
}
