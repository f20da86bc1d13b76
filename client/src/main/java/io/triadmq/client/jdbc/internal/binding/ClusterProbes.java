package io.triadmq.client.jdbc.internal.binding;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.ClusterDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks each broker group in the background which cluster it belongs to. Each leader answers from its own copy of the catalog, so
 * a broker group that is down delays no other. A failed request leaves the last answer in place.
 *
 * <p>One thread asks, and any thread may read the answers.
 */
public final class ClusterProbes {
    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    private static final long PERIOD_MILLIS = 500;

    /** RocketMQ's brokers have no cluster to tell. */
    private static final long ROCKETMQ_PERIOD_MILLIS = 5_000;

    /** The bound cluster's broker groups confirm each send, so only an idle relay learns anything from them. */
    private static final long BOUND_PERIOD_MILLIS = 30_000;

    /** The longest wait for the first answer. The caller holds a database connection meanwhile. */
    private static final long FIRST_ANSWER_MILLIS = 2_000;

    /** The state of one broker group. */
    private static final class Probe {
        volatile @Nullable ClusterDescription answer;
        volatile @Nullable String failure;

        /** Whether the last response was an error, as RocketMQ's always is. */
        volatile boolean refused;

        CompletableFuture<?> request = CompletableFuture.allOf();

        @Nullable
        String askedLeader;

        long askedMillis;
    }

    private final ClientRuntime runtime;
    private final Map<String, Probe> probes = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();
    private long discoveryDueMillis = Long.MIN_VALUE;

    public ClusterProbes(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Starts the requests that are due. Only the first call that knows a broker group waits for an answer.
     *
     * @param trusted the cluster whose broker groups need only rare requests
     */
    void askDue(Binding trusted) {
        List<BrokerGroup> groups = runtime.routes().groups().stream()
                .filter(group -> !group.members().isEmpty())
                .toList();
        probes.keySet().retainAll(groups.stream().map(BrokerGroup::name).toList());
        for (BrokerGroup group : groups) {
            Probe probe = probes.computeIfAbsent(group.name(), name -> new Probe());
            if (probe.request.isDone() && isDue(probe, group, trusted)) {
                ask(group, probe);
            }
        }
        if (!groups.isEmpty()) {
            firstAnswer
                    .completeOnTimeout(false, FIRST_ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        discoverBesideRocketMq();
    }

    /**
     * Lists the NameServer's broker groups if only RocketMQ's have answered. During a migration, RocketMQ's NameServers name TriadMQ's
     * broker groups only in the routes of migrated topics. A relay that may not send asks for none of those routes.
     */
    private void discoverBesideRocketMq() {
        boolean onlyRefusals = probes.values().stream().anyMatch(probe -> probe.refused)
                && probes.values().stream().allMatch(probe -> probe.refused || probe.failure != null);
        long now = ClientRuntime.monotonicMillis();
        if (onlyRefusals && now >= discoveryDueMillis) {
            discoveryDueMillis = now + ROCKETMQ_PERIOD_MILLIS;
            var unused = runtime.nameServers()
                    .ask(() -> Command.request(RequestCode.GET_BROKER_CLUSTER_INFO), TIMEOUT)
                    .thenAccept(response -> BodyCodec.decode(response.body(), ClusterInfo.class)
                            .brokerAddrTable()
                            .values()
                            .forEach(group -> runtime.routes().learn(group.brokerName(), group.brokerAddrs())));
        }
    }

    /** Asks all broker groups in the routes, and waits. Throws a {@link RequestFailedException} if none answers. */
    public ClusterView askAll() {
        askDue(Binding.NONE);
        probes.values().forEach(probe -> RetryingCalls.await(probe.request, TIMEOUT.multipliedBy(2)));
        ClusterView view = view();
        if (view == null) {
            throw new RequestFailedException(RequestFailedException.NO_ANSWER, describeSilence());
        }
        return view;
    }

    private static boolean isDue(Probe probe, BrokerGroup group, Binding trusted) {
        ClusterDescription known = probe.answer;
        if (known == null || !Objects.equals(group.leader(), probe.askedLeader)) {
            return true;
        }
        long age = ClientRuntime.monotonicMillis() - probe.askedMillis;
        if (trusted.names(known) && probe.failure == null) {
            return age >= BOUND_PERIOD_MILLIS;
        }
        return age >= (known.name().isEmpty() ? ROCKETMQ_PERIOD_MILLIS : PERIOD_MILLIS);
    }

    private void ask(BrokerGroup group, Probe probe) {
        probe.askedLeader = group.leader();
        probe.askedMillis = ClientRuntime.monotonicMillis();
        probe.request = runtime.calls()
                .call(group, ClusterProbes::request, TIMEOUT)
                .handle((response, failure) -> {
                    if (response != null) {
                        probe.refused = response.code() != ResponseCode.SUCCESS;
                    }
                    if (response == null) {
                        probe.failure = String.valueOf(failure.getMessage());
                    } else if (response.code() == ResponseCode.SUCCESS
                            || response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                        probe.answer = ClusterDescription.of(response);
                        probe.failure = null;
                        firstAnswer.complete(true);
                    } else {
                        probe.failure = "broker group " + group.name() + " answered with code " + response.code() + ": "
                                + response.remark();
                    }
                    return probe;
                });
    }

    /** The request needs the name of some producer group. */
    private static Command request() {
        return Command.request(TriadCode.GET_OLDEST_MESSAGE_TIME)
                .with("producerGroup", "triad-outbox")
                .with(ClusterDescription.ONLY, "true");
    }

    /** Null until a broker group has answered. */
    @Nullable
    ClusterView view() {
        boolean anyAnswers = probes.values().stream().anyMatch(probe -> probe.answer != null && probe.failure == null);
        SortedMap<String, ClusterDescription> answers = new TreeMap<>();
        probes.forEach((name, probe) -> {
            ClusterDescription answer = probe.answer;
            // A development cluster that was replaced stays in the cached routes for minutes.
            if (answer != null && !(answer.development() && probe.failure != null && anyAnswers)) {
                answers.put(name, answer);
            }
        });
        boolean complete = probes.entrySet().stream()
                .allMatch(entry -> answers.containsKey(entry.getKey())
                        || (entry.getValue().answer != null && entry.getValue().failure != null));
        return answers.isEmpty() ? null : new ClusterView(answers, complete);
    }

    @Nullable
    ClusterDescription answerOf(String brokerGroup) {
        Probe probe = probes.get(brokerGroup);
        return probe == null ? null : probe.answer;
    }

    /** Says why there is no {@link #view}. */
    String describeSilence() {
        return "no broker group has reported its cluster yet"
                + probes.values().stream()
                        .map(probe -> probe.failure)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .map(failure -> ": " + failure)
                        .orElse("");
    }
}
