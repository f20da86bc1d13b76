package io.triadmq.ops.console.groups;

import io.triadmq.ops.cluster.ConsumerSurvey;
import io.triadmq.ops.console.story.WaitLine;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.internal.ConsumerStates;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The view model of a consumer group's state.
 *
 * @param waitingRetries as text, which says if it is a lower bound; null if it is unknown, as is {@code failedOften}
 * @param error a recent exception of the listener; null if there is none, or if the user may not read it
 * @param cause that of the worst topic; null if there is none
 * @param waits one for each topic that is not ok
 */
record GroupState(
        @Nullable ConsumerState value,
        String text,
        String meaning,
        @Nullable String waitingRetries,
        @Nullable String failedOften,
        @Nullable String error,
        @Nullable String cause,
        List<WaitLine> waits) {

    static GroupState of(ConsumerSurvey survey, String group, ConsoleRequest request) {
        ConsumerState state = survey.state(group);
        ConsumerStates.Entry entry = survey.entry(group);
        String key = "groupState." + (state == null ? "unknown" : state.label());
        List<WaitLine> waits = entry.waits().stream()
                .map(wait -> WaitLine.of(wait, request.words()))
                .toList();
        return new GroupState(
                state,
                request.say(key),
                waits.isEmpty() ? request.say(key + ".hint") : waits.getFirst().text(),
                count(entry.waitingRetries(), survey, request),
                count(entry.failedOften(), survey, request),
                entry.error(),
                survey.cause(group),
                waits);
    }

    private static @Nullable String count(long number, ConsumerSurvey survey, ConsoleRequest request) {
        if (!survey.hasLowerBounds()) {
            return Formats.text(number);
        }
        return number == 0 ? null : request.say("groupState.atLeast", number);
    }

    /** Whether the cause says more than the state. */
    boolean hasOwnCause() {
        return cause != null && value != ConsumerState.FAILING;
    }

    /** The CSS class. */
    String tone() {
        if (value == null) {
            return "";
        }
        return switch (value) {
            case OK -> "good";
            case BEHIND -> "info";
            case STOPPED -> "warn";
            case FAILING, STUCK -> "bad";
        };
    }

    /** Whether the consumer group's page explains the state in a banner. */
    boolean isNotable() {
        return value != null && value != ConsumerState.OK;
    }
}
