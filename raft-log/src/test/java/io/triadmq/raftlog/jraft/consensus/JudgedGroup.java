package io.triadmq.raftlog.jraft.consensus;

import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.LogStatus.Role;
import io.triadmq.raftlog.PeerSecurity;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.jraft.base.JRaftDefaults;
import io.triadmq.raftlog.jraft.transport.Lane;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Raft group under traffic, with the single faults that an {@link Episode} combines. One thread drives it. */
final class JudgedGroup implements AutoCloseable {
    static final int ELECTION_MILLIS = 400;

    private static final int SEGMENT_BYTES = 64 * 1024;

    /** Small enough that some appends are refused as busy. */
    private static final int IN_FLIGHT_BYTES = 24 * 1024;

    final String name = "judged" + Long.toHexString(System.nanoTime());
    final Random random;
    final Verdict verdict = new Verdict();
    final LogHistory history = new LogHistory(verdict);
    final Links links;
    final Callers callers;

    /** By the changes that the operator was told have succeeded. */
    final List<Host> voters = new ArrayList<>();

    private final List<Host> hosts = new CopyOnWriteArrayList<>();
    private final Path root;
    private final FlushMode flushMode;
    private final Duration usualElectionTimeout;
    private int isolations;

    JudgedGroup(Path root, long seed, FlushMode flushMode) {
        this(root, seed, flushMode, Duration.ofMillis(ELECTION_MILLIS));
    }

    JudgedGroup(Path root, long seed, FlushMode flushMode, Duration electionTimeout) {
        JRaftDefaults.install();
        this.root = root;
        this.flushMode = flushMode;
        this.usualElectionTimeout = electionTimeout;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.links = new Links(random.nextLong());
        this.callers = new Callers(hosts, history, verdict, random.nextLong());
    }

    void found(int size) {
        while (voters.size() < size) {
            voters.add(newHost());
        }
        callers.start();
        recover();
    }

    Host newHost() {
        Host host = new Host("n" + hosts.size(), root);
        hosts.add(host);
        return host;
    }

    void start(Host host) {
        start(host, usualElectionTimeout);
    }

    void start(Host host, Duration electionTimeout) {
        if (host.runs()) {
            return;
        }
        verdict.step("start " + host);
        CommitLogConfig config = new CommitLogConfig(
                name,
                host.peer.id(),
                Stream.concat(voters.stream(), Stream.of(host))
                        .distinct()
                        .map(it -> it.peer)
                        .toList(),
                host.directory,
                SEGMENT_BYTES,
                flushMode,
                Duration.ofMillis(200),
                electionTimeout,
                IN_FLIGHT_BYTES,
                true,
                LinkTaps.listenHost(host.peer),
                /* mayFound= */ true,
                PeerSecurity.NONE,
                null);
        try {
            host.start(config, links, history, verdict);
        } catch (IOException | RuntimeException e) {
            verdict.fail("no start: " + host + " throws " + e, e);
        }
        verdict.check();
    }

    void crash(Host host) {
        verdict.step("crash " + host);
        host.crash();
    }

    Stream<Host> running() {
        return hosts.stream().filter(Host::runs);
    }

    Optional<Host> leader() {
        return running()
                .filter(host -> host.machine().leadingTerm > 0)
                .max(Comparator.comparingLong(host -> host.machine().lastLedTerm));
    }

    Host awaitLeader() {
        List<Host> found = new ArrayList<>();
        await("a leader", () -> leader().map(found::add).isPresent());
        return found.get(0);
    }

    /** The other voters, in random order. */
    List<Host> others(Host host) {
        List<Host> others = new ArrayList<>(voters);
        others.remove(host);
        Collections.shuffle(others, random);
        return others;
    }

    /** The most voters that may fail while the others go on. */
    int tolerated() {
        return (voters.size() - 1) / 2;
    }

    /** Cuts nodes that are no majority off from all others. */
    void isolate(List<Host> minority) {
        verdict.step("isolate " + minority);
        Set<Integer> ports = minority.stream().map(Host::port).collect(Collectors.toSet());
        links.hold(flow -> ports.contains(flow.from()) != ports.contains(flow.to()));
        isolations++;
        minority.forEach(host -> host.isolation = isolations);
    }

