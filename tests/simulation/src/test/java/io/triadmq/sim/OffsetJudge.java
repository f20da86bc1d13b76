package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A saved offset never falls unless an operator moves it, and never passes a message that the consumer group has not finished. After
 * a reset to the beginning, all messages are unfinished again.
 *
 * <p>The judge reads some offsets every second. After a reset to the beginning, it repeats the last commits from before
 * the reset, and they must change nothing.
 */
final class OffsetJudge implements Judge {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private record Key(Reader reader, MessageQueue queue) {}

    /** @param lastReset the number of the consumer group's last reset in the queue */
    private record Sample(long offset, long lastReset, long asked, long answered) {}

    private final Simulation sim;
    private final Oracle oracle;
    private final Probe probe;
    private final Leaders leaders;
    private final Map<Key, Sample> highest = new HashMap<>();
    private final List<Call> running = new ArrayList<>();
    private int rounds;

    /** The verdicts on messages that may have become dead letters without a call, because their leases ran out. */
    private final Map<Violation, BooleanSupplier> unlessDead = new LinkedHashMap<>();

    OffsetJudge(Simulation sim, Oracle oracle, Probe probe, Leaders leaders) {
        this.sim = sim;
        this.oracle = oracle;
        this.probe = probe;
        this.leaders = leaders;
        probe.repeat(INTERVAL, this::sampleSome);
    }

    @Override
    public void beforeGivingUp() {
        keys(queues()).stream().map(this::sample).toList().forEach(sim::join);
    }

    @Override
    public void callBegan(Call call) {
        running.add(call);
    }

    /** Reads the offsets of the queues with a running call, and those of one further queue in turn. */
    private void sampleSome() {
        List<MessageQueue> queues = queues();
        if (queues.isEmpty()) {
            return;
        }
        Set<Key> keys = new LinkedHashSet<>(keys(List.of(queues.get(rounds++ % queues.size()))));
        running.removeIf(call -> call.outcome != Call.Outcome.RUNNING || !call.member.isAlive());
        running.stream()
                .map(call -> new Key(call.reader, call.queue()))
                .filter(key -> appliesTo(key, sim.nanos()))
                .forEach(keys::add);
        keys.forEach(key -> probe.inBackground(sample(key)));
    }

    private List<MessageQueue> queues() {
        return oracle.messages.stream()
                .filter(it -> it.position != null)
                .map(it -> it.position.queue())
                .distinct()
                .toList();
    }

    private List<Key> keys(List<MessageQueue> queues) {
        return oracle.readers.stream()
                .flatMap(reader -> queues.stream().map(queue -> new Key(reader, queue)))
                .filter(key -> appliesTo(key, sim.nanos()))
                .toList();
    }

    private boolean appliesTo(Key key, long since) {
        Reader reader = key.reader();
        return reader.style != Style.BROADCASTING
                && reader.topic.equals(key.queue().topic())
                && !reader.wasDeleted
                && reader.offsetsMovedUntil < since
                && oracle.isIntact(key.queue());
    }

    private CompletableFuture<Optional<Command>> query(Key key) {
        Command query = Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .with("consumerGroup", key.reader().name)
                .with("setZeroIfNotFound", "false");
        return probe.askLeader(key.queue(), query);
    }

    private CompletableFuture<?> sample(Key key) {
        long asked = sim.nanos();
        return query(key).thenAccept(answer -> {
            if (answer.isEmpty() || !appliesTo(key, asked)) {
                return;
            }
            if (answer.get().code() == ResponseCode.SUCCESS) {
                long offset = answer.get().fields().longOr("offset", -1);
                long lastReset = answer.get().fields().longOr(OffsetField.LAST_RESET, 0);
                key.reader().savedIn.add(key.queue().brokerName());
                judgeFall(key, new Sample(offset, lastReset, asked, sim.nanos()));
                judgeUnfinished(key, offset);
            } else if (answer.get().code() == ResponseCode.QUERY_NOT_FOUND) {
                judgeFall(key, new Sample(-1, 0, asked, sim.nanos()));
            }
        });
    }

