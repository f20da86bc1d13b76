package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.config.TopicPolicy;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.raftlog.AppendOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics in this broker group's own log. Concurrent requests for one topic wait for the same log entry.
 * Thread-safe.
 */
public final class TopicMaker {
    private static final Logger LOG = LoggerFactory.getLogger(TopicMaker.class);

    private final TopicTable topics;
    private final GroupTable groups;
    private final GroupDirectory consumers;
    private final Supplier<TopicPolicy> policy;
    private final Proposals proposals;

    /** The callbacks that wait for each topic's creation. Guarded by this. */
    private final Map<String, List<Consumer<AppendOutcome<CommandResult>>>> creating = new HashMap<>();

    public TopicMaker(
            TopicTable topics,
            GroupTable groups,
            GroupDirectory consumers,
            Supplier<TopicPolicy> policy,
            Proposals proposals) {
        this.topics = topics;
        this.groups = groups;
        this.consumers = consumers;
        this.policy = policy;
        this.proposals = proposals;
    }

    /**
     * Creates the topic unless it exists.
     *
     * @param done gets the outcome on an internal thread, with a {@link CommandResult.Topic} if the command was applied
     */
    public void create(TopicSettings wanted, Consumer<AppendOutcome<CommandResult>> done) {
        synchronized (this) {
            List<Consumer<AppendOutcome<CommandResult>>> waiting = creating.get(wanted.name());
            if (waiting != null) {
                waiting.add(done);
                return;
            }
            List<Consumer<AppendOutcome<CommandResult>>> first = new ArrayList<>();
            first.add(done);
            creating.put(wanted.name(), first);
        }
        proposals.propose(putting(wanted, /* onlyIfAbsent= */ true), outcome -> {
            List<Consumer<AppendOutcome<CommandResult>>> waiting;
            synchronized (this) {
                waiting = creating.remove(wanted.name());
            }
            if (waiting != null) {
                waiting.forEach(each -> runCallback(each, outcome));
            }
        });
    }

    /** Runs one callback. A callback that throws must not keep the other callbacks from running. */
    private static void runCallback(
            Consumer<AppendOutcome<CommandResult>> waiting, AppendOutcome<CommandResult> outcome) {
        try {
            waiting.accept(outcome);
        } catch (RuntimeException e) {
            LOG.error("a request that waited for a new topic failed", e);
        }
    }

    /** Creates the topic unless it exists. Does not wait for the result. */
    public void createIfAbsent(TopicSettings wanted) {
        if (topics.get(wanted.name()) == null) {
            create(wanted, outcome -> {});
        }
    }

    /**
     * Returns the command that creates or changes a topic. The command names the consumer groups that already subscribe
     * to the topic, so apply saves their start offsets with it. Otherwise a consumer that starts at the end would skip
     * the topic's first messages.
     */
    public MetadataCommand.PutTopic putting(TopicSettings wanted, boolean onlyIfAbsent) {
        return putting(wanted, onlyIfAbsent, List.of());
    }

    /** @param known further subscribed consumer groups, which have no consumer in this broker group */
    public MetadataCommand.PutTopic putting(TopicSettings wanted, boolean onlyIfAbsent, Collection<String> known) {
        Set<String> awaitedBy = new TreeSet<>(known);
        awaitedBy.addAll(consumers.groupsSharing(wanted.name()));
        return puttingFor(wanted, onlyIfAbsent, List.copyOf(awaitedBy));
    }

    /** As {@link #putting}, for a caller that has collected the consumer groups itself. */
    static MetadataCommand.PutTopic puttingFor(TopicSettings wanted, boolean onlyIfAbsent, List<String> awaitedBy) {
        // Clients read a retry topic from its start anyway, and a start offset would cost one row for each consumer
        // group.
        return new MetadataCommand.PutTopic(
                wanted, onlyIfAbsent, SystemTopic.isRetry(wanted.name()) ? List.of() : awaitedBy);
    }

    /** The consumer groups whose members share the topic's queues. */
    List<String> groupsSharing(String topic) {
        return consumers.groupsSharing(topic);
    }

    @Nullable
    public TopicSettings find(String name) {
        return topics.get(name);
    }

    /**
     * Returns the settings for a missing topic that a producer sends to.
     *
     * @param queues the most queues that the topic gets
     * @throws RefusedException if a send must not create the topic
     */
    public TopicSettings settingsForFirstSend(String topic, String templateName, int queues) {
        if (SystemTopic.isRetry(topic) || SystemTopic.isDeadLetter(topic)) {
            GroupSettings group = groups.get(topic.substring(topic.indexOf('%', 1) + 1));
            return retryTopic(topic, group == null || SystemTopic.isDeadLetter(topic) ? 1 : group.retryQueueNums());
        }
        TopicSettings template = topics.get(templateName);
        if (template == null && templateName.equals(SystemTopic.TEMPLATE)) {
            // A new broker group accepts requests before its first leader has stored the default topics.
            template = DefaultTopics.template(policy.get());
        }
        boolean allowed = policy.get().autoCreateTopics()
                && template != null
                && (template.perm() & TopicSettings.PERM_INHERIT) != 0;
        if (template == null || !allowed) {
            throw new RefusedException(
                    Cause.NO_SUCH_TOPIC,
                    "topic[" + topic + "] not exist, apply first please! Create it with: triad topic create "
                            + ShellWords.quote(topic));
        }
        int most = Math.max(1, Math.min(queues, template.writeQueues()));
        return settings(topic, most, template.perm() & ~TopicSettings.PERM_INHERIT);
    }

    /** Settings of a topic with as many queues to read as to write. */
    static TopicSettings settings(String name, int queues, int perm) {
        return new TopicSettings(0, name, queues, queues, perm, 0, /* order= */ false, Map.of());
    }

    /** Returns the settings of a consumer group's retry or dead-letter topic. */
    public static TopicSettings retryTopic(String name, int queues) {
        return settings(name, Math.max(1, queues), TopicSettings.PERM_READ | TopicSettings.PERM_WRITE);
    }
}
