package io.triadmq.protocol.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.triadmq.protocol.tls.EngineSelector;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the slow parts of TLS handshakes, which are file reads and signatures, away from the event loops. It has threads
 * only while there are handshakes.
 */
public final class HandshakePool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakePool.class);

    /** More would not finish within the handshake timeout. A connection beyond it is closed. */
    private static final int MAX_WAITING = 4096;

    /** A peer that does not read must not delay the end of its connection. */
    private static final long CLOSE_NOTIFY_MILLIS = 100;

    private final ThreadPoolExecutor pool;

    public HandshakePool(int threads) {
        pool = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                new DefaultThreadFactory("rpc-tls", true));
        pool.allowCoreThreadTimeOut(true);
    }

    /**
     * Makes an engine and puts its handler first in the pipeline. Both callbacks run on the event loop; neither runs if the
     * channel has closed meanwhile.
     */
    public void install(
            ChannelHandlerContext context,
            Callable<SSLEngine> engines,
            Runnable installed,
            Consumer<Throwable> failed) {
        installHandler(context, () -> handler(engines.call()), installed, failed);
    }

    /** The same with an engine of {@link EngineSelector#newEngine}. The selector learns how the handshake ends. */
    public void install(
            ChannelHandlerContext context,
            Callable<EngineSelector> engines,
            String host,
            int port,
            Runnable installed,
            Consumer<Throwable> failed) {
        installHandler(context, () -> handler(engines.call(), host, port), installed, failed);
    }

    private void installHandler(
            ChannelHandlerContext context,
            Callable<SslHandler> handlers,
            Runnable installed,
            Consumer<Throwable> failed) {
        try {
            pool.execute(() -> {
                if (!context.channel().isActive()) {
                    return;
                }
                try {
                    SslHandler handler = handlers.call();
                    onLoop(context, () -> {
                        context.pipeline().addFirst(handler);
                        installed.run();
                    });
                } catch (Exception e) {
                    onLoop(context, () -> failed.accept(e));
                }
            });
        } catch (RejectedExecutionException e) {
            failed.accept(new IllegalStateException(MAX_WAITING + " TLS handshakes are waiting", e));
        }
    }

    static String timedOut(Duration timeout) {
        return "it did not finish within " + timeout.toMillis() + " ms";
    }

    private SslHandler handler(EngineSelector engines, String host, int port) {
        SslHandler handler = handler(engines.newEngine(host, port));
        var unused = handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                engines.handshakeSucceeded(host, handler.engine());
            } else {
                engines.handshakeFailed(host, done.cause());
            }
        });
        return handler;
    }

    private SslHandler handler(SSLEngine engine) {
        SslHandler handler = new SslHandler(engine, pool);
        handler.setHandshakeTimeoutMillis(0); // the callers' deadline also covers the wait for this pool
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
        return handler;
    }

    private static void onLoop(ChannelHandlerContext context, Runnable work) {
        try {
            context.executor().execute(() -> {
                if (context.channel().isActive()) {
                    work.run();
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop ended during a TLS handshake");
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
