package io.triadmq.broker.cluster.upkeep.join;

import io.triadmq.broker.config.JoinMark;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.MemberField;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.Roster.Seat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a node without {@code dLegerPeers} into its broker group: finds the group, asks its leader to add the node as a
 * learner, and asks for a vote when {@link VotePolicy} gives one.
 *
 * <p>Such a node is configured as a RocketMQ slave is: with only a {@code brokerName} and the NameServers. To <i>ask
 * for a vote</i> here means to ask for promotion from Raft learner to voter. The roster is the broker group's list of
 * nodes.
 *
 * <p>Each step follows from the current roster and is idempotent, so a restart of any node only repeats a step. A node
 * that was removed does not come back by itself. The steps block and run on one thread; the other methods are for any
 * thread.
 *
 * <p>While the master is down or refuses it, a new slave waits, prints the reason, and stays out of all routes. A slave
 * with a store starts from it. With authentication, all nodes need the same {@code
 * innerClientAuthenticationCredentials}. Of two slaves with one {@code brokerId}, the second waits until its id changes
 * or the first is removed.
 *
 * <p>The slave of a {@code SYNC_MASTER} votes once it has caught up, and until then the master accepts writes alone and
 * says that they are not replicated. The only slave of an {@code ASYNC_MASTER} stays a learner. With two slaves all
 * three nodes vote, and a slave that took over hands leadership back later. A master with an empty store rejoins its
 * slaves, so it should start while a NameServer and a slave run.
 */
public final class SlaveJoiner {
    private static final Logger LOG = LoggerFactory.getLogger(SlaveJoiner.class);

    private static final long STEP_MILLIS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A step cannot be taken now. */
    private static final class Obstacle extends Exception {
        private static final long serialVersionUID = 1L;

        Obstacle(String reason) {
            super(reason);
        }
    }

    private final NodeIdentity identity;
    private final LiveRoster roster;
    private final Leadership leadership;
    private final CommitLog<?> log;
    private final RpcClient rpc;
    private final RpcClient toLeader;
    private final Supplier<List<String>> nameServers;

    private volatile @Nullable String obstacle;
    private volatile Consumer<String> console = line -> {};

    private List<Peer> introduced = List.of();

    /** The term whose leader is known to be no {@code SYNC_MASTER}. A master that restarts with another role begins a new term. */
    private long asyncTerm = -1;

    /** @param toLeader reaches the leader of a broker group that this node is a member of */
    public SlaveJoiner(
            LiveRoster roster,
            Leadership leadership,
            CommitLog<?> log,
            RpcClient rpc,
            RpcClient toLeader,
            Supplier<List<String>> nameServers) {
        this.identity = roster.identity();
        this.roster = roster;
        this.leadership = leadership;
        this.log = log;
        this.rpc = rpc;
        this.toLeader = toLeader;
        this.nameServers = nameServers;
    }

