package io.triadmq.sim.kernel;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.CommandCodec;
import io.triadmq.protocol.command.FrameBuffer;
import io.triadmq.protocol.command.MalformedFrameException;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.SerializeType;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcException;
import io.triadmq.protocol.transport.RpcException.Kind;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a connection. It fails requests as {@code NettyConnection} does, and encodes every frame. */
final class SimConnection implements Connection {
    /** A client gives a connection up when its requests time out and nothing arrives for so long. */
    private static final long DEAD_NANOS = TimeUnit.SECONDS.toNanos(5);

    final SimProcess process;

    /** Frames that are written before this completes wait for it. */
    final CompletableFuture<Void> opened = new CompletableFuture<>();

    private final Simulation simulation;
    private final Network network;
    private final InetSocketAddress local;
    private final InetSocketAddress remote;
    private final RequestHandler handler;
    private final Consumer<SimConnection> onEnd;
    private final Map<Integer, CompletableFuture<Command>> calls = new LinkedHashMap<>();

    /** The request of each of the {@link #calls}. */
    private final Map<Integer, Command> requests = new HashMap<>();

    private final List<Runnable> unwritten = new ArrayList<>();

    /** What the peer does when our frames arrive. The first {@link #due} of them wait only for a partition. */
    private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();

    private @Nullable SimConnection peer;
    private @Nullable String end;
    private boolean isClient;
    private int due;
    private int nextOpaque;
    private long lastDue;
    private long lastRead;
    private long silentSince = Long.MAX_VALUE;

    SimConnection(
            SimProcess process,
            InetSocketAddress local,
            InetSocketAddress remote,
            RequestHandler handler,
            Consumer<SimConnection> onEnd) {
        this.process = process;
        this.simulation = process.simulation;
        this.network = simulation.network();
        this.local = local;
        this.remote = remote;
        this.handler = handler;
        this.onEnd = onEnd;
    }

    void connect(Duration timeout) {
        isClient = true;
        process.after(timeout, () -> {
            if (!opened.isDone()) {
                close("cannot connect to " + this + ": connection timed out");
            }
        });
        process.after(Duration.ofNanos(network.latency()), () -> {
            if (end != null || !network.reaches(process.host(), remote.getHostString())) {
                return;
            }
            Network.Server server = network.servers.get(toString());
            if (server == null) {
                end("cannot connect to " + this + ": Connection refused", new ConnectException());
                return;
            }
            peer = server.accept(this);
            peer.peer = this;
            peer.open();
            network.connections.addAll(List.of(this, peer));
            peer.transmit(this::open);
        });
    }

    private void open() {
        if (end == null) {
            unwritten.forEach(Runnable::run);
            unwritten.clear();
            opened.complete(null);
        }
    }

    private void transmit(Runnable arrival) {
        inFlight.add(arrival);
        lastDue = Math.max(lastDue, simulation.nanos() + network.latency());
        simulation.scheduler.after(simulation.kernel, lastDue - simulation.nanos(), () -> {
            due++;
            deliverDue();
        });
    }

    void deliverDue() {
        for (; due > 0 && network.reaches(process.host(), peer.process.host()); due--) {
            peer.process.execute(inFlight.remove());
        }
    }

    private void write(Command command, int opaque, int flag, SerializeType type, BooleanSupplier wanted) {
        if (end != null || !process.isAlive()) {
            return;
        }
        FrameBuffer frame = new FrameBuffer();
        CommandCodec.encode(command.copy().withOpaque(opaque).withFlag(flag).withSerializeType(type), frame);
        Runnable send = () -> {
            if (end == null && wanted.getAsBoolean()) {
                if (network.losesFrame()) {
                    close("Connection reset");
                } else {
                    transmit(() -> peer.read(frame));
                }
            }
        };
        if (opened.isDone()) {
            send.run();
        } else {
            unwritten.add(send);
        }
    }

