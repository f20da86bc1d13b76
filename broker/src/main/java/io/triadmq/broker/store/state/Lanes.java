package io.triadmq.broker.store.state;

import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lanes of consumer groups from the replicated settings. Thread-safe; never blocks.
 *
 * <pre>
 * lanes/PARENT            -> the log positions at which its lanes were switched on, off, on and so on
 * lane/GROUP              -> PARENT LANE, while that consumer group exists in this broker group
 * lane-start/PARENT/LANE  -> QUEUE:OFFSET ..., up to which a deleted lane or a dropped topic has finished the lane's messages;
 *                            the offset is NOT_STARTED if the lane had subscribed, but saved no offset
 * lane-name/GROUP         -> PARENT LANE, also after the deletion; a rule of the catalog
 * lane-declared/PARENT/LANE -> PARENT LANE, for every lane that the cluster has or has had; a rule of the catalog
 * </pre>
 *
 * <p>Apply writes the first three. The catalog's owner writes the rules, so that a broker group that joins later has them too.
 */
public final class Lanes {
    public static final String SWITCHES = "lanes/";
    public static final String LANE = "lane/";
    public static final String START = "lane-start/";

    /** In a {@link #START} row, marks a topic that the lane has subscribed to. */
    public static final long NOT_STARTED = -1;

    /** For a table of consumer groups without settings. */
    public static final Lanes NONE = new Lanes(null, _ -> true, () -> false);

    /** @param declaredBy by a lane's name, the parents that have or have had that lane */
    private record Parsed(
            long revision, Map<String, LaneRule> rules, List<LaneRule> parents, Map<String, Set<String>> declaredBy) {}

    private final @Nullable Settings settings;
    private final Predicate<String> groupExists;
    private final BooleanSupplier anyDeclared;

    private volatile Parsed parsed = new Parsed(Long.MIN_VALUE, Map.of(), List.of(), Map.of());

    /** @param anyDeclared whether the settings of any consumer group switch lanes on */
    public Lanes(@Nullable Settings settings, Predicate<String> groupExists, BooleanSupplier anyDeclared) {
        this.settings = settings;
        this.groupExists = groupExists;
        this.anyDeclared = anyDeclared;
    }

    /**
     * The rule for a consumer group's reads of a topic; null if all messages belong to it. Read the queue's end first, so that the
     * rule is at least as new as the messages. A retry topic has only its own consumer group's messages.
     */
    public @Nullable LaneRule ruleOf(String group, String topic) {
        LaneRule rule = ruleOf(group);
        return rule == null || SystemTopic.isRetry(topic) || topic.equals(SystemTopic.deadLetterTopic(group))
                ? null
                : rule;
    }

    /** Null unless the consumer group is a lane, or has ever had lanes. A deleted lane keeps its rule for the requests in flight. */
    public @Nullable LaneRule ruleOf(String group) {
        LaneRule rule = parsed().rules().get(group);
        return rule != null || groupExists.test(group) ? rule : formerLane(group);
    }

    /** The lane that has had this consumer group's name; null if there was none. No consumer may create such a consumer group. */
    public @Nullable LaneRule formerLane(String group) {
        String row = settings == null ? null : settings.get(CatalogRecord.Rule.LANE_NAME + group);
        return row == null ? null : parseLane(row, parsed().rules());
    }

    /** Whether a lane has had this name, and no consumer group has it now. */
    public boolean isDeletedLane(String group) {
        return !groupExists.test(group) && formerLane(group) != null;
    }

    /** The rules of the existing consumer groups that have lanes now. */
    public List<LaneRule> parents() {
        List<LaneRule> parents = parsed().parents();
        return parents.isEmpty()
                ? parents
                : parents.stream()
                        .filter(rule -> groupExists.test(rule.parent()))
                        .toList();
    }

    /** Whether any consumer group has lanes now, even if this broker group's feature level allows no rules yet. */
    public boolean areInUse() {
        return anyDeclared.getAsBoolean() || !parents().isEmpty();
    }

    /**
     * Whether only other parents have or have had a lane of this name. Its messages then do not wait for this parent. A name that no
     * parent knows may be a typo, or a lane that is not created yet, so its messages wait for every parent.
     */
    public boolean isOnlyOfOthers(String parent, String lane) {
        Set<String> parents = parsed().declaredBy().get(lane);
        return parents != null && !parents.contains(parent);
    }

    /** Whether any parent has or has had a lane of this name. */
    public boolean isDeclared(String lane) {
        return parsed().declaredBy().containsKey(lane);
    }

