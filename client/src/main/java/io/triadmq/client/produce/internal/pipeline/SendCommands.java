package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.produce.internal.send.AttemptResult;
import io.triadmq.client.produce.internal.send.KeyRouter;
import io.triadmq.client.produce.internal.send.PendingBatch;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.OffsetRuns;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.SerializeType;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.internal.ResponseText;
import io.triadmq.protocol.layout.NameHolders;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.BatchBody;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes send and fence requests, and decodes their responses for the pipeline. Does no I/O.
 *
 * <p>A <i>fence</i> makes the broker refuse the producer's older epochs, and report what it has stored. A keyed send
 * names its <i>layout</i>, the queues that the key was hashed over, so that the broker can refuse an outdated one.
 *
 * <p>RocketMQ's V2 send header names its fields by letters: a producer group, b topic, c default topic, d its queue
 * count, e queue id, f system flags, g born time, h flag, i properties, j retry count, k unit mode, m batch, n broker
 * name.
 */
public final class SendCommands {
    /** The number of queues requested for an automatically created topic. The broker may create fewer. */
    public static final int DEFAULT_TOPIC_QUEUES = 4;

    private final String producerGroup;
    private final boolean apart;
    private final RequiredCluster cluster;

    /** @param apart true for half or delayed messages, for which the brokers keep separate sequence numbers */
    public SendCommands(String producerGroup, boolean apart, RequiredCluster cluster) {
        this.producerGroup = producerGroup;
        this.apart = apart;
        this.cluster = cluster;
    }

    RequiredCluster cluster() {
        return cluster;
    }

    /** A fresh command for one attempt; the body is encoded once and shared by all attempts. */
    Command encode(PipelineRequest request, long producerId) {
        PendingSend first = request.messages().get(0);
        Command command;
        if (request.messages().size() == 1) {
            command = encodePlain(first);
        } else {
            command = header(
                    first.isHalf() ? TriadCode.SEND_HALF_MESSAGES : RequestCode.SEND_BATCH_MESSAGE,
                    first,
                    "",
                    /* batch= */ true);
            withLayout(command, request.dispatch()).withBody(batchBody(request));
            withKeyOrder(command, request.messages().stream().anyMatch(PendingSend::keepsKeyOrder));
        }
        return command.with(SendField.PRODUCER_ID, producerId)
                .with(SendField.PRODUCER_EPOCH, request.epoch())
                .with(SendField.SEQUENCE, request.firstSequence());
    }

    /** Encodes a send without the fields for deduplication. */
    public Command encodePlain(PendingSend message) {
        boolean batch = message instanceof PendingBatch;
        int code = batch ? RequestCode.SEND_BATCH_MESSAGE : codeOfSingle(message);
        Command send = withLayout(header(code, message, message.properties(), batch), message.dispatch());
        return withKeyOrder(send, message.keepsKeyOrder()).withBody(message.body());
    }

    /**
     * Chooses the request code. RocketMQ's broker would silently ignore a message's name, or a half message's delay or
     * CHECK_UNTIL_RESOLVED. Such messages use codes that it refuses.
     */
    private static int codeOfSingle(PendingSend message) {
        if (message.isNamed()) {
            return TriadCode.SEND_NAMED_MESSAGE;
        }
        if (message.isDelayedHalf()) {
            return TriadCode.SEND_DELAYED_HALF_MESSAGE;
        }
        return message.untilResolved() ? TriadCode.SEND_HALF_MESSAGES : RequestCode.SEND_MESSAGE_V2;
    }

    private static Command withKeyOrder(Command send, boolean keyOrder) {
        return keyOrder ? send.with(SendField.KEY_ORDER, "true") : send;
    }

    /** @param offsetsFrom the first sequence number of the fenced epoch whose queue offset is needed; -1 for none */
    Command encodeFence(MessageQueue queue, long producerId, int newEpoch, long offsetsFrom) {
        Command fence = Command.request(TriadCode.FENCE_PRODUCER)
                .withSerializeType(SerializeType.BINARY)
                .with("topic", queue.topic())
                .with("queueId", queue.queueId())
                .with(SendField.PRODUCER_ID, producerId)
                .with(SendField.PRODUCER_EPOCH, newEpoch)
                .with(SendField.SEQUENCE, offsetsFrom);
        return apart ? fence.with(SendField.HALF, "true") : fence;
    }

