package io.triadmq.ops.members;

import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.config.PeerList;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.BrokerMembers;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs a membership change of a broker group to completion: adds learners, waits until they have caught up, and
 * promotes them to voters. It retries through leader changes.
 *
 * <p>All state is in the broker group, so an interrupted or failed call can be repeated. Every method blocks, returns
 * the members after the change, and throws {@link ClusterException} with the reason when it gives up.
 *
 * <p>A broker group has at most 10 members, learners included. With authentication on, a change needs a super user,
 * because a new member receives every message. With {@code --learner}, the nodes get no votes until the command is
 * repeated without it. A learner appears in the routes once it has caught up. A new node reads only its own file, so
 * that file also needs the settings that were changed on the running brokers.
 *
 * <p>Before a broker group of one node grows, the new nodes must reach its Raft address, which changes with {@code
 * dLegerPeers} and a restart. With authentication on it needs {@code innerClientAuthenticationCredentials}, and its
 * heap must have room for the followers.
 *
 * <p>A removed node hands over any leadership, leaves the NameServers and refuses requests. It can be added again with
 * an empty store, also under the same id. RocketMQ's clients use a removed leader for up to 30 s, unless {@code triad
 * node prepare-stop} ran first.
 *
 * <p>A running broker group keeps its members in its replicated state. A node needs {@code dLegerPeers} only to found a
 * broker group, or to find the members when it starts with an empty store. If the list names only the node itself, the
 * node asks the NameServers. Moving a stopped broker group during an upgrade limits the rollback.
 *
 * <p>A command retries each step for {@code --timeout} seconds, but catching up has no time limit. Removing the learner
 * gives the change up. The command refuses a change that would leave no majority. A new node must answer at its Raft
 * address, reach the leader's client port with the same node credentials, and have all keys in its {@code
 * clusterKeyFile}; otherwise it stays a learner. The command prints its progress to standard error; in a script, that
 * is one line for each 10 percent. It prints the resulting members to standard output, also with {@code -o json}.
 */
public final class MemberChanges {
    private static final long POLL_MILLIS = 100;

    /** Answers that a retry does not change. */
    private static final Set<Integer> FINAL = Set.of(
            ResponseCode.ILLEGAL_OPERATION,
            ResponseCode.INVALID_PARAMETER,
            ResponseCode.NO_PERMISSION,
            ResponseCode.REQUEST_CODE_NOT_SUPPORTED);

    private static final String NO_LEADER =
            "; a change needs a leader, so start a majority of the voters, or see triad node recover";

    private final BrokerMembers members;
    private final Duration timeout;
    private final Consumer<List<GroupRoster.Node>> progress;

    /** Reports no progress. */
    public MemberChanges(Admin admin, Duration timeout) {
        this(admin, timeout, learners -> {});
    }

    /**
     * @param admin owned by the caller
     * @param timeout how long one step is retried, and how long a learner may be unreachable. The catch-up has no time
     *     limit.
     * @param progress gets the new nodes about 10 times per second while they catch up
     */
    public MemberChanges(Admin admin, Duration timeout, Consumer<List<GroupRoster.Node>> progress) {
        this.members = admin.brokerMembers();
        this.timeout = timeout;
        this.progress = progress;
    }

    /**
     * Adds voters. They get their votes in one change, so a broker group goes from 1 to 3 without a step at 2.
     *
     * @param nodes each {@code id-host:raftPort}; running, with an empty store
     */
    public GroupRoster add(String group, List<String> nodes) throws InterruptedException {
        return promote(group, addAndCatchUp(group, nodes));
    }

    /** Makes learners that have caught up voters, in one change. */
    public GroupRoster promote(String group, List<String> ids) throws InterruptedException {
        return retry(() -> members.promote(group, ids));
    }

    /** As {@link #add}, but the nodes stay learners. */
    public GroupRoster addLearners(String group, List<String> nodes) throws InterruptedException {
        addAndCatchUp(group, nodes);
        requestLearners(group, parse(nodes)); // The leader checks the cluster keys of caught-up learners.
        return list(group);
    }