    private void read(FrameBuffer frame) {
        if (end != null) {
            return;
        }
        Command command;
        try {
            command = CommandCodec.decode(ByteBuffer.wrap(frame.array(), 0, frame.length()));
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
        lastRead = simulation.nanos();
        silentSince = Long.MAX_VALUE;
        simulation.trace().mix((long) command.code() << 32 | command.opaque());
        if (Trace.VERBOSE) {
            simulation.trace().note("from " + peer.process.name() + " " + command);
        }
        if (!command.isResponse()) {
            dispatch(command);
        } else if (calls.containsKey(command.opaque())) {
            network.observer.received(process.host(), requests.remove(command.opaque()), command);
            calls.remove(command.opaque()).complete(command);
        }
    }

    /** Unlike the real transport, it does not answer for a handler that throws: that is a defect, and fails the run. */
    private void dispatch(Command request) {
        int opaque = request.opaque();
        SerializeType type = request.serializeType();
        AtomicBoolean answered = new AtomicBoolean(request.isOneWay());
        RequestFailures.Kind failure = network.failures().draw(remote.getHostString(), request.code());
        Consumer<Command> respond = response -> {
            if (answered.getAndSet(true)) {
                return;
            }
            network.observer.sent(request, response);
            if (failure == RequestFailures.Kind.LOST_RESPONSE
                    && network.failures().affects(remote.getHostString())) {
                close("Connection reset");
            } else {
                write(response, opaque, Command.FLAG_RESPONSE, type, () -> true);
            }
        };
        if (failure == RequestFailures.Kind.BUSY) {
            respond.accept(Command.response(request, ResponseCode.SYSTEM_BUSY, "simulated overload"));
        } else if (failure == RequestFailures.Kind.ERROR) {
            respond.accept(Command.response(request, ResponseCode.SYSTEM_ERROR, "simulated failure"));
        } else {
            handler.handle(this, request, respond::accept);
        }
    }

    @Override
    public void sendOneWay(Command request) {
        write(request, request.opaque(), Command.FLAG_ONE_WAY, request.serializeType(), () -> true);
    }

    @Override
    public CompletableFuture<Command> invoke(Command request, Duration timeout) {
        CompletableFuture<Command> answer = new CompletableFuture<>();
        if (end != null) {
            process.execute(() -> answer.completeExceptionally(new RpcException(Kind.NOT_SENT, end)));
            return answer;
        }
        int opaque = nextOpaque++;
        long asked = simulation.nanos();
        calls.put(opaque, answer);
        Scheduler.Event expiry = simulation.scheduler.after(process, timeout.toNanos(), () -> timedOut(opaque, asked));
        var unused = answer.whenComplete((response, failure) -> expiry.cancel());
        requests.put(opaque, request);
        write(request, opaque, 0, request.serializeType(), () -> calls.containsKey(opaque));
        return answer;
    }

    private void timedOut(int opaque, long asked) {
        requests.remove(opaque);
        calls.remove(opaque)
                .completeExceptionally(new RpcException(
                        wasOpen() ? Kind.TIMEOUT : Kind.NOT_SENT, "no answer from " + this + " in time"));
        silentSince = Math.min(silentSince, Math.max(asked, lastRead));
        if (isClient && simulation.nanos() - silentSince > DEAD_NANOS) {
            close("no byte in 5 s");
        }
    }

    @Override
    public void close(String reason) {
        end(reason, null);
    }

    private void end(String reason, @Nullable Throwable cause) {
        if (end != null) {
            return;
        }
        end = reason;
        if (peer != null && peer.end == null) {
            transmit(() -> peer.close("closed by the peer"));
        } else if (peer != null) {
            List.of(this, peer).forEach(network.connections::remove);
        }
        process.execute(() -> {
            opened.completeExceptionally(new RpcException(Kind.NOT_SENT, reason, cause));
            Kind kind = wasOpen() ? Kind.CONNECTION_LOST : Kind.NOT_SENT;
            List.copyOf(calls.values()).forEach(call -> call.completeExceptionally(new RpcException(kind, reason)));
            calls.clear();
            requests.clear();
            onEnd.accept(this);
        });
    }

    boolean wasOpen() {
        return opened.isDone() && !opened.isCompletedExceptionally();
    }

    boolean isClosed() {
        return end != null;
    }

    @Override
    public boolean isOpen() {
        return wasOpen() && end == null;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remote;
    }

    @Override
    public InetSocketAddress localAddress() {
        return local;
    }

    @Override
    public boolean isBehind() {
        return false;
    }

    @Override
    public void whenCaughtUp(Runnable work) {
        process.execute(work);
    }

    /** The product keeps connections in hash maps, whose order must not depend on the JVM. */
    @Override
    public int hashCode() {
        return 31 * local.hashCode() + remote.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public String toString() {
        return remote.getHostString() + ":" + remote.getPort();
    }
}
