package io.triadmq.broker.service.upkeep.backlog;

import io.triadmq.broker.service.messaging.backlog.TopicBacklog;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.store.entry.MetadataCommand.PutSetting;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records since when a consumer group has not used a topic. It uses the topic while a member subscribes to it, while
 * its offsets move, and while an operator has paused it. The offsets reveal the consumers that send no heartbeat, and a
 * job whose run ended just before a failover.
 *
 * <p>The replicated setting {@code idle/GROUP/TOPIC} holds the log time and a checksum of the offsets. It exists only
 * while the topic is unused, so running consumers cause no log entry.
 *
 * <p>The leader's retention thread calls {@link #update}; any thread calls the other methods.
 */
public final class IdleTimes {
    private static final Logger LOG = LoggerFactory.getLogger(IdleTimes.class);

    private static final String PREFIX = "idle/";
    private static final int MAX_CHANGES_PER_UPDATE = 2_000;

    private final Settings settings;
    private final GroupTable groups;
    private final ConsumerOffsets offsets;
    private final GroupDirectory directory;
    private final CommandProposer proposer;
    private final LongSupplier logTime;

    /** The consumer groups whose members have changed since the last update. Guarded by this. */
    private Set<String> changed = new TreeSet<>();

    /** By setting: the checksums of the topics that were unused at the last update. */
    private Map<String, Long> unusedBefore = Map.of();

    public IdleTimes(
            Settings settings,
            GroupTable groups,
            ConsumerOffsets offsets,
            GroupDirectory directory,
            CommandProposer proposer,
            LongSupplier logTime) {
        this.settings = settings;
        this.groups = groups;
        this.offsets = offsets;
        this.directory = directory;
        this.proposer = proposer;
        this.logTime = logTime;
    }

    /** Call it when members come or go, so that a run between two updates counts. */
    public synchronized void membersChanged(String group) {
        changed.add(group);
    }

    private synchronized Set<String> takeChanged() {
        Set<String> taken = changed;
        changed = new TreeSet<>();
        return taken;
    }

    /** The log time since which the backlog's consumer group has not used its topic; empty if it does, or if that is unknown. */
    OptionalLong since(TopicBacklog backlog) {
        String row = settings.get(key(backlog));
        return row == null
                        || backlog.kind() == TopicBacklog.Kind.DEAD_LETTERS
                        || backlog.kind() == TopicBacklog.Kind.UNCLAIMED
                        || isInUse(backlog)
                        || !matches(row, backlog)
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(row.substring(0, row.indexOf(' '))));
    }

    /** Forgets what this node has seen, because it must not write the settings now. */
    void pause() {
        takeChanged();
        unusedBefore = Map.of();
    }

    /** Writes and deletes the settings. A topic counts as unused from the second update in a row that finds it so. */
    void update(List<TopicBacklog> backlogs) {
        Set<String> visited = takeChanged();
        Map<String, String> stale = new HashMap<>(settings.startingWith(PREFIX));
        Map<String, Long> unused = new HashMap<>();
        List<PutSetting> changes = new ArrayList<>();
        for (TopicBacklog backlog : backlogs) {
            boolean ranMeanwhile = visited.contains(backlog.group())
                    && directory.members(backlog.group()).isEmpty();
            if (backlog.kind() != TopicBacklog.Kind.UNREAD || ranMeanwhile || isInUse(backlog)) {
                continue;
            }
            String key = key(backlog);
            Long checksum = checksum(backlog);
            unused.put(key, checksum);
            if (matches(stale.get(key), backlog)) {
                stale.remove(key);
            } else if (checksum.equals(unusedBefore.get(key))) {
                stale.remove(key);
                changes.add(new PutSetting(key, logTime.getAsLong() + " " + checksum));
            }
        }
        unusedBefore = unused;
        // All deletions go at once, because a setting that stays could make a used backlog look abandoned.
        List<PutSetting> commands = new ArrayList<>();
        new TreeSet<>(stale.keySet()).forEach(key -> commands.add(new PutSetting(key, "")));
        commands.addAll(changes.subList(0, Math.min(changes.size(), MAX_CHANGES_PER_UPDATE)));
        proposer.proposeAll(commands, outcome -> LOG.debug("idle times: {}", outcome));
    }

    private boolean isInUse(TopicBacklog backlog) {
        GroupSettings group = groups.get(backlog.group());
        return (group != null && !group.consumeEnable())
                || directory.members(backlog.group()).stream()
                        .anyMatch(member -> mayRead(member, backlog.topic().name()));
    }

    /** A member that names no topic assigns its queues itself. Any member may get retries. */
    private static boolean mayRead(ConsumerMember member, String topic) {
        Set<String> subscribed = member.subscriptions().keySet();
        return topic.equals(SystemTopic.retryTopic(member.group()))
                || (member.messageModel() == MessageModel.CLUSTERING
                        && (subscribed.contains(topic) || subscribed.stream().allMatch(SystemTopic::isRetry)));
    }

    private boolean matches(@Nullable String row, TopicBacklog backlog) {
        return row != null && row.endsWith(" " + checksum(backlog));
    }

    /** Includes the topic's id, because a later topic of the same name starts anew. */
    private long checksum(TopicBacklog backlog) {
        int topicId = backlog.topic().id();
        long sum = topicId;
        for (int number = 0; number < backlog.topic().queueCount(); number++) {
            sum = 31 * sum
                    + offsets.get(backlog.group(), new QueueId(topicId, number)).orElse(-1);
        }
        return sum;
    }

    private static String key(TopicBacklog backlog) {
        return PREFIX + backlog.group() + "/" + backlog.topic().name();
    }
}
