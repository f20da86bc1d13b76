package io.triadmq.broker.grpc.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Drops a flush that follows no write. HTTP/2 flushes after every read, and the TLS handler would allocate a buffer and call its
 * engine each time. Owned by the connection's event loop.
 */
final class EmptyFlushFilter extends ChannelOutboundHandlerAdapter {
    private boolean written;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        var unused = context.write(message, promise);
        written = true;
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (written) {
            written = false;
            context.flush();
        }
    }
}
