package io.triadmq.chaos.checker;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.availability.TimedSends;
import io.triadmq.chaos.checker.consensus.LeaderIsKnown;
import io.triadmq.chaos.checker.delivery.NeverEarly;
import io.triadmq.chaos.checker.delivery.TriedAgain;
import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.checker.log.BytesIntact;
import io.triadmq.chaos.checker.pop.FinishedIsOver;
import io.triadmq.chaos.checker.pop.HeldByOne;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Values;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.workload.Workloads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the checker of every promise (guarantee) can fail. Each case alters a valid stored run, and checks it like
 * a real run. The property tests of the checkers alter histories in many more ways.
 */
final class EveryPromiseCanBreakTest {
    /** Introduces one violation into a valid run. */
    interface Sabotage {
        void of(StoredRun run) throws IOException;
    }

    private static final Map<String, Sabotage> SABOTAGES = Map.ofEntries(
            entry("history-well-formed", run -> run.change(StoredRun.LOG, history -> withoutOne(history))),
            entry(
                    "acked-is-read",
                    run -> run.change(StoredRun.LOG, history -> {
                        long lost = lastAcknowledged(history);
                        return StoredRun.withReadings(
                                history, (reader, message) -> message.value() == lost ? null : message);
                    })),
            entry(
                    "no-value-twice",
                    run -> run.change(StoredRun.LOG, history -> {
                        long value = lastAcknowledged(history);
                        return StoredRun.withReadings(history, (reader, message) -> at(message, 0, value));
                    })),
            entry(
                    "one-value-per-offset",
                    run -> run.change(StoredRun.LOG, history -> {
                        long value = lastAcknowledged(history);
                        return StoredRun.withReadings(
                                history, (reader, message) -> "n1".equals(reader) ? at(message, 0, value) : message);
                    })),
            entry(
                    "dense-offsets",
                    run -> run.change(
                            StoredRun.LOG,
                            history -> StoredRun.withReadings(
                                    history,
                                    (reader, message) ->
                                            "n2".equals(reader) && message.offset() == 5 ? null : message))),
            entry(
                    "failed-is-never-visible",
                    run -> run.change(StoredRun.LOG, history -> {
                        Operation sent = lastAcknowledgement(history, "send");
                        return StoredRun.replaced(history, sent, sent.withType(OpType.FAIL));
                    })),
            entry(
                    "polls-go-on",
                    run -> run.change(
                            StoredRun.LOG,
                            history -> StoredRun.withReadings(
                                    history,
                                    (reader, message) -> reader == null && message.offset() == 5 ? null : message))),
            entry("bytes-intact", run -> run.change(StoredRun.LOG, EveryPromiseCanBreakTest::withChangedBytes)),
            entry("order-kept", run -> run.change(StoredRun.LOG, EveryPromiseCanBreakTest::withTwoSwapped)),
            entry(
                    "later-is-behind",
                    run -> run.change(StoredRun.LOG, history -> {
                        Operation sent = lastAcknowledgement(history, "send");
                        MicroOp send = MicroOp.of(sent).get(0);
                        return StoredRun.replaced(
                                history, sent, sent.withValue(MicroOp.sent(send.key(), send.value(), 0)));
                    })),
            entry(
                    "progress-in-minority-faults",
                    run -> run.change(
                            StoredRun.LOG, history -> StoredRun.pausedInAFault(history, Duration.ofSeconds(9)))),
            entry(
                    "availability",
                    run -> run.change(
                            StoredRun.LOG, history -> StoredRun.pausedInAFault(history, Duration.ofSeconds(31)))),
            entry(
                    "short-waits",
                    run -> run.change(
                            StoredRun.LOG,
                            history -> StoredRun.pausedBefore(
                                    history, lastAcknowledgement(history, "send"), Duration.ofSeconds(6)))),
            entry(
                    "follower-slows-nobody",
                    run -> run.change(
                            StoredRun.QUEUE,
                            history ->
                                    TimedSends.around("pause-follower", Duration.ofMillis(5), Duration.ofMillis(50)))),
            entry(
                    "acked-is-delivered",
                    run -> run.change(StoredRun.QUEUE, history -> {
                        Object lost = lastAcknowledgement(history, "enqueue").value();
                        return history.stream()
                                .map(operation -> operation.f().equals("dequeue") && lost.equals(operation.value())
                                        ? operation.withValue(null)
                                        : operation)
                                .toList();
                    })),
            entry(
                    "failed-is-never-delivered",
                    run -> run.change(StoredRun.QUEUE, history -> {
                        Operation sent = lastAcknowledgement(history, "enqueue");
                        return StoredRun.replaced(history, sent, sent.withType(OpType.FAIL));
                    })),
            entry(
                    "duplicates-bounded",
                    run -> run.change(StoredRun.QUEUE, EveryPromiseCanBreakTest::withOneDeliveredInPlaceOfAnother)),
            entry(
                    "visible-once",
                    run -> run.change(StoredRun.TRANSACTIONS, history -> {
                        long value = lastAcknowledged(history);
                        return StoredRun.withReadings(
                                history, (reader, message) -> reader == null ? at(message, 0, value) : message);
                    })),
            entry(
                    "not-before-commit",
                    run -> run.change(StoredRun.TRANSACTIONS, history -> {
                        long value = lastAcknowledged(history);
                        return StoredRun.withReadings(
                                history, (reader, message) -> reader == null ? at(message, 0, value) : message);
                    })),
            entry(
                    "commit-shows-in-time",
                    run -> run.change(StoredRun.TRANSACTIONS, history -> {
                        Operation behind = history.get(
                                (int) lastAcknowledgement(history, "send").index() + 1);
                        return StoredRun.pausedBefore(history, behind, Duration.ofSeconds(10));
                    })),
            entry(
                    "never-early",
                    run -> run.change(
                            StoredRun.DELAYS,
                            history -> QueueHistories.withDeliveries(1, 20, Map.of(NeverEarly.LATE, -1L)))),
            entry(
                    "tried-again",
                    run -> run.change(StoredRun.RETRIES, history -> {
                        Operation attempt = lastAcknowledgement(history, TriedAgain.TRY);
                        return StoredRun.replaced(history, attempt, attempt.withType(OpType.INFO));
                    })),
            entry(
                    "finished-is-over",
                    run -> run.change(StoredRun.POP, history -> {
                        Operation ack = lastAcknowledgement(history, FinishedIsOver.ACK);
                        Operation early = history.stream()
                                .filter(operation -> operation.type() == OpType.OK
                                        && operation.f().equals("dequeue")
                                        && ack.value().equals(operation.value()))
                                .findFirst()
                                .orElseThrow();
                        // Change an earlier acknowledgement, so that the message is acknowledged before it is
                        // delivered.
                        Operation before = history.subList(0, (int) early.index()).stream()
                                .filter(operation -> operation.type() == OpType.OK
                                        && operation.f().equals(FinishedIsOver.ACK))
                                .findFirst()
                                .orElseThrow();
                        return StoredRun.replaced(history, before, before.withValue(ack.value()));
                    })),
            entry(
                    "unfinished-comes-again",
                    run -> run.change(StoredRun.POP, history -> {
                        Operation ack = lastAcknowledgement(history, FinishedIsOver.ACK);
                        return StoredRun.replaced(history, ack, ack.withType(OpType.FAIL));
                    })),
            entry(
                    "held-by-one",
                    run -> run.change(StoredRun.POP, history -> {
                        // Extend every lease, so that each redelivery overlaps the previous lease.
                        return history.stream()
                                .map(operation -> operation.type() == OpType.OK
                                                && operation.extras().get(HeldByOne.LEASE) instanceof List<?> lease
                                        ? new Operation(
                                                operation.index(),
                                                operation.time(),
                                                operation.process(),
                                                operation.type(),
                                                operation.f(),
                                                operation.value(),
                                                null,
                                                PopHistories.lease((Long) lease.get(0), 1_000_000))
                                        : operation)
                                .toList();
                    })),
            entry("offsets-linearizable", EveryPromiseCanBreakTest::readAStaleOffset),
            entry("offsets-never-fall", EveryPromiseCanBreakTest::readAStaleOffset),
            entry(
                    "terms-never-fall",
                    run -> run.change(StoredRun.TERMS, history -> {
                        Operation last = history.get(history.size() - 1);
                        return StoredRun.replaced(history, last, StoredRun.observed(last.index(), "n0", 2));
                    })),
            entry(
                    "leader-is-known",
                    run -> run.change(StoredRun.TERMS, history -> {
                        Operation told = lastAcknowledgement(history, LeaderIsKnown.TELL);
                        return StoredRun.replaced(
                                history, told, told.withValue(LeaderIsKnown.told("namesrv-0", "broker-a", "n1")));
                    })),
            entry(
                    "recovers-by-itself",
                    run -> run.change(
                            Judgement.CLUSTER,
                            history -> StoredRun.with(
                                    history, StoredRun.nemesis(0, 10, Recovers.STUCK, "after kill-all", Map.of())))),
            entry(
                    "replicas-identical",
                    run -> run.change(Judgement.CLUSTER, history -> {
                        Operation last = history.get(history.size() - 1);
                        return StoredRun.replaced(history, last, StoredRun.digest(last.index(), "n1", "ab"));
                    })),
            entry(
                    "damage-is-noticed",
                    run -> run.change(
                            Judgement.CLUSTER,
                            history -> StoredRun.with(
                                    history, StoredRun.damaged("truncate-log-meta", "commitlog/log/durable.chk")))),
            entry(
                    "route-terms-never-fall",
                    run -> run.append("namesrv-0/namesrv.log", "event=leader group=broker-a term=2 node=n1 address=b")),
            entry(
                    "node-logs-clean",
                    run -> run.append("broker-a-n0/broker.log", "ERROR [apply] java.lang.NullPointerException")));

