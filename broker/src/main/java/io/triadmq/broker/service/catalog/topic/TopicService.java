package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates, stores and deletes topics. Runs on the leader and never blocks. Each method calls its callback exactly once, either
 * directly or on an internal thread. Thread-safe.
 */
public final class TopicService {
    private static final Logger LOG = LoggerFactory.getLogger(TopicService.class);

    private final GroupTable groups;
    private final Supplier<@Nullable DelayLevels> delayLevels;
    private final TopicMaker maker;
    private final CommandProposer proposer;
    private final RouteAnnouncer announcer;
    private final BrokerConfig config;
    private final BrokerGroupLimits limits;
    private final QueueShrinkWarning cut;
    private final QueueStarts starts;

    public TopicService(
            TopicTable topicTable,
            GroupTable groups,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Supplier<@Nullable DelayLevels> delayLevels,
            TopicMaker maker,
            CommandProposer proposer,
            RouteAnnouncer announcer,
            BrokerConfig config,
            BrokerGroupLimits limits) {
        this.groups = groups;
        this.delayLevels = delayLevels;
        this.maker = maker;
        this.proposer = proposer;
        this.announcer = announcer;
        this.config = config;
        this.limits = limits;
        this.cut = new QueueShrinkWarning(index, LOG::warn);

        this.starts = new QueueStarts(topicTable, index, offsets, maker, proposer);
    }

    public @Nullable TopicSettings find(String name) {
        return maker.find(name);
    }

    /**
     * A topic's settings after a requested change.
     *
     * @throws RefusedException if the change is invalid
     */
    public TopicSettings changed(@Nullable TopicSettings before, TopicConfig change) {
        TopicSettings wanted = TopicValidator.changed(before, change);
        limits.check(wanted);
        TopicValidator.checkNotReserved(wanted.name());
        return wanted;
    }

    /** @throws RefusedException if this broker group's own settings do not allow the topic's attributes */
    public void checkAttributes(TopicSettings wanted) {
        limits.check(wanted);
    }

    /** The commands for a change that the cluster has decided. Only these consumer groups start at the first message of a new topic. */
    public List<GroupCommand> putting(TopicSettings wanted, List<String> awaitedBy) {
        cut.warnIfMessagesAreHidden(find(wanted.name()), wanted);
        List<GroupCommand> commands = new ArrayList<>(starts.commandsBefore(List.of(wanted)));
        commands.add(TopicMaker.puttingFor(wanted, /* onlyIfAbsent= */ false, awaitedBy));
        return commands;
    }

    /**
     * Stores settings that were derived from valid ones to move sharding keys between queues. They are not validated,
     * because they may have no write queue.
     */
    public void putForLayout(TopicSettings topic, List<String> awaitedBy, Consumer<Outcome<?>> done) {
        store(List.of(topic), awaitedBy, done);
    }

    /** As {@link #changed} for several topics. */
    List<TopicSettings> changedAll(List<TopicConfig> changes) {
        List<TopicSettings> wanted = changes.stream()
                .map(change -> changed(find(change.topicName()), change))
                .toList();
        return wanted;
    }

    /** Stores validated settings. Reports the outcome after the NameServers know the change. */
    void putValidated(List<TopicSettings> wanted, List<String> awaitedBy, Consumer<Outcome<?>> done) {
        wanted.forEach(topic -> cut.warnIfMessagesAreHidden(find(topic.name()), topic));
        store(wanted, awaitedBy, done);
    }

    private void store(List<TopicSettings> wanted, List<String> awaitedBy, Consumer<Outcome<?>> done) {
        List<MetadataCommand.PutTopic> commands = wanted.stream()
                .map(topic -> maker.putting(topic, /* onlyIfAbsent= */ false, awaitedBy))
                .toList();
        starts.saveThen(
                wanted,
                done,
                () -> proposer.proposeAll(
                        commands, outcome -> announcer.before(done).accept(outcome)));
    }

    /** Deletes a topic, unless it is a system topic or a default topic. */
    public void delete(String name, Consumer<Outcome<?>> done) {
        if (SystemTopic.isSystem(name)
                || defaultTopics().stream().anyMatch(topic -> topic.name().equals(name))) {
            done.accept(
                    Outcome.refused(Cause.INVALID_REQUEST, "The topic[" + name + "] is conflict with system topic."));
        } else {
            proposer.propose(new MetadataCommand.DeleteTopic(name), done);
        }
    }

    /**
     * Proposes the default topics, the tools' consumer groups and the delay levels where they are missing. A new leader calls it.
     *
     * @return true when all of them exist; otherwise call it again
     */
    public boolean createDefaults() {
        return createDefaults(/* named= */ true);
    }

    /** @param named false leaves out the topics that are named after the cluster, because this node's name for it may be wrong */
    public boolean createDefaults(boolean named) {
        List<TopicSettings> topics = defaultTopics();
        String cluster = config.identity().cluster();
        List<String> ofCluster = List.of(cluster, cluster + SystemTopic.REPLY_SUFFIX);
        topics.stream()
                .filter(topic -> named || !ofCluster.contains(topic.name()))
                .forEach(maker::createIfAbsent);
        List<String> missingGroups = SystemTopic.TOOL_GROUPS.stream()
                .filter(group -> groups.get(group) == null)
                .toList();
        missingGroups.forEach(group -> proposer.propose(
                new MetadataCommand.PutGroup(GroupSettings.defaults(group), /* onlyIfAbsent= */ true), outcome -> {}));
        if (delayLevels.get() == null) {
            proposer.propose(
                    new DelayCommand.PutDelayLevels(config.delayLevels().format(), /* onlyIfAbsent= */ true),
                    outcome -> {});
        }
        return delayLevels.get() != null
                && missingGroups.isEmpty()
                && topics.stream().allMatch(topic -> find(topic.name()) != null);
    }

    private List<TopicSettings> defaultTopics() {
        return DefaultTopics.of(config.identity(), config.topics());
    }
}
