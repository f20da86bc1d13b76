package io.triadmq.broker.durability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.testing.TempDirectory;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.TermGap;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs a broker group of one or three nodes. Each round cuts the power of one, two or all nodes, at a disk operation of
 * one activity. All nodes must then start without an operator, become full members, and hold what the client was told.
 *
 * <p>The activities include the founding, sends, flushes, retention, checkpoints, elections, catching up, truncation,
 * snapshot installs, a replaced disk, a lost state, a repair and a new member. The scenario {@code majority} cuts the
 * power during sends that only two nodes hold, and kills the other of the two; the remaining nodes must serve those
 * messages, or report that they wait.
 *
 * <p>After each round, every node must serve each acknowledged or read message at its offset, in order, and no refused
 * one. Under {@code SYNC_FLUSH}, any two nodes do so without the third. Under {@code ASYNC_FLUSH}, only a majority may
 * lose messages, and only those that no status had shown as fsynced. A gap in the terms must record the loss. No node
 * falls behind the term or the durable index of its earlier status, and none finds its store corrupt. Without this
 * check, the other members would repair a faulty node unnoticed.
 */
final class GroupScenario {
    private enum Activity {
        SEND,
        FLUSH,
        RETENTION,
        CHECKPOINT,
        STOP,
        RESTART,
        OVERRIDE,
        // The rest needs other members.
        ELECTION,
        CATCH_UP,
        TRUNCATION,
        INSTALL,
        REPLACED_DISK,
        LOST_STATE,
        REPAIR,
        ROSTER
    }

    /** The power fails at a disk operation of the target. */
    private record Step(StoreNode target, PowerTrial.Action action) {}

    private final PowerTrial trial;
    private final List<StoreNode> nodes;
    private final QueueClient client;
    private final Map<StoreNode, ReportedStatus> reported = new HashMap<>();
    private final List<StoreNode> joiners = new ArrayList<>();
    private final Set<String> addedMembers = new HashSet<>();
    /** The node whose store this round has damaged on purpose. */
    private @Nullable StoreNode damaged;

    GroupScenario(PowerTrial trial, int size) throws IOException {
        this.trial = trial;
        this.nodes = StoreNode.newGroup(trial, size);
        this.client = new QueueClient(trial, nodes);
        trial.stallBeforeOutages(Duration.ofMillis(60));
    }

    /** Consecutive seeds take the activities in turn, in both flush modes. The stride of 4 must be coprime to their number. */
    void runAllActivities(int rounds) throws Exception {
        List<Activity> activities = List.copyOf(
                nodes.size() == 1 ? EnumSet.range(Activity.SEND, Activity.OVERRIDE) : EnumSet.allOf(Activity.class));
        run(() -> {
            for (int round = 0; round < rounds; round++) {
                runRound(activities.get((trial.seed / 2 * rounds + round) * 4 % activities.size()));
            }
        });
    }

    /** An install has several times more disk operations than any other activity. */
    void runInstalls(int rounds) throws Exception {
        run(() -> {
            for (int round = 0; round < rounds; round++) {
                runRound(Activity.INSTALL);
            }
        });
    }

    /**
     * Only two nodes hold the newest messages. One loses power, and the other is killed and stays down. The first node and the
     * third must serve those messages, or say that they wait. This holds in both flush modes.
     */
    void runBareMajority() throws Exception {
        run(() -> {
            StoreNode behind = follower();
            stop(behind);
            client.send(1);
            StoreNode victim = trial.pick(others(behind));
            StoreNode killed = others(behind).get(1 - others(behind).indexOf(victim));
            trial.cutDuring("send to a bare majority", List.of(victim.disk), () -> client.send(2));
            killed.disk.killProcess();
            killed.reboot();
            victim.reboot();
            interruptRecovery(victim);
            start(victim);
            start(behind);
            StoreNode.await(
                    "a leader, or advice",
                    nodes,
                    () -> victim.leads()
                            || behind.leads()
                            || (trial.flushMode == FlushMode.ASYNC
                                    && victim.status().waiting() != null));
            if (victim.leads() || behind.leads()) {
                client.verify(client.leader());
            }
            startAll();
            verifyAll();
        });
    }

    private void run(PowerTrial.Action rounds) throws Exception {
        try {
            found();
            rounds.run();
        } finally {
            nodes.forEach(node -> node.disk.killProcess());
            nodes.forEach(StoreNode::crash);
            joiners.forEach(StoreNode::crash);
        }
    }

    private void found() throws Exception {
        if (trial.oneIn(3)) {
            cut("founding", new Step(trial.pick(nodes), () -> {
                startAll();
                client.leader();
            }));
        }
        startAll();
        client.createTopic();
        verifyAll();
    }