    private void judgeFall(Key key, Sample sample) {
        Sample before = highest.get(key);
        if (before == null || !appliesTo(key, before.asked())) {
            highest.put(key, sample);
            return;
        }
        if (leaders.changedSince(key.queue().brokerName(), before.answered())) {
            oracle.exercised.add(Guarantee.OFFSETS_NEVER_FALL);
        }
        if (sample.offset() >= before.offset()) {
            highest.put(key, sample);
        } else if (sample.asked() > before.answered()) {
            oracle.report(Kind.OFFSET_FALLS, describe(key, sample.offset()) + ", after " + before.offset());
        }
    }

    private void judgeUnfinished(Key key, long offset) {
        Reader reader = key.reader();
        for (Sent message : oracle.messages) {
            Position position = message.position;
            if (position == null || !position.queue().equals(key.queue()) || isFinished(reader, message)) {
                continue;
            }
            oracle.exercised.add(Guarantee.OFFSETS_WAIT);
            if (position.offset() < offset && oracle.isOwed(reader, message)) {
                String text = describe(key, offset) + ", beyond the unfinished " + message + " at " + position.offset();
                boolean mayBeDead = reader.style == Style.SHARED;
                unlessDead.put(
                        oracle.violation(Kind.OFFSET_PASSES_UNFINISHED, text),
                        () -> mayBeDead
                                && ((message.expired && reader.maxRetries >= 0)
                                        || reader.deadLetters.contains(message.id)));
            }
        }
    }

    /** A concurrent consumer is also through with a message that it has sent back for a retry. */
    private static boolean isFinished(Reader reader, Sent message) {
        return reader.got(message)
                || (reader.style == Style.CONCURRENT
                        && message.callsOf(reader).stream().anyMatch(Call::hasFailed));
    }

    /** Repeats an early commit, as a member could whose request the network has held back. The offset must stay. */
    private void commitLate(Key key) {
        sim.join(sample(key));
        var unused = sim.join(commit(key, /* offset= */ 0, /* lastReset= */ 0));
        sim.join(sample(key));
    }

    private CompletableFuture<Optional<Command>> commit(Key key, long offset, long lastReset) {
        Command commit = Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .with("consumerGroup", key.reader().name)
                .with("commitOffset", offset)
                .with(OffsetField.LAST_RESET, lastReset);
        return probe.askLeader(key.queue(), commit);
    }

    /**
     * Repeats the last commits from before a reset to the beginning, as a member could whose requests the network has held back. A
     * member's own commit is too rarely in flight at that moment.
     */
    @Override
    public void afterReset(Reader reader) {
        Oracle.Reset reset = reader.reset;
        if (!reset.toBegin() || reader.style == Style.SHARED) {
            return;
        }
        List<CompletableFuture<Void>> verdicts = new ArrayList<>();
        for (MessageQueue queue : queues()) {
            Key key = new Key(reader, queue);
            Sample before = highest.get(key);
            boolean sampledJustBefore = before != null && before.asked() >= reset.began();
            if (sampledJustBefore && before.offset() > 0 && reset.covers(queue) && oracle.isIntact(queue)) {
                verdicts.add(commit(key, before.offset(), before.lastReset())
                        .thenCompose(answer -> query(key))
                        .thenAccept(answer -> answer.ifPresent(saved ->
                                judgeAfterReset(key, reset, saved.fields().longOr("offset", -1)))));
            }
        }
        verdicts.forEach(sim::join);
    }

    private void judgeAfterReset(Key key, Oracle.Reset reset, long offset) {
        Reader reader = key.reader();
        for (Sent message : oracle.messages) {
            Position position = message.position;
            if (position == null || !position.queue().equals(key.queue()) || position.offset() >= offset) {
                continue;
            }
            List<Call> calls = message.callsOf(reader);
            if (!message.expired && !calls.isEmpty() && calls.stream().allMatch(call -> call.began < reset.began())) {
                oracle.report(
                        Kind.RESET_IGNORED,
                        describe(key, offset) + ", although " + message + " has not come again since the reset");
                return;
            }
        }
    }

    private static String describe(Key key, long offset) {
        return "the saved offset of " + key.reader() + " in " + key.queue().describe() + " is " + offset;
    }

    @Override
    public void conclude() {
        keys(queues()).stream()
                .filter(key -> key.reader().style == Style.CONCURRENT)
                .limit(2)
                .forEach(this::commitLate);
        unlessDead.forEach((violation, isDead) -> {
            if (!oracle.allows(Allowance.OFFSET_PASSES_DEAD_LETTER, isDead.getAsBoolean())) {
                oracle.violations.add(violation);
            }
        });
    }
}
