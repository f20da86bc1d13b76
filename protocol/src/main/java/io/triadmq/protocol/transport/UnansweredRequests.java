package io.triadmq.protocol.transport;

import io.netty.channel.Channel;
import io.triadmq.protocol.budget.Budget;
import org.jspecify.annotations.Nullable;

/**
 * What a peer has asked and not been answered yet. Above a limit its connection is not read any more, until half of it
 * is answered: then the peer waits, and not our memory grows. Owned by the connection's event loop.
 */
final class UnansweredRequests {
    /** Real clients park some hundred pulls. */
    private static final int MAX_COUNT = 16_384;
    /** Four of the largest frames. */
    private static final long MAX_BYTES = 64L << 20;

    private final Budget all;
    private final MemoryUse use;
    private int count;
    private long bytes;

    /** @param all what all connections together may hold */
    UnansweredRequests(Budget all) {
        this.all = all;
        this.use = new MemoryUse(all);
    }

    /**
     * Why a request that has just been read must not be kept; null if it may. Reading no further is not enough, because each
     * connection can still bring one frame of any size. The halves keep the sum within twice the limit.
     */
    @Nullable
    String refusal(int weight) {
        long limit = all.limit();
        if (all.used() - limit <= limit / 2 || bytes + weight <= all.assured() / 2) {
            return null;
        }
        all.refuse();
        return "[OVERLOAD]too many requests wait for their responses: " + all;
    }

    void asked(Reply reply, Channel channel) {
        count++;
        bytes += reply.requestWeight();
        use.set(bytes);
        if (count > MAX_COUNT || bytes > MAX_BYTES || use.isExceededBy(bytes)) {
            channel.config().setAutoRead(false);
        }
    }

    void answered(Reply reply, Channel channel) {
        count--;
        bytes -= reply.requestWeight();
        use.set(bytes);
        if (!channel.config().isAutoRead()
                && count <= MAX_COUNT / 2
                && bytes <= MAX_BYTES / 2
                && !use.isExceededBy(bytes)) {
            channel.config().setAutoRead(true);
        }
    }

    /** The connection has ended: nobody is owed an answer. */
    void forget() {
        count = 0;
        bytes = 0;
        use.set(0);
    }
}
