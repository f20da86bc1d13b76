package io.triadmq.chaos.checker.delivery;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.facts.Deliveries;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Limits redeliveries. Around a fault that can cause a rebalance, the messages with uncommitted offsets may come again. Faults that
 * only end brokers have a separate limit, because a live consumer keeps its queues. Without a fault, only the first rebalance may
 * redeliver.
 *
 * <p>A redelivery is charged to the latest fault that can have caused it, even if an earlier fault did. The limit has room for this:
 * it covers the uncommitted messages of all members, and a fault hits one member.
 */
public final class DuplicatesBounded implements Checker {
    /** Counts from the recovery. A consumer that was cut off gives up its queues within this time. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The default. Without a majority for this long, the members may rejoin one by one, and rebalance. */
    private static final long MEMBER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The faults of brokers, NameServers and producers that cause no rebalance. */
    private static final Pattern SPARES_CONSUMERS =
            Pattern.compile("(kill|stop)-(leader|follower|any|majority|all|n\\d)|kill-recovering-.*|kill-name-servers?"
                    + "|(kill|restart)-producer|rolling-restart|transfer-leader");

    private final FaultWindows faults;
    private final long allowedPerFault;
    private final long allowedWhereSpared;
    private final long joiningNanos;
    private final Deliveries deliveries = new Deliveries();
    private final Findings findings = new Findings(this);
    /** By episode of the fault. */
    private final Map<Integer, Long> duplicates = new HashMap<>();

    private long duplicatesWhileJoining;

    /** Judged at the end, because a recovery may be recorded after the redeliveries that it caused. */
    private final List<Redelivery> redeliveries = new ArrayList<>();

    private record Redelivery(long value, long time, long index) {}

    /**
     * @param allowedPerFault the most delivered messages whose offsets can be uncommitted
     * @param allowedWhereSpared the limit for a fault that causes no rebalance
     * @param joining the time at the start of the run in which the first rebalance may happen
     */
    public DuplicatesBounded(FaultWindows faults, long allowedPerFault, long allowedWhereSpared, Duration joining) {
        this.joiningNanos = joining.toNanos();
        this.faults = faults;
        this.allowedPerFault = allowedPerFault;
        this.allowedWhereSpared = allowedWhereSpared;
    }

    @Override
    public String promise() {
        return "duplicates-bounded";
    }

    @Override
    public String claim() {
        return "Messages are redelivered only around faults that can cause a rebalance, and only if their"
                + " offsets were not yet committed.";
    }

    @Override
    public void see(Operation operation) {
        boolean delivery = !operation.isNemesis() && operation.f().equals("dequeue") && operation.type() == OpType.OK;
        if (!delivery || !(operation.value() instanceof Long value)) {
            return;
        }
        findings.judged(1);
        if (deliveries.add(value) > 1) {
            redeliveries.add(new Redelivery(value, operation.time(), operation.index()));
        }
    }

    private void attribute(Redelivery again) {
        List<FaultWindows.Window> causes = faults.all().stream()
                .filter(fault -> fault.begin() <= again.time() && again.time() - GRACE_NANOS <= fault.recovered())
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.reverse(causes);
        if (again.time() <= joiningNanos) {
            duplicatesWhileJoining++;
        } else if (!causes.isEmpty()) {
            FaultWindows.Window cause = causes.stream()
                    .filter(fault -> !sparesConsumers(fault))
                    .findFirst()
                    .orElse(causes.get(0));
            duplicates.merge(cause.episode(), 1L, Long::sum);
        } else {
            findings.violation(
                    Anomaly.DUPLICATED,
                    "again without a fault",
                    "value " + Values.name(again.value()) + " at " + Times.text(again.time()) + ", operation "
                            + again.index());
        }
    }

    private static boolean sparesConsumers(FaultWindows.Window fault) {
        boolean longOutage = !fault.minority() && fault.recovered() - fault.begin() >= MEMBER_TIMEOUT_NANOS;
        return SPARES_CONSUMERS.matcher(fault.name()).matches() && !longOutage;
    }

    private long allowed(FaultWindows.Window fault) {
        return sparesConsumers(fault) ? allowedWhereSpared : allowedPerFault;
    }

    @Override
    public Result result() {
        redeliveries.forEach(this::attribute);
        findings.count(
                "delivered again",
                duplicatesWhileJoining
                        + duplicates.values().stream()
                                .mapToLong(Long::longValue)
                                .sum());
        findings.count(
                "most around one fault",
                duplicates.values().stream().mapToLong(Long::longValue).max().orElse(0));
        findings.count("allowed around one fault", allowedPerFault);
        Map<Integer, List<FaultWindows.Window>> episodes =
                faults.all().stream().collect(Collectors.groupingBy(FaultWindows.Window::episode));
        episodes.forEach((episode, together) -> judge(
                duplicates.getOrDefault(episode, 0L),
                together.stream().mapToLong(this::allowed).sum(),
                together.stream().map(FaultWindows.Window::name).collect(Collectors.joining(" and ")) + " at "
                        + Times.text(together.get(0).begin())));
        long meanwhile = faults.all().stream()
                .filter(window -> window.begin() <= joiningNanos)
                .count();
        judge(duplicatesWhileJoining, (meanwhile + 1) * allowedPerFault, "the first rebalance");
        return findings.result();
    }

    private void judge(long again, long allowed, String what) {
        if (again > allowed) {
            findings.violation(
                    Anomaly.DUPLICATED,
                    "too many",
                    again + " messages were redelivered after " + what + ", the limit is " + allowed);
        }
    }
}
