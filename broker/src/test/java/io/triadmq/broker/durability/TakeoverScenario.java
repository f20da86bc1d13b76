package io.triadmq.broker.durability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.jraft.SealableLog;
import io.triadmq.raftlog.jraft.identity.Fork;
import io.triadmq.raftlog.jraft.takeover.Invitation;
import io.triadmq.raftlog.jraft.takeover.Seal;
import io.triadmq.raftlog.jraft.takeover.SealReport;
import io.triadmq.raftlog.segment.StoredSegmentSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/**
 * Takes a broker group of four voters through a site takeover, and cuts a node's power during each step and during the
 * restart that follows it. A step that has returned must last, and an interrupted step can be repeated.
 *
 * <p>A sealed node must keep its log. With a proof no message may be lost, and without one the old logs must be set
 * aside.
 */
final class TakeoverScenario {
    private static final String ZONE = "b";

    private final PowerTrial trial;
    private final List<StoreNode> nodes;
    private final QueueClient client;

    /** The id of the command's current run. */
    private long runId = System.currentTimeMillis();

    TakeoverScenario(PowerTrial trial) throws IOException {
        this.trial = trial;
        this.nodes = StoreNode.newGroup(trial, 4);
        this.client = new QueueClient(trial, nodes);
        trial.stallBeforeOutages(Duration.ofMillis(60));
    }

    void run() throws Exception {
        try {
            for (StoreNode node : nodes) {
                node.start();
            }
            client.createTopic();
            client.send(2);
            awaitFullMembers();
            if (trial.seed / 2 % 2 == 0) {
                sealUnsyncedLog();
                sealAndCancel(trial.pick(nodes));
                takeOverWithProof();
            } else {
                takeOverWithLoss();
            }
            client.send(1);
            for (StoreNode node : nodes) {
                client.verify(node);
            }
        } finally {
            nodes.forEach(node -> node.disk.killProcess());
            nodes.forEach(StoreNode::crash);
        }
    }

    /** The nodes that the takeover seals have often fsynced everything already, in a restart or in the background. */
    private void sealUnsyncedLog() throws IOException {
        client.send(1);
        StoreNode node = nodes.stream()
                .min(Comparator.comparingLong(each -> each.status().durableIndex()))
                .orElseThrow();
        client.verify(node);
        sealAndCut(node, List.of(node));
        log(node).unseal(runId++);
        node.stop();
        node.start();
    }

    private void sealAndCancel(StoreNode node) throws Exception {
        interrupt("seal", node, () -> seal(node, List.of(node)), () -> log(node).isSealed());
        long cancelId = ++runId;
        interrupt(
                "void",
                node,
                () -> log(node).voidBefore(cancelId),
                () -> log(node).report().state().highestId() == cancelId);
        interrupt(
                "unseal",
                node,
                () -> log(node).unseal(cancelId),
                () -> !log(node).isSealed());
        runId++;
        awaitFullMembers();
    }

    /** One node of the zone may lag, and the lost site may have uncommitted entries. */
    private void takeOverWithProof() throws Exception {
        List<StoreNode> zone = nodes.subList(2, 4);
        List<StoreNode> lostSite = nodes.subList(0, 2);
        StoreNode laggard = trial.pick(zone);
        if (trial.oneIn(2)) {
            laggard.stop();
        }
        client.send(2);
        var unused = client.sendBurst(client.leader().replica());
        cutOff(lostSite);
        if (!laggard.isRunning()) {
            laggard.start();
        }
        Invitation invitation = takeOver(zone, /* proven= */ true);
        client.verify(client.leader());
        bringBack(lostSite, invitation, /* setsAside= */ false);
    }

    /** Only a node that lacks acknowledged messages survives. The other stores must keep those messages for an export. */
    private void takeOverWithLoss() throws Exception {
        StoreNode survivor = nodes.get(3);
        List<StoreNode> lostSite = nodes.subList(0, 3);
        client.verify(survivor);
        long keptIndex = survivor.status().lastIndex();
        survivor.stop();
        client.send(2);
        for (StoreNode node : lostSite) {
            client.verify(node);
            node.replica().log().force();
        }
        cutOff(lostSite);
        survivor.start();
        Invitation invitation = takeOver(List.of(survivor), /* proven= */ false);
        assertTrue(client.acceptLossAfter(keptIndex), "the survivor lacks no message");
        bringBack(lostSite, invitation, /* setsAside= */ true);
    }

