package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.cluster.DrainOrder;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Adds broker groups to a cluster, and takes them out. Every call blocks and throws {@link RequestFailedException} when
 * it fails. Thread-safe.
 *
 * <p>The cluster's <i>members</i> are the broker groups listed in its {@link ClusterCatalog}. A <i>guest</i> reaches
 * the NameServers but is not a member. A running member leaves by a <i>drain</i>, which stops its writes so that
 * consumers can empty it. A member that is gone for good is <i>forgotten</i>, so that the cluster stops waiting for it.
 */
public final class BrokerGroups {
    private final AdminCalls calls;

    /**
     * Selects the topics that keep each sharding key's order when a drain moves their keys to other broker groups. See
     * {@link Layouts#change}.
     */
    public enum KeyOrder {
        /**
         * Topics that are {@linkplain Layouts#isOrdered ordered}, or have a fixed queue list in {@link
         * KeyValues#ORDERED_TOPICS}.
         */
        ORDERED_TOPICS,
        ALL_TOPICS,
        /**
         * Only topics that have had a {@link Layouts#change}, because the brokers let their keys move in no other way.
         */
        NONE
    }

    BrokerGroups(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Takes a broker group out of the producers' routes until {@link #undoDrain}. Calling it again only adds ignored topics.
     *
     * @param grace how long the broker group still accepts sends from producers with an old route
     * @param ignoredTopics topics whose messages may be lost with the broker group
     */
    public void drain(String brokerName, Duration grace, Collection<String> ignoredTopics) {
        drain(
                brokerName,
                grace,
                ignoredTopics,
                KeyOrder.ORDERED_TOPICS,
                grace.compareTo(Layouts.DEFAULT_PAUSE) < 0 ? grace : Layouts.DEFAULT_PAUSE);
    }

    /**
     * As {@link #drain(String, Duration, Collection)}, with a choice of the topics that keep their key order.
     *
     * @param pause see {@link Layouts#change}
     */
    public void drain(
            String brokerName, Duration grace, Collection<String> ignoredTopics, KeyOrder keyOrder, Duration pause) {
        // Move the keys first. The drain alone would reroute them without making consumers finish their older messages.
        new Layouts(calls).leave(brokerName, keyOrder, pause);
        order(brokerName, new DrainOrder(false, Math.toIntExact(grace.toSeconds()), List.copyOf(ignoredTopics)));
    }

    /** Ends a drain, so that producers use the broker group again. */
    public void undoDrain(String brokerName) {
        undoDrain(brokerName, Layouts.DEFAULT_PAUSE);
    }

    /**
     * As {@link #undoDrain(String)}, with another pause for RocketMQ's producers.
     *
     * @param pause see {@link Layouts#change}, by which the keys that left in order return
     */
    public void undoDrain(String brokerName, Duration pause) {
        order(brokerName, new DrainOrder(true, 0, List.of()));
        new Layouts(calls).rejoin(brokerName, pause);
    }

    private void order(String brokerName, DrainOrder order) {
        call(brokerName, () -> Command.request(TriadCode.DRAIN_GROUP).withBody(order.toJson()));
    }

    /** What a broker group still holds, whether it is being drained or not. */
    public DrainStatus drainStatus(String brokerName) {
        return BodyCodec.decode(
                call(brokerName, () -> Command.request(TriadCode.DRAIN_STATUS)).body(), DrainStatus.class);
    }

    private Command call(String brokerName, Supplier<Command> request) {
        return AdminCalls.require(calls.ask(brokerName, request), "the drain of " + brokerName);
    }

    /**
     * The broker groups that topics live on, whether they run or not, each with the names of some of its topics. Drained broker
     * groups are left out. Empty if the NameServer is RocketMQ's.
     */
    public SortedMap<String, String> expected() {
        String what = "the expected broker groups";
        Command answer = calls.nameServerAnswer(() -> Command.request(TriadCode.EXPECTED_GROUPS), what);
        return answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                ? new TreeMap<>()
                : new TreeMap<>(
                        BodyCodec.decode(AdminCalls.require(answer, what).body(), KVTable.class)
                                .table());
    }

    /**
     * Makes a guest a member. A guest is a restored copy, a broker group of another cluster, or a forgotten one that runs again.
     *
     * @return what became of its topics, in words
     */
    public String add(String brokerName) {
        Map<String, String> guests = guests();
        List<String> members = calls.groups().stream()
                .filter(group -> !calls.isGuest(group))
                .map(GroupMembers::brokerName)
                .toList();
        String guest = guests.get(brokerName);
        if (guest == null) {
            throw new RequestFailedException(
                    ResponseCode.SYSTEM_ERROR,
                    "no broker group " + brokerName + " waits to be added"
                            + (guests.isEmpty() ? "" : "; these do: " + String.join(", ", guests.keySet())));
        }
        Command answer = calls.catalog()
                .askAny(
                        members,
                        () -> CatalogCalls.awaiting(Command.request(ClusterCode.ADD_MEMBER))
                                .with("brokerName", brokerName)
                                .with("address", guest),
                        "adding " + brokerName)
                .orElseThrow(ClusterCatalog::noOwner);
        calls.catalog().report(answer);
        return Objects.requireNonNullElse(answer.remark(), "");
    }

    /**
     * Lets a restored copy serve at any NameServer. Until then it stays out of the routes of all NameServers but those that it was
     * restored for. It needs no other broker group.
     */
    public void promote(String brokerName) {
        String what = "promoting " + brokerName;
        String guest = guests().get(brokerName);
        if (guest == null) {
            calls.requireKnown(List.of(brokerName));
            calls.call(brokerName, () -> Command.request(ClusterCode.PROMOTE_COPY), what);
        } else {
            calls.askNode(guest, Command.request(ClusterCode.PROMOTE_COPY), what);
        }
    }

    /** The address of one node of each guest, by its broker group. */
    private Map<String, String> guests() {
        Map<String, String> guests = new TreeMap<>();
        for (String address : calls.runtime().nameServers().addresses()) {
            try {
                guests.putAll(AdminCalls.guestsIn(
                        calls.nodeAnswer(address, Command.request(RequestCode.GET_BROKER_CLUSTER_INFO), address)));
            } catch (RequestFailedException unreachable) {
                // The next call fails if no NameServer answers.
            }
        }
        return guests;
    }

    /** As {@link #forgetMember}, for a caller that does not need the result. */
    public void forget(String brokerName) {
        forgetMember(brokerName);
    }

    /**
     * Removes a broker group that does not run from the cluster. If it starts again, it is a guest. If the catalog's owner is down, a running member takes over when all other members have agreed or are forgotten too.
     *
     * @return the members that the removal still waits for; empty if it is complete
     */
    public List<String> forgetMember(String brokerName) {
        SortedMap<String, CatalogStatus> copies = new ClusterCatalog(calls).copies();
        copies.remove(brokerName);
        copies.values().removeIf(copy -> !copy.members().contains(brokerName));
        Optional<CatalogStatus.Ownership> ownership = ClusterCatalog.newest(copies.values());
        if (ownership.isEmpty()) {
            copies.keySet().forEach(member -> forgetAt(member, brokerName));
            forgetAtNameServers(brokerName);
            return List.of();
        }
        // Each call must choose the same member, because that one collects the forgotten ones until it can take over.
        String owner = ownership.get().owner();
        return ClusterCatalog.awaitedIn(forgetAt(copies.containsKey(owner) ? owner : copies.firstKey(), brokerName));
    }

    private Command forgetAt(String member, String brokerName) {
        return calls.call(
                member,
                () -> CatalogCalls.awaiting(Command.request(ClusterCode.FORGET_CATALOG_MEMBER))
                        .with("brokerName", brokerName),
                "forgetting " + brokerName);
    }

    private void forgetAtNameServers(String brokerName) {
        for (String address : calls.runtime().nameServers().addresses()) {
            String what = "NameServer " + address;
            Command answer = calls.nodeAnswer(
                    address, Command.request(TriadCode.FORGET_GROUP).with("brokerName", brokerName), what);
            if (answer.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                AdminCalls.require(answer, what);
            }
        }
    }
}
