package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Ordered;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends admin requests about the catalog: the topics, consumer groups and users that all broker groups of a cluster
 * share. Any broker group can take such a change, and its response says which others have stored it.
 *
 * <p>Broker groups without a catalog, such as RocketMQ's, are asked one by one.
 * Thread-safe; blocks.
 */
final class CatalogCalls {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogCalls.class);

    /** A broker group that has used up one timeout gets this long to show that it is back. */
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);

    private static final Set<Integer> UNAVAILABLE = Set.of(
            RequestFailedException.NO_ANSWER,
            TriadCode.NOT_LEADER,
            TriadCode.OUTCOME_UNKNOWN,
            ResponseCode.SERVICE_NOT_AVAILABLE);

    private final AdminCalls calls;

    /** Members of the catalog that have nodes at the NameServers and did not answer, for example without a majority. */
    private final Set<String> silent = ConcurrentHashMap.newKeySet();

    private volatile ClusterCatalog.Listener listener = (group, catchesUp) -> LOG.warn(
            catchesUp ? "{} has yet to get the change" : "{} has missed the change",
            (ClusterCatalog.isNode(group) ? "node " : "broker group ") + group);

    CatalogCalls(AdminCalls calls) {
        this.calls = calls;
    }

    void listen(ClusterCatalog.Listener newListener) {
        listener = newListener;
    }

    /** Has the leader answer after the other broker groups have stored the change. */
    static Command awaiting(Command change) {
        return change.with(CatalogDelivery.AWAIT, "true");
    }

    /** Tells the listener of the broker groups that a successful change has not reached. */
    void report(Command answer) {
        CatalogDelivery delivery = CatalogDelivery.of(answer);
        if (delivery != null) {
            delivery.pending().forEach(group -> listener.notDelivered(group, /* catchesUp= */ true));
        }
    }

    /**
     * Returns the broker groups that the NameServers know, except guests. A guest has a cluster's name but is not its
     * member, as a restored copy is, and must get none of its changes. A broker group with another cluster name is
     * included.
     */
    List<String> registered() {
        List<GroupMembers> all = calls.groups();
        Set<String> hosts = all.stream()
                .filter(group -> !calls.isGuest(group))
                .map(GroupMembers::cluster)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(group -> !calls.isGuest(group) || !hosts.contains(group.cluster()))
                .map(GroupMembers::brokerName)
                .toList();
    }

    void requireMember(String group) {
        if (!registered().contains(group)) {
            calls.requireKnown(List.of(group));
            throw new RequestFailedException(
                    ResponseCode.SYSTEM_ERROR,
                    "broker group " + group + " is a guest of the cluster; add it with triad broker add " + group);
        }
    }

    /** Makes a change in all broker groups. */
    void change(Supplier<Command> request, String what) {
        changeWith(group -> calls.call(group, () -> awaiting(request.get()), what), what);
    }

    /** As {@link #change(Supplier, String)}, with one code for a whole cluster and another for a broker group without a catalog. */
    void change(int clusterCode, int localCode, UnaryOperator<Command> fields, String what) {
        changeWith(
                group -> ifPermitted(() -> ask(group, () -> awaiting(fields.apply(Command.request(clusterCode))), what))
                        .orElseGet(() -> calls.call(group, () -> fields.apply(Command.request(localCode)), what)),
                what);
    }

    /** @param send makes the change through one broker group, and returns its successful answer */
    void changeWith(Function<String, Command> send, String what) {
        List<String> groups = registered();
        if (groups.isEmpty()) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER, what + ": the NameServers know no broker group");
        }
        Set<String> missed = gone(groups);
        missed.removeAll(changeIn(groups, send));
        missed.forEach(group -> listener.notDelivered(group, /* catchesUp= */ false));
    }

    /** Sends a change to those of {@code groups} that no earlier answer covers. Returns the broker groups that have or will get it. */
    Set<String> changeIn(Collection<String> groups, Function<String, Command> send) {
        Set<String> reached = new TreeSet<>();
        Set<String> covered = new TreeSet<>();
        Map<String, RequestFailedException> failures = new TreeMap<>();
        for (String group : silentLast(groups)) {
            if (reached.contains(group) || (covered.contains(group) && isSilent(group))) {
                continue;
            }
            try {
                CatalogDelivery delivery = CatalogDelivery.of(send.apply(group));
                if (delivery == null) {
                    reached.add(group);
                } else {
                    reached.addAll(delivery.reached());
                    covered.addAll(delivery.pending());
                }
            } catch (RequestFailedException e) {
                if (isUnavailable(e)) {
                    failures.put(group, e);
                } else if (!covered.contains(group)) {
                    throw partly(inDoubt(e, failures), reached);
                }
            }
        }
        covered.addAll(reached);
        failures.forEach((group, failure) -> {
            if (!covered.contains(group)) {
                throw partly(failure, reached);
            }
            silent.add(group);
        });
        silent.removeAll(reached);
        covered.stream()
                .filter(group -> !reached.contains(group))
                .forEach(group -> listener.notDelivered(group, /* catchesUp= */ true));
        return covered;
    }

    /**
     * Turns a refusal into an unknown outcome if an earlier attempt, through another broker group, may have made the
     * change.
     */
    private static RequestFailedException inDoubt(
            RequestFailedException refusal, Map<String, RequestFailedException> earlier) {
        return earlier.entrySet().stream()
                .filter(each -> each.getValue().code() == TriadCode.OUTCOME_UNKNOWN
                        || each.getValue().code() == RequestFailedException.NO_ANSWER)
                .findFirst()
                .map(each -> new RequestFailedException(
                        TriadCode.OUTCOME_UNKNOWN,
                        refusal.getMessage() + "; an earlier attempt through " + each.getKey()
                                + " may have made the change"))
                .orElse(refusal);
    }

    private static RequestFailedException partly(RequestFailedException failure, Set<String> reached) {
        return reached.isEmpty()
                ? failure
                : new RequestFailedException(
                        failure.code(), failure.getMessage() + "; already changed in " + String.join(", ", reached));
    }

    /** Reads from every broker group. One that does not answer is left out if another has its catalog. */
    <T> SortedMap<String, T> readEach(Function<String, T> read) {
        SortedMap<String, T> found = new TreeMap<>();
        Map<String, RequestFailedException> failures = new TreeMap<>();
        for (String group : silentLast(registered())) {
            try {
                if (found.isEmpty() || !isSilent(group)) {
                    found.put(group, read.apply(group));
                }
            } catch (RequestFailedException e) {
                if (!isUnavailable(e)) {
                    throw e;
                }
                failures.put(group, e);
            }
        }
        failures.forEach((group, failure) -> {
            if (found.keySet().stream().noneMatch(other -> members(other).contains(group))) {
                throw failure;
            }
            silent.add(group);
        });
        return found;
    }

    /** The broker groups that share a catalog with this one, as far as the user may know. */
    List<String> members(String group) {
        return ifPermitted(() -> membership(group, /* afterExchange= */ false))
                .map(CatalogStatus::members)
                .orElse(List.of());
    }

    /** Empty without a catalog. */
    Optional<CatalogStatus> status(String group, boolean afterExchange) {
        return status(group, afterExchange, Command::request);
    }

    /** As {@link #status}, for a caller that reads only the members and the owner, which every user may see. */
    Optional<CatalogStatus> membership(String group, boolean afterExchange) {
        return status(group, afterExchange, calls::partial);
    }

    private Optional<CatalogStatus> status(String group, boolean afterExchange, Function<Integer, Command> start) {
        return ask(
                        group,
                        () -> start.apply(ClusterCode.CATALOG_STATUS)
                                .with(CatalogDelivery.AWAIT, Boolean.toString(afterExchange)),
                        "the catalog")
                .map(answer -> BodyCodec.decode(answer.body(), CatalogStatus.class));
    }

    /** The successful answer to a request that needs a catalog; empty if the broker group has none. */
    Optional<Command> ask(String group, Supplier<Command> request, String what) {
        if (!calls.answersUnknownRequests()) {
            return Optional.empty();
        }
        return Optional.of(calls.ask(group, request))
                .filter(answer -> answer.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                .map(answer -> AdminCalls.require(answer, what + " in group " + group));
    }

    /** As {@link #ask}, of the first available one of several broker groups. */
    Optional<Command> askAny(Collection<String> groups, Supplier<Command> request, String what) {
        Map<String, RequestFailedException> failures = new TreeMap<>();
        for (String group : silentLast(groups)) {
            try {
                return ask(group, request, what);
            } catch (RequestFailedException e) {
                if (!isUnavailable(e)) {
                    throw inDoubt(e, failures);
                }
                failures.put(group, e);
            }
        }
        throw failures.values().stream()
                .findFirst()
                .orElse(new RequestFailedException(
                        RequestFailedException.NO_ANSWER, what + ": the NameServers know no broker group"));
    }

    /** Empty if the user lacks the right. */
    static <T> Optional<T> ifPermitted(Supplier<Optional<T>> lookup) {
        try {
            return lookup.get();
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The broker groups that hold topics and are not among the registered ones. */
    SortedSet<String> gone(Collection<String> registered) {
        SortedSet<String> gone = new TreeSet<>();
        if (calls.answersUnknownRequests()) {
            ifPermitted(() -> Optional.of(new BrokerGroups(calls).expected().keySet()))
                    .ifPresent(names -> gone.addAll(names));
        }
        gone.removeAll(registered);
        return gone;
    }

    private List<String> silentLast(Collection<String> groups) {
        Set<String> last = Ordered.copyOf(silent);
        return groups.stream().sorted(Comparator.comparing(last::contains)).toList();
    }

    boolean isSilent(String group) {
        if (!silent.contains(group)) {
            return false;
        }
        try {
            calls.runtime()
                    .calls()
                    .callAndWait(
                            calls.runtime().routes().group(group),
                            () -> calls.partial(ClusterCode.GET_CATALOG_TOPICS).with("topic", group),
                            PROBE_TIMEOUT);
            silent.remove(group);
            return false;
        } catch (RequestFailedException e) {
            return true;
        }
    }

    /** Whether the failure is no refusal, so that the request may have been executed. */
    static boolean leavesOutcomeOpen(RequestFailedException failure) {
        return UNAVAILABLE.contains(failure.code());
    }

    /** Passes if a request for several objects was refused. Otherwise it throws, and names the objects that may have changed. */
    static void requireRefusal(RequestFailedException failure, String objects) {
        if (leavesOutcomeOpen(failure)) {
            throw new RequestFailedException(
                    failure.code(), failure.getMessage() + "; " + objects + " may have been changed");
        }
    }

    /** Sends a request for several objects. Returns false if it was refused, and throws as {@link #requireRefusal} does. */
    static boolean isAccepted(Runnable request, String objects) {
        try {
            request.run();
            return true;
        } catch (RequestFailedException e) {
            requireRefusal(e, objects);
            return false;
        }
    }

    private static boolean isUnavailable(RequestFailedException failure) {
        return UNAVAILABLE.contains(failure.code()) && !Thread.currentThread().isInterrupted();
    }
}
