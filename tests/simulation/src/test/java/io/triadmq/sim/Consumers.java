package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.CLIENT_FAULTS;
import static io.triadmq.sim.StepMenu.Family.CONSUMERS;
import static io.triadmq.sim.StepMenu.Family.DEPLOYMENTS;
import static io.triadmq.sim.StepMenu.Family.OFFSET_RESETS;
import static io.triadmq.sim.StepMenu.Family.RESETS;
import static io.triadmq.sim.StepMenu.Family.TRASH;

import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Offers consumer groups, their members' faults, and what an operator does to their offsets. Listeners fail now and then. */
final class Consumers implements StepMenu.Source {
    /** So long after a member's crash or freeze, its queues and leases have moved. */
    static final Duration TAKEOVER = Duration.ofSeconds(20);

    /** Well above the time that a retry needs for its way through the broker's timers, which would hide a shorter delay. */
    private static final Duration BROKER_RETRY = Duration.ofSeconds(3);

    private static final Duration FREEZE = Duration.ofSeconds(20);
    private static final Duration BACKLOG = Duration.ofMillis(1_500);

    /** Longer than a queue needs to move between two concurrent members. */
    private static final Duration HANDOVER = Duration.ofMillis(1_500);

    enum Style {
        ORDERLY,
        CONCURRENT,
        SHARED,
        BROADCASTING
    }

    private record Member(SimProcess process, AutoCloseable consumer) {}

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Set<String> topics;
    private final Map<Reader, List<Member>> members = new LinkedHashMap<>();

    /** The last deletion of each consumer group, while it is in the trash. */
    private final Map<Reader, Oracle.Saved> deleted = new HashMap<>();

    /** The names under which that deletion may be back, although the command failed. */
    private final Map<Reader, Set<String>> failedUndeletes = new HashMap<>();

    private long lastThaw;