    private static final Set<String> TIME_LIMITS = Set.of(
            "availability",
            "commit-shows-in-time",
            "follower-slows-nobody",
            "leader-is-known",
            "progress-in-minority-faults",
            "short-waits");

    @TempDir
    Path directory;

    @Test
    void goodRun_breaksNothing_andJudgesEverything() throws IOException {
        Set<String> held = new TreeSet<>();
        for (Result result : new StoredRun(directory).judge()) {
            assertTrue(!result.isBroken(), result.toString());
            if (result.status() == Result.Status.HELD) {
                held.add(result.promise());
            }
        }
        assertEquals(new TreeSet<>(SABOTAGES.keySet()), held);
        Set<String> promised = Judgement.of(directory.resolve("nothing"), StoredRun.SPEC).all().stream()
                .map(Result::promise)
                .collect(Collectors.toCollection(TreeSet::new));
        Workloads.all().stream()
                .flatMap(workload -> workload.panel(StoredRun.SPEC.load()).results().stream())
                .forEach(result -> promised.add(result.promise()));
        assertEquals(promised, held, "a promise that no run here judges, or that has no sabotage");
    }

    private static List<Operation> withOneDeliveredInPlaceOfAnother(List<Operation> history) {
        List<Operation> deliveries = history.stream()
                .filter(operation -> operation.f().equals("dequeue") && operation.type() == OpType.OK)
                .toList();
        return StoredRun.replaced(
                history,
                deliveries.get(1),
                deliveries.get(1).withValue(deliveries.get(0).value()));
    }

