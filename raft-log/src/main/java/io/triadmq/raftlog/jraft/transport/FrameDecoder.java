package io.triadmq.raftlog.jraft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the bytes of one connection into frames. The decoded message refers to the frame's body.
 * Owned by the connection's event loop.
 */
final class FrameDecoder {

    private final byte kind;
    private final ByteBudget budget;
    private final BodyBuffers buffers;
    private final ByteBuffer head;
    private @Nullable Frame partial;
    private int missingBytes;

    /** The last result of {@link #restOfBody}. */
    private @Nullable ByteBuf inPlace;

    /**
     * @param kind {@link Frame#REQUEST} or {@link Frame#RESPONSE}; a connection carries one kind in each direction
     * @param budget charged with each body; the receiver of a frame calls {@link #release}
     */
    FrameDecoder(byte kind, ByteBudget budget) {
        this(kind, budget, new BodyBuffers(0));
    }

    FrameDecoder(byte kind, ByteBudget budget, BodyBuffers buffers) {
        this.buffers = buffers;
        this.kind = kind;
        this.budget = budget;
        this.head = ByteBuffer.allocate(kind == Frame.REQUEST ? Frame.REQUEST_HEAD_BYTES : Frame.RESPONSE_HEAD_BYTES);
    }

    /**
     * @return the next frame; null when {@code in} is used up
     * @throws ProtocolException the bytes are no frame, or the frame is above the limit
     */
    @Nullable
    Frame next(ByteBuf in) throws ProtocolException {
        Frame frame = partial;
        if (frame == null) {
            int count = Math.min(head.remaining(), in.readableBytes());
            in.readBytes(head.array(), head.position(), count);
            head.position(head.position() + count);
            if (head.hasRemaining()) {
                return null;
            }
            frame = begin();
        }
        int count = Math.min(missingBytes, in.readableBytes());
        if (frame.isDropped || isInPlace(in)) {
            in.skipBytes(count);
        } else {
            in.readBytes(frame.body.slice(frame.bodyBytes - missingBytes, count));
        }
        missingBytes -= count;
        partial = missingBytes == 0 ? null : frame;
        return missingBytes == 0 ? frame : null;
    }

    @SuppressWarnings("ReferenceEquality") // equals would compare the content
    private boolean isInPlace(ByteBuf in) {
        return in == inPlace;
    }

    /** An empty buffer over the missing part of a direct body, or null. Fill it, and pass it to {@link #next} before any other. */
    @Nullable
    ByteBuf restOfBody() {
        inPlace = partial != null && partial.body.isDirect()
                ? Unpooled.wrappedBuffer(partial.body.slice(partial.bodyBytes - missingBytes, missingBytes))
                        .clear()
                : null;
        return inPlace;
    }

    int missingBytes() {
        return missingBytes;
    }

    /** Frees a frame's body for reuse. Any thread. Idempotent. */
    void release(Frame frame) {
        if (frame.released.compareAndSet(false, true)) {
            budget.release(frame.bodyBytes);
            buffers.release(frame.body);
        }
    }

    boolean isWithinFrame() {
        return partial != null;
    }

    /** The connection has ended. */
    void close() {
        if (partial != null) {
            release(partial);
            partial = null;
        }
    }

    private Frame begin() throws ProtocolException {
        head.flip();
        if (head.get() != Frame.PROTOCOL || head.get() != kind) {
            throw new ProtocolException("it sent bytes that are not a Raft frame");
        }
        boolean isPing = head.getShort() == Frame.PING_COMMAND;
        head.get(); // version
        int id = head.getInt();
        head.get(); // serializer
        int timeoutOrStatus = kind == Frame.REQUEST ? head.getInt() : head.getShort();
        int typeBytes = Short.toUnsignedInt(head.getShort());
        int headerBytes = Short.toUnsignedInt(head.getShort());
        long bodyBytes = Integer.toUnsignedLong(head.getInt()) + typeBytes + headerBytes;
        head.clear();
        if (bodyBytes > Frame.MAX_BODY_BYTES) {
            throw new ProtocolException(
                    "it announced a frame of " + bodyBytes + " bytes, and the limit is " + Frame.MAX_BODY_BYTES);
        }
        missingBytes = (int) bodyBytes;
        boolean hasRoom = budget.tryAcquire(missingBytes);
        ByteBuffer body = allocate(hasRoom ? missingBytes : 0);
        return new Frame(isPing, id, timeoutOrStatus, typeBytes, headerBytes, body, !hasRoom);
    }

    private ByteBuffer allocate(int bytes) {
        try {
            return buffers.take(bytes);
        } catch (OutOfMemoryError e) {
            budget.release(bytes);
            throw e;
        }
    }
}