    /** Does nothing if the node is not a member. */
    public GroupRoster remove(String group, String nodeId) throws InterruptedException {
        return retry(() -> members.remove(group, nodeId));
    }

    /** Lets the new node catch up, then gives it the old member's vote in one change. The old member need not run. */
    public GroupRoster replace(String group, String oldId, String newNode) throws InterruptedException {
        String newId = parse(List.of(newNode)).get(0).id();
        if (newId.equals(oldId)) {
            throw new ClusterException("the new node needs an id other than " + oldId
                    + ", because both are members while it catches up; change its dLegerSelfId and dLegerPeers");
        }
        GroupRoster before = list(group);
        if (before.node(oldId).isEmpty() && !before.voters().contains(newId)) {
            throw new ClusterException(group + " has no member " + oldId + "; its members are "
                    + before.nodes().stream().map(GroupRoster.Node::id).collect(Collectors.joining(", ")));
        }
        addAndCatchUp(group, List.of(newNode));
        return retry(() -> members.replace(group, oldId, newId));
    }

    /** Returns the current members, after waiting for a leader. */
    public GroupRoster list(String group) throws InterruptedException {
        return retry(() -> members.list(group), NO_LEADER);
    }

    /** Adds the nodes as learners, waits until they have caught up, and returns their ids. */
    private List<String> addAndCatchUp(String group, List<String> nodes) throws InterruptedException {
        List<Peer> peers = parse(nodes);
        requestLearners(group, peers);
        List<String> ids = peers.stream().map(Peer::id).toList();
        awaitCaughtUp(group, ids);
        return ids;
    }

    private void requestLearners(String group, List<Peer> peers) throws InterruptedException {
        for (Peer peer : peers) {
            retry(() -> members.addLearner(group, peer.id() + "-" + peer.host() + ":" + peer.port()));
        }
    }

    /** Waits until these members have caught up. */
    public void awaitCaughtUp(String group, List<String> ids) throws InterruptedException {
        Map<String, Long> heardNanos = new HashMap<>();
        while (true) {
            GroupRoster roster = list(group);
            List<GroupRoster.Node> added = ids.stream()
                    .map(id -> roster.node(id)
                            .orElseThrow(() -> new ClusterException(
                                    id + " was removed from " + group + " while it was catching up")))
                    .toList();
            progress.accept(added);
            if (added.stream().allMatch(node -> node.voter() || node.caughtUp())) {
                return;
            }
            long now = System.nanoTime();
            for (GroupRoster.Node node : added) {
                long heard = heardNanos.merge(node.id(), now, (last, present) -> node.reachable() ? present : last);
                if (!node.voter() && now - heard > timeout.toNanos()) {
                    throw new ClusterException("the learner " + node.id() + " has not answered at " + node.raftAddress()
                            + " for " + timeout.toSeconds()
                            + " s; read its log, start it and run this command again, or remove it with: triad node remove "
                            + group + " " + node.id());
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private GroupRoster retry(Supplier<GroupRoster> change) throws InterruptedException {
        return retry(change, "; the last step may or may not have been applied");
    }

    /** @param ifUnanswered what to add to the message when no leader has answered */
    private GroupRoster retry(Supplier<GroupRoster> step, String ifUnanswered) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return step.get();
            } catch (RequestFailedException e) {
                if (FINAL.contains(e.code())) {
                    throw new ClusterException(String.valueOf(e.getMessage()), e);
                }
                if (System.nanoTime() - deadline > 0) {
                    String outcome = e.code() == ResponseCode.SYSTEM_ERROR ? "" : ifUnanswered;
                    throw new ClusterException(e.getMessage() + outcome + "; it is safe to run this command again", e);
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static List<Peer> parse(List<String> nodes) {
        try {
            return PeerList.parseNodes(nodes);
        } catch (ConfigException e) {
            throw new ClusterException(String.valueOf(e.getMessage()), e);
        }
    }
}
