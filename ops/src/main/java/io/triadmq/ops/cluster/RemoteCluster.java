package io.triadmq.ops.cluster;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.PermittedField;
import io.triadmq.protocol.internal.ResponseText;
import io.triadmq.protocol.internal.site.SiteCode;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads broker groups and routes from a cluster's NameServers. Most methods use the first NameServer that answers. To
 * change a cluster, use {@link io.triadmq.client.admin.Admin}.
 *
 * <p>Thread-safe. Each query blocks for a few seconds at most.
 */
public final class RemoteCluster {
    /** The state of a NameServer that answers, in {@link #nameServerStates}. */
    public static final String UP = "up";

    /** The request timeout. A response normally takes milliseconds, but seconds on an overloaded machine. */
    public static final Duration PATIENCE = Duration.ofSeconds(5);

    /** A node registers with each NameServer separately, so they can differ for this long without a fault. */
    private static final Duration SETTLING = Duration.ofSeconds(2);

    private static final long SETTLING_PAUSE_MILLIS = 250;

    /** The write bit of a topic's permission. */
    private static final int WRITE = 2;

    private final RpcClient rpc;
    private final List<String> nameServers;

    /**
     * @param rpc owned by the caller
     * @param nameServers {@code host:port;host:port}
     */
    public RemoteCluster(RpcClient rpc, String nameServers) {
        this.rpc = rpc;
        this.nameServers = List.of(nameServers.split("\\s*;\\s*"));
    }

    /** Broker groups by name. */
    public SortedMap<String, BrokerData> groups() throws InterruptedException {
        Command answer = askNameServers(() -> Command.request(RequestCode.GET_BROKER_CLUSTER_INFO));
        return new TreeMap<>(body(answer, ClusterInfo.class).brokerAddrTable());
    }

    /** Unlike {@link #groups}, waits for every NameServer and compares their answers. */
    public Registrations registrations() throws InterruptedException {
        long deadline = Environment.current().nanoTime() + SETTLING.toNanos();
        Registrations found = askEachForGroups();
        while (!found.incomplete().isEmpty() && Environment.current().nanoTime() - deadline < 0) {
            Environment.current().sleep(SETTLING_PAUSE_MILLIS);
            found = askEachForGroups();
        }
        return found;
    }

    private Registrations askEachForGroups() throws InterruptedException {
        Map<String, CompletableFuture<Answer<Command>>> asked = new LinkedHashMap<>();
        nameServers.forEach(address -> asked.put(
                address,
                Answer.to(
                        rpc,
                        address,
                        Command.request(RequestCode.GET_BROKER_CLUSTER_INFO).with(SiteCode.REFUSED_ADDRESSES, "true"),
                        PATIENCE)));
        SortedMap<String, Command> answers = new TreeMap<>();
        List<String> silent = new ArrayList<>();
        Command refusal = null;
        for (Map.Entry<String, CompletableFuture<Answer<Command>>> each : asked.entrySet()) {
            Answer<Command> said = Answer.await(each.getValue());
            Command answer = said.value();
            if (answer == null) {
                silent.add(each.getKey() + " (" + said.problem() + ")");
            } else if (answer.code() == ResponseCode.SUCCESS) {
                answers.put(each.getKey(), answer);
            } else {
                refusal = answer;
            }
        }
        if (answers.isEmpty()) {
            throw refusal == null ? noAnswer(silent) : refused(refusal);
        }
        return Registrations.of(answers);
    }

    /** By each NameServer's address, UP or the reason why it does not answer. */
    public Map<String, String> nameServerStates() throws InterruptedException {
        List<CompletableFuture<Answer<Command>>> answers = nameServers.stream()
                .map(address -> Answer.to(rpc, address, Command.request(RequestCode.GET_BROKER_CLUSTER_INFO), PATIENCE))
                .toList();
        Map<String, String> states = new LinkedHashMap<>();
        for (int i = 0; i < answers.size(); i++) {
            states.put(
                    nameServers.get(i),
                    Objects.requireNonNullElse(Answer.await(answers.get(i)).problem(), "up"));
        }
        return states;
    }