    private void runRound(Activity activity) throws Exception {
        long durableTerm = fsyncAtLeader();
        client.send(1 + trial.random.nextInt(2));
        List<StoreNode> victims = cut(activity.name(), prepare(activity));
        long safeIndex = reported.values().stream()
                .mapToLong(ReportedStatus::durableIndex)
                .max()
                .orElse(0);
        long forgetful = nodes.stream()
                .filter(node -> victims.contains(node) || node.equals(damaged))
                .count();
        boolean mayLoseTail = trial.flushMode == FlushMode.ASYNC && forgetful > nodes.size() / 2;

        if (damaged == null) {
            interruptRecovery(victims.get(0));
            if (nodes.size() > 1) {
                runWithout(trial.pick(nodes));
            }
        }
        startAll();
        if (mayLoseTail && client.acceptLossAfter(safeIndex)) {
            assertTrue(
                    TermGap.isBetween(durableTerm, client.leader().status().term()),
                    "messages are lost, and no gap in the terms records it");
        }
        verifyAll();
    }

    /** Returns a term that the broker group's newest entry has at least, whatever it loses from now on. */
    private long fsyncAtLeader() throws IOException {
        CommitLog<?> log = client.leader().replica().log();
        long term = log.lastTerm();
        log.force();
        return term;
    }

    private List<StoreNode> cut(String activity, Step step) throws Exception {
        List<StoreNode> order = new ArrayList<>(others(step.target()));
        Collections.shuffle(order, trial.random);
        order.add(0, step.target());
        List<StoreNode> victims = order.subList(0, 1 + trial.random.nextInt(nodes.size()));
        nodes.forEach(this::noteStatus);
        trial.cutDuring(
                activity + " in a group of " + nodes.size(),
                victims.stream().map(node -> node.disk).toList(),
                () -> {
                    step.action().run();
                    nodes.forEach(this::noteStatus);
                });
        joiners.forEach(StoreNode::crash);
        for (StoreNode victim : victims) {
            victim.reboot();
            assertFalse(Files.exists(overrideFile(victim)), "the used override of " + victim.id + " is back");
        }
        return victims;
    }

    private void noteStatus(StoreNode node) {
        if (node.equals(damaged) ? node.isFullMember() : node.isRunning()) {
            ReportedStatus status = ReportedStatus.of(node);
            if (node.disk.isOn()) {
                reported.put(node, status);
            }
        }
    }

    private void interruptRecovery(StoreNode node) throws Exception {
        while (trial.oneIn(3)) {
            trial.cutOrKillDuring("recovery", node.disk, () -> start(node));
            node.reboot();
        }
    }

    /** Under SYNC_FLUSH any majority must serve everything, without the node that could make up for a loss. */
    private void runWithout(StoreNode absent) throws IOException {
        if (trial.flushMode == FlushMode.SYNC && !absent.isRunning()) {
            trial.note("run without " + absent.id);
            for (StoreNode node : others(absent)) {
                start(node);
            }
            client.verify(client.leader());
        }
    }

    /** A node with a corrupt log waits for the others in its start, so it comes last. */
    private void startAll() throws IOException {
        for (StoreNode node : others(damaged)) {
            start(node);
        }
        if (damaged != null) {
            start(damaged);
        }
    }

    private void start(StoreNode node) throws IOException {
        if (!node.isRunning()) {
            node.start();
            reported.getOrDefault(node, ReportedStatus.NOTHING).assertKeptBy(node);
        }
    }

    private void verifyAll() throws IOException {
        StoreNode.await(
                "all nodes to be full members", nodes, () -> nodes.stream().allMatch(StoreNode::isFullMember));
        for (StoreNode node : nodes) {
            client.verify(node);
            reported.getOrDefault(node, ReportedStatus.NOTHING).assertKeptBy(node);
        }
        Roster roster = client.leader().replica().log().roster();
        addedMembers.forEach(id -> assertTrue(roster.member(id).isPresent(), "the added member " + id + " is lost"));
        damaged = null;
    }

