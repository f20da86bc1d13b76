package io.triadmq.ops.migrate;

import static io.triadmq.ops.migrate.Preflight.refusal;

import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.MigratedTopic.Stage;
import io.triadmq.protocol.migration.MigrationSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the writes of topics to one side. A switch and a rollback are the same steps in opposite directions.
 *
 * <p>An unordered topic opens on the target before it closes on the source, so no send fails. An ordered topic closes on both
 * sides, and opens on the target when the source is consumed. At most one side thus has unread messages of it at any time. Each
 * run repeats all steps, so either direction can follow an interrupted run.
 *
 * <p>For an ordered topic, the command first waits until the consumers have rebalanced and are less than 30 s behind,
 * and fails without a pause if that takes longer than {@code --wait}. A consumer group that is slower than its
 * producers needs {@code --ignore-backlog}.
 *
 * <p>After closing the topic, it waits {@code --settle} seconds for the producers' routes. It then waits until no
 * message has arrived for 3 s, every consumer group has finished the source's queues and any earlier writes to the
 * target, and RocketMQ's slaves have copied the closed permission, which can take a minute. If that exceeds
 * {@code --wait}, it reopens the source, and sends have failed for 155 s with the defaults. A producer without writable
 * queues reads its route at each send, so it resumes at once. Topics of one command share the pause.
 */
final class TopicMover {
    static final String NEEDS_ORDER_ENTRIES = "To stop its producers in one step, every NameServer of RocketMQ needs"
            + " orderMessageEnable=true, which mqadmin updateNamesrvConfig sets without a restart. Delete unused entries of"
            + " ORDER_TOPIC_CONFIG first, because that setting puts them into effect";

    /**
     * Neither cluster refuses a send to a read-only topic, so producers count as stopped only after this long without a
     * write.
     */
    private static final Duration QUIET_TIME = Duration.ofSeconds(3);

    /**
     * The planned move of one topic.
     *
     * @param stable whether all writes went to the source when this run began. False after an interrupted move, which
     *     may have let producers write to the target
     */
    private record Move(MigratedTopic topic, boolean stable) {
        String name() {
            return topic.topic();
        }
    }

    /** @param quiet passes when {@code written} has not changed for long enough */
    private record Growth(long written, Deadline quiet) {}

    private final Clusters clusters;
    private final Side target;
    private final Brokers from;
    private final Brokers to;
    private final MoveOptions options;
    private final MoveProgress progress;
    private final Preflight preflight;
    private final TopicWrites writes;
    private final String run = UUID.randomUUID().toString();
    private final Map<String, Growth> growth = new HashMap<>();
    private final Set<String> resumed = new TreeSet<>();

    TopicMover(Clusters clusters, Side target, MoveOptions options, Consumer<String> progress) {
        this.clusters = clusters;
        this.target = target;
        this.from = target.other().in(clusters);
        this.to = target.in(clusters);
        this.options = options;
        this.progress = new MoveProgress(progress);
        this.preflight = new Preflight(clusters, target, options, this.progress);
        this.writes = new TopicWrites(clusters);
    }

    /** Checks all topics before it moves the first. */
    void move(List<MigratedTopic> topics, MigrationSource source) {
        List<Move> moves = new ArrayList<>();
        for (MigratedTopic topic : topics) {
            if (hasArrived(topic)) {
                progress.say(topic.topic() + " is written to " + to.title() + " already.");
            } else {
                moves.add(check(topic));
            }
        }
        if (moves.isEmpty()) {
            return;
        }
        try {
            carryOut(moves, source);
        } catch (ClusterException failure) {
            try {
                preflight.hideUnusedQueues();
            } catch (ClusterException e) {
                progress.warn("TriadMQ's queues stay readable: " + e.getMessage());
            }
            throw failure;
        }
    }

    private void carryOut(List<Move> moves, MigrationSource source) {
        // After an interrupted move the topic may be paused already, and a wait for its backlog would not protect any
        // send.
        List<String> pausing = moves.stream()
                .filter(move -> move.topic().ordered() && move.stable())
                .map(Move::name)
                .toList();
        pausing.forEach(topic -> progress.warn(
                describePause(topic, from, preflight.readers(topic), options.settle(), options.timeout())));
        preflight.run(moves.stream().map(Move::topic).toList(), pausing, writes);
        if (source.finished()) {
            clusters.journal().put(source.withFinished(false));
        }
        moveUnordered(moves.stream()
                .map(Move::topic)
                .filter(topic -> !topic.ordered())
                .toList());
        moveOrdered(moves.stream().filter(move -> move.topic().ordered()).toList());
    }

    /** Until a topic is switched, the operator may change RocketMQ's side of it at will. */
    private boolean hasArrived(MigratedTopic topic) {
        return topic.stage() == target.arrived()
                && (target == Side.ROCKETMQ ? from.writers(topic.topic()).isEmpty() : writes.goTo(target, topic));
    }

