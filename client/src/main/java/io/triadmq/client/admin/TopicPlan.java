package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.OrderConf;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.ObjectFields;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.catalog.TopicUpdates;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link TopicChange} would do to the cluster as it is now. Nothing changes until {@link #apply}. Calls may
 * block, and throw {@link RequestFailedException} when they fail. Thread-safe.
 *
 * <p>Changing the write queues <i>moves keys</i>: sharding keys then hash to other queues. An <i>order entry</i> is the
 * topic's fixed queue list in {@link KeyValues#ORDERED_TOPICS}. The <i>catalog's owner</i> is the broker group that
 * decides all changes of the cluster's topics.
 */
public final class TopicPlan {
    /**
     * The topic's settings in one broker group.
     *
     * @param before null if the broker group gets the topic now
     */
    public record Part(String brokerName, @Nullable TopicConfig before, TopicConfig after) {
        /** Returns the number of write queues before the change; 0 if the broker group lacks the topic. */
        public int writeQueuesBefore() {
            return before == null ? 0 : before.writeQueueNums();
        }

        /** Returns the number of read queues before the change; 0 if the broker group lacks the topic. */
        public int readQueuesBefore() {
            return before == null ? 0 : before.readQueueNums();
        }

        /** Whether the number of write queues changes. */
        public boolean changesWriteQueues() {
            return writeQueuesBefore() != after.writeQueueNums();
        }

        /** Whether consumers lose sight of queues. */
        public boolean hidesQueues() {
            return readQueuesBefore() > after.readQueueNums();
        }
    }

    /** A reason to refuse a change. */
    public enum Problem {
        HIDES_QUEUES,
        /** Producers would send to queues that no consumer sees. */
        UNREADABLE_QUEUES,
        /** Keys would move to or from a broker group that is down. A caller cannot accept this. */
        GROUP_DOWN
    }

    /**
     * One problem of the change in one broker group.
     *
     * @param text names the cause and the remedy, without a full stop
     */
    public record Refusal(Problem problem, Part part, String text) {}

    private static final String OVERRIDE = ". Nothing is changed; to override, use triad topic create --force";

    private final Admin admin;
    private final AdminCalls calls;
    private final TopicChange change;
    private final String topic;
    private final TopicSites sites;
    private final List<Part> parts = new ArrayList<>();
    private final List<Refusal> refusals = new ArrayList<>();
    private final OrderConf oldEntry;

    TopicPlan(Admin admin, AdminCalls calls, TopicChange change) {
        this.admin = admin;
        this.calls = calls;
        this.change = change;
        this.topic = change.topic();
        this.sites = new TopicSites(calls, topic, change.parts().keySet());
        this.oldEntry = change.orderEntry() ? admin.orderEntry(topic) : OrderConf.NONE;
        change.parts().forEach((group, spec) -> {
            TopicConfig before = sites.settingsIn(group);
            Part part = new Part(group, before, spec.appliedTo(before, sites.anySettings()));
            parts.add(part);
            findRefusals(part);
        });
    }

    private void findRefusals(Part part) {
        String group = part.brokerName();
        int read = part.after().readQueueNums();
        int write = part.after().writeQueueNums();
        if (part.hidesQueues()) {
            refusals.add(new Refusal(
                    Problem.HIDES_QUEUES,
                    part,
                    topic + " has " + part.readQueuesBefore() + " queues in " + group + ": with " + read
                            + " no consumer would see the messages in the removed queues" + OVERRIDE));
        }
        if (write > read && (part.changesWriteQueues() || read != part.readQueuesBefore())) {
            refusals.add(new Refusal(
                    Problem.UNREADABLE_QUEUES,
                    part,
                    "producers would send to " + write + " queues of " + topic + " and consumers see " + read
                            + OVERRIDE));
        }
        Set<String> holders = sites.holders();
        if (part.before() == null && !holders.isEmpty() && holders.stream().noneMatch(sites::isRunning)) {
            refusals.add(new Refusal(
                    Problem.GROUP_DOWN,
                    part,
                    ClusterCatalog.isDown(topic, holders)
                            + "; start them, or run triad broker forget if they are gone for good"));
        } else if (part.before() != null && part.changesWriteQueues() && !sites.isRunning(group)) {
            refusals.add(new Refusal(
                    Problem.GROUP_DOWN,
                    part,
                    "broker group " + group + " is down, and changing its queues of " + topic
                            + " now could reorder messages; start it first"));
        }
    }

    /** The broker groups of the change, by name. */
    public List<Part> parts() {
        return List.copyOf(parts);
    }

    /** Returns the reasons for which {@link #check} can refuse the change; empty if there are none. */
    public List<Refusal> refusals() {
        return List.copyOf(refusals);
    }

    /** Whether sharding keys get other queues. */
    public boolean movesKeys() {
        boolean entryChanges = !oldEntry.equals(OrderConf.NONE) && !oldEntry.equals(orderEntry());
        return (entryChanges || parts.stream().anyMatch(Part::changesWriteQueues)) && sites.hasTopic();
    }

    /** Whether keys move, and the brokers keep their order. Ask before {@link #apply}. */
    public boolean movesKeysInOrder() {
        if (change.keyOrder() == TopicUpdate.KeyOrder.NEVER
                || !movesKeys()
                || admin.route(topic).isEmpty()) {
            return false;
        }
        return change.keyOrder() == TopicUpdate.KeyOrder.ALWAYS
                ? admin.layouts().isSupported(topic)
                : admin.layouts().isOrdered(topic);
    }

    /** The order entry that the change asks for; {@code OrderConf.NONE} if it asks for none. */
    public OrderConf orderEntry() {
        return change.orderEntry() ? withParts(oldEntry) : OrderConf.NONE;
    }

    /** Broker groups that the entry names already keep their position, because the position decides which keys they get. */
    OrderConf withParts(OrderConf entry) {
        Map<String, Integer> queues = new LinkedHashMap<>(entry.queues());
        parts.forEach(part -> queues.put(part.brokerName(), part.after().writeQueueNums()));
        queues.values().removeIf(count -> count == 0);
        return new OrderConf(queues);
    }

    /** Counts the messages in the queues that a part {@linkplain Part#hidesQueues hides}. */
    public long hiddenMessages(Part part) {
        if (!part.hidesQueues() || !sites.isRunning(part.brokerName())) {
            return 0;
        }
        return admin.content(topic, List.of(part.brokerName())).stream()
                .filter(each -> each.queue().queueId() >= part.after().readQueueNums())
                .mapToLong(each -> each.endOffset() - each.beginOffset())
                .sum();
    }

    /** Throws the first refusal whose problem the caller does not accept. */
    public void check(Set<Problem> accepted) {
        for (Refusal refusal : refusals) {
            if (refusal.problem() == Problem.GROUP_DOWN || !accepted.contains(refusal.problem())) {
                throw new RequestFailedException(ResponseCode.SYSTEM_ERROR, refusal.text());
            }
        }
    }

    /**
     * Makes the change after a {@link #check}. A catalog's owner makes it in all its broker groups or in none, and keeps
     * the current value of each setting that the change leaves out. Unless the caller accepts hidden queues, the owner
     * refuses a change of queues whose number is no longer that of the plan. Calling again is safe.
     */
    public void apply(Set<Problem> accepted) {
        check(accepted);
        send(fieldsFor(accepted), /* ifAbsent= */ false);
    }

    private FieldChange fieldsFor(Set<Problem> accepted) {
        return accepted.contains(Problem.HIDES_QUEUES) ? namedFields() : withPlannedQueues(namedFields());
    }

    /**
     * {@linkplain #apply Applies} the plans of one {@link Admin} in order, up to the first failure. Up to 100 neighbours that move no
     * keys share a request.
     *
     * @param applied gets each plan once it is applied
     */
    public static void applyAll(List<TopicPlan> plans, Set<Problem> accepted, Consumer<TopicPlan> applied) {
        plans.forEach(plan -> plan.check(accepted));
        List<List<String>> owners =
                plans.stream().map(TopicPlan::membersForSharedRequest).toList();
        for (int begin = 0, end = 1; begin < plans.size(); begin = end++) {
            List<String> members = owners.get(begin);
            while (end < plans.size()
                    && end - begin < TopicUpdates.MAX_TOPICS
                    && !members.isEmpty()
                    && members.equals(owners.get(end))) {
                end++;
            }
            List<TopicPlan> part = plans.subList(begin, end);
            boolean together = part.size() > 1 && sendTogether(part, members, accepted);
            for (TopicPlan plan : part) {
                if (!together) {
                    plan.apply(accepted);
                }
                applied.accept(plan);
            }
        }
    }

    /** The broker groups that lead to this topic's owner; empty if the change needs a request of its own. */
    private List<String> membersForSharedRequest() {
        List<TopicSites.Cluster> clusters = List.copyOf(sites.clusters());
        boolean oneOwner = clusters.size() == 1
                && clusters.getFirst().targets().containsAll(change.parts().keySet());
        return oneOwner && !movesKeys() ? clusters.getFirst().running() : List.of();
    }

    /**
     * Returns false if the owner is too old for the request, or has refused a change. Single requests then find that change, and
     * repeating the earlier ones is safe.
     */
    private static boolean sendTogether(List<TopicPlan> plans, List<String> members, Set<Problem> accepted) {
        byte[] body = new TopicUpdates(plans.stream()
                        .map(plan ->
                                new TopicUpdates.Item(plan.topic, plan.updateOf(plan.parts), plan.fieldsFor(accepted)))
                        .toList())
                .toJson();
        CatalogCalls catalog = plans.getFirst().calls.catalog();
        try {
            Optional<Command> answer = catalog.askAny(
                    members,
                    () -> CatalogCalls.awaiting(Command.request(ClusterCode.CHANGE_TOPICS))
                            .withBody(body),
                    "the topics");
            answer.ifPresent(catalog::report);
            return answer.isPresent();
        } catch (RequestFailedException e) {
            CatalogCalls.requireRefusal(e, "topics " + plans.getFirst().topic + " to " + plans.getLast().topic);
            return false;
        }
    }

    /**
     * As {@link #apply}, for a plan that a person has reviewed. The owner refuses the change if a setting that it names
     * no longer has the value of the plan, or if the topic has been created or deleted since.
     */
    public void applyIfUnchanged(Set<Problem> accepted) {
        check(accepted);
        send(withPlannedQueues(namedFields()).ifStill(plannedFields()), /* ifAbsent= */ false);
    }

    private FieldChange namedFields() {
        Set<String> names = new TreeSet<>();
        change.parts()
                .forEach((group, spec) ->
                        spec.fieldNames().forEach(field -> names.add(ObjectFields.prefixOf(group) + field)));
        return FieldChange.of(names);
    }

    /** The plan's checks of one number of queues depend on the other too. */
    private FieldChange withPlannedQueues(FieldChange fields) {
        List<String> names = new ArrayList<>();
        change.parts().forEach((group, spec) -> {
            if (spec.readQueues() != null || spec.writeQueues() != null) {
                names.add(ObjectFields.prefixOf(group) + TopicSpec.READ_QUEUES_FIELD);
                names.add(ObjectFields.prefixOf(group) + TopicSpec.WRITE_QUEUES_FIELD);
            }
        });
        return fields.requiring(names, plannedFields());
    }

    private Map<String, String> plannedFields() {
        return ObjectFields.ofTopic(sites.settings());
    }

    /** Makes the change only if it creates the topic. The catalog's owner checks that again, so a concurrent creation is not changed. */
    void applyIfAbsent() {
        if (!sites.hasTopic()) {
            check(Set.of());
            send(namedFields(), /* ifAbsent= */ true);
        }
    }

    private void send(FieldChange fields, boolean ifAbsent) {
        Map<String, Part> left = new TreeMap<>();
        parts.forEach(part -> left.put(part.brokerName(), part));
        for (TopicSites.Cluster cluster : sites.clusters()) {
            List<Part> own = parts.stream()
                    .filter(part -> cluster.targets().contains(part.brokerName()))
                    .toList();
            if (sendToOwner(own, cluster.running(), inCluster(fields, cluster), ifAbsent)) {
                left.keySet().removeAll(cluster.targets());
            }
        }
        if (!left.isEmpty()) {
            new PerGroupTopicChange(calls, change, sites).apply(this, left.values(), oldEntry);
        }
    }

    /** NameServers can serve several clusters, and an owner knows only its own broker groups. */
    private FieldChange inCluster(FieldChange fields, TopicSites.Cluster cluster) {
        Map<String, String> seen = new TreeMap<>(fields.seen());
        for (String group : change.parts().keySet()) {
            if (!cluster.targets().contains(group)) {
                seen.keySet().removeIf(name -> name.startsWith(ObjectFields.prefixOf(group)));
            }
        }
        return new FieldChange(fields.changed(), seen);
    }

    /** Returns false if the catalog has no owner, or does not hold this kind of topic. */
    private boolean sendToOwner(List<Part> own, List<String> members, FieldChange fields, boolean ifAbsent) {
        byte[] body = updateOf(own).toJson();
        Optional<Command> answer = CatalogCalls.ifPermitted(() -> calls.catalog()
                .askAny(
                        members,
                        () -> CatalogCalls.awaiting(fields.addTo(Command.request(ClusterCode.CHANGE_TOPIC)))
                                .with("topic", topic)
                                .with("ifAbsent", ifAbsent ? "true" : null)
                                .withBody(body),
                        "topic " + topic));
        answer.ifPresent(calls.catalog()::report);
        return answer.isPresent();
    }

    private TopicUpdate updateOf(List<Part> own) {
        Map<String, TopicConfig> configs = new TreeMap<>();
        own.forEach(part -> configs.put(part.brokerName(), withAttributeChanges(part)));
        Duration pause = Objects.requireNonNullElse(change.pause(), Layouts.DEFAULT_PAUSE);
        return new TopicUpdate(configs, change.keyOrder(), pause.toMillis(), change.orderEntry());
    }

    private static TopicConfig withAttributeChanges(Part part) {
        TopicConfig after = part.after();
        Map<String, String> before =
                part.before() == null ? Map.of() : part.before().attributes();
        Map<String, String> changes = new TreeMap<>();
        TopicSpec.attributeChanges(before, after.attributes())
                .forEach((name, value) -> changes.put(name.startsWith("-") ? name : "+" + name, value));
        return new TopicConfig(
                after.topicName(),
                after.readQueueNums(),
                after.writeQueueNums(),
                after.perm(),
                after.topicFilterType(),
                after.topicSysFlag(),
                after.order(),
                changes);
    }

    /** Waits until clients find the queues of the applied change, as {@link Admin#awaitRoute} does, and its order entry. */
    public void awaitRoute() {
        admin.awaitRoute(topic, change.parts().keySet());
        if (change.orderEntry()) {
            new TopicSettings(calls).awaitOrderEntry(topic, entry -> entry.equals(withParts(entry)));
        }
    }
}
