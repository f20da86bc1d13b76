package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.OrderConf;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.GroupList;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PopModes;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.TopicField;
import io.triadmq.protocol.layout.LayoutStatus;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a topic change in one broker group after the other. This is the fallback when no broker group owns the
 * cluster's shared metadata (the catalog) and could apply the change everywhere: with RocketMQ's brokers. It also serves topics that are local to a broker group.
 *
 * <p>In a broker group that gets the topic, its consumer groups must exist and start with the first message. So this
 * class copies them between broker groups that share no catalog. Owned by one thread; blocks.
 */
final class PerGroupTopicChange {
    private static final Logger LOG = LoggerFactory.getLogger(PerGroupTopicChange.class);

    private final AdminCalls calls;
    private final TopicChange change;
    private final TopicSites sites;
    private final TopicSettings topics;
    private final ConsumerGroups groups;

    /** What the broker groups that have the topic know about it. Where they differ, the first by name counts. */
    private static final class Existing {
        @Nullable
        TopicConfig topic;

        /** Consumer groups with saved offsets; broadcasting groups have none. */
        final Set<String> withOffsets = new TreeSet<>();

        final Map<String, SubscriptionGroupConfig> consumers = new TreeMap<>();

        /** Consumer groups in POP mode, each with its {@code popShareQueueNum}. */
        final Map<String, Integer> popModes = new TreeMap<>();
    }

    PerGroupTopicChange(AdminCalls calls, TopicChange change, TopicSites sites) {
        this.calls = calls;
        this.change = change;
        this.sites = sites;
        this.topics = new TopicSettings(calls);
        this.groups = new ConsumerGroups(calls);
    }

    void apply(TopicPlan plan, Collection<TopicPlan.Part> parts, OrderConf oldEntry) {
        KeyValues entries = new KeyValues(calls);
        if (change.orderEntry()) {
            entries.list(KeyValues.ORDERED_TOPICS); // fails before any change unless all NameServers answer
        }
        Duration pause = change.pause();
        boolean moved =
                pause != null && parts.stream().noneMatch(TopicPlan.Part::hidesQueues) && plan.movesKeysInOrder();
        if (moved) {
            moveKeys(parts, Objects.requireNonNull(pause));
        }
        List<Runnable> steps = new ArrayList<>();
        for (TopicPlan.Part part : parts) {
            TopicSpec spec = Objects.requireNonNull(change.parts().get(part.brokerName()));
            steps.add(step(moved ? withoutQueues(spec, part.after()) : spec, part));
        }
        steps.forEach(Runnable::run);
        if (change.orderEntry()) { // last: every queue is there, so a key moves once
            OrderConf entry = plan.withParts(moved ? topics.orderEntry(change.topic()) : oldEntry);
            entries.put(KeyValues.ORDERED_TOPICS, change.topic(), entry.toString());
        }
    }

    private void moveKeys(Collection<TopicPlan.Part> parts, Duration pause) {
        Layouts layouts = new Layouts(calls);
        Map<String, Integer> layout = layouts.of(change.topic());
        Map<String, LayoutStatus> draining = layouts.status(change.topic());
        draining.values().removeIf(status -> !status.draining() || status.writeQueues() == 0);
        parts.stream()
                .filter(part ->
                        (part.changesWriteQueues() || change.orderEntry()) && !draining.containsKey(part.brokerName()))
                .forEach(part -> layout.put(part.brokerName(), part.after().writeQueueNums()));
        layouts.change(change.topic(), layout, pause);
    }

    /** The layout change has set the queues, and may have added a read queue for pending half messages. */
    private static TopicSpec withoutQueues(TopicSpec spec, TopicConfig after) {
        Integer read = after.readQueueNums() > after.writeQueueNums() ? spec.readQueues() : null;
        return new TopicSpec(spec.name(), read, null, spec.permission(), spec.ordered(), spec.attributes());
    }

