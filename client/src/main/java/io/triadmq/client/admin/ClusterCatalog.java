package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.catalog.CatalogTopics;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.PermittedField;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The cluster's catalog of topics, consumer groups, users, rights and quotas. Every broker group stores it,
 * so it also describes the broker groups that are down. One broker group owns it and
 * orders all changes. Calls block and throw {@link RequestFailedException} when they fail. Thread-safe.
 *
 * <p>That <i>owner</i> normally names its successor in a handover. If it is lost, another broker group takes over.
 */
public final class ClusterCatalog {
    /** Learns of the broker groups that a successful change has not reached. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Runs on the thread that makes the change, before that call returns.
         *
         * @param brokerName a broker group; after a change that can take rights away, possibly {@linkplain #isNode one of its nodes}
         * @param catchesUp false if the broker group does not share the catalog, so the change must be repeated when it is back
         */
        void notDelivered(String brokerName, boolean catchesUp);
    }

    private static final Comparator<CatalogStatus.Ownership> BY_AGE = Comparator.comparingLong(
                    CatalogStatus.Ownership::epoch)
            .thenComparingLong(CatalogStatus.Ownership::sequence);

    private static final int TAKEOVER_POLLS = 6;
    private static final long TAKEOVER_POLL_MILLIS = 500;

    private final AdminCalls calls;
    private final CatalogCalls catalog;

    ClusterCatalog(AdminCalls calls) {
        this.calls = calls;
        this.catalog = calls.catalog();
    }

    /** Whether a name that a {@link Listener} got is that of a single node, as in {@code broker-a/n2}. */
    public static boolean isNode(String name) {
        return name.contains("/");
    }

    /** Sets the listener for all changes of this {@link Admin}. The default one logs a warning. */
    public void listen(Listener listener) {
        catalog.listen(listener);
    }

    /** The broker groups that hold topics and have no node at the NameServers, and those that have stopped answering this client. */
    public SortedSet<String> offlineGroups() {
        List<String> registered = catalog.registered();
        SortedSet<String> offline = catalog.gone(registered);
        offline.addAll(registered.stream().filter(catalog::isSilent).toList());
        return offline;
    }

    /**
     * Reads from each registered broker group, by name. One that does not answer is left out if another has its catalog. It is then
     * among the {@link #offlineGroups}.
     */
    public <T> SortedMap<String, T> readEach(Function<String, T> read) {
        return catalog.readEach(read);
    }

    /** A topic's settings by broker group, including those that are down; empty if there is no such topic. */
    public SortedMap<String, TopicConfig> placement(String topic) {
        SortedMap<String, TopicConfig> placement = offline(topic);
        catalog.readEach(group -> new TopicSettings(calls).get(topic, group))
                .forEach((group, settings) -> settings.ifPresent(found -> placement.put(group, found)));
        return placement;
    }

    /** The part of {@link #placement} whose broker groups are down or do not answer. */
    public SortedMap<String, TopicConfig> offline(String topic) {
        Map<String, Map<String, TopicConfig>> views =
                catalog.readEach(group -> placementAt(group, topic).orElse(Map.of()));
        SortedMap<String, TopicConfig> offline = new TreeMap<>();
        for (Map<String, TopicConfig> view : views.values()) {
            offline.putAll(view);
        }
        offline.keySet().removeAll(views.keySet());
        return offline;
    }

    /**
     * Returns a topic's settings by broker group, from this broker group's copy of the catalog; empty if it has no
     * catalog.
     */
    Optional<Map<String, TopicConfig>> placementAt(String group, String topic) {
        return topicsAt(
                        group,
                        () -> Command.request(ClusterCode.GET_CATALOG_TOPICS).with("topic", topic))
                .map(answer -> {
                    CatalogTopics.Topic found = topicsIn(answer).get(topic);
                    return found == null ? Map.of() : found.placement();
                });
    }

    /** A topic's id in each copy of the catalog that gives one. */
    Set<String> idsOf(String topic) {
        Supplier<Command> request =
                () -> Command.request(ClusterCode.GET_CATALOG_TOPICS).with("topic", topic);
        Set<String> ids = new TreeSet<>();
        for (Optional<Command> answer :
                catalog.readEach(group -> topicsAt(group, request)).values()) {
            answer.map(found -> found.fields().get(FieldChange.TOPIC_ID)).ifPresent(ids::add);
        }
        return ids;
    }

    /** The topics of the {@link #offlineGroups}, by broker group and name. Those of the system are left out. */
    public SortedMap<String, SortedMap<String, TopicConfig>> offlineTopics() {
        Set<String> unknown = offlineGroups();
        SortedMap<String, SortedMap<String, TopicConfig>> found = new TreeMap<>();
        if (!unknown.isEmpty()) {
            catalog.readEach(group -> {
                if (!found.keySet().containsAll(unknown)) {
                    addTopics(group, unknown, found);
                }
                return group;
            });
        }
        return found;
    }

    private void addTopics(String source, Set<String> wanted, Map<String, SortedMap<String, TopicConfig>> found) {
        for (String after = ""; after != null; ) {
            String start = after;
            Command answer = topicsAt(
                            source,
                            () -> calls.listing(ClusterCode.GET_CATALOG_TOPICS).with("after", start))
                    .orElse(null);
            if (answer == null) {
                break;
            }
            SortedMap<String, CatalogTopics.Topic> page = topicsIn(answer);
            String next = answer.fields().get(PermittedField.NEXT_AFTER);
            after = next != null || page.isEmpty() ? next : page.lastKey();
            page.forEach((name, topic) -> topic.placement().forEach((group, settings) -> {
                if (wanted.contains(group)) {
                    found.computeIfAbsent(group, absent -> new TreeMap<>()).put(name, settings);
                }
            }));
        }
        catalog.members(source).stream()
                .filter(wanted::contains)
                .forEach(group -> found.putIfAbsent(group, new TreeMap<>()));
    }

    private Optional<Command> topicsAt(String group, Supplier<Command> request) {
        return CatalogCalls.ifPermitted(() -> catalog.ask(group, request, "the catalog"));
    }

    private static SortedMap<String, CatalogTopics.Topic> topicsIn(Command answer) {
        return BodyCodec.decode(answer.body(), CatalogTopics.class).topics();
    }

    /** Says whether a topic without a route does not exist, or lives on broker groups that are down. */
    public String whyNoRoute(String topic) {
        if (catalog.registered().isEmpty()) {
            return "cannot look up topic " + topic + ": the NameServers know no broker group";
        }
        Set<String> holders =
                offlineGroups().isEmpty() ? Set.of() : offline(topic).keySet();
        return holders.isEmpty() ? "there is no topic " + topic : isDown(topic, holders);
    }

    static String isDown(String topic, Set<String> holders) {
        return "topic " + topic + " exists, but its broker groups are down: " + String.join(", ", holders);
    }

    /** Each answering broker group's copy, after an exchange with the others. The value is empty for one without a catalog. */
    public SortedMap<String, Optional<CatalogStatus>> status() {
        return catalog.readEach(group -> catalog.status(group, /* afterExchange= */ true));
    }

    /**
     * Makes one broker group's copy of an entry, or its absence, that of the whole cluster.
     *
     * @param key of a {@link CatalogStatus.Difference}
     */
    public void adopt(String key, String brokerName) {
        calls.requireKnown(List.of(brokerName));
        catalog.report(catalog.ask(
                        brokerName,
                        () -> CatalogCalls.awaiting(
                                Command.request(ClusterCode.ADOPT_CATALOG_ENTRY).with("key", key)),
                        "adopting " + key)
                .orElseThrow(() -> new RequestFailedException(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        "broker group " + brokerName + " has no catalog yet; see triad status")));
    }

    /**
     * Makes a running broker group the catalog's owner.
     *
     * @param force do without the present owner's handover; every member must then agree, or be forgotten
     */
    public void moveOwner(String brokerName, boolean force) {
        catalog.requireMember(brokerName);
        Command answer = catalog.ask(
                        brokerName,
                        () -> CatalogCalls.awaiting(Command.request(ClusterCode.MOVE_OWNER))
                                .with("force", Boolean.toString(force)),
                        "moving the catalog's ownership")
                .orElseThrow(ClusterCatalog::noOwner);
        List<String> awaited = awaitedIn(answer);
        if (!awaited.isEmpty()) {
            throw new RequestFailedException(
                    ResponseCode.SYSTEM_ERROR,
                    brokerName + " takes over the catalog as soon as " + String.join(", ", awaited)
                            + " can agree; start each, or run triad broker forget for it");
        }
        catalog.report(answer);
    }

    /** The members that a takeover of the catalog still waits for. */
    static List<String> awaitedIn(Command answer) {
        String names = answer.fields().get("awaited");
        return names == null || names.isEmpty() ? List.of() : List.of(names.split(",", -1));
    }

    static RequestFailedException noOwner() {
        return new RequestFailedException(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "the catalog has no owner yet; see triad status");
    }

    /** The owner according to the newest copy that a broker group shows; empty while the catalog has none. */
    public Optional<CatalogStatus.Ownership> ownership() {
        return newest(copies().values());
    }

    /**
     * Has the answering members copy every change that the owner has made so far.
     *
     * @return why a broker group's copy may still be stale, by its name; empty while the catalog has no owner
     */
    public SortedMap<String, String> catchUp() {
        SortedMap<String, CatalogStatus> copies = copiesAfterTakeover();
        SortedMap<String, String> stale = new TreeMap<>();
        copies.forEach((group, copy) -> {
            CatalogStatus.Ownership own = copy.ownership();
            if (own == null) {
                return;
            }
            CatalogStatus.Ownership newest = newest(copies.values().stream()
                            .filter(other -> other.ownership() != null
                                    && other.ownership().clusterId().equals(own.clusterId()))
                            .toList())
                    .orElse(own);
            String owner = newest.owner();
            if (!copies.containsKey(owner)) {
                stale.put(
                        group,
                        "broker group " + owner
                                + ", which owns the catalog, does not answer; start it, or run triad broker forget "
                                + owner + " if it is gone for good");
            } else if (isTakingOver(Objects.requireNonNull(copies.get(owner)))) {
                stale.put(group, "broker group " + owner + " is still taking over the catalog; see triad status");
            } else if (BY_AGE.compare(own, newest) < 0
                    && catalog.membership(group, /* afterExchange= */ true)
                            .map(CatalogStatus::ownership)
                            .filter(now -> BY_AGE.compare(now, newest) >= 0)
                            .isEmpty()) {
                stale.put(
                        group,
                        "broker group " + group + " cannot copy the catalog from its owner " + owner
                                + "; see triad status");
            }
        });
        return stale;
    }

    /** A takeover that reaches all members ends within seconds. */
    private SortedMap<String, CatalogStatus> copiesAfterTakeover() {
        SortedMap<String, CatalogStatus> copies = copies();
        for (int i = 0; i < TAKEOVER_POLLS && copies.values().stream().anyMatch(ClusterCatalog::isTakingOver); i++) {
            try {
                Environment.current().sleep(TAKEOVER_POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RequestFailedException("interrupted while waiting for the catalog's owner", e);
            }
            copies = copies();
        }
        return copies;
    }

    private static boolean isTakingOver(CatalogStatus copy) {
        return copy.takingOver();
    }

    static Optional<CatalogStatus.Ownership> newest(Collection<CatalogStatus> copies) {
        return copies.stream()
                .flatMap(copy -> Stream.ofNullable(copy.ownership()))
                .max(BY_AGE);
    }

    /** By the broker groups that answer and have a catalog. */
    SortedMap<String, CatalogStatus> copies() {
        SortedMap<String, CatalogStatus> copies = new TreeMap<>();
        catalog.readEach(group -> CatalogCalls.ifPermitted(() -> catalog.membership(group, /* afterExchange= */ false)))
                .forEach((group, copy) -> copy.ifPresent(found -> copies.put(group, found)));
        return copies;
    }

    /** The broker groups that can take a new topic: all registered ones, except those that have stopped answering this client. */
    public List<String> availableGroups() {
        return catalog.registered().stream()
                .filter(group -> !catalog.isSilent(group))
                .toList();
    }
}
