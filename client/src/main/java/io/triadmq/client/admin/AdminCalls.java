package io.triadmq.client.admin;

import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.Tls;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Namespace;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.client.route.RouteCache;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.PermittedField;
import io.triadmq.protocol.internal.ResponseText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the requests of {@link Admin} and its parts to NameServers, broker groups and nodes. Thread-safe; blocks. */
final class AdminCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminCalls.class);

    /** The version number in a response header from which a server counts as RocketMQ 5. */
    private static final int ROCKETMQ_5 = 413;

    private static final int MAX_IN_FLIGHT = 64;

    private final ClientRuntime runtime;
    private final Duration timeout;
    private final CatalogCalls catalog = new CatalogCalls(this);
    private final boolean signs;
    private volatile boolean onlyPermitted;
    private volatile int nameServerVersion;
    private volatile Map<String, String> guests = Map.of();

    @SuppressWarnings("ThreadLocalUsage") // Threads that share a client act for different people.
    private final ThreadLocal<@Nullable String> onBehalfOf = new ThreadLocal<>();

    AdminCalls(String nameServers, Duration timeout, @Nullable Credentials credentials, Tls tls) {
        this.runtime = new ClientRuntime(nameServers, credentials, Namespace.NONE, tls);
        this.timeout = timeout;
        this.signs = credentials != null;
        runtime.requests().closeSilentConnections(); // a late request must not delete a recreated topic
    }

    void actFor(@Nullable String person) {
        onBehalfOf.set(person);
    }

    /** Captures the calling thread's audit name now, because retries build their requests on other threads. */
    private Supplier<Command> named(Supplier<Command> request) {
        String person = onBehalfOf.get();
        return person == null ? request : () -> request.get().copy().with(AuditCode.ON_BEHALF_OF, person);
    }

    boolean signs() {
        return signs;
    }

    void listOnlyPermitted(boolean on) {
        onlyPermitted = on;
    }

    /** Whether lists may lack what the user may not see; see {@link Permissions#listOnlyPermitted}. */
    boolean listsOnlyPermitted() {
        return onlyPermitted && signs;
    }

    /** Starts a request for a list, which {@link #listsOnlyPermitted may be partial}. */
    Command listing(int code) {
        return listsOnlyPermitted() ? partial(code) : Command.request(code);
    }

    /** Starts a request whose caller needs only the part that the user may see. */
    Command partial(int code) {
        return Command.request(code).with(PermittedField.ONLY_PERMITTED, signs ? "true" : null);
    }

    /** Whether a broker before 0.8.0 has refused a {@link #listing}, so that the caller must ask for each permitted name. */
    boolean needsSingleReads(Command answer) {
        return listsOnlyPermitted() && answer.code() == ResponseCode.NO_PERMISSION;
    }

    Duration timeout() {
        return timeout;
    }

    ClientRuntime runtime() {
        return runtime;
    }

    CatalogCalls catalog() {
        return catalog;
    }

    /** As of the last {@link #groups}. RocketMQ 4 leaves a request that it does not know unanswered. */
    boolean answersUnknownRequests() {
        return nameServerVersion >= ROCKETMQ_5;
    }

    /** All broker groups, by name. */
    List<GroupMembers> groups() {
        Command answer =
                askNameServer(() -> Command.request(RequestCode.GET_BROKER_CLUSTER_INFO), "the list of broker groups");
        nameServerVersion = answer.version();
        guests = guestsIn(answer);
        ClusterInfo info = BodyCodec.decode(answer.body(), ClusterInfo.class);
        List<GroupMembers> groups = new ArrayList<>();
        for (BrokerData each : info.brokerAddrTable().values()) {
            runtime.routes().learn(each.brokerName(), each.brokerAddrs());
            groups.add(new GroupMembers(each.brokerName(), each.cluster(), each.brokerAddrs()));
        }
        groups.sort(Comparator.comparing(GroupMembers::brokerName));
        return groups;
    }

    /** The address of each broker group that waits to be added, from the answer to GET_BROKER_CLUSTER_INFO. */
    static Map<String, String> guestsIn(Command answer) {
        Map<String, String> found = new TreeMap<>();
        Objects.requireNonNullElse(answer.fields().get(RouteRules.GUESTS), "")
                .lines()
                .map(line -> line.split("=", 2))
                .filter(guest -> guest.length == 2)
                .forEach(guest -> found.put(guest[0], guest[1]));
        return found;
    }

    /**
     * Whether the broker group is a guest: it reaches the NameServers, but has not been added to the cluster. Uses the
     * last result of {@link #groups}. A guest can have the name of a member, so the address decides.
     */
    boolean isGuest(GroupMembers group) {
        String address = guests.get(group.brokerName());
        return address != null && group.addresses().containsValue(address);
    }

    /** Fetches a topic's route; empty if the NameServers do not know the topic. */
    Optional<TopicRoute> route(String topic) {
        return await(runtime.routes().lookUp(topic, timeout), "the route of " + topic);
    }

    /** Drops a cached route that the NameServers no longer have. The cache itself keeps it, even for a deleted topic. */
    void forgetIfUnknown(String topic) {
        RouteCache routes = runtime.routes();
        if (routes.cached(topic) != null
                && routes.peekGroups(topic, timeout.toMillis()).isEmpty()) {
            routes.forget(topic);
        }
    }

    /** The same as {@link #route}, or an exception that says that there is no such topic. */
    TopicRoute requireRoute(String topic) {
        return route(topic)
                .orElseThrow(() -> new RequestFailedException(
                        ResponseCode.TOPIC_NOT_EXIST, new ClusterCatalog(this).whyNoRoute(topic)));
    }

    void requireKnown(Collection<String> brokerNames) {
        Set<String> missing = new HashSet<>(brokerNames);
        groups().forEach(group -> missing.remove(group.brokerName()));
        if (!missing.isEmpty()) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER,
                    "the NameServers know no broker group " + String.join(", ", missing));
        }
    }

    /** The answer of a group's leader, which must be success. */
    Command call(String brokerName, Supplier<Command> request, String what) {
        return require(ask(brokerName, request), what + " in group " + brokerName);
    }

    /** The answer of a group's leader, of any code. Looks the group's nodes up if they are not known. */
    Command ask(String brokerName, Supplier<Command> request) {
        return runtime.calls().callAndWait(reachable(brokerName), named(request), timeout);
    }

    /**
     * The arguments of {@link #call}.
     *
     * @param check gets the answer of any code, and throws {@link RequestFailedException} unless it accepts it
     */
    record Call(String brokerName, Supplier<Command> request, Consumer<Command> check) {
        /** A call that must succeed. */
        Call(String brokerName, Supplier<Command> request, String what) {
            this(brokerName, request, answer -> require(answer, what + " in group " + brokerName));
        }

        /** The same call, whose unaccepted answer goes to the handler and stops no other call. */
        Call onRefusal(Consumer<RequestFailedException> handler) {
            return new Call(brokerName, request, answer -> {
                try {
                    check.accept(answer);
                } catch (RequestFailedException e) {
                    handler.accept(e);
                }
            });
        }
    }

    /**
     * Makes calls that do not depend on each other, 64 at a time, so that they share fsyncs. After a failure it starts no further
     * calls, waits for those in flight, and throws. An unknown outcome takes precedence over a refusal.
     */
    void callAll(List<Call> all) {
        for (List<Call> window :
                all.stream().gather(Gatherers.windowFixed(MAX_IN_FLIGHT)).toList()) {
            Map<String, BrokerGroup> groups = new TreeMap<>();
            window.forEach(call -> groups.computeIfAbsent(call.brokerName(), this::reachable));
            List<CompletableFuture<Command>> answers = window.stream()
                    .map(call -> runtime.calls()
                            .call(
                                    Objects.requireNonNull(groups.get(call.brokerName())),
                                    named(call.request()),
                                    timeout))
                    .toList();
            RequestFailedException first = null;
            for (int i = 0; i < window.size(); i++) {
                try {
                    window.get(i).check().accept(RetryingCalls.await(answers.get(i), timeout.plusSeconds(2)));
                } catch (RequestFailedException e) {
                    if (first == null
                            || (CatalogCalls.leavesOutcomeOpen(e) && !CatalogCalls.leavesOutcomeOpen(first))) {
                        first = e;
                    }
                }
            }
            if (first != null) {
                throw first;
            }
        }
    }

    private BrokerGroup reachable(String brokerName) {
        BrokerGroup group = runtime.routes().group(brokerName);
        if (group.members().isEmpty()) {
            requireKnown(List.of(brokerName));
        } else if (group.isTroubled()) {
            refreshGroups();
        }
        return group;
    }

    /** The nodes of a broker group that has stopped answering may have other addresses by now. */
    private void refreshGroups() {
        try {
            groups();
        } catch (RequestFailedException e) {
            LOG.debug("the known addresses are used: {}", e.getMessage());
        }
    }

    Command askNameServer(Supplier<Command> request, String what) {
        return require(nameServerAnswer(request, what), what);
    }

    /** The answer of a NameServer, of any code. */
    Command nameServerAnswer(Supplier<Command> request, String what) {
        return await(runtime.nameServers().ask(named(request), timeout), what);
    }

    /** The answer of one node or NameServer, which must be success. */
    Command askNode(String address, Command request, String what) {
        return require(nodeAnswer(address, request, what), what);
    }

    /** The answer of one node or NameServer, of any code. */
    Command nodeAnswer(String address, Command request, String what) {
        return await(runtime.rpc().invoke(address, named(() -> request).get(), timeout), what);
    }

    /** @param what describes the request in the error message */
    private <T> T await(CompletableFuture<T> answer, String what) {
        try {
            return RetryingCalls.await(answer, timeout.plusSeconds(1));
        } catch (RequestFailedException e) {
            throw new RequestFailedException(what + ": " + e.getMessage(), e.getCause() == null ? e : e.getCause());
        }
    }

    static Command require(Command answer, String what) {
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new RequestFailedException(answer.code(), what + ": " + ResponseText.of(answer));
        }
        return answer;
    }

    @Override
    public void close() {
        runtime.close();
    }
}
