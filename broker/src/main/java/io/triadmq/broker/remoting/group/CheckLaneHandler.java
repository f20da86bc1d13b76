package io.triadmq.broker.remoting.group;

import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** CHECK_LANE: succeeds if a consumer group is the lane that a consumer expects. */
final class CheckLaneHandler implements RequestHandler {
    private final GroupTable groups;

    CheckLaneHandler(GroupTable groups) {
        this.groups = groups;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        String problem = problem(
                request.fields().required("group"),
                Objects.requireNonNullElse(request.fields().get("lane"), ""));
        responder.respond(Command.response(
                request, problem == null ? ResponseCode.SUCCESS : ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, problem));
    }

    private @Nullable String problem(String group, String lane) {
        if (groups.get(group) == null) {
            return "consumer group " + group + " does not exist; create it with: triad group create "
                    + ShellWords.quote(group) + " --lane-of PARENT --lane " + lane;
        }
        LaneRule rule = groups.lanes().ruleOf(group);
        if (rule == null || !rule.isLane()) {
            return "consumer group " + group + " is no lane, and would get messages without a lane";
        }
        return rule.lane().equals(lane)
                ? null
                : "consumer group " + group + " is lane " + rule.lane() + " of " + rule.parent();
    }
}