    private Move check(MigratedTopic known) {
        String name = known.topic();
        if (!clusters.triad().topic(name).keySet().equals(clusters.triad().names())) {
            throw refusal(name, "a broker group of TriadMQ lacks it; run triad migrate start " + name);
        }
        if (target == Side.ROCKETMQ && to.topic(name).isEmpty()) {
            throw refusal(name, "RocketMQ no longer has it");
        }
        boolean stable =
                known.stage() == target.other().arrived() && to.writers(name).isEmpty();
        // While the topic is still on RocketMQ, the operator may change its order entry (its fixed queue list) and its
        // writable broker groups. So read them afresh instead of using the stored ones.
        boolean fresh = known.stage() == Stage.ROCKETMQ;
        String entry = fresh ? clusters.routes().orderEntry(name) : known.orderEntry();
        List<Reader> readers = preflight.readers(name);
        MigratedTopic topic = new MigratedTopic(
                name,
                target.arriving(),
                isOrdered(known, entry, readers),
                fresh && !clusters.rocket().topic(name).isEmpty() ? oldWriters(name) : known.writers(),
                entry,
                run);
        if (topic.ordered() && !writes.canPause(topic)) {
            throw refusal(name, "it is ordered and on several broker groups. " + NEEDS_ORDER_ENTRIES);
        }
        for (Reader reader : topic.ordered() ? readers : List.<Reader>of()) {
            long unread = reader.members().isEmpty() ? new Readers(from).unread(name, reader) : 0;
            if (unread > 0) {
                throw refusal(
                        name,
                        "it is ordered, and consumer group " + reader.group() + " has " + unread
                                + " unread messages in "
                                + from.title() + " and no running member. Start it, or give up its order with"
                                + " --ignore-group " + reader.group());
            }
        }
        return new Move(topic, stable);
    }

    /** Tells the operator how long a move stops the sends of an ordered topic, and which backlogs can prolong that. */
    static String describePause(String topic, Brokers source, List<Reader> readers, Duration settle, Duration timeout) {
        List<String> backlogs = readers.stream()
                .map(reader -> reader.group() + " " + new Readers(source).unread(topic, reader))
                .toList();
        return "an ordered move of " + topic + " makes its sends fail for " + settle.toSeconds() + " to "
                + settle.plus(timeout).toSeconds() + " s, until its consumers have finished " + source.title()
                + "'s queues" + (backlogs.isEmpty() ? "" : ". Unread now: " + String.join(", ", backlogs));
    }

    /** An operator may have taken a broker group out of the routes at the NameServers. A rollback leaves it closed. */
    private List<String> oldWriters(String topic) {
        Set<String> writers = new TreeSet<>(clusters.rocket().writers(topic));
        writers.retainAll(clusters.routes().writers(topic));
        return List.copyOf(writers);
    }

    private boolean isOrdered(MigratedTopic known, @Nullable String entry, List<Reader> readers) {
        boolean paused = known.ordered() && (known.stage() == Stage.SWITCHING || known.stage() == Stage.ROLLING_BACK);
        Boolean chosen = options.ordered();
        if (chosen != null) {
            if (!chosen && (paused || entry != null)) {
                throw refusal(
                        known.topic(),
                        (paused ? "its ordered move is unfinished" : "it has an order entry")
                                + ", so --unordered is not possible");
            }
            return chosen;
        }
        if (known.ordered() || entry != null) {
            return true;
        }
        OrderNeed need = OrderNeed.of(known.topic(), from, readers, clusters.routes());
        if (need.kind() == OrderNeed.Kind.UNKNOWN && known.run() == null) {
            throw refusal(
                    known.topic(),
                    "it may be ordered, as consumer group " + need.reason() + "; give --ordered or --unordered");
        }
        return need.kind() == OrderNeed.Kind.ORDERED;
    }

    private void moveUnordered(List<MigratedTopic> topics) {
        refresh();
        clusters.journal().put(topics);
        topics.forEach(topic -> writes.open(target, topic));
        topics.forEach(topic -> writes.awaitOpen(target, topic));
        topics.forEach(topic -> writes.close(target.other(), topic));
        topics.forEach(topic -> writes.awaitClosed(target.other(), topic));
        clusters.journal()
                .put(topics.stream().map(topic -> topic.at(target.arrived())).toList());
        topics.forEach(topic -> sayMoved(topic));
    }

    private void moveOrdered(List<Move> moves) {
        if (moves.isEmpty()) {
            return;
        }
        refresh();
        List<MigratedTopic> topics = moves.stream().map(Move::topic).toList();
        clusters.journal().put(topics);
        try {
            topics.forEach(writes::pause);
            for (MigratedTopic topic : topics) {
                writes.awaitClosed(Side.ROCKETMQ, topic);
                writes.awaitClosed(Side.TRIADMQ, topic);
                progress.say(
                        topic.topic() + " is paused: its sends fail until " + from.title() + "'s queues are consumed.");
            }
            drain(moves);
        } catch (ClusterException e) {
            throw new ClusterException(e.getMessage() + pausedTopics(topics), e);
        }
    }

