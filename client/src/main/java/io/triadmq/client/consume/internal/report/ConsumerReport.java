package io.triadmq.client.consume.internal.report;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.assignment.AssignedQueue;
import io.triadmq.client.consume.internal.assignment.AssignedQueues;
import io.triadmq.client.consume.internal.listener.CallMeter;
import io.triadmq.client.consume.internal.listener.WorkPool;
import io.triadmq.client.consume.internal.shared.LeasedMessage;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.ConsumeMessageDirectlyResult;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.ListenerProperty;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.transport.Responder;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the admin requests that brokers forward to a consumer: to report its queues and progress, and to consume one
 * message directly. The responses use RocketMQ's field names. Thread-safe.
 */
public final class ConsumerReport {
    private static final int MAX_STACK = 50;

    private final ClientRuntime runtime;
    private final @Nullable WorkPool listenerPool;
    private final Supplier<HeartbeatData> member;
    private final Supplier<Map<MessageQueue, Object>> queues;
    private final boolean orderly;
    private final long startMillis = Environment.current().currentTimeMillis();

    /** Lets the application's listener consume a message, outside the order of its queue. */
    public interface Trial {
        /** Returns whether the listener has consumed it. */
        boolean consume(ReceivedMessage message) throws Exception;
    }

    /**
     * @param listenerPool null for a consumer without a listener
     * @param member supplies this member's heartbeat data
     * @param queues supplies the state of each queue that the member owns or has leases in
     */
    public ConsumerReport(
            ClientRuntime runtime,
            @Nullable WorkPool listenerPool,
            Supplier<HeartbeatData> member,
            Supplier<Map<MessageQueue, Object>> queues,
            boolean orderly) {
        this.runtime = runtime;
        this.listenerPool = listenerPool;
        this.member = member;
        this.queues = queues;
        this.orderly = orderly;
    }

    /** Reports from the client's timer, because an operator asks when all listener threads hang. */
    public void start() {
        runtime.onServerRequest(
                RequestCode.GET_CONSUMER_RUNNING_INFO,
                (request, responder) -> answer(runtime.timer(), responder, request, () -> state(request)));
    }

    public void start(Trial trial) {
        WorkPool pool = Objects.requireNonNull(listenerPool);
        start();
        runtime.onServerRequest(
                RequestCode.CONSUME_MESSAGE_DIRECTLY,
                (request, responder) -> answer(pool::submit, responder, request, () -> consume(request, trial)));
    }

    private static void answer(Executor threads, Responder responder, Command request, Supplier<Body> work) {
        threads.execute(() -> {
            Command answer;
            try {
                answer = Command.response(request, ResponseCode.SUCCESS)
                        .withBody(work.get().toJson());
            } catch (BadRequestException e) {
                answer = Command.response(request, ResponseCode.SYSTEM_ERROR, e.getMessage());
            }
            responder.respond(answer);
        });
    }

    private ConsumerRunningInfo state(Command request) {
        ConsumerData self = member.get().consumerDataSet().get(0);
        Map<String, String> properties = new TreeMap<>();
        properties.put(
                "PROP_NAMESERVER_ADDR", String.join(";", runtime.nameServers().addresses()));
        properties.put("PROP_CONSUME_TYPE", self.consumeType().name());
        properties.put("PROP_CONSUMEORDERLY", Boolean.toString(orderly));
        properties.put("PROP_CONSUMER_START_TIMESTAMP", Long.toString(startMillis));
        if (listenerPool != null) {
            addLoad(listenerPool, properties);
        }
        Map<io.triadmq.protocol.body.MessageQueue, Object> states = new LinkedHashMap<>();
        queues.get().forEach((queue, state) -> states.put(runtime.namespace().onWire(queue), state));
        boolean shares = self.consumeType() == ConsumeType.CONSUME_POP;
        boolean withStacks = request.fields().booleanOr("jstackEnable", false);
        return new ConsumerRunningInfo(
                properties,
                self.subscriptionDataSet(),
                shares ? Map.of() : states,
                shares ? states : Map.of(),
                Map.of(),
                null,
                withStacks ? stacks() : null);
    }