    /** Heartbeats, votes and reads still pass. */
    void holdEntries(Host from, Host to) {
        verdict.step("hold the entries from " + from + " to " + to);
        links.hold(new Links.Flow(from.port(), to.port(), Lane.DATA)::equals);
    }

    /** Starts an election before the leader's lease has ended, as a refused connection does. */
    void suspect(Host leader) {
        verdict.step("suspect " + leader);
        running()
                .forEach(host -> host.log()
                        .suspectLeader(leader.peer.id(), host.log().status().term()));
    }

    CompletableFuture<Void> transfer(Host leader, String successor) {
        verdict.step("transfer from " + leader + " to '" + successor + "'");
        return leader.log().transferLeadership(successor, Duration.ofMillis(2 * ELECTION_MILLIS));
    }

    /** Runs retention on a node, up to the newest entry of its state. */
    void deleteOldEntries(Host host) throws IOException {
        long position = history.entry(host.machine().visible()).position();
        callers.retainedFrom = Math.max(callers.retainedFrom, position);
        host.machine().flush();
        verdict.step(host + " deletes before " + host.log().deleteBefore(position));
    }

    void awaitNewSegments(int count) {
        long goal = history.entry(history.committed()).position() + (long) count * SEGMENT_BYTES;
        callers.large = true;
        await("new segments", () -> history.entry(history.committed()).position() > goal);
        callers.large = false;
    }

    /** Waits until an append that begins after this call is acknowledged. */
    void awaitAcknowledgement() {
        int id = history.nextId();
        await("an acknowledgement", () -> history.newestAcknowledgedId() >= id);
    }

    void await(String expected, BooleanSupplier condition) {
        verdict.await(
                () -> expected + ", found "
                        + running().map(host -> host.log().status()).toList(),
                condition);
    }

    void pauseUpTo(int millis) {
        verdict.pause(random.nextInt(millis));
    }

    /** Ends the faults of the network and the disks. The frames that were held arrive late, or never. */
    void heal() {
        boolean losesFrames = random.nextBoolean();
        verdict.step(losesFrames ? "reset the connections, and heal" : "heal");
        for (Host host : hosts) {
            host.isolation = 0;
            host.writeDelayMillis = 0;
        }
        running().forEach(host -> host.machine().roundDelayMillis = 0);
        if (losesFrames) {
            running().forEach(Host::resetConnections);
        }
        links.heal();
        callers.appends = true;
    }

    /** Ends all faults. Every voter must then catch up, vote again, and know the voters and whether it leads. */
    void recover() {
        heal();
        voters.forEach(this::start);
        awaitAcknowledgement();
        int committed = history.committed();
        for (Host host : voters) {
            await(
                    host + " to recover among " + voters,
                    () -> host.machine().visible() >= committed && knowsItsPart(host));
        }
    }

    private boolean knowsItsPart(Host host) {
        Roster roster = host.log().roster();
        return host.log().status().role() == (host.machine().leadingTerm > 0 ? Role.LEADER : Role.FOLLOWER)
                && !roster.changing()
                && roster.voters().stream()
                        .map(Roster.Member::id)
                        .collect(Collectors.toSet())
                        .equals(voters.stream().map(it -> it.peer.id()).collect(Collectors.toSet()));
    }

    /** Ends the traffic. Every append must have an outcome, and every voter must serve every entry. */
    void conclude() throws IOException {
        callers.close();
        await("an outcome of every append", history::haveAllEnded);
        int committed = history.committed();
        for (Host host : voters) {
            CompletableFuture<Void> barrier = host.log().readBarrier(Duration.ofMinutes(1));
            await("a read on " + host, () -> barrier.isDone() && !barrier.isCompletedExceptionally());
            verdict.require(host.machine().visible() >= committed, () -> "stale read: " + host + " at the end");
            for (int ordinal = 1; ordinal <= committed; ordinal++) {
                callers.readEntry(host, host.log(), ordinal);
            }
        }
        verdict.check();
    }

    @Override
    public void close() {
        callers.close();
        heal();
        for (Host host : hosts) {
            host.crash();
        }
    }
}
