package io.triadmq.broker.service.messaging.group;

import io.triadmq.broker.config.SubscriptionPolicy.Conflicts;
import io.triadmq.broker.service.messaging.group.Interest.Kind;
import io.triadmq.broker.service.messaging.group.MemberList.Entry;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.env.Ordered;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the subscriptions of a consumer group's members, and decides which members read.
 *
 * <p>A member moves the consumer group's offset past the messages that its filter leaves out. So while one subscription
 * covers all others, the narrower members must leave some messages to its members, which may have to <em>displace</em>
 * them from their queues. Members that divide queues share one member list, so their subscriptions are compared as a
 * whole. Members that pop are compared per topic. If no subscription covers the others, all admitted members read
 * without a limit. Immutable.
 *
 * <p>Subscriptions typically differ during a rolling deployment. One subscription covers another if it takes every
 * message that the other takes. A displaced member is left out of the member list, so a rebalance gives it no queues. A
 * member is admitted unless the conflict policy refuses it.
 */
public final class Coverage {
    private final Map<String, String> refusals;
    private final List<ConsumerMember> refused;
    private final Conflicts policy;
    private final Seniority seniority;
    private final MemberList admitted;
    private final MemberList readers;
    private final MemberList widerReaders;
    private final Set<String> displacingMembers;
    private final boolean uniform;

    /** The oldest admitted member of each interest that shares messages. */
    private final List<Entry> admittedSharing;

    /** The same members. Empty if the policy lets no member displace another. */
    private final List<Entry> compared;

    /** The member that covers all members which divide queues. */
    private final @Nullable Entry widestDividing;

    private final Map<String, Set<TopicFilter>> filters = new TreeMap<>();
    private final Map<String, TopicFilter> widestFilters = new HashMap<>();
    private final Map<String, TopicFilter> coveringFilters = new TreeMap<>();
    private final Set<String> startingAtEnd = new HashSet<>();

    Coverage(MemberList all, Conflicts policy, Seniority seniority) {
        this.policy = policy;
        this.seniority = seniority;
        List<Entry> interests = all.oldestOfEachInterest();
        refusals = switch (policy) {
            case ALLOW -> Map.of();
            case REJECT_INCOMPATIBLE -> CompatibleSubscriptionRule.refusals(seniority.rank(all));
            case REJECT_ALL ->
                OldestSubscriptionRule.refusals(seniority.rank(all).byAge());
        };
        refused = all.only(entry -> refusals.containsKey(entry.member().clientId()))
                .byAge();
        admitted = all.only(entry -> !refusals.containsKey(entry.member().clientId()));
        List<Entry> sharing = withoutIndependent(interests);
        uniform = sharing.size() <= 1;
        sharing.forEach(entry -> addFilters(entry.interest()));
        admittedSharing = withoutIndependent(admitted.oldestOfEachInterest());
        compared = policy == Conflicts.REJECT_ALL ? List.of() : admittedSharing;
        List<Entry> dividing = compared.stream()
                .filter(entry -> entry.interest().kind() == Kind.DIVIDES_QUEUES)
                .toList();
        widestDividing = widest(dividing, (one, other) -> one.interest().covers(other.interest()));
        filters.keySet().forEach(this::findWidestFilter);
        readers = dividing.isEmpty() || interests.size() == 1
                ? admitted
                : admitted.only(entry -> getsQueues(entry.interest()));
        boolean canDisplace = dividing.stream().anyMatch(entry -> canBeDisplaced(entry.interest()));
        widerReaders = canDisplace ? readers.only(entry -> !canBeDisplaced(entry.interest())) : readers;
        displacingMembers = canDisplace ? Ordered.copyOf(widerReaders.clientIds()) : Set.of();
    }

    boolean isFor(Conflicts otherPolicy, Seniority otherSeniority) {
        return policy == otherPolicy && seniority.equals(otherSeniority);
    }