    private Invitation takeOver(List<StoreNode> zone, boolean proven) throws Exception {
        Map<StoreNode, SealReport> reports = new HashMap<>();
        for (StoreNode node : zone) {
            reports.put(node, sealAndCut(node, zone));
        }
        Comparator<SealReport> byLog =
                Comparator.comparingLong(SealReport::lastTerm).thenComparingLong(SealReport::lastIndex);
        StoreNode base =
                zone.stream().max(Comparator.comparing(reports::get, byLog)).orElseThrow();
        SealReport newest = reports.get(base);
        long highestTerm =
                reports.values().stream().mapToLong(SealReport::term).max().orElseThrow();
        Fork.Order order = new Fork.Order(runId, ZONE, proven, ids(zone), ids(nodes), List.of());
        interrupt(
                "force",
                base,
                () -> log(base).force(order, highestTerm, newest.lastTerm(), newest.lastIndex(), OptionalLong.empty()),
                () -> hasEntered(base));
        Invitation invitation = Objects.requireNonNull(log(base).report().invitation());
        for (StoreNode node : zone) {
            if (!node.equals(base)) {
                interrupt("follow", node, () -> log(node).follow(invitation), () -> hasEntered(node));
            }
        }
        return invitation;
    }

    /** The proof rests on the report of a sealed node, so no power cut may change that report. */
    private SealReport sealAndCut(StoreNode node, List<StoreNode> zone) throws IOException {
        seal(node, zone);
        SealReport before = log(node).report();
        trial.note("power cut of the sealed " + node.id);
        node.disk.cutPowerLosingAllUnsynced();
        node.reboot();
        node.start();
        SealReport after = log(node).report();
        assertTrue(log(node).isSealed() && after.state().isHeldBy(runId), node.id + " has lost its seal");
        assertTrue(after.intact(), node.id + " no longer counts in a proof");
        assertEquals(before.identity().lineage(), after.identity().lineage(), "the lineage of the sealed " + node.id);
        assertEquals(
                List.of(before.term(), before.lastTerm(), before.lastIndex()),
                List.of(after.term(), after.lastTerm(), after.lastIndex()),
                "the term and the last entry of the sealed " + node.id);
        return before;
    }

    private void bringBack(List<StoreNode> site, Invitation invitation, boolean setsAside) throws Exception {
        client.send(1);
        for (StoreNode node : site) {
            node.start();
            interrupt(
                    setsAside ? "follow with a new store" : "follow",
                    node,
                    () -> log(node).follow(invitation),
                    () -> hasEntered(node));
            Path aside = node.segments().resolveSibling("set-aside").resolve(Long.toString(runId));
            assertEquals(
                    setsAside,
                    StoredSegmentSize.hasEntriesBelow(aside),
                    "whether " + node.id + " has set its log aside");
        }
    }

    /** Cuts the power during a step, and during the next start. Repeats the step if it was lost, as the command's next run does. */
    private void interrupt(String name, StoreNode node, PowerTrial.Action step, Callable<Boolean> isDone)
            throws Exception {
        boolean returned = trial.cutOrKillDuring(name, node.disk, step);
        node.reboot();
        interruptStart(name, node);
        if (!isDone.call()) {
            assertFalse(returned, node.id + " has forgotten the step: " + name);
            step.run();
            node.stop();
            interruptStart(name, node);
            assertTrue(isDone.call(), node.id + " has forgotten the repeated step: " + name);
        }
    }

    private void interruptStart(String step, StoreNode node) throws Exception {
        do {
            trial.cutOrKillDuring("the start after: " + step, node.disk, node::start);
            node.reboot();
        } while (trial.oneIn(2));
        node.start();
    }

    private void cutOff(List<StoreNode> site) throws IOException {
        trial.note("power cut of " + ids(site));
        site.forEach(node -> node.disk.cutPower());
        for (StoreNode node : site) {
            node.reboot();
        }
    }

    private void awaitFullMembers() {
        StoreNode.await(
                "all nodes to be full members", nodes, () -> nodes.stream().allMatch(StoreNode::isFullMember));
    }

    private void seal(StoreNode node, List<StoreNode> targets) throws IOException {
        log(node).seal(new Seal(runId, ZONE, ids(targets)), 0, () -> true);
    }

    private boolean hasEntered(StoreNode node) throws IOException {
        return !log(node).isSealed() && log(node).report().identity().lineage().generation() == runId;
    }

    private static SealableLog log(StoreNode node) {
        return SealableLog.of(node.replica().log()).orElseThrow();
    }

    private static List<String> ids(List<StoreNode> nodes) {
        return nodes.stream().map(node -> node.id).toList();
    }
}
