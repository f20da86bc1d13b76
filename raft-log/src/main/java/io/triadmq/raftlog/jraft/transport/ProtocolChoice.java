package io.triadmq.raftlog.jraft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.triadmq.raftlog.PeerSecurity;
import io.triadmq.raftlog.PeerSecurity.Mode;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tells TLS from a plain connection by the first byte. It leaves the pipeline only if the mode allows that kind, so no
 * byte of a refused connection reaches the decoder.
 */
final class ProtocolChoice extends ChannelInboundHandlerAdapter {
    private final PeerSecurity security;
    private final Executor handshakes;

    /** What has arrived since the first byte; null before it. */
    private @Nullable CompositeByteBuf held;

    /** @param handshakes may block: also loads the keys */
    ProtocolChoice(PeerSecurity security, Executor handshakes) {
        this.security = security;
        this.handshakes = handshakes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws ProtocolException {
        ByteBuf bytes = (ByteBuf) message;
        if (held != null) {
            held.addComponent(true, bytes);
            return;
        }
        held = context.alloc().compositeBuffer().addComponent(true, bytes);
        context.channel().config().setAutoRead(false);
        boolean isTls = held.getByte(0) == PeerTls.HANDSHAKE_RECORD;
        if (isTls && security.mode() == Mode.DISABLED) {
            throw new ProtocolException("it asks for TLS, and raftTlsMode is disabled on this node");
        }
        if (!isTls && security.mode() == Mode.ENFORCING) {
            throw new ProtocolException("it does not use TLS, and raftTlsMode is enforcing on this node");
        }
        if (!isTls) {
            leave(context);
            return;
        }
        String host = context.channel().remoteAddress() instanceof InetSocketAddress peer ? peer.getHostString() : "";
        var unused = CompletableFuture.supplyAsync(() -> PeerTls.handler(security, false, host, handshakes), handshakes)
                .whenCompleteAsync((tls, failure) -> startTls(context, tls, failure), context.executor());
    }

    private void startTls(ChannelHandlerContext context, SslHandler tls, @Nullable Throwable failure) {
        if (failure != null) {
            context.fireExceptionCaught(failure);
        } else if (context.channel().isActive()) {
            context.pipeline().addAfter(context.name(), null, tls);
            leave(context);
        }
    }

    private void leave(ChannelHandlerContext context) {
        ByteBuf bytes = Objects.requireNonNull(held);
        held = null;
        context.channel().config().setAutoRead(true);
        context.fireChannelRead(bytes).fireChannelReadComplete();
        context.pipeline().remove(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (held != null) {
            held.release();
        }
    }
}
