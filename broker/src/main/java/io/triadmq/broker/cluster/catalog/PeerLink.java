package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Sends and answers CATALOG_CALL, the request that carries every {@link PeerCall} between broker groups. The encrypted
 * body holds a header, a line break, and the call or its answer as JSON.
 *
 * <p>The requests carry no RocketMQ signature. That signature does not cover the request code, so a false broker could
 * reuse it for another request. Thread-safe; never blocks.
 */
public final class PeerLink {

    /** A payload with more characters is compressed. The whole catalog of 20,000 topics shrinks to a twentieth. */
    private static final int COMPRESS_ABOVE = 16_384;

    /** Reports that a call did not reach a leader that could execute it. */
    public static final class Unreached extends RuntimeException {

        private static final long serialVersionUID = 1;

        public enum Kind {
            /** The node did not answer in time, or answered with an error. */
            SILENT,
            /** The node has another key, because its node credentials, cluster name or access settings differ. */
            FOREIGN,

            FOLLOWER
        }

        private final Kind kind;

        Unreached(Kind kind, String message) {
            super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
            this.kind = kind;
        }

        /** Finds the kind in a chain of causes. Any other failure counts as {@link Kind#SILENT}. */
        public static Kind kindOf(Throwable failure) {
            return failure instanceof Unreached unreached
                    ? unreached.kind
                    : failure.getCause() == null ? Kind.SILENT : kindOf(failure.getCause());
        }
    }

    /**
     * The first line of a body.
     *
     * @param kind in a request, the simple class name of the call; in a response, {@link #DONE}, {@link #FOLLOWER} or
     *     the {@link Cause} of a refusal
     */
    private record Header(String nonce, String kind, boolean compressed) {}

    private static final String DONE = "done";
    private static final String FOLLOWER = "follower";

    private record Handler<C extends PeerCall<R>, R>(
            Class<C> type, boolean leaderOnly, Function<C, CompletableFuture<R>> work) {

        CompletableFuture<R> run(Object call) {
            return work.apply(type.cast(call));
        }
    }

    private final String group;
    private final CatalogChannel channel;
    private final RpcClient rpc;
    private final Leadership leadership;
    private final Executor pool;
    private final Map<String, Handler<?, ?>> handlers = new ConcurrentHashMap<>();

    /** @param rpc a client that does not sign its requests */
    public PeerLink(String group, CatalogChannel channel, RpcClient rpc, Leadership leadership, Executor pool) {
        this.group = group;
        this.channel = channel;
        this.rpc = rpc;
        this.leadership = leadership;
        this.pool = pool;
    }

    /**
     * Registers the handler of a call that only the leader executes. The handler starts on the pool. It may read from
     * disk, and must not block otherwise.
     */
    public <C extends PeerCall<R>, R> void onLeader(Class<C> type, Function<C, CompletableFuture<R>> work) {
        handlers.put(type.getSimpleName(), new Handler<>(type, /* leaderOnly= */ true, work));
    }

    <C extends PeerCall<R>, R> void onAnyNode(Class<C> type, Function<C, CompletableFuture<R>> work) {
        handlers.put(type.getSimpleName(), new Handler<>(type, /* leaderOnly= */ false, work));
    }

    /** Calls this node's own handler. */
    <R> CompletableFuture<R> callHere(PeerCall<R> call) {
        return CompletableFuture.allOf()
                .thenComposeAsync(
                        none -> Objects.requireNonNull(
                                        handlers.get(call.getClass().getSimpleName()))
                                .run(call),
                        pool)
                .thenApply(call.answerType()::cast);
    }

    /** Fails with {@link Unreached}, or with the receiver's {@link RefusedException}. */
    public <R> CompletableFuture<R> call(String peer, String address, PeerCall<R> call, Duration timeout) {
        String nonce = Long.toHexString(Environment.current().secureRandom().nextLong());
        byte[] body = seal(peer, nonce, call.getClass().getSimpleName(), CatalogCodec.encode(call));
        if (!rpc.isConnected(address)) {
            // The transport remembers a failed connect for a moment. A restarted node must not count as down.
            var unused = rpc.connect(address);
        }
        return rpc.invoke(address, Command.request(ClusterCode.CATALOG_CALL).withBody(body), timeout)
                .handleAsync(
                        (response, failure) -> {
                            if (response == null) {
                                throw new Unreached(Unreached.Kind.SILENT, "broker group " + peer + " does not answer");
                            }
                            String text = channel.open(nonce, response.body());
                            if (text == null) {
                                throw refusalOf(peer, response);
                            }
                            Header header = headerOf(text);
                            String payload = payloadOf(header, text);
                            return switch (header.kind()) {
                                case DONE -> CatalogCodec.decode(payload, call.answerType());
                                case FOLLOWER ->
                                    throw new Unreached(
                                            Unreached.Kind.FOLLOWER,
                                            "the leader of broker group " + peer + " has changed");
                                default -> throw new RefusedException(Cause.valueOf(header.kind()), payload);
                            };
                        },
                        pool);
    }

    private static Unreached refusalOf(String peer, Command response) {
        if (response.code() == ResponseCode.SUCCESS || response.fields().get(CatalogChannel.WRONG_KEY) != null) {
            return new Unreached(
                    Unreached.Kind.FOREIGN, "broker group " + peer + " has other node credentials or access settings");
        }
        return new Unreached(Unreached.Kind.SILENT, "broker group " + peer + " answers: " + response.remark());
    }

    /** Handles a CATALOG_CALL from another broker group. Runs on the pool. */
    public void answer(Connection connection, Command request, Responder responder) {
        String text = channel.open(group, request.body());
        if (text == null) {
            responder.respond(CatalogChannel.refusal(request));
            return;
        }
        Header header = headerOf(text);
        Handler<?, ?> handler = handlers.get(header.kind());
        BiConsumer<String, String> reply =
                (kind, payload) -> responder.respond(Command.response(request, ResponseCode.SUCCESS)
                        .withBody(seal(header.nonce(), header.nonce(), kind, payload)));
        if (handler == null) {
            reply.accept(Cause.UNSUPPORTED.name(), group + " does not know the call " + header.kind());
        } else if (handler.leaderOnly() && !leadership.current().leading()) {
            reply.accept(FOLLOWER, "");
        } else {
            var unused = CompletableFuture.allOf()
                    .thenCompose(none -> handler.run(CatalogCodec.decode(payloadOf(header, text), handler.type())))
                    .whenComplete((answer, failure) -> {
                        if (failure == null) {
                            reply.accept(DONE, CatalogCodec.encode(answer));
                        } else {
                            reply.accept(
                                    (CatalogFailure.outcomeOf(failure) instanceof Outcome.Refused<?> refused
                                                    ? refused.cause()
                                                    : Cause.NOT_READY)
                                            .name(),
                                    CatalogFailure.reasonOf(failure));
                        }
                    });
        }
    }

    private byte[] seal(String addressee, String nonce, String kind, String payload) {
        boolean compressed = payload.length() > COMPRESS_ABOVE;
        return channel.seal(
                addressee, nonce + " " + kind + " " + compressed + "\n" + (compressed ? compress(payload) : payload));
    }

    private static Header headerOf(String text) {
        String[] words = text.substring(0, text.indexOf('\n')).split(" ", -1);
        return new Header(words[0], words[1], Boolean.parseBoolean(words[2]));
    }

    private static String compress(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static String payloadOf(Header header, String text) {
        String payload = text.substring(text.indexOf('\n') + 1);
        if (!header.compressed()) {
            return payload;
        }
        try (InputStream in = new InflaterInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(payload)))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