    private List<StoreNode> others(@Nullable StoreNode node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    private StoreNode follower() {
        return trial.pick(others(client.leader()));
    }

    /** Does what the activity needs beforehand, and returns the part that the power cut hits. */
    private Step prepare(Activity activity) throws Exception {
        StoreNode any = trial.pick(nodes);
        return switch (activity) {
            case SEND -> new Step(any, () -> client.send(5));
            case FLUSH -> prepareFlush(any);
            case RETENTION -> {
                client.send(13);
                yield new Step(any, () -> client.expire(any));
            }
            case CHECKPOINT ->
                new Step(
                        any,
                        () -> any.replica().log().snapshot(Files.createTempDirectory(any.disk.root(), "snapshot")));
            case STOP -> new Step(any, () -> stop(any));
            case RESTART -> {
                any.disk.killProcess();
                any.reboot();
                yield rejoin(any);
            }
            case OVERRIDE -> useUpOverride(any);
            case ELECTION ->
                new Step(any, () -> {
                    client.succeeds(client.leader().replica().log().transferLeadership("", Duration.ofSeconds(2)));
                    client.send(1);
                });
            case CATCH_UP -> rejoin(leaveBehind(follower()));
            case TRUNCATION -> rejoin(deposeWithUncommittedEntries(client.leader()));
            case INSTALL -> prepareInstall();
            case REPLACED_DISK -> {
                StoreNode node = stopForDamage(follower());
                node.disk.wipe();
                yield rejoin(node);
            }
            case LOST_STATE -> {
                StoreNode node = stopForDamage(follower());
                TempDirectory.deleteAll(ForgetfulDisk.real(node.config().store().stateDirectory()));
                yield rejoin(node);
            }
            case REPAIR -> {
                StoreNode node = stopForDamage(follower());
                PowerTrial.corrupt(node.segments(), client.newestPosition());
                yield rejoin(node);
            }
            case ROSTER -> prepareNewMember(any);
        };
    }

    /** RocksDB ends a flush with a write to its manifest. */
    private Step prepareFlush(StoreNode node) throws IOException {
        Path state = node.config().store().stateDirectory().resolve("current");
        Path manifest = state.resolve(Files.readString(state.resolve("CURRENT")).strip());
        long before = Files.size(manifest);
        client.send(1);
        return new Step(
                node,
                () -> StoreNode.await("a flush", nodes, () -> {
                    node.replica().flushSoon();
                    return Files.size(manifest) > before;
                }));
    }

    /** A clean stop promises that the whole log is on disk. */
    private void stop(StoreNode node) {
        ReportedStatus before = ReportedStatus.of(node);
        long applied = node.status().appliedIndex();
        node.stop();
        if (node.disk.isOn()) {
            reported.put(node, new ReportedStatus(before.term(), applied, before.storeId()));
        }
    }

    /** The operator's consent to a loss counts once. A node that got the file back would accept the next loss unasked. */
    private Step useUpOverride(StoreNode node) throws IOException {
        stop(node);
        Files.createFile(overrideFile(node));
        start(node);
        return new Step(node, () -> assertFalse(Files.exists(overrideFile(node)), "a member keeps the override"));
    }

    private static Path overrideFile(StoreNode node) {
        return node.segments().resolveSibling("join-without-majority");
    }

    private Step rejoin(StoreNode node) {
        return new Step(node, () -> {
            start(node);
            client.verify(node);
            StoreNode.await(node.id + " to be a full member", nodes, node::isFullMember);
        });
    }

    private StoreNode leaveBehind(StoreNode node) {
        stop(node);
        client.send(10);
        return node;
    }

    private Step prepareInstall() throws IOException {
        StoreNode node = leaveBehind(follower());
        expireEverywhere();
        return rejoin(node);
    }

    private void expireEverywhere() throws IOException {
        for (StoreNode node : nodes) {
            if (node.isRunning()) {
                client.expire(node);
            }
        }
        client.send(3);
    }

    /** Two times in three the log has lost its start, so that the node needs a snapshot to begin anew. */
    private StoreNode stopForDamage(StoreNode node) throws IOException {
        if (!trial.oneIn(3)) {
            client.send(6);
            expireEverywhere();
        }
        client.verify(node);
        node.stop();
        reported.remove(node);
        damaged = node;
        return node;
    }

    private StoreNode deposeWithUncommittedEntries(StoreNode leader) throws IOException {
        others(leader).forEach(this::stop);
        long before = leader.status().lastIndex();
        for (int i = 0; i < 10; i++) {
            var unused = client.sendBurst(leader.replica());
        }
        StoreNode.await("uncommitted entries", nodes, () -> leader.status().lastIndex() > before || !leader.leads());
        stop(leader);
        for (StoreNode node : others(leader)) {
            start(node);
        }
        client.send(2);
        return leader;
    }

    /** A change of the members is fsynced in both flush modes. The learner stays down afterwards, so it cannot remind the others. */
    private Step prepareNewMember(StoreNode target) throws IOException {
        StoreNode joiner = target.newJoiner(trial, "n" + (nodes.size() + joiners.size()));
        joiners.add(joiner);
        joiner.start();
        CommitLogConfig.Peer peer = joiner.config().identity().self();
        return new Step(target, () -> {
            client.atLeader(
                    "the new member", leader -> client.succeeds(leader.log().addLearner(peer)));
            addedMembers.add(joiner.id);
        });
    }
}
