package io.triadmq.client.produce.internal.reply;

import io.triadmq.client.Message;
import io.triadmq.client.NoReplyException;
import io.triadmq.client.Reply;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.produce.internal.send.Callbacks;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.transport.Responder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends request messages, and matches the replies to them. A request carries this client's id and a correlation id, and
 * a connected broker pushes the reply to this client (protocol/PROTOCOL.md#request-and-reply). Thread-safe.
 */
public final class Requests {
    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);

    /**
     * More asynchronous requests would only wait for consumers that are far behind, and each reply may have some megabytes. A
     * request whose caller waits does not count, because the application's threads already limit those.
     */
    private static final int MAX_WAITING = 10_000;

    /** Limits the size of a decompressed body. Brokers accept 4 MiB by default. */
    private static final int MAX_BODY_BYTES = 64 << 20;

    /** How long a caller waits beyond the timeout, in case the timer is late. Only a bug uses this up. */
    private static final long SLACK_MILLIS = 10_000;

    /** Sends a message that has these properties besides its own. */
    @FunctionalInterface
    public interface Sender {
        CompletableFuture<?> send(Message message, Map<String, String> properties, Duration timeout);
    }

    private final class Waiting {
        private final String id = Environment.current().randomUuid().toString();
        private final CompletableFuture<Reply> future = new CompletableFuture<>();
        private final boolean callerWaits;

        /** Set before the request is sent. */
        private volatile @Nullable Future<?> timer;

        Waiting(boolean callerWaits) {
            this.callerWaits = callerWaits;
        }

        /** Unregisters the request. Returns false if it has already ended. */
        boolean leave() {
            Future<?> running = timer;
            if (running != null) {
                running.cancel(false);
            }
            return waiting.remove(id, this);
        }

        /**
         * Completes the request; only the first call counts. Never blocks, because application code runs on the
         * callback executor.
         */
        void end(@Nullable Reply reply, @Nullable TriadClientException failure) {
            if (!leave()) {
                return;
            }
            if (callerWaits) {
                complete(reply, failure);
            } else {
                callbacks.execute(() -> complete(reply, failure));
            }
        }

        private void complete(@Nullable Reply reply, @Nullable TriadClientException failure) {
            try {
                if (failure != null) {
                    future.completeExceptionally(failure);
                } else {
                    future.complete(reply);
                }
            } finally {
                releaseRoom();
            }
        }

        void releaseRoom() {
            if (!callerWaits) {
                room.release();
            }
        }
    }

    private final ClientRuntime runtime;
    private final Callbacks callbacks;
    private final Sender sender;
    private final BiConsumer<Message, RuntimeException> failedEarly;
    private final Semaphore room = new Semaphore(MAX_WAITING);

    /** By correlation id. */
    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    /** @param failedEarly gets a message that is refused before it reaches the sender */
    public Requests(
            ClientRuntime runtime,
            Callbacks callbacks,
            Sender sender,
            BiConsumer<Message, RuntimeException> failedEarly) {
        this.failedEarly = failedEarly;
        this.runtime = runtime;
        this.callbacks = callbacks;
        this.sender = sender;
        runtime.onServerRequest(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, this::replied);
    }

    /**
     * Sends a message and completes with the reply to it.
     *
     * @param callerWaits a thread is blocked on the future and no application callback is attached
     * @throws io.triadmq.client.SendException when the send cannot even be started
     */
    public CompletableFuture<Reply> request(Message message, Duration timeout, boolean callerWaits) {
        if (message.isDelayed()) {
            throw refuse(
                    message,
                    new IllegalArgumentException("a message whose sender waits for a reply cannot be delayed"));
        }
        if (!callerWaits && !room.tryAcquire()) {
            throw refuse(
                    message,
                    new SendRefusedException(
                            Reason.BUFFER_FULL,
                            SendRefusedException.NO_CODE,
                            MAX_WAITING + " requests wait for their replies already"));
        }
        Waiting added = new Waiting(callerWaits);
        waiting.put(added.id, added);
        try {
            added.timer =
                    runtime.timer().schedule(() -> giveUp(added, timeout), timeout.toMillis(), TimeUnit.MILLISECONDS);
            sender.send(message, properties(added, timeout), timeout).whenComplete((stored, failure) -> {
                if (failure instanceof SendRefusedException refused) {
                    added.end(null, refused);
                }
            });
        } catch (RuntimeException e) {
            if (added.leave()) {
                added.releaseRoom();
            }
            throw e instanceof RejectedExecutionException
                    ? new SendRefusedException(Reason.CLOSED, SendRefusedException.NO_CODE, "the producer is closed")
                    : e;
        }
        return added.future;
    }

    /** As {@link #request}, and waits for the reply. */
    public Reply requestAndWait(Message message, Duration timeout) {
        try {
            return Environment.current()
                    .get(
                            request(message, timeout, /* callerWaits= */ true),
                            timeout.toMillis() + SLACK_MILLIS,
                            TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TriadClientException known ? known : new NoReplyException(e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoReplyException("interrupted while waiting for a reply");
        } catch (TimeoutException e) {
            throw new NoReplyException("no outcome of a request long after its deadline");
        }
    }

    private Map<String, String> properties(Waiting request, Duration timeout) {
        return Map.of(
                PropertyName.CORRELATION_ID,
                request.id,
                PropertyName.REPLY_TO_CLIENT,
                runtime.clientId(),
                PropertyName.TTL,
                Long.toString(timeout.toMillis()));
    }

    private static void giveUp(Waiting request, Duration timeout) {
        request.end(null, new NoReplyException("no reply within " + timeout));
    }

    /** Handles a pushed reply, on an event loop. Confirms it to the broker even if the request has timed out. */
    private void replied(Command push, Responder responder) {
        responder.respond(Command.response(push, ResponseCode.SUCCESS));
        Map<String, String> properties = MessageProperties.parse(push.fields().get("properties"));
        Waiting request = waiting.get(properties.getOrDefault(PropertyName.CORRELATION_ID, ""));
        if (request == null) {
            LOG.debug("dropped a reply whose request is no longer pending: {}", properties);
            return;
        }
        try {
            request.end(new Reply(body(push), properties), null);
        } catch (RuntimeException e) {
            request.end(null, new TriadClientException("cannot read the reply: " + e.getMessage(), e));
        }
    }

    private static byte[] body(Command push) {
        byte[] sent = push.body() == null ? new byte[0] : push.body();
        HeaderFields fields = push.fields();
        int sysFlag = fields.intOr("sysFlag", 0);
        return SysFlag.isCompressed(sysFlag)
                ? BodyCompression.expand(sent, 0, sent.length, sysFlag, MAX_BODY_BYTES)
                : sent;
    }

    /** Fails all pending requests. */
    public void abort(String why) {
        List.copyOf(waiting.values()).forEach(each -> each.end(null, new NoReplyException(why)));
    }

    private RuntimeException refuse(Message message, RuntimeException why) {
        failedEarly.accept(message, why);
        return why;
    }
}
