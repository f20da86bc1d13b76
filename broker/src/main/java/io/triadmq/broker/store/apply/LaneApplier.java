package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the settings that {@link Lanes} reads, when consumer groups change. Deterministic; owned by the apply thread. */
final class LaneApplier {
    /** Bounds a parent's row. Messages from before the oldest switch that is kept belong to the parent. */
    private static final int MAX_SWITCHES = 100;

    private final Lanes lanes;
    private final SettingRegistry settings;
    private final TopicRegistry topics;
    private final OffsetTable offsets;
    private final IndexWriter index;

    LaneApplier(Lanes lanes, SettingRegistry settings, TopicRegistry topics, OffsetTable offsets, IndexWriter index) {
        this.lanes = lanes;
        this.settings = settings;
        this.topics = topics;
        this.offsets = offsets;
        this.index = index;
    }

    /**
     * Writes the rules of the consumer groups that were stored below the feature level of lanes. They came with the catalog of a cluster
     * that this broker group has joined, and have read nothing since. So their rules hold from the start of the log.
     */
    void catchUp(Collection<GroupSettings> groups, TrashApplier.At at) {
        TrashApplier.At start = new TrashApplier.At(at.logIndex(), 0, at.logTime(), at.ledTime(), at.batch());
        groups.stream().sorted(Comparator.comparing(GroupSettings::name)).forEach(group -> putting(group, start));
    }

    /** Call it before the consumer group is stored, so that no read finds a lane without its rule. */
    void putting(GroupSettings group, TrashApplier.At at) {
        if (!group.laneOf().isEmpty() && !group.lane().isEmpty()) {
            // A copy of the catalog may bring a lane before its parent.
            switchTo(true, group.laneOf(), at);
            set(Lanes.SWITCHES + group.name(), "", at);
            if (settings.get(Lanes.LANE + group.name()) == null) {
                inheritOffsets(group, at);
            }
            set(Lanes.LANE + group.name(), group.laneOf() + " " + group.lane(), at);
        } else {
            set(Lanes.LANE + group.name(), "", at);
            switchTo(group.hasLanes(), group.name(), at);
        }
    }

    /** A new lane continues where the last one of its name has stopped, wherever its consumers would start. */
    private void inheritOffsets(GroupSettings lane, TrashApplier.At at) {
        lanes.finishedBefore(lane.laneOf(), lane.lane()).forEach((queue, offset) -> {
            if (offset != Lanes.NOT_STARTED
                    && topics.hasQueue(queue)
                    && offsets.get(lane.name(), queue).isEmpty()) {
                offsets.save(
                        lane.name(),
                        queue,
                        Math.min(offset, index.next(queue)),
                        ConsumerCommand.SaveOffsets.Offset.NOT_SAID,
                        at.batch());
            }
        });
    }

    private void switchTo(boolean on, String parent, TrashApplier.At at) {
        String row = settings.get(Lanes.SWITCHES + parent);
        List<String> switches = new ArrayList<>(row == null ? List.of() : List.of(row.split(" ", -1)));
        boolean isOn = switches.size() % 2 == 1;
        if (on == isOn || (!on && !lanes.lanesOf(parent).isEmpty())) {
            return;
        }
        switches.add(Long.toString(at.position()));
        set(
                Lanes.SWITCHES + parent,
                String.join(" ", switches.subList(switches.size() > MAX_SWITCHES ? 2 : 0, switches.size())),
                at);
        settings.startingWith(Lanes.START + parent + "/").keySet().forEach(key -> set(key, "", at));
    }

    /** Wraps a consumer group's deletion. The unfinished messages of a lane then wait for the next lane of that name. */
    CommandResult deleting(String group, TrashApplier.At at, Supplier<CommandResult> deletion) {
        finish(group, offsets.ofGroup(group), offsets.starts.topicsOf(group), at);
        CommandResult result = deletion.get();
        set(Lanes.LANE + group, "", at);
        return result;
    }

    /** An operator gives up a consumer group's messages in a topic. Without an offset, a lane would get them again. */
    void dropping(ConsumerCommand.DropSubscription command, TrashApplier.At at) {
        TopicSettings topic = topics.get(command.topicId());
        Map<QueueId, Long> ends = new TreeMap<>();
        for (int number = 0; topic != null && number < topic.queueCount(); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            ends.put(queue, index.next(queue));
        }
        finish(command.group(), ends, List.of(), at);
    }

    /** @param subscribed topics whose messages keep waiting, although {@code ends} may lack them */
    private void finish(String group, Map<QueueId, Long> ends, Collection<String> subscribed, TrashApplier.At at) {
        LaneRule rule = settings.get(Lanes.LANE + group) == null ? null : lanes.ruleOf(group);
        if (rule != null) {
            Map<QueueId, Long> finished = new TreeMap<>(lanes.finishedBefore(rule.parent(), rule.lane()));
            finished.putAll(ends);
            for (String name : subscribed) {
                TopicSettings topic = topics.get(name);
                if (topic != null) {
                    finished.putIfAbsent(new QueueId(topic.id(), 0), Lanes.NOT_STARTED);
                }
            }
            set(
                    Lanes.START + rule.parent() + "/" + rule.lane(),
                    finished.entrySet().stream()
                            .filter(each -> isShared(topics.get(each.getKey().topicId())))
                            .map(each -> each.getKey().packed() + ":" + each.getValue())
                            .collect(Collectors.joining(" ")),
                    at);
        }
    }

    private static boolean isShared(@Nullable TopicSettings topic) {
        return topic != null && !SystemTopic.isRetry(topic.name());
    }

    private void set(String key, String text, TrashApplier.At at) {
        if (!text.equals(Objects.requireNonNullElse(settings.get(key), ""))) {
            settings.put(key, text, at.logIndex(), at.batch());
        }
    }
}
