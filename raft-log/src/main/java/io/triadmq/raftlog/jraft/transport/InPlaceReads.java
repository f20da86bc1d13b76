package io.triadmq.raftlog.jraft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

/** Has a plain socket read the rest of a large frame straight into the frame's body. Owned by the connection's event loop. */
final class InPlaceReads extends DefaultMaxMessagesRecvByteBufAllocator {
    /** Small, because the decoder copies this first part of a body. It holds one TLS record. */
    private static final int FIRST_READ_BYTES = 17 * 1024;

    private static final int READS_PER_TURN = 16;

    private final Channel channel;
    private final FrameDecoder decoder;

    InPlaceReads(Channel channel, FrameDecoder decoder) {
        super(READS_PER_TURN);
        this.channel = channel;
        this.decoder = decoder;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return Math.min(Sockets.MAX_READ_BYTES, FIRST_READ_BYTES + decoder.missingBytes());
            }

            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                ByteBuf rest = decoder.isWithinFrame() && channel.pipeline().get(SslHandler.class) == null
                        ? decoder.restOfBody()
                        : null;
                return rest == null ? super.allocate(allocator) : rest;
            }
        };
    }
}
