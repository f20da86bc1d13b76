package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.ROLLOUTS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Offers rolling deployments that add or remove a tag or a topic, and judges them. The application has its own topics, producer and
 * consumer group. The producer always sends every kind of event. A message is owed if its send began while a member wanted its kind.
 * Every owed message must arrive, and at an orderly application in the order of its key.
 */
final class RolloutJudge implements StepMenu.Source, Judge {
    private static final String GROUP = "ledger";
    private static final int KEYS = 3;
    private static final Duration SEND_PAUSE = Duration.ofMillis(200);
    private static final Duration OVERLAP = Duration.ofSeconds(3);

    /** A consumer's start waits no longer for the brokers. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(3);

    /** As long as {@link AvailabilityJudge} allows for a send and its delivery together, and a grace. */
    private static final Duration CATCH_UP = Duration.ofSeconds(75);

    /** A filter that returns and leaves again sooner looks like a crash loop, and gets no second grace. */
    private static final Duration RENEWS_GRACE = Duration.ofSeconds(17);

    /** A restarted leader awaits a version for 60 s and then grants a grace of 15 s. The audit allows only about 60 s. */
    private static final Duration ABSENT_VERSION_WAIT = Duration.ofSeconds(17);

    /** After a failover, the election and the followers' reports take up to this long. Only then can a leader see a departure. */
    private static final Duration MEMBERS_UNKNOWN = Duration.ofSeconds(8);

    /** A leader that knows all members has logged a departure after this time. */
    private static final Duration LOGS_DEPARTURE = Duration.ofSeconds(3);

    /** A kind of message. Its name is its tag. */
    private enum Event {
        PAID("Invoices", "the tag PAID"),
        REFUNDED("Invoices", "the tag REFUNDED"),
        CREDITED("Credits", "the topic Credits");

        final String topic;
        final String subject;

        Event(String topic, String subject) {
            this.topic = topic;
            this.subject = subject;
        }
    }

    /** What happens while both versions run. */
    private enum Incident {
        NONE(""),
        FAILOVER(", during a failover"),
        RESTART(", while the only member that wants it restarts");

        final String text;

        Incident(String text) {
            this.text = text;
        }
    }

    private static final class Sent {
        final int id;
        final Event event;
        final int key;
        final boolean wanted;
        boolean acknowledged;
        boolean delivered;

        Sent(int id, Event event, int key, boolean wanted) {
            this.id = id;
            this.event = event;
            this.key = key;
            this.wanted = wanted;
        }

        boolean isMissing() {
            return wanted && acknowledged && !delivered;
        }

        @Override
        public String toString() {
            return "message " + id + " (" + event + ", key " + key + ")";
        }
    }

    /**
     * The last member that wanted the tag REFUNDED has closed.
     *
     * @param informedNodes the nodes that ran beside both versions. They know of the departure without the log
     */
    private record Departure(long nanos, Set<SimProcess> informedNodes) {}

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Failovers failovers;
    private final Leaders leaders;
    private final Random random;
    private final Style style;
    private final List<Sent> messages = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();

    /** The events of the newest version. */
    private final Set<Event> version = EnumSet.of(Event.PAID);

    /** The events whose next messages are owed. */
    private final Set<Event> wanted = EnumSet.noneOf(Event.class);

    private final Set<Event> removed = EnumSet.noneOf(Event.class);

    /** Null until the tag is removed, and after it has been added again. */
    private @Nullable Departure departure;

    private boolean sending = true;

