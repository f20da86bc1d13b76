package io.triadmq.broker.cluster.peer;

import io.triadmq.broker.cluster.messaging.forward.ForwardingChecksum;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.RpcClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Forwards the offset commits that this node accepted as leader, but could not store, to the new leader. The calls are
 * one-way, because a lost commit only causes a few redeliveries. Thread-safe; never blocks.
 *
 * <p>The result is false if the caller must retry because an election is running. A node that finds no leader for
 * longer drops the offset, which could otherwise undo a later reset.
 */
public final class OffsetHandoff implements Predicate<SaveOffsets.Offset> {
    private final Leadership leadership;
    private final TopicTable topics;
    private final RpcClient rpc;
    private final String ownAddress;
    private final BooleanSupplier cutOff;
    private final AtomicInteger unwritten = new AtomicInteger();

    /**
     * @param ownAddress of this node, {@code host:port}
     * @param cutOff whether no leader has been known for longer than an election takes
     */
    public OffsetHandoff(
            Leadership leadership, TopicTable topics, RpcClient rpc, String ownAddress, BooleanSupplier cutOff) {
        this.leadership = leadership;
        this.topics = topics;
        this.rpc = rpc;
        this.ownAddress = ownAddress;
        this.cutOff = cutOff;
    }

    @Override
    public boolean test(SaveOffsets.Offset offset) {
        Leadership.View view = leadership.current();
        String leader = view.leaderAddress();
        if (view.leading() || leader == null) {
            return cutOff.getAsBoolean();
        }
        TopicSettings topic = topics.get(offset.queue().topicId());
        if (topic != null) {
            unwritten.incrementAndGet();
            CompletableFuture<Void> written = rpc.sendOneWay(
                    leader,
                    ForwardingChecksum.seal(Command.oneWay(RequestCode.UPDATE_CONSUMER_OFFSET)
                            .with("consumerGroup", offset.group())
                            .with("topic", topic.name())
                            .with("queueId", offset.queue().number())
                            .with("commitOffset", offset.offset())
                            .with(OffsetField.SAVED_BY, offset.savedBy())
                            .with(OffsetField.LOCK_EPOCH, offset.lockEpoch())
                            .with(OffsetField.LAST_RESET, offset.lastReset())
                            .with(SendField.FORWARDED_FOR, ownAddress)));
            var unused = written.whenComplete((done, failure) -> unwritten.decrementAndGet());
        }
        return true;
    }

    /** Whether no offset still waits for the connection to the leader. */
    public boolean isIdle() {
        return unwritten.get() == 0;
    }
}