    private String pausedTopics(List<MigratedTopic> topics) {
        List<String> paused = topics.stream()
                .map(MigratedTopic::topic)
                .filter(name -> !resumed.contains(name))
                .toList();
        return paused.isEmpty()
                ? ""
                : ". Sends to " + Texts.list(paused)
                        + " may fail until triad migrate switch or triad migrate rollback succeeds";
    }

    private void drain(List<Move> moves) {
        Deadline settled = new Deadline(options.settle());
        Deadline deadline = new Deadline(options.settle().plus(options.timeout()));
        List<Move> waiting = new ArrayList<>(moves);
        SortedMap<String, String> obstacles = new TreeMap<>();
        do {
            boolean mayOpen = settled.hasPassed();
            Map<String, String> slaves = mayOpen && target == Side.TRIADMQ
                    ? from.writableOnSlaves(waiting.stream().map(Move::name).toList())
                    : Map.of();
            obstacles.clear();
            for (Move move : List.copyOf(waiting)) {
                String obstacle = obstacle(move.topic(), mayOpen, slaves.get(move.name()));
                if (obstacle == null && !move.stable()) {
                    // An interrupted run may have opened only some of the target's queues. Opening all of them maps
                    // sharding keys to other queues, so the messages already there must be consumed first.
                    obstacle = unreadIn(to, move.name());
                }
                if (obstacle == null) {
                    resume(target, move.topic());
                    waiting.remove(move);
                    sayMoved(move.topic());
                } else {
                    obstacles.put(move.name(), obstacle);
                }
            }
            if (waiting.isEmpty()) {
                return;
            }
            progress.waiting(String.join("; ", new TreeSet<>(obstacles.values())));
        } while (deadline.pause());
        throw giveUp(waiting, obstacles);
    }

    /** The source can reopen only if the target has had no writes, which is unknown after an interrupted run. */
    private ClusterException giveUp(List<Move> waiting, Map<String, String> obstacles) {
        List<String> parts = new ArrayList<>();
        for (Move move : waiting) {
            if (move.stable()) {
                resume(target.other(), move.topic());
            }
            parts.add(move.name() + " was not moved"
                    + (move.stable() ? " and is written to " + from.title() + " again" : "") + ": "
                    + obstacles.get(move.name()));
        }
        return new ClusterException(String.join("; ", parts));
    }

    /** The reason why the target cannot take writes yet; null if it can. */
    private @Nullable String obstacle(MigratedTopic topic, boolean settled, @Nullable String slave) {
        String name = topic.topic();
        if (!writes.isPaused(topic)) {
            throw new ClusterException(name + " was opened during its pause, by another command or a failover");
        }
        long written = from.written(name);
        Growth last = growth.get(name);
        if (last == null || last.written() != written) {
            last = new Growth(written, new Deadline(QUIET_TIME));
            growth.put(name, last);
        }
        if (!settled) {
            return "producers may use their old route for " + options.settle().toSeconds() + " s";
        }
        if (!last.quiet().hasPassed()) {
            return "a producer still sends " + name + " to " + from.title();
        }
        String unread = unreadIn(from, name);
        if (unread != null) {
            return unread;
        }
        return slave == null ? null : "slave " + slave + " has not copied the permission of " + name + " yet";
    }

    /** Names a consumer group that has not finished the topic's queues on this side, or is null. */
    private @Nullable String unreadIn(Brokers side, String topic) {
        Readers readers = new Readers(side);
        for (Reader reader : readers.of(topic)) {
            if (!options.ignoredGroups().contains(reader.group()) && readers.unread(topic, reader) > 0) {
                return "consumer group " + reader.group() + " has unread messages of " + topic + " in " + side.title();
            }
        }
        return null;
    }

    private void resume(Side side, MigratedTopic topic) {
        MigratedTopic stored = clusters.journal().topics().get(topic.topic());
        if (stored == null || !run.equals(stored.run())) {
            throw new ClusterException("another command has taken " + topic.topic() + " over");
        }
        side.in(clusters).refresh();
        writes.open(side, topic);
        writes.awaitOpen(side, topic);
        writes.resume(side, topic);
        resumed.add(topic.topic());
        clusters.journal().put(List.of(topic.at(side.arrived())));
    }

    /** A change of permission also sends the queue counts, which may have changed during a wait. */
    private void refresh() {
        from.refresh();
        to.refresh();
    }

    private void sayMoved(MigratedTopic topic) {
        progress.say(
                topic.writers().isEmpty()
                        ? topic.topic() + " was not writable in RocketMQ, so it stays read-only."
                        : topic.topic() + " is written to " + to.title() + (topic.ordered() ? ", in order." : "."));
    }
}
