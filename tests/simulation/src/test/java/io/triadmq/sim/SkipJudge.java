package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.SKIPS;

import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Offers the steps in which a listener that keeps the order fails on one message until an operator skips it. The skip succeeds, also
 * if the leader dies during the command. The message becomes a dead letter and does not come again, and a repeated command skips
 * nothing. The other judges see to it that no other message is lost, reordered or a dead letter.
 */
final class SkipJudge implements Judge, StepMenu.Source {
    private static final Duration FIRST_FAILURE = Duration.ofSeconds(10);

    /** Longer than a frozen member keeps its queues, plus an election. */
    private static final Duration SKIP_TIMEOUT = Duration.ofSeconds(60);

    /**
     * A skip that the command has confirmed.
     *
     * @param moved false if the command has said that there is nothing to skip
     */
    private record Skip(Reader reader, Sent message, boolean moved) {}

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Consumers consumers;
    private final Disturbances disturbances;
    private final Random random;
    private final List<Skip> skips = new ArrayList<>();

    /** The consumer group whose next new message is to block. */
    private @Nullable Reader victim;

    /** The first call with that message. */
    private @Nullable Call blocked;

    SkipJudge(Cluster cluster, Oracle oracle, Consumers consumers, Disturbances disturbances) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.consumers = consumers;
        this.disturbances = disturbances;
        this.random = sim.random("skips");
    }

    @Override
    public void offer(StepMenu menu) {
        if (!cluster.setup.isEveryday()) {
            return;
        }
        for (Reader reader : oracle.readers) {
            boolean keepsOrder = reader.style == Style.ORDERLY || reader.hasOrderPerKey;
            if (keepsOrder && reader.maxRetries != 0 && consumers.hasMember(reader)) {
                menu.offer(SKIPS, text -> block(reader, false), "block %s, and skip the message", reader);
                menu.offer(
                        SKIPS,
                        text -> block(reader, true),
                        "block %s, and skip the message while the leader crashes",
                        reader);
            }
        }
    }

    private void block(Reader reader, boolean crashesLeader) throws Exception {
        // The command needs a NameServer, and a crash of the leader must leave a majority.
        boolean whole = !crashesLeader || cluster.heal();
        if (!whole || cluster.nameServers.stream().noneMatch(Cluster.Machine::runs)) {
            return;
        }
        victim = reader;
        blocked = null;
        Run.await(sim, FIRST_FAILURE, () -> blocked != null);
        victim = null;
        Call call = blocked;
        if (call != null) {
            sim.sleep(Duration.ofMillis(random.nextInt(3_000)));
            if (crashesLeader) {
                crashLeaderSoon(call.queue().brokerName());
            }
            skip(call);
        }
    }

    private void crashLeaderSoon(String brokerGroup) {
        SimProcess saboteur = sim.newProcess("crash during a skip", Cluster.OPERATOR_HOST);
        cluster.groups.stream()
                .filter(group -> group.name.equals(brokerGroup) && group.nodes.size() > 1)
                .flatMap(group -> group.leader().stream())
                .forEach(leader -> saboteur.after(Duration.ofNanos(random.nextInt(30_000_000)), leader::crash));
    }

    private void skip(Call call) {
        String command = "triad group skip " + call.reader + " --topic " + call.reader.topic + " --queue "
                + call.queue().queueId() + " --offset " + call.received.queueOffset() + " --broker "
                + call.queue().brokerName();
        List<Cluster.Result> results = new ArrayList<>();
        boolean skipped = Run.await(sim, SKIP_TIMEOUT, () -> {
            Cluster.Result result = cluster.triad(command);
            results.add(result);
            return result.ok();
        });
        call.reader.blockedBy = null;
        if (!skipped) {
            oracle.report(Kind.WRONG_SKIP, command + " fails");
            return;
        }
        boolean moved = results.stream().anyMatch(result -> result.output().startsWith("moved"));
        skips.add(new Skip(call.reader, call.message, moved));
        oracle.exercised.add(Guarantee.SKIP);
        if (cluster.triad(command).output().startsWith("moved") && !oracle.allows(disturbances.causeOfRepeat(call))) {
            oracle.report(Kind.WRONG_SKIP, "a repeat of " + command + " skips again");
        }
    }

    @Override
    public void callBegan(Call call) {
        Reader reader = call.reader;
        Sent message = call.message;
        List<Call> earlier = message.callsOf(reader);
        if (reader.equals(victim)
                && blocked == null
                && earlier.isEmpty()
                && message.key != null
                && call.position() != null) {
            blocked = call;
            reader.blockedBy = message;
            reader.skippable.add(message.id);
            oracle.giveUp((other, sent) -> other.equals(reader) && sent.equals(message));
        } else if (skips.stream()
                        .anyMatch(skip ->
                                skip.reader().equals(reader) && skip.message().equals(message))
                && !oracle.allows(disturbances.causeOfRepeat(earlier.get(0)))) {
            oracle.report(Kind.WRONG_SKIP, call, "although it was skipped");
        }
    }

    @Override
    public Stream<Violation> outstanding() {
        return withoutDeadLetter()
                .filter(skip -> !wasResetPast(skip))
                .map(skip -> oracle.violation(
                        Kind.WRONG_SKIP, skip.message() + " was skipped, and is no dead letter of " + skip.reader()));
    }

    @Override
    public void conclude() {
        if (withoutDeadLetter().anyMatch(SkipJudge::wasResetPast)) {
            oracle.allow(Allowance.SKIP_AFTER_RESET);
        }
    }

    private Stream<Skip> withoutDeadLetter() {
        return skips.stream()
                .filter(skip ->
                        !skip.message().expired && !skip.reader().deadLetters.contains(skip.message().id));
    }

    /** A call from before a reset to now can fail on a message that the reset has passed. Nothing is then left to skip. */
    private static boolean wasResetPast(Skip skip) {
        return !skip.moved() && skip.message().id < skip.reader().skipsBelow;
    }
}