    /**
     * The broker groups that topics live on and that are not registered. RocketMQ's NameServers know none.
     *
     * @param registered the names in {@link #registrations}
     */
    public List<GoneGroup> goneGroups(Set<String> registered) throws InterruptedException {
        Command answer = askNameServers(() -> Command.request(TriadCode.EXPECTED_GROUPS));
        if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            return List.of();
        }
        return new TreeMap<>(body(answer, KVTable.class).table())
                .entrySet().stream()
                        .filter(expected -> !registered.contains(expected.getKey()))
                        .map(expected -> new GoneGroup(expected.getKey(), expected.getValue()))
                        .toList();
    }

    /** The topic's route; empty if there is no such topic. */
    public Optional<TopicRouteData> route(String topic) throws InterruptedException {
        Command answer = askNameServers(() -> Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                .with("topic", topic)
                .with("acceptStandardJsonOnly", "true"));
        return answer.code() == ResponseCode.TOPIC_NOT_EXIST
                ? Optional.empty()
                : Optional.of(body(answer, TopicRouteData.class));
    }

    /** False if an operator has turned off the broker group's writes at the NameServers. */
    public boolean takesWrites(String group) throws InterruptedException {
        // Each broker group has a topic named after itself, which is writable unless writes are turned off.
        return route(group).stream()
                .flatMap(route -> route.queueDatas().stream())
                .filter(queues -> queues.brokerName().equals(group))
                .allMatch(queues -> (queues.perm() & WRITE) != 0);
    }

    /**
     * Asks a node which broker group decides the changes of the catalog, the cluster-wide metadata. Returns null if
     * none does, or if the node does not say.
     */
    public @Nullable String catalogOwner(String node) throws InterruptedException {
        Command request = Command.request(ClusterCode.CATALOG_STATUS).with(PermittedField.ONLY_PERMITTED, "true");
        Command answer = Answer.await(Answer.to(rpc, node, request, PATIENCE)).value();
        CatalogStatus.Ownership ownership = answer == null || answer.code() != ResponseCode.SUCCESS
                ? null
                : BodyCodec.decode(answer.body(), CatalogStatus.class).ownership();
        return ownership == null ? null : ownership.owner();
    }

    private record NameServerAnswer(String address, Answer<Command> answer) {}

    /**
     * Queries all NameServers in parallel, and returns the first answer. After a negative answer, waits for the others:
     * a NameServer that has just started has incomplete routes.
     */
    private Command askNameServers(Supplier<Command> request) throws InterruptedException {
        List<CompletableFuture<NameServerAnswer>> said = nameServers.stream()
                .map(unused -> new CompletableFuture<NameServerAnswer>())
                .toList();
        AtomicInteger arrived = new AtomicInteger();
        for (String address : nameServers) {
            var unused = Answer.to(rpc, address, request.get(), PATIENCE)
                    .thenAccept(answer ->
                            said.get(arrived.getAndIncrement()).complete(new NameServerAnswer(address, answer)));
        }
        List<String> silent = new ArrayList<>();
        Command unknown = null;
        for (int i = 0; i < nameServers.size(); i++) {
            NameServerAnswer next = Answer.await(said.get(i));
            Command answer = next.answer().value();
            if (answer == null) {
                silent.add(next.address() + " (" + next.answer().problem() + ")");
            } else if (answer.code() == ResponseCode.TOPIC_NOT_EXIST
                    || answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                unknown = answer;
            } else if (answer.code() == ResponseCode.SYSTEM_ERROR) { // it has just started and waits for the brokers
                unknown = unknown == null ? answer : unknown;
            } else {
                return answer;
            }
        }
        if (unknown != null) {
            return unknown;
        }
        throw noAnswer(silent);
    }

    private static ClusterException refused(Command answer) {
        return new ClusterException("the NameServer refuses: " + ResponseText.of(answer));
    }

    private static ClusterException noAnswer(List<String> silent) {
        return new ClusterException("no NameServer answers at " + String.join(", ", silent)
                + "; is it the right address, and is it up? For a secure cluster, load its client.env first");
    }

    private static <T extends Body> T body(Command answer, Class<T> type) {
        if (answer.code() != ResponseCode.SUCCESS) {
            throw refused(answer);
        }
        return BodyCodec.decode(answer.body(), type);
    }
}
