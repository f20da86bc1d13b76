package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Takes a lane through its life, and judges that each message is handled by exactly the right consumer group. The application has its
 * own topic, producer and consumer groups. The lane is created, used, left without a member, deleted, and created again. A failover
 * strikes in one of these phases. An orderly application must also keep each key's order, in the parent and in the lane.
 */
final class LaneJudge implements StepMenu.Source, Judge {
    private static final String TOPIC = "Fares";
    private static final String PARENT = "fares";
    private static final String CANARY = "fares-test";
    private static final int KEYS = 3;
    private static final Duration SEND_PAUSE = Duration.ofMillis(200);
    private static final Duration PHASE = Duration.ofSeconds(3);

    /** As in {@link RolloutJudge}. */
    private static final Duration CATCH_UP = Duration.ofSeconds(75);

    private enum Phase {
        NEW,
        USED,
        EMPTY,
        DELETED
    }

    private static final class Sent {
        final int id;
        final int key;

        /** The consumer group that must get the message. */
        final String owner;

        boolean acknowledged;
        boolean delivered;

        Sent(int id, int key, String owner) {
            this.id = id;
            this.key = key;
            this.owner = owner;
        }

        @Override
        public String toString() {
            return "message " + id + " (for " + owner + ", key " + key + ")";
        }
    }

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Failovers failovers;
    private final Random random;
    private final Style style;
    private final List<Sent> messages = new ArrayList<>();

    private boolean marking;
    private boolean sending;

    LaneJudge(Cluster cluster, Oracle oracle, Failovers failovers) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.failovers = failovers;
        this.random = sim.random("lanes");
        this.style = List.of(Style.ORDERLY, Style.CONCURRENT, Style.SHARED).get(random.nextInt(3));
    }

    /** This application's messages would keep the segments that {@link RetentionJudge} expects to expire. */
    @Override
    public void offer(StepMenu menu) {
        if (!cluster.setup.isEveryday() || cluster.setup.limits().hours() > 0 || !messages.isEmpty()) {
            return;
        }
        for (Phase phase : Phase.values()) {
            menu.offer(
                    StepMenu.Family.LANES,
                    _ -> live(phase),
                    "give the %s application a lane, with a fault while it is %s",
                    style.name().toLowerCase(Locale.ROOT),
                    phase.name().toLowerCase(Locale.ROOT));
        }
    }

    private void live(Phase faulty) throws Exception {
        if (!succeeds("triad topic create " + TOPIC + " --queues 2") || !succeeds("triad group create " + PARENT)) {
            return;
        }
        start(PARENT);
        sending = true;
        var _ = sim.newProcess(PARENT + " producer", Cluster.PRODUCER_HOST).spawn(this::produce);
        sim.sleep(PHASE);
        if (!createLane()) {
            return;
        }
        marking = true;
        pass(Phase.NEW, faulty);
        Member canary = start(CANARY);
        pass(Phase.USED, faulty);
        canary.close();
        pass(Phase.EMPTY, faulty);
        // A deletion whose outcome is unknown may have succeeded, so that its repetition fails.
        Run.await(
                sim,
                CATCH_UP,
                () -> cluster.triad("triad group delete " + CANARY).ok() || isGone());
        pass(Phase.DELETED, faulty);
        if (createLane()) {
            start(CANARY);
            oracle.exercised.add(Guarantee.LANES);
        }
    }

    private boolean isGone() {
        Cluster.Result groups = cluster.triad("triad group list");
        return groups.ok() && !groups.output().contains(CANARY);
    }

    private boolean createLane() {
        return succeeds("triad group create " + CANARY + " --lane-of " + PARENT + " --lane test");
    }

    private boolean succeeds(String command) {
        boolean ok = Run.await(sim, CATCH_UP, () -> cluster.triad(command).ok());
        if (!ok) {
            oracle.report(Kind.STALLED, command + " fails");
        }
        return ok;
    }

    private void pass(Phase phase, Phase faulty) throws Exception {
        Optional<StepMenu.Step> fault = phase == faulty
                ? new StepMenu(List.of(failovers)).pick(List.of(StepMenu.Family.FAILOVERS), random)
                : Optional.empty();
        if (fault.isPresent()) {
            cluster.output.append(fault.get().text()).append('\n');
            fault.get().action().run(fault.get().text());
        }
        sim.sleep(PHASE);
    }

    /** One send at a time, so that the ids give each key's order. */
    private boolean produce() {
        Producer producer =
                Producer.builder(PARENT).nameServers(cluster.addresses()).build();
        while (sending) {
            Sent sent =
                    new Sent(messages.size(), random.nextInt(KEYS), marking && random.nextBoolean() ? CANARY : PARENT);
            messages.add(sent);
            Message message =
                    new Message(TOPIC, Integer.toString(sent.id).getBytes(UTF_8)).withShardingKey("k" + sent.key);
            try {
                producer.send(sent.owner.equals(CANARY) ? message.withLane("test") : message);
                sent.acknowledged = true;
            } catch (TriadClientException e) {
                sim.trace().add(sent + " failed: " + e.getMessage());
            }
            sim.sleep(SEND_PAUSE);
        }
        return true;
    }

    private Member start(String group) {
        return new Application(cluster, group, style)
                .start(Map.of(TOPIC, "*"), id -> received(group, messages.get(id)));
    }

    private boolean received(String group, Sent message) {
        if (!message.owner.equals(group)) {
            oracle.report(Kind.MUST_NOT_ARRIVE, group + " got " + message);
            return true;
        }
        if (style == Style.ORDERLY && !message.delivered) {
            missing()
                    .filter(earlier ->
                            earlier.id < message.id && earlier.key == message.key && earlier.owner.equals(group))
                    .findFirst()
                    .ifPresent(
                            earlier -> oracle.report(Kind.REORDERED, group + " got " + message + " before " + earlier));
        }
        message.delivered = true;
        return true;
    }

    private Stream<Sent> missing() {
        return messages.stream().filter(message -> message.acknowledged && !message.delivered);
    }

    @Override
    public void repair() {
        sending = false;
    }

    @Override
    public Stream<Violation> outstanding() {
        return missing().map(message -> oracle.violation(Kind.NOT_DELIVERED, message + " has not arrived"));
    }
}
