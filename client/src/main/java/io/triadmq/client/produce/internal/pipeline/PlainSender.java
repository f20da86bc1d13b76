package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.produce.internal.send.AttemptResult;
import io.triadmq.client.produce.internal.send.Callbacks;
import io.triadmq.client.produce.internal.send.KeyRouter;
import io.triadmq.client.produce.internal.send.MessageSink;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.SendBudget;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends without a producer id or sequence numbers, for brokers that cannot deduplicate. Each message gets its own
 * request, and is retried only if the last attempt certainly did not store it. Thread-safe, never blocks.
 */
public final class PlainSender implements MessageSink {
    private final ClientRuntime runtime;
    private final SendCommands commands;
    private final SendBudget budget;
    private final Callbacks callbacks;
    private final Set<PendingSend> inFlight = ConcurrentHashMap.newKeySet();

    public PlainSender(ClientRuntime runtime, SendCommands commands, SendBudget budget, Callbacks callbacks) {
        this.runtime = runtime;
        this.commands = commands;
        this.budget = budget;
        this.callbacks = callbacks;
    }

    @Override
    public void send(PendingSend message) {
        inFlight.add(message);
        attempt(message, 1, 0);
    }

    /** Waits for an answer until the deadline: without one there is no other attempt. */
    private void attempt(PendingSend message, int number, long slowest) {
        long begun = ClientRuntime.monotonicMillis();
        runtime.requests()
                .toLeader(
                        runtime.routes().group(message.queue().brokerName()),
                        commands.encodePlain(message),
                        Duration.ofMillis(Math.max(1, message.deadline() - begun)),
                        (answer, failure) -> {
                            long took = ClientRuntime.monotonicMillis() - begun;
                            accept(message, number, Math.max(slowest, took), read(answer, failure));
                        });
    }

    /**
     * A TriadMQ broker treats a producer without an id as a stock client, and returns SERVICE_NOT_AVAILABLE both for a
     * missing leader and for an unknown outcome. So only the field NOT_EXECUTED makes a retry safe.
     */
    private static AttemptResult read(@Nullable Command answer, @Nullable Throwable failure) {
        AttemptResult read = SendCommands.read(answer, failure);
        boolean inDoubt = answer != null
                && answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                && !answer.fields().booleanOr(SendField.NOT_EXECUTED, false);
        return inDoubt && read instanceof AttemptResult.Retry retry ? new AttemptResult.Lost(retry.why()) : read;
    }

    private void accept(PendingSend message, int number, long slowest, AttemptResult answer) {
        KeyRouter.Dispatch keyed = message.dispatch();
        switch (answer) {
            case AttemptResult.Stored stored -> {
                message.succeed(stored, 0);
                finish(message);
            }
            case AttemptResult.Retry retry -> again(message, number, slowest, retry);
            case AttemptResult.Moved moved
            when keyed != null -> {
                keyed.correct(moved.layout());
                if (inFlight.remove(message)) {
                    keyed.sendAgain();
                }
            }
            case AttemptResult.Rejected(int code, String why) -> refuse(message, Reason.REJECTED, code, why);
            case AttemptResult.Lost(String why) -> failAsUnknown(message, why);
            // These answer a layout or a sequence number, which this request did not have.
            case AttemptResult.Moved _, AttemptResult.Gap _, AttemptResult.Fenced _ ->
                failAsUnknown(message, answer.toString());
        }
    }

    private void failAsUnknown(PendingSend message, String why) {
        message.fail(new SendUnknownException("message " + message.msgId() + " may be stored in "
                + message.queue().describe() + ": " + why));
        finish(message);
    }

    /**
     * An attempt that the deadline cuts off would end as unknown, so the last part of the timeout is a reserve for a slow response.
     *
     * @param slowest the milliseconds of the slowest attempt so far; the next one may take as long
     */
    private void again(PendingSend message, int number, long slowest, AttemptResult.Retry retry) {
        long pause = Math.max(1, Backoff.pauseMillis(number, retry.busy()));
        if (ClientRuntime.monotonicMillis() + pause + slowest >= message.settleFrom()) {
            refuse(message, Reason.TIMED_OUT, retry.code(), retry.why());
            return;
        }
        try {
            var _ = runtime.timer().schedule(() -> attempt(message, number + 1, slowest), pause, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            refuse(message, Reason.CLOSED, retry.code(), "the producer was closed");
        }
    }

    private void refuse(PendingSend message, Reason reason, int code, String why) {
        message.fail(new SendRefusedException(
                reason, code, "not stored in " + message.queue().describe() + ": " + why));
        finish(message);
    }

    private void finish(PendingSend message) {
        if (!inFlight.remove(message)) {
            return; // ended by abort
        }
        callbacks.publish(message, budget);
    }

    @Override
    public void abort(String why) {
        for (PendingSend message : List.copyOf(inFlight)) {
            message.fail(new SendUnknownException("message " + message.msgId() + " may be stored: " + why));
            finish(message);
        }
    }
}