    Consumers(Cluster cluster, Oracle oracle, Set<String> topics) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.topics = topics;
    }

    @Override
    public void offer(StepMenu menu) {
        for (String topic : topics) {
            for (Style style : Style.values()) {
                for (String position : List.of("first", "last")) {
                    String name = style.name().toLowerCase(Locale.ROOT) + "-" + topic + "-from-" + position;
                    // Everyday life has few consumer groups, so each has a style of its own.
                    if (oracle.readers.stream()
                            .noneMatch(
                                    it -> it.name.equals(name) || (it.style == style && cluster.setup.isEveryday()))) {
                        // Orderly consumers test the most promises, so they have a template of their own.
                        menu.offer(
                                CONSUMERS,
                                text -> add(new Reader(name, topic, style, position.equals("last"))),
                                style == Style.ORDERLY ? "start consumer group %s" : "start consumer group %1$s",
                                name);
                    }
                }
            }
        }
        members.forEach((reader, running) -> {
            offer(menu, reader, running);
            offerDeployments(menu, reader, running);
        });
    }

    private void offer(StepMenu menu, Reader reader, List<Member> running) {
        if (running.size() < (reader.style == Style.BROADCASTING ? 1 : 2)) {
            menu.offer(CLIENT_FAULTS, text -> startMember(reader), "start a member of %s", reader);
        }
        if (!running.isEmpty()) {
            Member member = running.get(0);
            menu.offer(CLIENT_FAULTS, text -> crash(reader, member), "crash a member of %s", reader);
            menu.offer(CLIENT_FAULTS, text -> close(reader, member), "close a member of %s", reader);
            menu.offer(CLIENT_FAULTS, text -> freeze(reader, member), "freeze a member of %s for 20 s", reader);
        }
        if (reader.style != Style.BROADCASTING) {
            for (String time : List.of("begin", "now")) {
                for (StepMenu.Family family : List.of(RESETS, StepMenu.Family.OFFSET_RESETS)) {
                    menu.offer(
                            family,
                            text -> reset(reader, time),
                            "triad group reset %s -t %s --to %s",
                            reader,
                            reader.topic,
                            time);
                }
                StepMenu.Action whileClosed = text -> {
                    closeAll(reader);
                    sim.sleep(Duration.ofSeconds(3));
                    reset(reader, time);
                    startMember(reader);
                };
                menu.offer(
                        OFFSET_RESETS,
                        whileClosed,
                        "close the members of %s, reset it to %s, and start one",
                        reader,
                        time);
            }
            if (running.isEmpty()) {
                menu.offer(RESETS, text -> delete(reader), "triad group delete %s", reader);
            } else {
                StepMenu.Action retire = text -> {
                    closeAll(reader);
                    delete(reader);
                };
                menu.offer(TRASH, retire, "close the members of %s, and delete it", reader);
            }
        }
        if (deleted.containsKey(reader)) {
            String other = reader + "-" + oracle.readers.size();
            StepMenu.Action purge = text -> {
                deleted.remove(reader);
                cluster.triad(text);
            };
            for (StepMenu.Family family : List.of(RESETS, TRASH)) {
                menu.offer(family, text -> undelete(text, reader, reader.name), "triad group undelete %s", reader);
                menu.offer(
                        family,
                        text -> undelete(text, reader, other),
                        "triad group undelete %s --as %s",
                        reader,
                        other);
                menu.offer(family, purge, "triad group purge %s", reader);
            }
        }
    }

    private void offerDeployments(StepMenu menu, Reader reader, List<Member> running) {
        // A broadcasting consumer keeps its offsets in a file, which only one process may have.
        boolean alone = reader.style == Style.BROADCASTING;
        if (running.size() < (alone ? 1 : 3)) {
            menu.offer(DEPLOYMENTS, text -> startMember(reader), "add a member to %s", reader);
        }
        if (running.isEmpty()) {
            return;
        }
        StepMenu.Action roll = text -> {
            for (Member old : List.copyOf(running)) {
                if (alone) {
                    close(reader, old);
                    startMember(reader);
                } else {
                    startMember(reader);
                    sim.sleep(Duration.ofSeconds(2));
                    close(reader, old);
                }
            }
        };
        menu.offer(DEPLOYMENTS, roll, "replace the members of %s in turn", reader);
        Member member = running.get(0);
        StepMenu.Action restart = text -> {
            awaitBacklog(member);
            crash(reader, member);
            startMember(reader);
        };
        menu.offer(DEPLOYMENTS, restart, "crash a member of %s, and start another", reader);
        StepMenu.Action freeze = text -> {
            if (running.size() == 1) {
                startMember(reader);
                sim.sleep(Duration.ofSeconds(2));
            }
            awaitBacklog(member);
            freeze(reader, member);
        };
        if (!alone) {
            menu.offer(DEPLOYMENTS, freeze, "freeze a member of %s beside another for 20 s", reader);
        }
    }

    /** Holds the member's listener up, so that a fault strikes while calls run and fetched messages wait behind them. */
    private void awaitBacklog(Member member) {
        oracle.heldUpUntil.put(
                member.process(), sim.nanos() + BACKLOG.plusMillis(1).toNanos());
        sim.sleep(BACKLOG);
    }

    private void reset(Reader reader, String time) {
        boolean toBegin = time.equals("begin");
        boolean hadMembers = hasMember(reader) || reader.memberFaultUntil > sim.nanos();
        Oracle.Reset previous = reader.reset;
        long began = sim.nanos();
        Cluster.Result result =
                moveOffsets(reader, "triad group reset " + reader + " -t " + reader.topic + " --to " + time);
        if (result.wasRefused()) {
            reader.reset = previous;
            return;
        }
        if (reader.offsetsMovedUntil != Oracle.NEVER && !reader.wasDeleted) {
            reader.reset = new Oracle.Reset(toBegin, began, sim.nanos(), hadMembers, result.output());
            oracle.afterReset(reader);
        }
        if (!toBegin) {
            oracle.skipAll(reader);
        }
    }

    /** A command that has failed without a refusal may take effect at any later time. */
    private Cluster.Result moveOffsets(Reader reader, String command) {
        oracle.beforeGivingUp();
        long before = reader.offsetsMovedUntil;
        reader.offsetsMovedUntil = Oracle.NEVER;
        reader.reset = null;
        Cluster.Result result = cluster.triad(command);
        if (result.wasRefused()) {
            reader.offsetsMovedUntil = before;
        } else if (result.ok()) {
            reader.offsetsMovedUntil = Math.max(before, sim.nanos());
        } else {
            reader.firstFailedReset = Math.min(reader.firstFailedReset, sim.nanos());
        }
        return result;
    }

    private void delete(Reader reader) {
        Oracle.Saved saved = reader.save();
        reader.existsSince = Oracle.NEVER;
        Cluster.Result result = moveOffsets(reader, "triad group delete " + reader);
        reader.existsSince = result.wasRefused() ? saved.existsSince() : sim.nanos();
        if (result.wasRefused()) {
            return;
        }
        if (result.ok()) {
            deleted.put(reader, saved);
            failedUndeletes.remove(reader);
        }
        reader.wasDeleted = true;
        reader.skipsBelow = oracle.messages.size();
        Oracle.mayHaveLostOffsets(reader);
    }

    /** After a failure, only the same command certainly means the same deletion. */
    private void undelete(String command, Reader reader, String name) {
        Oracle.Saved saved = deleted.get(reader);
        boolean sameName = name.equals(reader.name);
        if (!cluster.triad(command).ok()) {
            failedUndeletes.computeIfAbsent(reader, unused -> new HashSet<>()).add(name);
            return;
        }
        deleted.remove(reader);
        if (saved.isCurrent() && Set.of(name).containsAll(failedUndeletes.getOrDefault(reader, Set.of()))) {
            Reader heir = sameName ? reader : new Reader(name, reader.topic, reader.style, reader.startsAtEnd);
            saved.restoreIn(heir);
            if (!sameName) {
                add(heir);
            }
        }
    }

    boolean hasMember(Reader reader) {
        return !members.get(reader).isEmpty();
    }

    /** Starts the first member of a new consumer group. */
    Reader add(Reader reader) {
        oracle.readers.add(reader);
        members.put(reader, new ArrayList<>());
        configure(reader);
        startMember(reader);
        return reader;
    }

    /** An orderly consumer has its limit on retries in its builder, and the others in their consumer group's settings. */
    private void configure(Reader reader) {
        if (!cluster.setup.isEveryday() || reader.name.startsWith(Audit.PREFIX)) {
            return;
        }
        reader.filters = sim.random("filter of " + reader).nextInt(3) == 0;
        if (cluster.setup.hasZones()
                && reader.style != Style.SHARED
                && sim.random("zone of " + reader).nextBoolean()) {
            create("triad group create " + reader + " --read-in-zone");
        }
        if (reader.style == Style.BROADCASTING) {
            return;
        }
        reader.maxRetries = cluster.setup.limits().retries();
        if (reader.style == Style.CONCURRENT) {
            reader.retryDelay = BROKER_RETRY;
        }
        // With a small limit, a frozen member may finish a message that has long been a dead letter.
        reader.hasOrderPerKey = reader.style == Style.SHARED && reader.maxRetries < 0;
        if (reader.style == Style.ORDERLY || (reader.maxRetries < 0 && !reader.hasOrderPerKey)) {
            return;
        }
        create("triad group create " + reader
                + (reader.hasOrderPerKey ? " --order-per-key" : " --retries " + reader.maxRetries));
    }

    private void create(String command) {
        if (!Run.await(sim, TAKEOVER, () -> cluster.triad(command).ok())) {
            oracle.report(Violation.Kind.STALLED, command + " fails");
        }
    }

    private void startMember(Reader reader) {
        SimProcess process = sim.newProcess(reader.name, Cluster.CONSUMER_HOST);
        changeMembers(
                reader,
                () -> members.get(reader)
                        .add(new Member(process, process.call(() -> new Listener(cluster, oracle, reader).start()))));
        reader.members = members.get(reader).size();
        reader.owedFrom = Math.min(reader.owedFrom, sim.nanos());
        reader.owedFromIn.replaceAll((brokerGroup, from) -> Math.min(from, sim.nanos()));
        reader.membersChanged = sim.nanos();
    }

    void closeAll(Reader reader) {
        List.copyOf(members.get(reader)).forEach(member -> close(reader, member));
    }

    private void crash(Reader reader, Member member) {
        reader.lastCrash = sim.nanos();
        noteFault(reader, TAKEOVER);
        end(reader, member);
    }

    private void freeze(Reader reader, Member member) {
        noteFault(reader, FREEZE.plus(TAKEOVER));
        member.process().pause(FREEZE);
        lastThaw = sim.nanos() + FREEZE.toNanos();
    }

    private void noteFault(Reader reader, Duration effect) {
        reader.memberFaultUntil = Math.max(reader.memberFaultUntil, sim.nanos() + effect.toNanos());
    }

    private void close(Reader reader, Member member) {
        reader.membersChanged = Oracle.NEVER;
        changeMembers(reader, () -> member.process().run(member.consumer()::close));
        end(reader, member);
    }

    private void changeMembers(Reader reader, Runnable change) {
        Oracle.MemberChange noted = new Oracle.MemberChange(sim.nanos());
        reader.memberChanges.add(noted);
        timeHandoverExactly(reader);
        change.run();
        noted.ended = sim.nanos();
        timeHandoverExactly(reader);
    }

    /** No lock makes a concurrent member wait for the former owner's commit, so late timers would excuse any redelivery. */
    private void timeHandoverExactly(Reader reader) {
        if (reader.style == Style.CONCURRENT && cluster.setup.isEveryday()) {
            sim.useExactTimers(HANDOVER);
        }
    }

    /** A member that has got nothing may not have told any broker where its consumer group starts. */
    private void end(Reader reader, Member member) {
        member.process().crash();
        members.get(reader).remove(member);
        reader.members = members.get(reader).size();
        reader.membersChanged = sim.nanos();
        if (reader.firstDelivery == Oracle.NEVER) {
            Oracle.mayHaveLostOffsets(reader);
        }
    }

    @Override
    public void repair() {
        members.forEach((reader, running) -> {
            if (running.isEmpty()) {
                startMember(reader);
            }
        });
        // The judges must see what a frozen member does when it continues.
        sim.sleep(Duration.ofNanos(Math.max(0, lastThaw - sim.nanos())));
    }
}
