package io.triadmq.ops.cluster;

import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NameConflict;
import io.triadmq.protocol.internal.site.SiteCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The broker groups that are registered at any NameServer that answers.
 *
 * @param groups by name, as the NameServer that knows most of their nodes has them
 * @param refused one line for each node that runs and is in no route, because a NameServer refuses it
 * @param incomplete one line for each NameServer that lacks a broker group
 * @param otherViews the broker groups as the NameServers have them that differ from {@code groups}
 * @param nameServersByNode the NameServers that route to each node, by the node's client address
 * @param refusedAddresses the client addresses of the refused nodes
 * @param waiting the empty nodes that wait for a place in their broker group
 */
public record Registrations(
        SortedMap<String, BrokerData> groups,
        List<String> refused,
        List<String> incomplete,
        List<BrokerData> otherViews,
        Map<String, Set<String>> nameServersByNode,
        Set<String> refusedAddresses,
        List<Waiting> waiting) {
    private static final Pattern REFUSAL = Pattern.compile("\\S+ at (\\S+) is refused: .*");

    /** @param entry the node's own entry in its peer list, as {@code triad node add} takes it */
    public record Waiting(String address, String entry, String group) {}

    /** Whether a NameServer knows of a node that is missing from {@link #groups}. */
    public boolean mayHaveUnroutedNodes() {
        return !refusedAddresses.isEmpty() || !waiting.isEmpty() || !otherViews.isEmpty();
    }

    /** The address of the node that a line of {@link #refused} is about; empty if the line names none. */
    static String addressIn(String refusal) {
        Matcher line = REFUSAL.matcher(refusal);
        return line.matches() ? line.group(1) : "";
    }

    /** @param answers the successful answers to GET_BROKER_CLUSTER_INFO, by the NameServer's address */
    static Registrations of(SortedMap<String, Command> answers) {
        SortedMap<String, BrokerData> groups = new TreeMap<>();
        Set<String> refused = new LinkedHashSet<>();
        Set<BrokerData> views = new LinkedHashSet<>();
        Set<String> refusedAddresses = new TreeSet<>();
        Set<Waiting> waiting = new LinkedHashSet<>();
        Map<String, Set<String>> known = new TreeMap<>();
        Map<String, Set<String>> nameServersByNode = new TreeMap<>();
        answers.forEach((address, answer) -> {
            Map<String, BrokerData> own =
                    BodyCodec.decode(answer.body(), ClusterInfo.class).brokerAddrTable();
            known.put(address, own.keySet());
            own.forEach((name, nodes) -> groups.merge(
                    name,
                    nodes,
                    BinaryOperator.maxBy(
                            Comparator.comparingInt(data -> data.brokerAddrs().size()))));
            views.addAll(own.values());
            own.values().stream()
                    .flatMap(view -> view.brokerAddrs().values().stream())
                    .forEach(node -> nameServersByNode
                            .computeIfAbsent(node, first -> new TreeSet<>())
                            .add(address));
            lines(answer, NameConflict.REFUSED_NODES).forEach(refused::add);
            lines(answer, SiteCode.REFUSED_ADDRESSES).forEach(refusedAddresses::add);
            lines(answer, SiteCode.WAITING_NODES)
                    .map(line -> line.split(" ", 3))
                    .filter(words -> words.length == 3)
                    .forEach(words -> waiting.add(new Waiting(words[0], words[1], words[2])));
        });
        views.removeAll(groups.values());
        List<String> incomplete = new ArrayList<>();
        known.forEach((address, names) -> {
            List<String> lacking = groups.keySet().stream()
                    .filter(name -> !names.contains(name))
                    .toList();
            if (!lacking.isEmpty()) {
                incomplete.add(
                        "NameServer " + address + " does not know broker group " + String.join(", ", lacking)
                                + ", so its clients get incomplete routes: the nodes' namesrvAddr must name it, and they must reach it");
            }
        });
        return new Registrations(
                groups,
                List.copyOf(refused),
                incomplete,
                List.copyOf(views),
                nameServersByNode,
                refusedAddresses,
                List.copyOf(waiting));
    }

    private static Stream<String> lines(Command answer, String field) {
        return Objects.requireNonNullElse(answer.fields().get(field), "").lines();
    }
}
