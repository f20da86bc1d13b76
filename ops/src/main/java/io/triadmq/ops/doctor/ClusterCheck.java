package io.triadmq.ops.doctor;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMember;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.cluster.Answer;
import io.triadmq.ops.cluster.GoneGroup;
import io.triadmq.ops.cluster.GroupConditions;
import io.triadmq.ops.cluster.GroupProblems;
import io.triadmq.ops.cluster.GroupTimes;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.UnroutedNode;
import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Runs the cluster checks of {@code triad doctor}: reachability of the nodes from this machine, leaders, reported
 * conditions, clocks, the catalog and subscriptions.
 */
public final class ClusterCheck {
    private final NodeProbe probe;

    public ClusterCheck(NodeProbe probe) {
        this.probe = probe;
    }

    public List<Finding> look(Admin admin) throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        List<String> reached = new ArrayList<>();
        for (GroupMembers group : admin.groups()) {
            Map<String, Answer<NodeStatus>> answers =
                    probe.ask(List.copyOf(group.addresses().values()));
            List<Member> members = Member.of(group.addresses(), answers);
            members.forEach(member -> findings.add(node(group.brokerName(), member)));
            List<NodeStatus> statuses = members.stream()
                    .flatMap(member -> Stream.ofNullable(member.answer().value()))
                    .toList();
            members.stream()
                    .filter(Member::leads)
                    .flatMap(member -> Stream.ofNullable(member.address()))
                    .forEach(reached::add);
            findings.addAll(conditions(group.brokerName(), statuses));
            if (!statuses.isEmpty()) {
                findings.add(GrpcCheck.ofGroup(group.brokerName(), statuses));
            }
            if (members.stream().noneMatch(Member::leads)) {
                findings.add(Finding.fail(
                        "leader of " + group.brokerName(),
                        "no reachable node is the leader",
                        "a majority of the nodes must run and reach each other; see triad status"));
            }
        }
        GroupTimes.differences(probe.statuses(reached).values().stream())
                .forEach(difference -> findings.add(Finding.fail("clocks", difference, GroupTimes.ADVICE)));
        if (findings.isEmpty()) {
            findings.add(Finding.fail(
                    "brokers", "none", "no broker is registered with the NameServers; check the brokers' namesrvAddr"));
        }
        for (Finding missing : MissingConsumerGroups.look(admin)) {
            // The broker group reports the same while a consumer runs.
            findings.removeIf(
                    known -> known.check().equals(missing.check()) && Objects.equals(known.advice(), missing.advice()));
            findings.add(missing);
        }
        findings.addAll(CatalogCheck.look(admin));
        findings.add(subscriptions(admin));
        return findings;
    }

    /** @param refusedNodes one line for each node that the NameServers refuse */
    public static List<Finding> refusals(List<String> refusedNodes) {
        return refusedNodes.stream()
                .map(line -> Finding.fail(
                        "refused broker", line, "clients do not find this node; correct its settings or stop it"))
                .toList();
    }

    public static List<Finding> unrouted(List<UnroutedNode> nodes) {
        return nodes.stream()
                .map(node -> {
                    NodeCondition cause = node.cause();
                    String check = node.isRefused() ? "refused broker" : cause.kind() + " on " + node.group();
                    return cause.fails()
                            ? Finding.fail(check, cause.problem(), cause.advice())
                            : Finding.warn(check, cause.problem(), cause.advice());
                })
                .distinct()
                .toList();
    }

    /** See {@link GoneGroup#withoutForgetting}. */
    public static List<Finding> withoutForgetting(List<GoneGroup> gone, List<Finding> findings) {
        return findings.stream()
                .map(finding -> {
                    String advice = finding.advice();
                    return advice == null
                            ? finding
                            : new Finding(
                                    finding.check(),
                                    finding.verdict(),
                                    finding.found(),
                                    GoneGroup.withoutForgetting(gone, finding.found(), advice),
                                    finding.unreachable());
                })
                .toList();
    }

    public static List<Finding> gone(List<GoneGroup> groups) {
        return groups.stream()
                .map(group -> Finding.fail("broker group " + group.name(), group.problem(), group.advice()))
                .toList();
    }

    static Finding node(String group, Member member) {
        String check = "node of " + group;
        NodeStatus status = member.answer().value();
        if (status == null && member.address() == null) {
            return Finding.fail(
                    check,
                    member.name() + ": " + member.answer().problem(),
                    "start it; if it runs, set its namesrvAddr to these NameServers");
        }
        if (status == null) {
            return Finding.unreachable(
                    check,
                    member.name() + ": " + member.answer().problem(),
                    "the node advertises this address, which is unreachable from here; if the node runs, set"
                            + " its brokerIP1 to an address that clients can reach");
        }
        String reason = GroupProblems.withoutVote(status);
        if (reason != null) {
            return Finding.fail(
                    check,
                    member.name() + " " + reason,
                    "do not stop another node of the broker group until this one votes");
        }
        return status.refuses() == null
                ? Finding.ok(
                        check,
                        member.name() + (status.hasLearner(status.nodeId()) ? " answers, as a learner" : " answers"))
                : Finding.fail(
                        check,
                        member.name() + " has a nearly full disk",
                        "it refuses sends while it leads; free disk space");
    }

    private static List<Finding> conditions(String group, List<NodeStatus> statuses) {
        return GroupConditions.of(statuses).stream()
                .map(condition -> {
                    String check = condition.kind() + " on " + group;
                    return condition.fails()
                            ? Finding.fail(check, condition.problem(), condition.advice())
                            : Finding.warn(check, condition.problem(), condition.advice());
                })
                .toList();
    }

    private static Finding subscriptions(Admin admin) {
        String check = "subscriptions";
        List<String> differing = new ArrayList<>();
        try {
            for (String group : admin.consumerGroups().names()) {
                if (!GroupMember.agree(admin.consumerGroups().members(group))) {
                    differing.add(group);
                }
            }
        } catch (RequestFailedException e) {
            return Finding.fail(
                    check,
                    "cannot be checked: " + e.getMessage(),
                    e.code() == ResponseCode.NO_PERMISSION
                            ? "check TRIAD_ACCESS_KEY, TRIAD_SECRET_KEY and that user's rights"
                            : "run this again when every broker group has a leader");
        }
        return differing.isEmpty()
                ? Finding.ok(check, "the members of each group agree")
                : Finding.fail(
                        check,
                        "members have different subscriptions or message models in " + Texts.list(differing),
                        "each of these consumer groups may have idle members or miss messages; triad group members GROUP shows each"
                                + " member's subscription");
    }
}
