package io.triadmq.client.produce.internal.dispatch;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.PropertyName;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses a message whose time to live or lane its broker group would ignore. The first such message for a broker group waits for one
 * request; a broker group that has said yes never returns to an older release. Thread-safe.
 */
final class SendFeatures {
    private final ClientRuntime runtime;
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

    SendFeatures(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** @throws SendRefusedException if the broker group says no, or does not answer before the deadline */
    void require(Message message, MessageQueue queue, long deadline) {
        if (confirmed.contains(queue.brokerName())) {
            return;
        }
        boolean expires = message.properties().containsKey(PropertyName.TIME_TO_LIVE);
        boolean isNamedInLane = message.name() != null && message.properties().containsKey(PropertyName.LANE_IS_STATED);
        if (!expires && !isNamedInLane) {
            return;
        }
        Command answer = ask(queue, deadline);
        if (answer.code() != ResponseCode.SUCCESS) {
            String why = answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                    ? "it runs an older release; upgrade all nodes, and run triad upgrade finalize"
                    : answer.remark();
            throw new SendRefusedException(
                    Reason.REJECTED,
                    answer.code(),
                    "broker group " + queue.brokerName() + " takes no "
                            + (expires ? "message with a time to live" : "named message in a lane") + ": " + why);
        }
        confirmed.add(queue.brokerName());
    }

    private Command ask(MessageQueue queue, long deadline) {
        try {
            return runtime.calls()
                    .callAndWait(
                            runtime.routes().group(queue.brokerName()),
                            () -> Command.request(TriadCode.CHECK_SEND_FEATURES).with("topic", queue.topic()),
                            Duration.ofMillis(Math.max(1, deadline - ClientRuntime.monotonicMillis())));
        } catch (RequestFailedException e) {
            throw new SendRefusedException(
                    Reason.TIMED_OUT,
                    SendRefusedException.NO_CODE,
                    "not sent to " + queue.describe() + ": " + e.getMessage());
        }
    }
}