    private void addLoad(WorkPool pool, Map<String, String> properties) {
        CallMeter.Reading calls = pool.calls();
        properties.put(ListenerProperty.THREADS, Integer.toString(pool.maxThreads()));
        properties.put(
                ListenerProperty.BUSY_THREADS, Integer.toString(calls.running().size()));
        properties.put(ListenerProperty.MESSAGES_PER_SECOND, decimal(calls.messagesPerSecond()));
        Double millisPerCall = calls.millisPerCall();
        if (millisPerCall != null) {
            properties.put(ListenerProperty.MILLIS_PER_CALL, decimal(millisPerCall));
        }
        calls.running().stream()
                .max(Comparator.comparingLong(CallMeter.OpenCall::millis))
                .ifPresent(longest -> {
                    var queue = runtime.namespace().onWire(longest.message().queue());
                    properties.put(ListenerProperty.LONGEST_CALL_MILLIS, Long.toString(longest.millis()));
                    properties.put(
                            ListenerProperty.LONGEST_CALL_AT,
                            queue.topic() + " " + queue.brokerName() + " " + queue.queueId() + " "
                                    + longest.message().queueOffset());
                });
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }

    /** Returns the state of each assigned queue. */
    public static Map<MessageQueue, Object> states(AssignedQueues taken) {
        Map<MessageQueue, Object> states = new LinkedHashMap<>();
        taken.all().forEach(queue -> states.put(queue.queue(), state(queue)));
        return states;
    }

    private static Map<String, Object> state(AssignedQueue queue) {
        long done = queue.doneBefore();
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("commitOffset", Math.max(0, queue.saved()));
        state.put("cachedMsgMinOffset", Math.max(0, done));
        state.put("cachedMsgMaxOffset", Math.max(0, queue.fetchedBefore() - 1));
        state.put("cachedMsgCount", Math.max(0, queue.fetchedBefore() - done));
        state.put("locked", queue.lockEpoch() > 0);
        state.put("droped", false);
        return state;
    }

    private static String stacks() {
        StringBuilder text = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            text.append(thread.getName()).append(" ").append(thread.getState()).append('\n');
            Stream.of(frames)
                    .limit(MAX_STACK)
                    .forEach(frame -> text.append("    at ").append(frame).append('\n'));
        });
        return text.toString();
    }

    /** Returns the state of each queue in which this member has leases. */
    public static Map<MessageQueue, Object> states(Collection<LeasedMessage> held) {
        Map<MessageQueue, Object> states = new LinkedHashMap<>();
        held.stream()
                .collect(Collectors.groupingBy(each -> each.message().queue()))
                .forEach((queue, messages) -> states.put(queue, leaseState(messages)));
        return states;
    }

    private static Map<String, Object> leaseState(List<LeasedMessage> messages) {
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("waitAckCount", messages.size());
        state.put(
                "lastPopTimestamp",
                messages.stream().mapToLong(LeasedMessage::takenAt).max().orElse(0));
        state.put("droped", false);
        return state;
    }

    private ConsumeMessageDirectlyResult consume(Command request, Trial trial) {
        byte[] body = request.body();
        List<StoredMessage> messages = body == null ? List.of() : StoredMessage.decodeAll(body);
        if (messages.isEmpty()) {
            throw new BadRequestException("there is no message in the request");
        }
        StoredMessage stored = messages.get(0);
        String brokerName = request.fields().get("brokerName");
        ReceivedMessage message = runtime.namespace().received(stored, brokerName == null ? "" : brokerName);
        long begin = ClientRuntime.monotonicMillis();
        String result;
        String remark = null;
        try {
            result = trial.consume(message) ? "CR_SUCCESS" : "CR_LATER";
        } catch (Exception e) {
            result = "CR_THROW_EXCEPTION";
            remark = e.toString();
        }
        return new ConsumeMessageDirectlyResult(orderly, true, result, remark, ClientRuntime.monotonicMillis() - begin);
    }
}
