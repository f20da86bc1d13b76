package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.USERS;

import io.triadmq.client.Credentials;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Offers changes of a user, and keeps trying the revoked passwords at every node.
 *
 * <p>A revoked password never works again once the command has succeeded. If the change was only stored, this holds for
 * a broker group that starts later and can reach one that has it.
 */
final class Logins implements StepMenu.Source {
    /** @param holders the broker groups that had a leader at that time and have kept their store since */
    private record Revocation(long at, boolean confirmed, List<Group> holders) {}

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final List<Revocation> revocations = new ArrayList<>();
    private @Nullable String password;
    private int passwords;

    Logins(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
    }

    @Override
    public void offer(StepMenu menu) {
        if (!cluster.setup.authentication()) {
            return;
        }
        if (password == null) {
            menu.offer(USERS, text -> change(text, "secret-" + ++passwords), "triad user create alice --type super");
        } else {
            menu.offer(USERS, text -> change(text, "secret-" + ++passwords), "triad user update alice");
            menu.offer(USERS, text -> change(text, null), "triad user delete alice");
        }
    }

    private void change(String command, @Nullable String next) {
        Cluster.Result result = cluster.triad(command + (next == null ? "" : " --password " + next));
        if (!result.ok() && !result.output().contains("the change is stored")) {
            return;
        }
        if (password != null) {
            List<Group> holders = new ArrayList<>(cluster.groups);
            holders.removeIf(group -> group.leader().isEmpty());
            Revocation revocation = new Revocation(sim.nanos(), result.ok(), holders);
            revocations.add(revocation);
            oracle.exercised.add(Guarantee.REVOKED_LOGIN);
            Credentials old = new Credentials("alice", password);
            SimProcess process = sim.newProcess("alice", "127.1.7.3");
            process.execute(() -> tryLogin(process, RpcClients.create(old), revocation));
        }
        password = next;
    }

    /** An operator who gives up every copy of a revocation has taken it back. */
    void storeLost(Group group, long keptUntil) {
        revocations.stream()
                .filter(it -> it.at() >= keptUntil)
                .forEach(it -> it.holders().remove(group));
    }

    private void tryLogin(SimProcess process, RpcClient rpc, Revocation revocation) {
        for (Node node : cluster.nodes().stream().filter(Node::runs).toList()) {
            var unused = rpc.invoke(node.address(), Command.request(RequestCode.AUTH_LIST_USER), Duration.ofSeconds(30))
                    .thenAccept(answer -> {
                        if (answer.code() == ResponseCode.SUCCESS
                                && !oracle.allows(Allowance.UNKNOWN_REVOCATION, !binds(revocation, node))) {
                            String role = cluster.logs.leadsMajority(node.host) ? "leader " : "follower ";
                            oracle.report(
                                    Violation.Kind.REVOKED_LOGIN,
                                    role + node + " accepted a password that was revoked at "
                                            + Oracle.seconds(revocation.at()));
                        }
                    });
        }
        process.after(Duration.ofMillis(1500), () -> tryLogin(process, rpc, revocation));
    }

    /**
     * A change that was only stored binds a broker group that started later and could ask a holder all the time. So does any change
     * bind one that the operator has given up.
     */
    private boolean binds(Revocation revocation, Node node) {
        if (revocation.confirmed() && !node.group.removed) {
            return !revocation.holders().isEmpty();
        }
        return cluster.networkFaultUntil < revocation.at()
                && node.group.nodes.stream().allMatch(it -> it.runs() && it.since > revocation.at())
                && revocation.holders().stream()
                        .anyMatch(
                                group -> group.nodes.stream().allMatch(it -> it.runs() && it.since < revocation.at()));
    }
}
