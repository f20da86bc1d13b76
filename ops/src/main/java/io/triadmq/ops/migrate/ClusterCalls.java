package io.triadmq.ops.migrate;

import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.ResponseText;
import io.triadmq.protocol.text.PropertiesText;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the NameServers and leaders of one cluster, RocketMQ or TriadMQ. Unlike the client's {@code Admin}, it never
 * falls back to a slave, whose offsets are stale. Blocks, and reports a failure as {@link ClusterException}. Not thread-safe.
 */
final class ClusterCalls {
    /** RocketMQ's broker waits 10 s for a consumer's answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Longer than a DLedger election. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);

    static final int MAX_IN_FLIGHT = 100;

    private static final Set<Integer> TRANSIENT = Set.of(
            ResponseCode.SYSTEM_BUSY,
            ResponseCode.SERVICE_NOT_AVAILABLE,
            TriadCode.NOT_LEADER,
            TriadCode.OUTCOME_UNKNOWN);

    private final String title;
    private final List<String> nameServers;
    private final RpcClient rpc;
    private final String accessAdvice;
    private SortedMap<String, BrokerData> groups = new TreeMap<>();

    /** @param accessAdvice added to the message when a broker denies access */
    ClusterCalls(String title, List<String> nameServers, RpcClient rpc, String accessAdvice) {
        this.title = title;
        this.nameServers = nameServers;
        this.rpc = rpc;
        this.accessAdvice = accessAdvice;
    }

    /** {@code RocketMQ} or {@code TriadMQ}. */
    String title() {
        return title;
    }

    List<String> nameServers() {
        return nameServers;
    }

    /** The broker groups that any NameServer knows now. At least one NameServer must answer. */
    SortedMap<String, BrokerData> lookUpGroups() {
        SortedMap<String, BrokerData> found = new TreeMap<>();
        ClusterException failure = null;
        boolean answered = false;
        for (String nameServer : nameServers) {
            try {
                Command answer =
                        callNode(nameServer, Command.request(RequestCode.GET_BROKER_CLUSTER_INFO), "the brokers");
                decode(answer, ClusterInfo.class)
                        .brokerAddrTable()
                        .forEach((name, group) -> found.merge(
                                name, group, (first, next) -> first.leaderAddress() == null ? next : first));
                answered = true;
            } catch (ClusterException e) {
                failure = e;
            }
        }
        if (!answered && failure != null) {
            throw failure;
        }
        groups = found;
        return found;
    }

    /** The answer of a broker group's leader, of any code. Retries through an election, so the request must be idempotent. */
    Command ask(String group, Command request) {
        Deadline deadline = new Deadline(RETRY_TIME);
        while (true) {
            String leader = leaderOf(group);
            String problem = "has no leader";
            if (leader != null) {
                try {
                    Command answer = askNode(leader, request);
                    if (!TRANSIENT.contains(answer.code())) {
                        return answer;
                    }
                    problem = "answers with code " + answer.code() + " " + answer.remark();
                } catch (ClusterException e) {
                    problem = "fails: " + e.getMessage();
                }
            }
            if (!deadline.pause()) {
                throw new ClusterException(title + "'s broker group " + group + " " + problem);
            }
            lookUpGroups();
        }
    }

    /**
     * As {@link #ask}, with up to {@value #MAX_IN_FLIGHT} requests in flight, so that they share fsyncs. The requests must not depend on
     * each other, because a failed one is retried after the others. Returns the answers in the order of the requests.
     */
    List<Command> askAll(String group, List<Command> requests) {
        List<Command> answers = new ArrayList<>();
        for (List<Command> part :
                requests.stream().gather(Gatherers.windowFixed(MAX_IN_FLIGHT)).toList()) {
            List<Optional<Command>> first = part.stream().map(request -> tryOnce(group, request)).toList().stream()
                    .map(CompletableFuture::join)
                    .toList();
            for (int i = 0; i < part.size(); i++) {
                Command request = part.get(i);
                answers.add(first.get(i).orElseGet(() -> ask(group, request)));
            }
        }
        return answers;
    }

    /** The result is empty if the request needs a retry. */
    private CompletableFuture<Optional<Command>> tryOnce(String group, Command request) {
        String leader = leaderOf(group);
        return leader == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : rpc.invoke(leader, request.copy(), TIMEOUT)
                        .thenApply(answer -> Optional.of(answer).filter(it -> !TRANSIENT.contains(it.code())))
                        .exceptionally(_ -> Optional.empty());
    }

    private @Nullable String leaderOf(String group) {
        BrokerData known = groups.get(group);
        return known == null ? null : known.leaderAddress();
    }

    /** As {@link #ask}, but the answer must be success. */
    Command call(String group, Command request, String what) {
        return require(ask(group, request), what + " in " + group);
    }

    /**
     * As {@link #call}, but also waits while TriadMQ copies a metadata change to its other broker groups. Returns the
     * broker groups that have the change.
     */
    Set<String> change(String group, Command request, String what) {
        return reached(group, call(group, awaiting(request), what));
    }

    /** As {@link #change}, for a request with several objects. Empty after a refusal; single requests then find its cause. */
    Optional<Set<String>> changeTogether(String group, Command request) {
        Command answer = ask(group, awaiting(request));
        return answer.code() == ResponseCode.SUCCESS ? Optional.of(reached(group, answer)) : Optional.empty();
    }

    private static Command awaiting(Command request) {
        return request.copy().with(CatalogDelivery.AWAIT, "true");
    }

    private static Set<String> reached(String group, Command answer) {
        CatalogDelivery delivery = CatalogDelivery.of(answer);
        return delivery == null ? Set.of(group) : delivery.reached();
    }

    /** The answer of one broker or NameServer, of any code. */
    Command askNode(String address, Command request) {
        try {
            return rpc.invoke(address, request.copy(), TIMEOUT).get();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new ClusterException(title + " does not answer at " + address + ": " + cause.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("interrupted", e);
        }
    }

    Command callNode(String address, Command request, String what) {
        return require(askNode(address, request), what + " at " + address);
    }

    Command require(Command answer, String what) {
        if (answer.code() == ResponseCode.SUCCESS) {
            return answer;
        }
        String remark = String.valueOf(answer.remark());
        // RocketMQ 4 reports a failed access check as a system error.
        boolean denied = answer.code() == ResponseCode.NO_PERMISSION || remark.contains("AclException");
        throw new ClusterException(
                title + " refuses " + what + ": " + ResponseText.of(answer) + (denied ? "; " + accessAdvice : ""));
    }

    <T extends Body> T decode(Command answer, Class<T> type) {
        try {
            return BodyCodec.decode(answer.body(), type);
        } catch (BadRequestException e) {
            throw new ClusterException("cannot read an answer of " + title + ": " + e.getMessage(), e);
        }
    }

    /** Reads a body of {@code key=value} lines. */
    static Map<String, String> properties(Command answer) {
        byte[] body = answer.body();
        Map<String, String> values = new HashMap<>();
        for (PropertiesText.Entry entry :
                PropertiesText.entries(body == null ? "" : new String(body, StandardCharsets.UTF_8))) {
            String key = entry.key();
            if (key != null) {
                values.put(key, entry.value());
            }
        }
        return values;
    }
}
