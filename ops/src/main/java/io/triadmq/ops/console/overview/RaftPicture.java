package io.triadmq.ops.console.overview;

import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RestorableMoment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The view model of a broker group's diagram: its nodes and replication links, laid out on a circle in an SVG of 280 by
 * 200 units. A node keeps its position when its role changes.
 *
 * @param health {@code good}: every node follows the leader; {@code warn}: a majority does; {@code bad}: writes fail
 */
record RaftPicture(String health, String healthText, long term, List<Node> nodes, List<Edge> edges) {
    private static final double CENTRE_X = 140;
    private static final double RADIUS_X = 104;
    private static final double RADIUS_Y = 74;

    /**
     * @param role {@code leader}, {@code follower}, {@code candidate}, {@code learner}, {@code failed} or {@code down}
     * @param status null if the node does not answer, for the reason {@code problem}
     * @param leadLink leads to a handover to this node; empty if it cannot take one
     * @param restorable the age of the newest moment that a restore reaches; empty except on a leader with an archive
     */
    record Node(
            String id,
            @Nullable String address,
            String role,
            String roleText,
            long x,
            long y,
            @Nullable NodeStatus status,
            @Nullable String problem,
            String leadLink,
            String restorable) {
        /** Empty if the node has no zone, or does not answer. */
        String zoneName() {
            return status == null ? "" : status.zone();
        }

        String stored() {
            return status == null ? "" : Formats.size(status.endPosition() - status.minPosition());
        }

        /** Empty unless the node has a small disk. */
        String archivedOnly() {
            long bytes = status == null ? 0 : status.archivedOnlyBytes();
            return bytes == 0 ? "" : Formats.size(bytes);
        }

        /** Empty except on a leader with an archive. */
        String archiveLag() {
            Long millis = status == null || !status.serving() ? null : status.archiveLagMillis();
            return millis == null ? "" : millis / 1_000 + " s";
        }

        String started() {
            return status == null ? "" : Formats.minute(Instant.ofEpochMilli(status.startMillis()));
        }
    }

    /**
     * From the leader to another node.
     *
     * @param behind committed entries that the node lacks. The nodes answer at slightly different times.
     */
    record Edge(Node from, Node to, boolean replicates, long behind) {
        long x() {
            return (from.x() + to.x()) / 2;
        }

        long y() {
            return (from.y() + to.y()) / 2;
        }

        boolean lags() {
            return replicates && behind > 0;
        }
    }

    static RaftPicture of(String group, List<Member> members, UiTexts words) {
        List<Member> sorted =
                members.stream().sorted(Comparator.comparing(RaftPicture::idOf)).toList();
        // A deposed leader may not know it yet: the one in the highest term leads.
        NodeStatus leading = members.stream()
                .flatMap(member -> Stream.ofNullable(member.answer().value()))
                .filter(NodeStatus::serving)
                .max(Comparator.comparingLong(NodeStatus::term))
                .orElse(null);
        List<Node> nodes = IntStream.range(0, sorted.size())
                .mapToObj(i -> node(group, sorted, i, leading, words))
                .toList();
        List<Edge> edges = leading == null ? List.of() : edges(nodes, leading);
        long voting = 1
                + edges.stream()
                        .filter(edge -> edge.replicates() && edge.to().role().equals("follower"))
                        .count();
        int voters = leading == null ? nodes.size() : leading.voters().size();
        boolean whole = voting >= voters && edges.stream().allMatch(Edge::replicates);
        String health = leading == null || 2 * voting <= voters ? "bad" : whole ? "good" : "warn";
        long term = nodes.stream()
                .flatMap(node -> Stream.ofNullable(node.status()))
                .mapToLong(NodeStatus::term)
                .max()
                .orElse(0);
        return new RaftPicture(health, words.say("health." + health), term, nodes, edges);
    }

    private static String idOf(Member member) {
        return Objects.requireNonNullElse(member.nodeId(), "?");
    }

    private static Node node(
            String group, List<Member> members, int position, @Nullable NodeStatus leading, UiTexts words) {
        Member member = members.get(position);
        int count = members.size();
        NodeStatus status = member.answer().value();
        // A learner is in no route while it catches up.
        boolean learner = leading != null && leading.hasLearner(idOf(member));
        String role =
                learner ? "learner" : status == null ? "down" : status.role().toLowerCase(Locale.ROOT);
        double angle = 2 * Math.PI * position / count - (count == 2 ? Math.PI / 2 : 0);
        boolean canLead = leading != null && role.equals("follower");
        return new Node(
                idOf(member),
                member.address(),
                role,
                words.texts().getOrDefault("role." + role, role),
                Math.round(CENTRE_X + RADIUS_X * Math.sin(angle)),
                count <= 2 ? 100 : Math.round((count == 3 ? 116 : 104) - RADIUS_Y * Math.cos(angle)),
                status,
                status == null && member.address() == null && !learner
                        ? words.say("notRegistered")
                        : member.answer().problem(),
                canLead ? Links.change("move-leader", "broker", group) + "&node=" + Links.encoded(idOf(member)) : "",
                status == null ? "" : restorable(status, members, words));
    }

    private static String restorable(NodeStatus status, List<Member> members, UiTexts words) {
        RestorableMoment moment = status.serving() ? status.restorable() : null;
        if (moment == null) {
            return "";
        }
        Long age = moment.ageMillis(status.timeMillis());
        if (age != null) {
            return age / 1_000 + " s";
        }
        return moment.untilMillis() == RestorableMoment.NONE
                ? words.say("restorableNone")
                : words.say("restorableUnknown");
    }

    private static List<Edge> edges(List<Node> nodes, NodeStatus leading) {
        Node leader = nodes.stream()
                .filter(node -> leading.equals(node.status()))
                .findFirst()
                .orElseThrow();
        List<Edge> edges = new ArrayList<>();
        for (Node node : nodes) {
            NodeStatus status = node.status();
            if (status == null) {
                edges.add(new Edge(leader, node, false, 0));
            } else if (!node.equals(leader)) {
                boolean follows =
                        status.term() == leading.term() && leading.nodeId().equals(status.leaderId());
                edges.add(new Edge(leader, node, follows, Math.max(0, leading.committedIndex() - status.lastIndex())));
            }
        }
        return edges;
    }
}