    /** Does nothing on a node that founded its broker group or has {@code dLegerPeers}. */
    public void start(ScheduledExecutorService thread) {
        if (identity.joins()) {
            var unused = thread.scheduleWithFixedDelay(this::step, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Gives the listener a line for the operator whenever the reason changes for which this node waits. */
    public void onWait(Consumer<String> listener) {
        console = listener;
        String now = obstacle;
        if (now != null) {
            listener.accept(waiting(now));
        }
    }

    public List<NodeCondition> conditions() {
        String now = obstacle;
        if (roster.seat() == Seat.MEMBER) {
            return identity.replicated() ? List.of() : VotePolicy.ofPair(identity.group(), roster.current());
        }
        return now == null
                ? List.of()
                : List.of(ConditionKind.SLAVE_NOT_JOINED.of(
                        identity.nodeId(), waiting(now), "the node keeps trying by itself"));
    }

    private String waiting(String reason) {
        return "node " + identity.nodeId() + " waits to " + (roster.seat() == Seat.MEMBER ? "vote in" : "join")
                + " broker group " + identity.group() + ": " + reason;
    }

    private void step() {
        String found = null;
        try {
            if (roster.seat() == Seat.SEEKING || roster.seat() == Seat.WAITING) {
                join();
            } else if (roster.seat() == Seat.MEMBER && !roster.isVoter()) {
                askForVote();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } catch (Obstacle e) {
            found = e.getMessage();
        } catch (IOException | RuntimeException e) {
            found = e.toString();
        }
        if (found != null && !found.equals(obstacle)) {
            LOG.warn("{}", waiting(found));
            console.accept(waiting(found));
        }
        obstacle = found;
    }

    private void join() throws Obstacle, IOException, InterruptedException {
        GroupLookup.Result found = new GroupLookup(rpc, identity.group()).find(nameServers.get());
        NodeStatus node = found.node();
        if (node == null) {
            throw new Obstacle(found.problem());
        }
        if (!identity.cluster().equals(node.cluster())) {
            throw new Obstacle(
                    "it belongs to the cluster " + node.cluster() + ", but brokerClusterName is " + identity.cluster());
        }
        Peer self = identity.self();
        String address = self.host() + ":" + self.port();
        String listed = node.peers().get(self.id());
        if (listed != null && !listed.equals(address)) {
            throw new Obstacle("its member " + self.id() + " is at " + listed + ", and this node is at " + address
                    + "; give this node a brokerId of its own, or remove that member with triad node remove");
        }
        List<Peer> members = GroupLookup.members(node);
        if (!members.equals(introduced)) {
            JoinMark.write(log.directory(), self.id());
            log.introduce(members);
            introduced = members;
        }
        if (listed == null) {
            call(
                    rpc,
                    found.address(),
                    Command.request(TriadCode.ADD_LEARNER).with(MemberField.NODE, self.id() + "-" + address));
            LOG.info("joined broker group {} as the learner {}", identity.group(), self.id());
        }
    }

    private void askForVote() throws Obstacle, InterruptedException {
        Leadership.View view = leadership.current();
        String leader = view.leaderAddress();
        if (leader == null
                || (view.term() == asyncTerm && roster.current().members().size() == 2)) {
            return;
        }
        boolean syncMaster = view.term() != asyncTerm && isSyncMaster(leader);
        if (!syncMaster) {
            asyncTerm = view.term();
        }
        GroupRoster members = BodyCodec.decode(
                call(toLeader, leader, Command.request(TriadCode.LIST_MEMBERS)).body(), GroupRoster.class);
        List<String> ids = VotePolicy.toPromote(members, identity.nodeId(), syncMaster);
        if (!ids.isEmpty()) {
            call(
                    toLeader,
                    leader,
                    Command.request(TriadCode.PROMOTE_LEARNERS).with(MemberField.IDS, String.join(",", ids)));
            LOG.info("{} vote in broker group {} from now on", ids, identity.group());
        }
    }

    private boolean isSyncMaster(String leader) throws Obstacle, InterruptedException {
        byte[] settings = call(toLeader, leader, Command.request(RequestCode.GET_BROKER_CONFIG))
                .body();
        return new String(Objects.requireNonNullElse(settings, new byte[0]), StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line -> line.strip().equalsIgnoreCase("brokerRole=SYNC_MASTER"));
    }

    private static Command call(RpcClient client, String address, Command request)
            throws Obstacle, InterruptedException {
        Command answer;
        try {
            answer = Environment.current().get(client.invoke(address, request, TIMEOUT));
        } catch (ExecutionException e) {
            throw new Obstacle(address + " does not answer");
        }
        return switch (answer.code()) {
            case ResponseCode.SUCCESS -> answer;
            case ResponseCode.NO_PERMISSION ->
                throw new Obstacle(address + " refuses this node (" + answer.remark()
                        + "); give all nodes the same innerClientAuthenticationCredentials");
            default -> throw new Obstacle(Objects.requireNonNullElse(answer.remark(), "code " + answer.code()));
        };
    }
}
