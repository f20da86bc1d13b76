package io.triadmq.client.consume.internal.report;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.internal.assignment.AssignedQueues;
import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.consume.internal.concurrent.ConcurrentAssignedQueue;
import io.triadmq.client.consume.internal.listener.ListenerErrors;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.internal.explain.ExplainCode;
import io.triadmq.protocol.internal.explain.ListenerProgress;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Tells a leader how far a push consumer has come with one message. It needs no listener thread, because all of them may hang. Thread-safe. */
public final class MessageInspection {
    private final ClientRuntime runtime;
    private final AssignedQueues assigned;
    private final ListenerErrors errors;

    public MessageInspection(ClientRuntime runtime, AssignedQueues assigned, ListenerErrors errors) {
        this.runtime = runtime;
        this.assigned = assigned;
        this.errors = errors;
    }

    public void start() {
        runtime.onServerRequest(
                ExplainCode.INSPECT_IN_CONSUMER,
                (request, responder) -> responder.respond(Command.response(request, ResponseCode.SUCCESS)
                        .withBody(progressOf(request.fields())
                                .map(ListenerProgress::toJson)
                                .orElse(null))));
    }

    private Optional<ListenerProgress> progressOf(HeaderFields fields) {
        MessageQueue queue = runtime.namespace()
                .inHere(new io.triadmq.protocol.body.MessageQueue(
                        fields.required("topic"), fields.required("brokerName"), fields.requiredInt("queueId")));
        long offset = fields.requiredLong("queueOffset");
        return assigned.assignedOrRevoking().stream()
                .filter(each -> each.queue().equals(queue))
                .reduce((current, leaving) -> leaving)
                .map(each -> each instanceof LockedQueue locked
                        ? ofOrderly(locked, offset, fields.get("shardingKey"))
                        : ofConcurrent((ConcurrentAssignedQueue) each, offset));
    }

    private ListenerProgress ofOrderly(LockedQueue queue, long offset, @Nullable String shardingKey) {
        if (queue.progress().isFinished(offset)) {
            return ListenerProgress.FINISHED;
        }
        return queue.deliveryOf(shardingKey)
                .map(delivery -> {
                    String error = delivery.failures() == 0 ? "" : errors.at(queue.queue(), delivery.queueOffset());
                    Attempts attempts = new Attempts(
                            delivery.failures(),
                            error.isEmpty() ? null : error,
                            runtime.clientId(),
                            delivery.millis() / 1000,
                            delivery.callMillis() >= 0);
                    return queue.failsInBatch(offset)
                            ? ListenerProgress.ofFailedBatch(offset, attempts)
                            : new ListenerProgress(
                                    /* finished= */ false, delivery.queueOffset(), attempts, /* orderly= */ true);
                })
                .orElse(ListenerProgress.NOT_BEGUN);
    }

    private ListenerProgress ofConcurrent(ConcurrentAssignedQueue queue, long offset) {
        OptionalLong start = queue.callStartOf(offset);
        if (start.isEmpty()) {
            return queue.isFinished(offset) ? ListenerProgress.FINISHED : ListenerProgress.NOT_BEGUN;
        }
        long seconds = (ClientRuntime.monotonicMillis() - start.getAsLong()) / 1000;
        return new ListenerProgress(
                /* finished= */ false,
                offset,
                new Attempts(0, null, runtime.clientId(), seconds, /* running= */ true),
                /* orderly= */ false);
    }
}