    RolloutJudge(Cluster cluster, Oracle oracle, Failovers failovers, Leaders leaders) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.failovers = failovers;
        this.leaders = leaders;
        this.random = sim.random("rollouts");
        this.style = List.of(Style.ORDERLY, Style.CONCURRENT, Style.SHARED).get(random.nextInt(3));
    }

    /** This application's messages would keep the segments that {@link RetentionJudge} expects to expire. */
    @Override
    public void offer(StepMenu menu) {
        if (!cluster.setup.isEveryday() || cluster.setup.limits().hours() > 0) {
            return;
        }
        String application = style.name().toLowerCase(Locale.ROOT) + " application";
        for (Event event : List.of(Event.REFUNDED, Event.CREDITED)) {
            for (Incident incident : Incident.values()) {
                menu.offer(
                        ROLLOUTS,
                        text -> rollOut(event, incident),
                        "roll the %s out %s %s%s",
                        application,
                        version.contains(event) ? "without" : "with",
                        event.subject,
                        incident.text);
            }
        }
    }

    private void rollOut(Event event, Incident incident) throws Exception {
        if (members.isEmpty() && !startApplication()) {
            return;
        }
        if (version.contains(event)) {
            remove(event, incident);
        } else {
            add(event, incident);
        }
        oracle.exercised.add(Guarantee.ROLLOUT);
        if (incident == Incident.FAILOVER) {
            oracle.exercised.add(Guarantee.ROLLOUT_IN_FAILOVER);
        }
    }

    private void add(Event event, Incident incident) throws Exception {
        Member old = members.get(0);
        version.add(event);
        Member next = start(version);
        wanted.add(event);
        if (event == Event.REFUNDED) {
            departure = null;
        }
        if (incident == Incident.RESTART && removed.contains(event)) {
            sim.sleep(RENEWS_GRACE);
        }
        overlap(incident, next, version);
        close(old);
    }

    /** The old version owes the removed event for as long as it runs. */
    private void remove(Event event, Incident incident) throws Exception {
        Set<Event> before = EnumSet.copyOf(version);
        version.remove(event);
        removed.add(event);
        Member old = members.get(0);
        start(version);
        Set<SimProcess> informedNodes = nodeProcesses();
        Member last = overlap(incident, old, before);
        wanted.remove(event);
        // A send that is still in flight may be acknowledged later.
        Run.await(
                sim,
                CATCH_UP,
                () -> !messages.get(messages.size() - 1).wanted || messages.get(messages.size() - 1).event != event);
        Run.await(sim, CATCH_UP, () -> missing().noneMatch(message -> message.event == event));
        missing().filter(message -> message.event == event).findFirst().ifPresent(this::reportSkipped);
        close(last);
        // A removed topic holds up no queue, because the remaining members do not read it.
        if (event == Event.REFUNDED) {
            departure = new Departure(sim.nanos(), informedNodes);
        }
    }

    private Set<SimProcess> nodeProcesses() {
        return cluster.nodes().stream()
                .filter(Node::runs)
                .map(node -> node.process)
                .collect(Collectors.toSet());
    }

    /** Lets both versions run. Returns the member with the wider subscription, or its successor. */
    private Member overlap(Incident incident, Member wider, Set<Event> events) throws Exception {
        Member running = wider;
        sim.sleep(Duration.ofMillis(random.nextInt(2_000)));
        if (incident == Incident.FAILOVER) {
            Optional<StepMenu.Step> fault =
                    new StepMenu(List.of(failovers)).pick(List.of(StepMenu.Family.FAILOVERS), random);
            if (fault.isPresent()) {
                cluster.output.append(fault.get().text()).append('\n');
                fault.get().action().run(fault.get().text());
            }
        } else if (incident == Incident.RESTART) {
            wider.process().crash();
            members.remove(wider);
            sim.sleep(OVERLAP);
            running = start(events);
        }
        sim.sleep(OVERLAP);
        return running;
    }

    private boolean startApplication() {
        for (Event event : List.of(Event.PAID, Event.CREDITED)) {
            String command = "triad topic create " + event.topic + " --queues 2";
            if (!Run.await(sim, CATCH_UP, () -> cluster.triad(command).ok())) {
                oracle.report(Kind.STALLED, command + " fails");
                return false;
            }
        }
        start(version);
        wanted.addAll(version);
        var unused = sim.newProcess(GROUP + " producer", Cluster.PRODUCER_HOST).spawn(this::produce);
        sim.sleep(OVERLAP);
        return true;
    }

    /** One send at a time, so that the ids give each key's order. */
    private boolean produce() {
        Producer producer =
                Producer.builder(GROUP).nameServers(cluster.addresses()).build();
        while (sending) {
            Event event = Event.values()[random.nextInt(Event.values().length)];
            Sent sent = new Sent(messages.size(), event, random.nextInt(KEYS), wanted.contains(event));
            messages.add(sent);
            try {
                producer.send(new Message(
                                event.topic,
                                event.name(),
                                Integer.toString(sent.id).getBytes(UTF_8))
                        .withShardingKey("k" + sent.key));
                sent.acknowledged = true;
            } catch (TriadClientException e) {
                sim.trace().add(sent + " failed: " + e.getMessage());
            }
            sim.sleep(SEND_PAUSE);
        }
        return true;
    }

    private Member start(Set<Event> events) {
        Map<String, String> tags = new TreeMap<>();
        events.forEach(event -> tags.merge(event.topic, event.name(), (one, other) -> one + " || " + other));
        long began = sim.nanos();
        Member member = new Application(cluster, GROUP, style).start(tags, this::received);
        members.add(member);
        if (sim.nanos() - began >= START_TIMEOUT.toNanos()) {
            // The start gave up, so the brokers may not know this member yet.
            sim.sleep(START_TIMEOUT.multipliedBy(2));
        }
        return member;
    }

    private void close(Member member) {
        member.close();
        members.remove(member);
    }

    private boolean received(int id) {
        Sent message = messages.get(id);
        if (style == Style.ORDERLY && !message.delivered) {
            missing()
                    .filter(earlier -> earlier.id < message.id
                            && earlier.key == message.key
                            && earlier.event.topic.equals(message.event.topic))
                    .findFirst()
                    .ifPresent(
                            earlier -> oracle.report(Kind.REORDERED, GROUP + " got " + message + " before " + earlier));
        }
        message.delivered = true;
        return true;
    }

    private Stream<Sent> missing() {
        return messages.stream().filter(Sent::isMissing);
    }

    private void reportSkipped(Sent message) {
        oracle.violations.add(skipped(message));
    }

    private Violation skipped(Sent message) {
        return oracle.violation(Kind.NOT_DELIVERED, GROUP + " wanted " + message + ", but did not get it");
    }

    /** An operator who has removed a tag on purpose dismisses its messages, or a later version that wants it would fail the status. */
    @Override
    public void repair() {
        sending = false;
        if (!members.isEmpty()) {
            cluster.triad("triad group dismiss " + GROUP + " --topic " + Event.REFUNDED.topic);
        }
        if (departure != null
                && mayBeUnknownToALeader(departure)
                && !Run.await(
                        sim, ABSENT_VERSION_WAIT, () -> missing().findAny().isEmpty())) {
            oracle.allow(Allowance.ABSENT_VERSION);
        }
    }

    /** Whether a failover may have kept the departure out of the log, and a leader has restarted since it saw both versions. */
    private boolean mayBeUnknownToALeader(Departure departure) {
        boolean mayBeUnlogged = leaders.failoversBetween(
                        departure.nanos() - MEMBERS_UNKNOWN.toNanos(), departure.nanos() + LOGS_DEPARTURE.toNanos())
                > 0;
        return mayBeUnlogged
                && cluster.groups.stream()
                        .flatMap(group -> group.leader().stream())
                        .anyMatch(leader -> !departure.informedNodes().contains(leader.process));
    }

    @Override
    public Stream<Violation> outstanding() {
        return missing().map(this::skipped);
    }
}