    static Stream<String> promises() {
        return SABOTAGES.keySet().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("promises")
    @Tag("system")
    void changedRun_breaksThePromise(String promise) throws IOException {
        StoredRun run = new StoredRun(directory);
        SABOTAGES.get(promise).of(run);
        List<Result> results = run.judge();
        Set<String> broken = results.stream()
                .filter(Result::isBroken)
                .map(Result::promise)
                .collect(Collectors.toCollection(TreeSet::new));
        assertTrue(broken.contains(promise), promise + " should break, but " + broken + " did");
        OutsideLoad overload = new OutsideLoad(
                List.of(new OutsideLoad.Sample(0, Duration.ofHours(1).toNanos(), 90)));
        assertEquals(
                TIME_LIMITS.contains(promise),
                results.stream()
                        .filter(result -> result.promise().equals(promise))
                        .map(overload::applyTo)
                        .noneMatch(Result::isBroken),
                "outside load excuses time limits, and nothing else");
    }

    private static List<Operation> withoutOne(List<Operation> history) {
        List<Operation> shorter = new ArrayList<>(history);
        shorter.remove(history.size() / 2);
        return shorter;
    }

    private static Operation lastAcknowledgement(List<Operation> history, String f) {
        List<Operation> all = history.stream()
                .filter(operation -> operation.f().equals(f) && operation.type() == OpType.OK)
                .toList();
        return all.get(all.size() - 1);
    }

    private static long lastAcknowledged(List<Operation> history) {
        return MicroOp.of(lastAcknowledgement(history, "send")).get(0).value();
    }

    /** The message, with another value if it stands at {@code offset}. */
    private static MicroOp.Polled at(MicroOp.Polled message, long offset, long value) {
        return message.offset() == offset ? new MicroOp.Polled(message.key(), offset, value) : message;
    }

    /** Swaps the first two messages of one producer in one queue, in every read. */
    private static List<Operation> withTwoSwapped(List<Operation> history) {
        Map<List<Object>, MicroOp.Polled> first = new HashMap<>();
        for (Operation operation : history) {
            if (!StoredRun.isRead(operation)) {
                continue;
            }
            for (MicroOp.Polled message : MicroOp.of(operation).get(0).polled()) {
                List<Object> lane = List.of(message.key(), Values.producer(message.value()));
                MicroOp.@Nullable Polled before = first.putIfAbsent(lane, message);
                if (before != null && before.offset() < message.offset()) {
                    return StoredRun.withReadings(history, (reader, each) -> swapped(each, before, message));
                }
            }
        }
        throw new IllegalStateException("no producer has two messages in one queue");
    }

    private static MicroOp.Polled swapped(MicroOp.Polled message, MicroOp.Polled one, MicroOp.Polled other) {
        if (message.key() != one.key()) {
            return message;
        }
        return at(at(message, one.offset(), other.value()), other.offset(), one.value());
    }

    private static List<Operation> withChangedBytes(List<Operation> history) {
        Operation read = history.stream().filter(StoredRun::isRead).findFirst().orElseThrow();
        Operation changed = new Operation(
                read.index(),
                read.time(),
                read.process(),
                read.type(),
                read.f(),
                read.value(),
                null,
                Map.of(BytesIntact.CORRUPT, List.of("offset 3 of queue 0")));
        return StoredRun.replaced(history, read, changed);
    }

    private static void readAStaleOffset(StoredRun run) {
        run.change(StoredRun.OFFSETS, history -> RegisterHistories.withStaleRead(1, 300));
    }
}
