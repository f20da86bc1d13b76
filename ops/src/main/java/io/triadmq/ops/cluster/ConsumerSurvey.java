package io.triadmq.ops.cluster;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.explain.ConsumerWait;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.internal.ConsumerStates;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The states of a cluster's consumer groups at one moment, merged over its broker groups. It claims nothing that it does not know: a
 * broker group without a leader, or with one older than 0.8.0, gives no states. Immutable.
 */
public final class ConsumerSurvey {
    /** A leader reads the lag of every consumer group for its answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, ConsumerStates.Entry> groups = new TreeMap<>();
    private final boolean complete;
    private final boolean counting;
    private final boolean namesCauses;

    /** @param complete whether every broker group has given one of the answers */
    ConsumerSurvey(List<ConsumerStates> answers, boolean complete) {
        answers.forEach(answer ->
                answer.groups().forEach((name, entry) -> groups.merge(name, entry, ConsumerStates.Entry::plus)));
        this.complete = complete && !answers.isEmpty();
        this.counting = answers.stream().anyMatch(ConsumerStates::counting);
        this.namesCauses = answers.stream()
                .flatMap(answer -> answer.groups().values().stream())
                .allMatch(entry ->
                        entry.state() == ConsumerState.OK || !entry.waits().isEmpty());
    }

    /**
     * Asks the leaders that the NameServers list.
     *
     * @param rpc signs as {@code admin} does
     * @param only null for all consumer groups
     */
    public static ConsumerSurvey of(RpcClient rpc, Admin admin, @Nullable String only) throws InterruptedException {
        List<GroupMembers> registered = admin.groups();
        List<String> addresses = registered.stream()
                .flatMap(group -> Stream.ofNullable(group.addresses().get(0L)))
                .toList();
        Set<String> all = new TreeSet<>(admin.catalog().offlineGroups());
        registered.forEach(group -> all.add(group.brokerName()));
        return ask(rpc, new NodeProbe(rpc).statuses(addresses), all.size(), only);
    }

    /**
     * @param leaders their statuses, by address
     * @param brokerGroups the number of all broker groups, including those without a leader
     */
    public static ConsumerSurvey ask(
            RpcClient rpc, Map<String, NodeStatus> leaders, int brokerGroups, @Nullable String only)
            throws InterruptedException {
        List<Map.Entry<String, CompletableFuture<Answer<Command>>>> asked = new ArrayList<>();
        new TreeMap<>(leaders).forEach((address, status) -> {
            if (status.consumerStates()) {
                Command request = Command.request(TriadCode.GET_CONSUMER_STATES).with("group", only);
                asked.add(Map.entry(status.group(), Answer.to(rpc, address, request, TIMEOUT)));
            }
        });
        List<ConsumerStates> answers = new ArrayList<>();
        for (var each : asked) {
            Command answer = Answer.await(each.getValue()).value();
            if (answer != null && answer.code() == ResponseCode.SUCCESS) {
                ConsumerStates states = BodyCodec.decode(answer.body(), ConsumerStates.class);
                answers.add(brokerGroups > 1 ? states.naming(each.getKey()) : states);
            }
        }
        return new ConsumerSurvey(answers, answers.size() == brokerGroups);
    }

    /** The figures of the broker groups that have answered. The user must have a right on the consumer group, or Get on the cluster. */
    public ConsumerStates.Entry entry(String group) {
        return groups.getOrDefault(group, ConsumerStates.Entry.IDLE);
    }

    /** Null if it is unknown. A silent broker group could make a good state worse, but cannot make a bad one untrue. */
    public @Nullable ConsumerState state(String group) {
        ConsumerState state = entry(group).state();
        return complete || (state != null && state.isBad()) ? state : null;
    }

    /** The word for {@link #state}. */
    public @Nullable String label(String group) {
        ConsumerState state = state(group);
        return state == null ? null : state.label();
    }

    /** The consumer groups in a state other than ok, by name. */
    public List<String> inState(ConsumerState state) {
        return groups.keySet().stream().filter(group -> state(group) == state).toList();
    }

    /** The cause of {@link #state} in the consumer group's worst topic; null if it is ok or unknown. */
    public @Nullable String cause(String group) {
        return state(group) == null
                ? null
                : entry(group).waits().stream()
                        .findFirst()
                        .map(ConsumerWait::cause)
                        .orElse(null);
    }

    /** Whether a topic without a cause is ok. A leader of 0.8.0 names no causes. */
    public boolean namesAllCauses() {
        return complete && namesCauses;
    }

    /** Whether there may be more waiting retries than the entries say. */
    public boolean hasLowerBounds() {
        return counting || !complete;
    }
}
