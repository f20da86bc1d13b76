package io.triadmq.chaos.checker.pipeline;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Checks the time from a commit until its message is in the topic. A killed or paused instance is no excuse, because another instance
 * must take over. After any other fault, the time counts from the cluster's recovery.
 */
public final class RelayGoesOn implements Checker {
    private static final Pattern INSTANCE_KILL = Pattern.compile("(kill|restart)-(relay-.*|producer|consumer)");

    private final FaultWindows faults;
    private final Duration limit;
    private final Map<Long, Long> commitTimes = new LinkedHashMap<>();
    private final Map<Long, Long> arrivalTimes = new HashMap<>();
    private boolean endsIdleSessions;

    public RelayGoesOn(FaultWindows faults, Duration limit) {
        this.faults = faults;
        this.limit = limit;
    }

    @Override
    public String promise() {
        return "relay-goes-on";
    }

    @Override
    public String claim() {
        return "While the brokers are healthy, committed messages reach the topic, even if the relaying instance dies or freezes.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.f().equals(PipelineFacts.DATABASE)) {
            endsIdleSessions = Boolean.TRUE.equals(operation.extras().get(PipelineFacts.ENDS_IDLE_SESSIONS));
        } else if (operation.type() == OpType.OK && operation.value() instanceof Long value) {
            if (operation.f().equals(PipelineFacts.TRANSACTION)) {
                commitTimes.put(value, operation.time());
            } else if (operation.f().equals(PipelineFacts.STORED)) {
                arrivalTimes.putIfAbsent(value, operation.time());
            }
        }
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        List<FaultWindows.Window> excuses =
                faults.all().stream().filter(this::mayStopAllRelays).toList();
        long longest = 0;
        for (Map.Entry<Long, Long> commit : commitTimes.entrySet()) {
            Long arrival = arrivalTimes.get(commit.getKey());
            if (arrival == null) {
                continue; // AckedIsApplied reports it.
            }
            long since = excuses.stream()
                    .filter(fault -> fault.begin() < arrival)
                    .mapToLong(FaultWindows.Window::recovered)
                    .reduce(commit.getValue(), Math::max);
            long wait = arrival - since;
            findings.judged(1);
            longest = Math.max(longest, wait);
            if (wait > limit.toNanos()) {
                findings.missed(
                        Overrun.ofWait(since, arrival, limit.toNanos()),
                        "late",
                        PipelineFacts.name(commit.getKey()) + " waited from " + Times.text(since) + " to "
                                + Times.text(arrival));
            }
        }
        findings.count("longest wait, ms", TimeUnit.NANOSECONDS.toMillis(longest));
        return findings.result();
    }

    private boolean mayStopAllRelays(FaultWindows.Window fault) {
        return fault.name().startsWith("pause-relay-")
                ? !endsIdleSessions
                : !INSTANCE_KILL.matcher(fault.name()).matches();
    }
}
