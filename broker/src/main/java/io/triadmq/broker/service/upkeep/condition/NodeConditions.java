package io.triadmq.broker.service.upkeep.condition;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node's current conditions: the problems that it reports in its status, log and metrics. Logs when each
 * begins and ends. Kind and subject identify a condition.
 *
 * <p>A cause that can be read from the node's state is polled through {@link #watch}. A cause that shows only in
 * requests is given to {@link #report}, and expires unless it is reported again. Nothing is stored or replicated.
 *
 * <p>Thread-safe; {@link #refresh} belongs to the timer thread.
 */
public final class NodeConditions {
    /** How often to call {@link #refresh}. */
    public static final long REFRESH_MILLIS = 1_000;

    /**
     * Clients choose many of the subjects. Further subjects of a kind appear when earlier ones clear. Each team's first condition of a
     * kind is exempt, so that one team's problems cannot make another team look healthy.
     */
    public static final int MAX_PER_KIND = 50;

    static final int MAX_TEXT_CHARS = 600;

    /** Advice can hold several commands, each with the longest legal names. */
    static final int MAX_ADVICE_CHARS = 2_500;

    private static final Logger LOG = LoggerFactory.getLogger(NodeConditions.class);

    private static final Comparator<NodeCondition> ERRORS_FIRST = Comparator.comparing(
                    (NodeCondition condition) -> !condition.fails())
            .thenComparing(NodeCondition::kind)
            .thenComparing(NodeCondition::subject);

    private record Report(NodeCondition condition, long expiresNanos) {}

    private record Key(String kind, String subject, String severity) {}

    private final LongSupplier nanoClock;
    private final Function<NodeCondition, String> teamOf;
    private final List<Supplier<? extends Collection<NodeCondition>>> sources = new CopyOnWriteArrayList<>();

    /** By kind, then by subject. */
    private final Map<String, Map<String, Report>> reports = new ConcurrentHashMap<>();

    private volatile Map<Key, NodeCondition> current = Map.of();

    /** Gives no condition a team. */
    public NodeConditions(LongSupplier nanoClock) {
        this(nanoClock, condition -> "");
    }

    /**
     * @param nanoClock monotonic
     * @param teamOf returns a condition's current team, or the empty text; runs on any thread and must not block
     */
    public NodeConditions(LongSupplier nanoClock, Function<NodeCondition, String> teamOf) {
        this.teamOf = teamOf;
        this.nanoClock = nanoClock;
    }

    /** @param source returns the conditions that hold now; runs on the timer thread and must not block */
    public void watch(Supplier<? extends Collection<NodeCondition>> source) {
        sources.add(source);
    }

    /** Raises a condition, or extends it, until {@code lifetime} has passed or {@link #clear} is called. */
    public void report(NodeCondition condition, Duration lifetime) {
        NodeCondition bounded = withTeam(bounded(condition));
        Map<String, Report> ofKind = reports.computeIfAbsent(bounded.kind(), kind -> new ConcurrentHashMap<>());
        if (ofKind.size() < MAX_PER_KIND
                || ofKind.containsKey(bounded.subject())
                || ofKind.values().stream()
                        .noneMatch(report -> report.condition().team().equals(bounded.team()))) {
            ofKind.put(bounded.subject(), new Report(bounded, nanoClock.getAsLong() + lifetime.toNanos()));
        }
    }

    /** Ends a reported condition before it expires. Does nothing if there is none. */
    public void clear(ConditionKind kind, String subject) {
        Map<String, Report> ofKind = reports.get(kind.code());
        if (ofKind != null && !ofKind.isEmpty()) {
            ofKind.remove(bounded(subject));
        }
    }

    /** The conditions as of the last {@link #refresh}, errors first. */
    public List<NodeCondition> current() {
        return List.copyOf(current.values());
    }

    /** Polls the sources, drops expired reports and logs the changes. */
    public void refresh() {
        long now = nanoClock.getAsLong();
        reports.values().forEach(ofKind -> ofKind.values().removeIf(report -> now - report.expiresNanos() >= 0));
        Map<Key, NodeCondition> found = new LinkedHashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        Set<List<String>> kindsAndTeams = new HashSet<>();
        List<NodeCondition> uncapped = Stream.concat(
                        sources.stream()
                                .<NodeCondition>flatMap(source -> source.get().stream())
                                .map(NodeConditions::bounded),
                        reports.values().stream()
                                .flatMap(ofKind -> ofKind.values().stream())
                                .map(Report::condition))
                .map(this::withTeam)
                .sorted(ERRORS_FIRST)
                .toList();
        uncapped.forEach(condition -> {
            Key key = new Key(condition.kind(), condition.subject(), condition.severity());
            if (found.containsKey(key)) {
                return;
            }
            boolean firstOfTeam = kindsAndTeams.add(List.of(condition.kind(), condition.team()));
            if (counts.merge(key.kind(), 1, Integer::sum) <= MAX_PER_KIND || firstOfTeam) {
                found.put(key, condition);
            }
        });
        logChanges(current, found);
        current = found;
    }

    private NodeCondition withTeam(NodeCondition condition) {
        return condition.withTeam(teamOf.apply(condition));
    }

    private static void logChanges(Map<Key, NodeCondition> before, Map<Key, NodeCondition> after) {
        before.keySet().stream()
                .filter(key -> !after.containsKey(key))
                .forEach(key -> LOG.info("event=condition-cleared kind={} subject={}", key.kind(), key.subject()));
        after.forEach((key, condition) -> {
            if (!before.containsKey(key)) {
                LOG.warn(
                        "event=condition kind={} subject={} severity={}: {}; {}",
                        key.kind(),
                        key.subject(),
                        key.severity(),
                        condition.problem(),
                        condition.advice());
            }
        });
    }

    private static NodeCondition bounded(NodeCondition condition) {
        return new NodeCondition(
                        condition.kind(),
                        bounded(condition.subject()),
                        condition.severity(),
                        bounded(condition.problem()),
                        boundedAdvice(condition.advice()))
                .withTopic(bounded(condition.topic()))
                .withConsumerGroup(bounded(condition.consumerGroup()))
                .withNonBlocking(condition.nonBlocking());
    }

    /** Never cuts a command, which would do something else without its last option or digit. */
    private static String boundedAdvice(String advice) {
        String cut = bounded(advice, MAX_ADVICE_CHARS);
        int lastCommand = cut.lastIndexOf("triad ");
        return cut.length() < advice.length() && lastCommand >= 0 ? cut.substring(0, lastCommand) + "..." : cut;
    }

    private static String bounded(String text) {
        return bounded(text, MAX_TEXT_CHARS);
    }

    /** Text from clients ends up in log lines and terminals, so it is cut and loses its control characters. */
    private static String bounded(String text, int limit) {
        StringBuilder result = new StringBuilder();
        text.codePoints()
                .limit(limit)
                .forEach(point -> result.appendCodePoint(Character.isISOControl(point) ? '?' : point));
        return result.toString();
    }
}