    /** What an answer means for the attempt; {@code failure} is the reason when there is none. */
    static AttemptResult read(@Nullable Command answer, @Nullable Throwable failure) {
        if (answer == null) {
            boolean notSent = failure instanceof RpcException rpc && rpc.kind() == RpcException.Kind.NOT_SENT;
            String why = failure == null ? "no answer" : String.valueOf(failure.getMessage());
            return notSent
                    ? new AttemptResult.Retry(io.triadmq.client.SendRefusedException.NO_CODE, why, /* busy= */ false)
                    : new AttemptResult.Lost(why);
        }
        String why = reasonOf(answer);
        return switch (answer.code()) {
            case ResponseCode.SUCCESS,
                    ResponseCode.FLUSH_DISK_TIMEOUT,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT,
                    ResponseCode.SLAVE_NOT_AVAILABLE -> stored(answer);
            case TriadCode.LAYOUT_CHANGED -> {
                QueueLayout layout = QueueLayout.inRefusal(answer.remark());
                yield layout == null ? new AttemptResult.Rejected(answer.code(), why) : new AttemptResult.Moved(layout);
            }
            case TriadCode.SEQUENCE_GAP -> new AttemptResult.Gap(answer.fields().longOr("expected", 0));
            case TriadCode.PRODUCER_FENCED ->
                new AttemptResult.Fenced(answer.fields().intOr("epoch", 0));
            case TriadCode.OUTCOME_UNKNOWN -> new AttemptResult.Lost(why);
            case ResponseCode.SYSTEM_ERROR ->
                answer.fields().booleanOr(SendField.NOT_EXECUTED, false)
                        ? new AttemptResult.Retry(answer.code(), why, /* busy= */ false)
                        : new AttemptResult.Lost(why);
            case TriadCode.NOT_LEADER, ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.GO_AWAY ->
                new AttemptResult.Retry(answer.code(), why, /* busy= */ false);
            case ResponseCode.SYSTEM_BUSY, ResponseCode.FLOW_CONTROL ->
                new AttemptResult.Retry(answer.code(), why, /* busy= */ true);
            default -> new AttemptResult.Rejected(answer.code(), why);
        };
    }

    private static AttemptResult.Stored stored(Command answer) {
        List<String> ids = Arrays.asList(orEmpty(answer.fields().get("msgId")).split(",", -1));
        String waiting = answer.fields().get(SendField.WAITING);
        String holders = answer.fields().get(NameHolders.FIELD);
        return new AttemptResult.Stored(
                answer.fields().longOr("queueOffset", -1),
                ids,
                answer.fields().booleanOr(SendField.DUPLICATE, false),
                answer.code(),
                answer.fields().get("recallHandle"),
                waiting == null
                        ? List.of()
                        : Arrays.stream(OffsetRuns.parse(waiting, ids.size()))
                                .mapToObj(index -> (int) index)
                                .toList(),
                holders == null ? null : NameHolders.parse(holders));
    }

    static FenceAnswer readFence(@Nullable Command answer, @Nullable Throwable failure) {
        if (answer == null) {
            return new FenceAnswer.Retry(failure == null ? "no answer" : String.valueOf(failure.getMessage()));
        }
        String why = reasonOf(answer);
        return switch (answer.code()) {
            case ResponseCode.SUCCESS ->
                new FenceAnswer.Done(
                        answer.fields().intOr("lastEpoch", -1),
                        answer.fields().longOr("lastSeq", -1),
                        OffsetRuns.parse(answer.fields().get("places"), SendField.MAX_PLACES));
            case TriadCode.PRODUCER_FENCED ->
                new FenceAnswer.Overtaken(answer.fields().requiredInt("epoch"));
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.NO_PERMISSION,
                    ResponseCode.INVALID_PARAMETER -> new FenceAnswer.Rejected(answer.code(), why);
            default -> new FenceAnswer.Retry(why);
        };
    }

    private Command header(int code, PendingSend first, String properties, boolean batch) {
        MessageQueue queue = first.queue();
        return Command.request(code)
                .withSerializeType(SerializeType.BINARY)
                .with("a", producerGroup)
                .with("b", queue.topic())
                .with("c", SystemTopic.TEMPLATE)
                .with("d", DEFAULT_TOPIC_QUEUES)
                .with("e", queue.queueId())
                .with("f", first.sysFlag())
                .with("g", first.bornTimestamp())
                .with("h", first.flag())
                .with("i", properties)
                .with("j", 0)
                .with("k", "false")
                .with("m", batch ? "true" : "false")
                .with("n", queue.brokerName());
    }

    private static Command withLayout(Command send, KeyRouter.@Nullable Dispatch keyed) {
        return keyed == null ? send.with(SendField.LAYOUT, SendField.ANY_LAYOUT) : keyed.describeIn(send);
    }

    private static byte[] batchBody(PipelineRequest request) {
        byte[] encoded = request.wireBody();
        if (encoded == null) {
            List<BatchBody.Inner> inner = new ArrayList<>(request.messages().size());
            for (PendingSend message : request.messages()) {
                inner.add(BatchBody.Inner.of(
                        message.flag(), message.body(), message.properties().getBytes(StandardCharsets.UTF_8)));
            }
            encoded = BatchBody.encode(inner);
            request.keepWireBody(encoded);
        }
        return encoded;
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    /** The broker's words name a missing right. Other texts keep the code, by which the manual explains them. */
    private static String reasonOf(Command answer) {
        if (answer.code() == ResponseCode.NO_PERMISSION) {
            return ResponseText.of(answer);
        }
        return "code " + answer.code() + (answer.remark() == null ? "" : ": " + answer.remark());
    }
}
