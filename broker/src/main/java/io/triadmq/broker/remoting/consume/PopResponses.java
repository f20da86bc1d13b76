package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.pop.PopBatch;
import io.triadmq.broker.service.messaging.pop.PopRequest;
import io.triadmq.broker.service.messaging.pop.PopResult;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.PopField;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageRecord;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Encodes the results of POP_MESSAGE, PEEK_MESSAGE and NOTIFICATION.
 *
 * <p>RocketMQ's POP consumer drops a message that fails with a {@code reconsumeTimes} of 16, so the count that it sees
 * stops at 15. The broker cannot see a limit that is set in the client. A resent dead letter reaches such a consumer
 * through the retry topic, which it pulls, so its own {@code maxReconsumeTimes} applies to that message.
 *
 * <p>The saved offset waits at the first unacknowledged message. {@code triad}, the console and the metrics leave the
 * acknowledged messages after it out of the backlog, while RocketMQ's tools subtract offsets and count them. In a
 * priority topic, a message whose priority has no queue goes to the last queue, and priorities apply within each broker
 * group.
 */
final class PopResponses {
    /** Marks a message as not from a retry topic. Popped messages are redelivered in their original queue. */
    private static final String ORIGINAL_TOPIC = "0 ";

    /** RocketMQ's {@code reviveQid} for ordered pops. Clients only send it back. */
    private static final int REVIVE_QUEUE_ORDERED = 999;

    /** RocketMQ's push consumer acknowledges a failed message with this count by default, and the message would be lost. */
    private static final int STOCK_RETRY_LIMIT = 16;

    private PopResponses() {}

    /**
     * Encodes a pop's result for the kind of its client. TriadMQ's client sends an attempt id with each pop, and RocketMQ's push
     * consumer sends none. That consumer never sees a count at which it gives up, so only the broker ends a message's retries.
     */
    static Command leased(Command request, PopRequest pop, boolean ordered, Outcome<PopResult> outcome) {
        if (pop.attemptId() != null) {
            return messages(request, pop, outcome).with(PopField.ORDERED, ordered ? "true" : null);
        }
        if (outcome instanceof Outcome.Done<PopResult> done) {
            done.value().popBatches().forEach(popBatch -> capReconsumeTimes(popBatch.records()));
        }
        return messages(request, pop, outcome);
    }

    private static void capReconsumeTimes(byte[] records) {
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            if (MessageRecord.reconsumeTimes(records, at) >= STOCK_RETRY_LIMIT) {
                MessageRecord.setReconsumeTimes(records, at, STOCK_RETRY_LIMIT - 1);
            }
        }
    }

    static Command notification(Command request, Outcome<PopResult> outcome) {
        return Responses.of(
                request,
                outcome,
                result -> Command.response(request, ResponseCode.SUCCESS)
                        .with("hasMsg", String.valueOf(result.status() == PopResult.Status.FOUND))
                        .with("pollingFull", String.valueOf(result.status() == PopResult.Status.POLLING_FULL)));
    }

    static Command messages(Command request, PopRequest pop, Outcome<PopResult> outcome) {
        return Responses.of(request, outcome, result -> switch (result.status()) {
            case FOUND -> found(request, pop, result.popBatches());
            case NO_MESSAGE ->
                empty(Command.response(request, ResponseCode.POLLING_TIMEOUT, "NO_MESSAGE_IN_QUEUE"), pop);
            case POLLING_FULL ->
                empty(Command.response(request, ResponseCode.POLLING_FULL, "too many requests wait for messages"), pop);
        });
    }

    /** Clients build each message's receipt from the offset fields. */
    private static Command found(Command request, PopRequest pop, List<PopBatch> popBatches) {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        StringJoiner starts = new StringJoiner(";");
        StringJoiner offsets = new StringJoiner(";");
        for (PopBatch popBatch : popBatches) {
            records.writeBytes(popBatch.records());
            String queue = ORIGINAL_TOPIC + popBatch.queue().number() + " ";
            List<Long> ofQueue = popBatch.offsets();
            starts.add(queue + ofQueue.get(0));
            offsets.add(queue + ofQueue.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        Command response = withLease(
                        Command.response(request, ResponseCode.SUCCESS, "FOUND"),
                        pop,
                        popBatches.get(0).popTime())
                .with("startOffsetInfo", starts.toString())
                .with("msgOffsetInfo", offsets.toString())
                .withBody(records.toByteArray());
        return pop.ordered() ? response.with("orderCountInfo", reconsumeTimes(popBatches)) : response;
    }

    /** Ordered consumers read each message's failed attempts from this field, and not from the record. */
    private static String reconsumeTimes(List<PopBatch> popBatches) {
        StringJoiner all = new StringJoiner(";");
        for (PopBatch popBatch : popBatches) {
            byte[] records = popBatch.records();
            for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
                all.add(ORIGINAL_TOPIC + "qo" + popBatch.queue().number() + "%" + MessageRecord.queueOffset(records, at)
                        + " " + MessageRecord.reconsumeTimes(records, at));
            }
        }
        return all.toString();
    }

    private static Command empty(Command response, PopRequest pop) {
        return withLease(response, pop, Environment.current().currentTimeMillis())
                .with("startOffsetInfo", "")
                .with("msgOffsetInfo", "");
    }

    private static Command withLease(Command response, PopRequest pop, long popTime) {
        return response.with("popTime", popTime)
                .with("invisibleTime", pop.invisibleMillis())
                .with("reviveQid", pop.ordered() ? REVIVE_QUEUE_ORDERED : 0)
                .with("restNum", 0);
    }
}
