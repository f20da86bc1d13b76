package io.triadmq.protocol.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.tls.HandshakeFailures;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens a client's connection only after the TLS handshake, so a failed handshake leaves its requests unsent. It leaves
 * the pipeline when the first data arrives. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close ends the connection anyway.
final class ClientHandshake extends ChannelInboundHandlerAdapter {
    /** As long as {@link DeadConnectionDetector} waits for a server that has gone. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClientEngines engines;
    private final HandshakePool pool;
    private final InetSocketAddress target;
    private final ChannelHandler decoder;
    private final NettyConnection connection;
    private final @Nullable Runnable redial;

    private @Nullable Future<?> deadline;
    private boolean open;
    private boolean failed;

    /**
     * @param target unresolved, with the host name that the certificate must have
     * @param redial opens another socket if the server needs the JDK's TLS; null on that second socket
     */
    ClientHandshake(
            ClientEngines engines,
            HandshakePool pool,
            InetSocketAddress target,
            ChannelHandler decoder,
            NettyConnection connection,
            @Nullable Runnable redial) {
        this.engines = engines;
        this.pool = pool;
        this.target = target;
        this.decoder = decoder;
        this.connection = connection;
        this.redial = redial;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        deadline = context.executor()
                .schedule(
                        () -> fail(context, HandshakePool.timedOut(TIMEOUT)),
                        TIMEOUT.toMillis(),
                        TimeUnit.MILLISECONDS);
        pool.install(
                context,
                () -> engines.selector(false),
                target.getHostString(),
                target.getPort(),
                () -> {},
                cause -> fail(context, explain(cause)));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent done) || open || failed) {
            return;
        }
        if (done.isSuccess()) {
            open = true;
            cancelDeadline();
            context.pipeline().addLast(decoder, connection);
            context.fireChannelActive();
        } else {
            redialOrFail(context, done.cause());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
        context.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!open) {
            redialOrFail(context, cause);
        } else if (HandshakeFailures.isCertificateRefused(cause)) {
            // In TLS 1.3 the client finishes its handshake before the server has checked the client's certificate.
            connection.rejected(failure(explain(cause)));
        } else {
            context.fireExceptionCaught(cause);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (open) {
            context.fireChannelInactive();
        } else {
            fail(context, explain(new ClosedChannelException()));
        }
    }

    private void redialOrFail(ChannelHandlerContext context, Throwable cause) {
        if (!failed && redial != null && engines.selector(false).handshakeFailed(target.getHostString(), cause)) {
            abandon(context);
            redial.run();
        } else {
            fail(context, explain(cause));
        }
    }

    private String explain(Throwable cause) {
        return HandshakeFailures.atClient(cause, engines.settings().files().certificate() != null);
    }

    private String failure(String reason) {
        return "TLS handshake with " + target.getHostString() + ":" + target.getPort() + " failed: " + reason;
    }

    private void fail(ChannelHandlerContext context, String reason) {
        if (!failed) {
            abandon(context);
            connection.ended(failure(reason));
        }
    }

    private void abandon(ChannelHandlerContext context) {
        failed = true;
        cancelDeadline();
        // Later, so that the TLS handler can first send its alert.
        context.executor().execute(context::close);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}
