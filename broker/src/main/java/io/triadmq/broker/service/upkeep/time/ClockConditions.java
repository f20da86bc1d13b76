package io.triadmq.broker.service.upkeep.time;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Words the clock problems that {@link ClockService} finds as conditions, which the node shows in its status, log and
 * metrics. The broker group keeps its own time, which normally follows the majority of its nodes' clocks. Retention
 * pauses while that time is in doubt.
 *
 * <p>If no majority of the clocks agrees, the broker group's time advances at the monotonic clock's pace, and expiry
 * stops ({@code clocks-disagree}).
 *
 * <p>If the clocks of a majority or of a lone node jump, expiry stops too ({@code clock-jumped}). The time then follows
 * the clocks after 1 minute if the witnesses agree. It keeps the monotonic pace, also after a restart, if they disagree
 * or no NameServer answers. If no witness exists, it follows a majority after 1 minute, while a lone node ignores a
 * jump of more than 1 minute.
 *
 * <p>If a lone node starts after more than 1 hour, or a running majority has jumped that far ahead, the time follows
 * the clock, but expiry does not count the gap until one retention time has passed ({@code time-unconfirmed}). Two
 * broker groups that differ by more than 30 s each keep their own time, and {@code triad status} and {@code triad
 * doctor} fail. In all these cases, a full disk still deletes messages that all consumer groups have read.
 */
final class ClockConditions {
    private final String node;
    private final String group;
    private final String confirm;
    private final List<NodeCondition> all = new ArrayList<>();

    ClockConditions(NodeIdentity identity) {
        this.node = identity.nodeId();
        this.group = identity.group();
        this.confirm = "triad node confirm-clock " + group;
    }

    void outlier(long millis) {
        all.add(ConditionKind.CLOCK_OUTLIER.of(
                node,
                "the clock of " + node + " is " + ClockOffsets.describe(millis) + " the others, so " + node
                        + " does not lead and expires nothing",
                "correct that clock; no restart is needed"));
    }

    void split(Map<String, Long> clocks) {
        String each = clocks.entrySet().stream()
                .map(it -> it.getKey() + " is " + ClockOffsets.describe(it.getValue()) + " it")
                .collect(Collectors.joining(", "));
        all.add(ConditionKind.CLOCKS_DISAGREE.of(
                group,
                "no majority of the clocks agrees, so the broker group keeps its own time and expires nothing (" + each
                        + ")",
                "correct the clocks, or run " + confirm));
    }

    void jumped(long millis, boolean needsOperator, boolean noNameServer) {
        all.add(ConditionKind.CLOCK_JUMPED.of(
                group,
                needsOperator ? Severity.ERROR : Severity.WARNING,
                "the clock is " + ClockOffsets.describe(millis) + " the broker group's time, so nothing expires",
                needsOperator
                        ? "correct the clock or, if it is right, "
                                + (noNameServer ? "let a NameServer confirm it, or " : "") + "run " + confirm
                        : "correct the clocks, or the broker group adopts their time after 1 minute"));
    }

    void doubted(long millis) {
        if (millis > 0) {
            all.add(ConditionKind.TIME_UNCONFIRMED.of(
                    group,
                    "after a downtime or a jump, the time is " + ClockOffsets.describe(millis)
                            + " the time by which messages expire",
                    "if the clock is right, run " + confirm + ", or wait for one retention time"));
        }
    }

    List<NodeCondition> all() {
        return List.copyOf(all);
    }
}
