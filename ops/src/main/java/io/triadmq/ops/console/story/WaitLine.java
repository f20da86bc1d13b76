package io.triadmq.ops.console.story;

import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.explain.ConsumerWait;
import io.triadmq.protocol.internal.WaitCause;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group's state and cause in one topic, in the user's language.
 *
 * @param detail the broker's own words, in English; null if they add nothing to {@code text}
 * @param error a recent exception of the listener; null if there is none, or if the user may not read it
 */
public record WaitLine(
        String text, @Nullable String detail, @Nullable String error) {
    public static WaitLine of(ConsumerWait wait, UiTexts words) {
        Optional<WaitCause> known = WaitCause.find(wait.cause());
        String state = known.isPresent() ? words.say("groupState." + wait.state()) : wait.state();
        String meaning = known.isPresent() ? " " + words.say("cause." + wait.cause()) : "";
        return new WaitLine(
                words.say("groupState.inTopic", state, wait.topic(), wait.cause()) + meaning,
                known.filter(cause -> cause.meaning().equals(wait.detail())).isPresent() ? null : wait.detail(),
                wait.error());
    }
}