    private static List<Entry> withoutIndependent(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> entry.interest().kind() != Kind.INDEPENDENT)
                .toList();
    }

    private void addFilters(Interest interest) {
        interest.filters()
                .forEach((topic, filter) -> filters.computeIfAbsent(topic, name -> new LinkedHashSet<>())
                        .add(filter));
        if (interest.startsAtEnd()) {
            startingAtEnd.addAll(interest.filters().keySet());
        }
    }

    /** The first element that covers all others; null if there is none. */
    private static <T> @Nullable T widest(List<T> all, BiPredicate<T, T> covers) {
        return all.stream()
                .reduce((best, next) -> covers.test(best, next) || !covers.test(next, best) ? best : next)
                .filter(best -> all.stream().allMatch(other -> covers.test(best, other)))
                .orElse(null);
    }

    /** A filter counts only if its members can get every queue of the topic. Otherwise the other queues would stall. */
    private void findWidestFilter(String topic) {
        List<TopicFilter> ofTopic = compared.stream()
                .filter(entry -> entry.interest().filters().containsKey(topic))
                .map(entry -> entry.interest().filters().get(topic))
                .toList();
        TopicFilter widest = widest(ofTopic, TopicFilter::covers);
        Entry reader = widest == null ? null : readerWith(topic, widest).orElse(null);
        if (widest == null || reader == null) {
            return;
        }
        widestFilters.put(topic, widest);
        if (hasNarrowerMember(topic) || isLacked(topic, reader.interest().kind())) {
            coveringFilters.put(topic, widest);
        }
    }

    /** Whether a member of this kind would get queues or retries of a topic that it does not subscribe to. */
    private boolean isLacked(String topic, Kind kind) {
        return compared.stream()
                .map(Entry::interest)
                .filter(interest ->
                        interest.kind() == kind && !interest.filters().containsKey(topic))
                .anyMatch(interest -> kind == Kind.DIVIDES_QUEUES || interest.readsRetryTopic());
    }

    private Optional<Entry> readerWith(String topic, TopicFilter filter) {
        return compared.stream()
                .filter(entry -> entry.interest().kind() == Kind.POPS || entry.equals(widestDividing))
                .filter(entry -> filter.equals(entry.interest().filters().get(topic)))
                .findFirst();
    }

    /**
     * Whether such a member belongs in the list by which queues are divided. A member that would not read its queues
     * must stay out, or they would stall.
     */
    private boolean getsQueues(Interest interest) {
        return switch (interest.kind()) {
            case DIVIDES_QUEUES -> true;
            case POPS -> interest.filters().keySet().stream().noneMatch(topic -> isNarrower(interest, topic));
            case INDEPENDENT -> false;
        };
    }

    private boolean isNarrower(Interest interest, String topic) {
        TopicFilter own = interest.filters().get(topic);
        TopicFilter widest = widestFilters.get(topic);
        return own != null && widest != null && widest.exceeds(own);
    }

    /** All members but the refused ones. */
    MemberList admitted() {
        return admitted;
    }

    /** The members that divide the queues, with or without a displacement. */
    MemberList readers(boolean displacing) {
        return displacing ? widerReaders : readers;
    }

    /** The client ids of the members that get all queues in a displacement; empty if no member can be displaced. */
    public Set<String> displacingMembers() {
        return displacingMembers;
    }

    /** The topics of the member that covers all members which divide queues. */
    public Set<String> dividedTopics() {
        return widestDividing == null
                ? Set.of()
                : widestDividing.interest().filters().keySet();
    }

    /** Whether the widest member that divides queues subscribes to the topic, and another such member does not. */
    public boolean isAdded(String topic) {
        return dividedTopics().contains(topic) && isLacked(topic, Kind.DIVIDES_QUEUES);
    }

    /** Whether a pull consumer adds the topic. RocketMQ's lite pull consumer reports "last offset" wherever it starts. */
    public boolean isAddedWithUnknownStart(String topic) {
        return widestDividing != null
                && widestDividing.member().consumeFromWhere() == ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET
                && !startsAtEnd(topic)
                && isAdded(topic);
    }

    /** The reason for each refused client id, oldest first. */
    Map<String, String> refusals() {
        return refusals;
    }

    /** The refused members, oldest first. */
    public List<ConsumerMember> refused() {
        return refused;
    }

    /** Why the oldest refused member is refused; empty if all members are admitted. */
    public Optional<String> firstRefusal() {
        return refused.stream().findFirst().map(member -> refusals.get(member.clientId()));
    }

    /** Whether the members that share messages all have the same interest. */
    public boolean isUniform() {
        return uniform;
    }

    /** The topics of the members that share messages, refused members included. */
    public Set<String> topics() {
        return filters.keySet();
    }

    /** The distinct filters that those members have for a topic. */
    public Collection<TopicFilter> filters(String topic) {
        return filters.getOrDefault(topic, Set.of());
    }

    /** Whether one of those filters covers this one. */
    public boolean hasFilterCovering(String topic, TopicFilter filter) {
        return filters(topic).stream().anyMatch(other -> other.covers(filter));
    }

    /** As {@link #filters}, without the refused members. */
    public List<TopicFilter> admittedFilters(String topic) {
        return admittedSharing.stream()
                .flatMap(entry -> Stream.ofNullable(entry.interest().filters().get(topic)))
                .distinct()
                .toList();
    }

    /** The oldest admitted member of each interest that shares messages. */
    public List<ConsumerMember> oneOfEachAdmittedInterest() {
        return admittedSharing.stream().map(Entry::member).toList();
    }

    /** Whether a push or POP member has the topic, and starts at its end. */
    public boolean startsAtEnd(String topic) {
        return startingAtEnd.contains(topic);
    }

    /** The filter with which the consumer group reads a topic; null if no filter covers the others. */
    public @Nullable TopicFilter widestFilter(String topic) {
        return widestFilters.get(topic);
    }

    /** The widest filter of each topic that another admitted member lacks, or reads with a narrower filter. */
    public Map<String, TopicFilter> coveringFilters() {
        return Collections.unmodifiableMap(coveringFilters);
    }

    /** The admitted members that have the widest filter of a topic, oldest first. Leaves out those that can be displaced. */
    public List<ConsumerMember> widerMembers(String topic) {
        TopicFilter widest = widestFilters.get(topic);
        return withoutIndependent(admitted.entries()).stream()
                .filter(entry -> widest != null
                        && widest.equals(entry.interest().filters().get(topic)))
                .filter(entry -> !canBeDisplaced(entry.interest()))
                .map(Entry::member)
                .toList();
    }

    /** Whether an admitted member must leave messages of a topic to members with a wider filter. */
    public boolean hasNarrowerMember(String topic) {
        return compared.stream().anyMatch(entry -> isNarrower(entry.interest(), topic));
    }

    /** Whether a member that divides queues gets none in a displacement, because another subscription covers its own. */
    public boolean canBeDisplaced(Interest interest) {
        return interest.kind() == Kind.DIVIDES_QUEUES
                && widestDividing != null
                && widestDividing.interest().exceeds(interest);
    }

    /** Says which member wants more than this one, and what; empty if none does. */
    Optional<String> differenceTo(Entry narrower) {
        Interest interest = narrower.interest();
        Optional<Entry> by = canBeDisplaced(interest)
                ? Optional.ofNullable(widestDividing)
                : interest.filters().keySet().stream()
                        .filter(topic -> interest.kind() != Kind.INDEPENDENT && isNarrower(interest, topic))
                        .findFirst()
                        .flatMap(topic -> readerWith(topic, widestFilters.getOrDefault(topic, TopicFilter.ALL)));
        return by.map(Entry::member)
                .map(wider -> wider.clientId() + " at " + wider.address() + " wants "
                        + OldestSubscriptionRule.difference(wider, narrower.member())
                        + ", but other members want "
                        + OldestSubscriptionRule.difference(narrower.member(), wider));
    }

    /** Names one member that wants more than others; empty if none does. */
    public Optional<String> difference() {
        return compared.stream().flatMap(entry -> differenceTo(entry).stream()).findFirst();
    }
}
