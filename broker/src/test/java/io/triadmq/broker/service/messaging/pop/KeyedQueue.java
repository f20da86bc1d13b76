package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.pull.ReadGate;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One queue on a real replica with a fake clock, from which consumer group G takes messages. */
final class KeyedQueue implements AutoCloseable {
    static final long LEASE_MILLIS = 60_000;

    enum Order {
        KEY,
        QUEUE,
        NONE
    }

    final AtomicLong now = new AtomicLong(1_800_000_000_000L);
    final QueueId queue;
    Order order = Order.KEY;
    Selection wanted = Selection.ALL;
    TestReplica replica;

    private final MemoryCommitLog.Stored log = new MemoryCommitLog.Stored();
    private final Path directory;

    KeyedQueue(Path directory) throws Exception {
        this.directory = directory;
        replica = TestReplica.start(directory, log, now::get);
        queue = new QueueId(replica.createTopic("orders", 1), 0);
    }

    void restart() throws Exception {
        replica.close();
        replica = TestReplica.start(directory, log, now::get);
    }

    void send(List<String> keys) throws Exception {
        replica.send(Records.keyed("orders", queue, keys));
    }

    SharedQueues shared() {
        return replica.state().shared();
    }

    /** Looks again after an offer without messages, as a pop does. */
    List<LeaseId> take(int max, String attempt) throws Exception {
        Replica whole = replica.replica();
        ReplicaState state = replica.state();
        LeaseChooser chooser = new TestPops(
                        whole,
                        new YoungQueues(state.index(), () -> 0, 0),
                        new DeadLetters(
                                whole.proposals(),
                                new OldRecords(whole.log(), () -> Duration.ofDays(3), Clock.systemUTC()),
                                state.index(),
                                group -> null),
                        Runnable::run)
                .chooser;
        GroupSettings group = order == Order.KEY ? Records.orderedPerKey("G", 1_000) : GroupSettings.defaults("G");
        ValidatedPop pop = new ValidatedPop(
                group,
                Objects.requireNonNull(state.topics().get("orders")),
                0,
                max,
                LEASE_MILLIS,
                false,
                order == Order.QUEUE,
                DeliveryPolicy.literal(group, DeliveryPolicy.Asked.of(order == Order.QUEUE, false)),
                attempt,
                wanted,
                null,
                ReadGate.OPEN,
                AttemptLimit.NONE);
        while (true) {
            now.incrementAndGet();
            Offer offer = chooser.take(pop, queue, whole.logClock().millis(), max, () -> true);
            if (offer == null) {
                return List.of();
            }
            PopBatch batch = offer.popBatch().get(30, TimeUnit.SECONDS);
            if (offer.count() > 0) {
                return batch.offsets().stream()
                        .map(offset -> new LeaseId(queue, offset, batch.popTime()))
                        .toList();
            }
        }
    }

    /** Returns whether the receipt was valid. */
    boolean ack(LeaseId id) throws Exception {
        return ((CommandResult.Finished) replica.propose(new LeaseCommand.FinishMessages("G", List.of(id), true)))
                        .finished()
                == 1;
    }

    void fail(LeaseId id) throws Exception {
        replica.propose(new LeaseCommand.PostponeMessage("G", id, 0));
    }

    void reset(long offset) throws Exception {
        replica.propose(new ConsumerCommand.SaveOffsets(
                List.of(new ConsumerCommand.SaveOffsets.Offset("G", queue, offset)), true));
    }

    @Override
    public void close() {
        replica.close();
    }
}
