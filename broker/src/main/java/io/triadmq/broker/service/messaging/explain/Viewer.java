package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the user of a request may learn about messages, and which rows of a list it gets.
 *
 * @param caller null for a user whom no rule limits
 */
public record Viewer(@Nullable Caller caller) {
    /** A user whom no rule limits. */
    public static final Viewer UNLIMITED = new Viewer(null);

    /** Whether the user gets whole lists, with the figures that count all rows. */
    public boolean seesAll() {
        return caller == null;
    }

    public boolean mayRead(String topic) {
        return meets(Resources.topic(topic, Need.Action.SUB).or(Resources.topic(topic, Need.Action.GET)));
    }

    public boolean maySee(String group) {
        return meets(Resources.group(group, Need.Action.SUB).or(Resources.group(group, Need.Action.GET)));
    }

    public boolean meets(Requirement requirement) {
        return caller == null || caller.problemWith(requirement) == null;
    }
}