    /** The consumer groups of a parent's lanes, by the lanes' names. */
    public SortedMap<String, String> lanesOf(String parent) {
        SortedMap<String, String> found = new TreeMap<>();
        parsed().rules().forEach((group, rule) -> {
            if (rule.isLane() && rule.parent().equals(parent)) {
                found.put(rule.lane(), group);
            }
        });
        return found;
    }

    /** The ids of the topics that a parent or one of its lanes reads, or that a deleted lane has read. Omits retry and dead-letter topics. */
    public Set<Integer> topicsOf(String parent, TopicTable topics, ConsumerOffsets offsets, GroupStarts starts) {
        Set<Integer> ids = new TreeSet<>();
        for (String group : Stream.concat(Stream.of(parent), lanesOf(parent).values().stream())
                .toList()) {
            Stream.concat(
                            offsets.ofGroup(group).keySet().stream().map(queue -> topics.get(queue.topicId())),
                            starts.topicsOf(group).stream().map(name -> topics.get(name)))
                    .filter(Lanes::isShared)
                    .forEach(topic -> ids.add(topic.id()));
        }
        String prefix = START + parent + "/";
        for (String key : settings == null
                ? Set.<String>of()
                : settings.startingWith(prefix).keySet()) {
            String lane = key.substring(prefix.length());
            boolean exists = lanesOf(parent).containsKey(lane);
            // An existing lane has inherited the row's offsets, unless it has dropped their topic.
            finishedBefore(parent, lane).forEach((queue, offset) -> {
                if ((!exists || offset == NOT_STARTED) && isShared(topics.get(queue.topicId()))) {
                    ids.add(queue.topicId());
                }
            });
        }
        return ids;
    }

    private static boolean isShared(@Nullable TopicSettings topic) {
        return topic != null && !SystemTopic.isRetry(topic.name()) && !SystemTopic.isDeadLetter(topic.name());
    }

    /** By queue, the offset before which a lane's messages are finished, whatever consumer group the lane has now. */
    public Map<QueueId, Long> finishedBefore(String parent, String lane) {
        String row = settings == null ? null : settings.get(START + parent + "/" + lane);
        Map<QueueId, Long> offsets = new TreeMap<>();
        for (String each : row == null ? new String[0] : row.split(" ", -1)) {
            int colon = each.indexOf(':');
            offsets.put(QueueId.unpack(Long.parseLong(each, 0, colon, 10)), Long.parseLong(each.substring(colon + 1)));
        }
        return offsets;
    }

    /**
     * The offset from which a lane's messages wait, in a queue in which no consumer group of that lane has an offset. The lane need not
     * exist. Reads from disk.
     */
    public long startOf(LaneRule rule, QueueId queue, ConsumeQueueIndex index) {
        long since = index.firstOffsetAtOrAfterPosition(queue, rule.switches().getLast());
        long finished = finishedBefore(rule.parent(), rule.lane()).getOrDefault(queue, 0L);
        return Math.max(since, Math.min(finished, index.range(queue).next()));
    }

    private Parsed parsed() {
        Parsed known = parsed;
        if (settings == null || known.revision() == settings.revision()) {
            return known;
        }
        long revision = settings.revision();
        Map<String, LaneRule> rules = new HashMap<>();
        List<LaneRule> parents = new ArrayList<>();
        // The lanes first: apply writes a parent's row before that of its first lane.
        SortedMap<String, String> lanes = settings.startingWith(LANE);
        settings.startingWith(SWITCHES).forEach((key, row) -> {
            LaneRule rule = new LaneRule(
                    key.substring(SWITCHES.length()),
                    "",
                    Stream.of(row.split(" ", -1)).map(Long::valueOf).toList());
            rules.put(rule.parent(), rule);
            if (rule.isOn()) {
                parents.add(rule);
            }
        });
        lanes.forEach((key, row) -> rules.put(key.substring(LANE.length()), parseLane(row, rules)));
        Map<String, Set<String>> declaredBy = new HashMap<>();
        Stream.concat(
                        lanes.values().stream(),
                        settings.startingWith(CatalogRecord.Rule.LANE_DECLARED).values().stream())
                .map(row -> parseLane(row, rules))
                .forEach(lane -> declaredBy
                        .computeIfAbsent(lane.lane(), _ -> new TreeSet<>())
                        .add(lane.parent()));
        known = new Parsed(revision, rules, parents, declaredBy);
        parsed = known;
        return known;
    }

    private static LaneRule parseLane(String row, Map<String, LaneRule> rules) {
        String parent = row.substring(0, row.indexOf(' '));
        LaneRule ofParent = rules.get(parent);
        return new LaneRule(
                parent, row.substring(parent.length() + 1), ofParent == null ? List.of() : ofParent.switches());
    }
}