    /** Reads what one broker group needs, so that a failure here changes none. */
    private Runnable step(TopicSpec spec, TopicPlan.Part part) {
        String name = part.brokerName();
        String source = sites.sourceOf(name);
        if (source != null && !source.equals(name)) {
            return () -> send(
                    source,
                    () -> putting(ClusterCode.PLACE_TOPIC, spec, part.before(), null)
                            .with("brokerName", name));
        }
        TopicConfig now = topics.get(spec.name(), name).orElse(null);
        Existing existing = new Existing();
        if (now == null && !SystemTopic.isRetry(spec.name())) {
            Map<String, TopicConfig> placement =
                    new ClusterCatalog(calls).placementAt(name, spec.name()).orElse(Map.of());
            existing.topic = placement.values().stream().findFirst().orElse(null);
            new ClusterCatalog(calls)
                    .availableGroups().stream()
                            .filter(other -> !other.equals(name) && !placement.containsKey(other))
                            .forEach(other -> learn(other, spec.name(), existing));
        }
        return () -> {
            bringConsumers(name, spec.name(), existing);
            send(
                    name,
                    () -> putting(RequestCode.UPDATE_AND_CREATE_TOPIC, spec, now, existing.topic)
                            .with(
                                    TopicField.KEEP_ORDER,
                                    change.keyOrder() == TopicUpdate.KeyOrder.NEVER ? "false" : null)
                            .with(
                                    TopicField.AWAITED_BY,
                                    existing.withOffsets.isEmpty() ? null : String.join(";", existing.withOffsets)));
        };
    }

    private void send(String brokerName, Supplier<Command> request) {
        calls.catalog().report(calls.call(brokerName, request, "topic " + change.topic()));
    }

    private static Command putting(
            int code, TopicSpec spec, @Nullable TopicConfig now, @Nullable TopicConfig elsewhere) {
        TopicConfig wanted = spec.appliedTo(now, elsewhere);
        String attributes =
                TopicSpec.attributeChanges(now == null ? Map.of() : now.attributes(), wanted.attributes())
                        .entrySet()
                        .stream()
                        .map(each -> each.getKey().startsWith("-")
                                ? each.getKey()
                                : "+" + each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining(","));
        return CatalogCalls.awaiting(Command.request(code))
                .with("topic", spec.name())
                .with("defaultTopic", SystemTopic.TEMPLATE)
                .with("readQueueNums", wanted.readQueueNums())
                .with("writeQueueNums", wanted.writeQueueNums())
                .with("perm", wanted.perm())
                .with("topicFilterType", TopicConfig.SINGLE_TAG)
                .with("topicSysFlag", wanted.topicSysFlag())
                .with("order", Boolean.toString(wanted.order()))
                .with("attributes", attributes.isEmpty() ? null : attributes);
    }

    private void learn(String brokerName, String topic, Existing existing) {
        try {
            existing.withOffsets.addAll(names(consumersAt(brokerName, topic, /* savedOnly= */ true)));
            Optional<TopicConfig> config = topics.get(topic, brokerName);
            if (config.isEmpty()) {
                return;
            }
            if (existing.topic == null) {
                existing.topic = config.get();
            }
            Command consumers = consumersAt(brokerName, topic, /* savedOnly= */ false);
            PopModes.parse(consumers.fields().get(PopModes.FIELD)).forEach(existing.popModes::putIfAbsent);
            for (String group : names(consumers)) {
                groups.at(brokerName, group).ifPresent(settings -> existing.consumers.putIfAbsent(group, settings));
            }
        } catch (RequestFailedException e) {
            LOG.warn(
                    "consumer groups that only {} knows may be refused in the new queues of {}, or skip their first"
                            + " messages; check with triad doctor: {}",
                    brokerName,
                    topic,
                    e.getMessage());
        }
    }

    private Command consumersAt(String brokerName, String topic, boolean savedOnly) {
        return calls.call(
                brokerName,
                () -> Command.request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO)
                        .with("topic", topic)
                        .with(TopicField.SAVED_ONLY, Boolean.toString(savedOnly)),
                "the consumer groups of " + topic);
    }

    private static Set<String> names(Command answer) {
        return BodyCodec.decode(answer.body(), GroupList.class).groupList();
    }

    private void bringConsumers(String brokerName, String topic, Existing existing) {
        existing.consumers.forEach((group, settings) -> {
            try {
                if (groups.at(brokerName, group).isEmpty()) {
                    groups.putAt(brokerName, settings);
                }
                Integer others = existing.popModes.get(group);
                if (others != null) {
                    groups.shareAt(brokerName, group, topic, /* shared= */ true, others);
                }
            } catch (RequestFailedException e) {
                // The right to create a topic is enough to extend it. After any other failure, the caller can retry.
                if (e.code() != ResponseCode.NO_PERMISSION) {
                    throw e;
                }
                LOG.warn("consumer group {} of {} was not copied to {}: {}", group, topic, brokerName, e.getMessage());
            }
        });
    }
}
