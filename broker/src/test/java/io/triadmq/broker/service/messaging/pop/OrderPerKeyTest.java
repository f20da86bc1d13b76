package io.triadmq.broker.service.messaging.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.lane.Share;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.messaging.pull.TagFilter;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.testing.Members;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestConsumers;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OrderPerKeyTest {
    private KeyedQueue orders;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        orders = new KeyedQueue(directory);
    }

    @AfterEach
    void stop() {
        orders.close();
    }

    private List<LeaseId> expect(String attempt, long... offsets) throws Exception {
        List<LeaseId> taken = orders.take(32, attempt);
        assertEquals(
                LongStream.of(offsets).boxed().toList(),
                taken.stream().map(LeaseId::offset).toList());
        return taken;
    }

    @Test
    void messagesWithoutAKey_shareOne_andEqualHashCodesDoNot() throws Exception {
        orders.send(List.of("", "", "Aa", "BB"));
        orders.ack(expect("", 0, 2, 3).get(0));
        expect("", 1);
    }

    @Test
    void longBacklogOfOneKey_blocksNoOther_andIsNotInFlight() throws Exception {
        for (int i = 0; i < 12; i++) {
            orders.send(Collections.nCopies(1_000, "bad"));
        }
        orders.send(List.of("good"));
        expect("", 0);
        orders.ack(expect("", 12_000).get(0));

        GroupDirectory members = new GroupDirectory();
        members.update("n1", "a", List.of(Members.popMember("G", "a", "orders", "*")));
        var lag = new GroupProgress(
                        orders.replica.state().topics(),
                        orders.replica.state().groups(),
                        orders.replica.state().index(),
                        orders.replica.state().offsets(),
                        orders.replica.state().shared(),
                        TestConsumers.starts(orders.replica.state()),
                        TestConsumers.recorded(orders.replica.replica()),
                        members,
                        new GroupReads(),
                        Share.Source.NONE,
                        "a")
                .lags("G")
                .get(0);
        assertEquals(12_000, lag.backlog());
        assertEquals(1, lag.inFlight());
    }

    @Test
    void lookahead_leavesLeasesToOtherQueues_andIsAnErrorOnlyBehindAFailingMessage() throws Exception {
        orders.replica.propose(new MetadataCommand.PutGroup(Records.orderedPerKey("G", 16), false));
        orders.send(Collections.nCopies(1_000, "hot"));
        LeaseId first = expect("", 0).get(0);
        LeaseLimit limit = new LeaseLimit(
                orders.replica.state().topics(),
                orders.replica.state().groups(),
                orders.replica.state().index(),
                orders.replica.state().shared(),
                orders.replica.state().leadership(),
                320);

        assertFalse(new LeaseLimit(
                        orders.replica.state().topics(),
                        orders.replica.state().groups(),
                        orders.replica.state().index(),
                        orders.replica.state().shared(),
                        orders.replica.state().leadership(),
                        321)
                .stopsLookahead("G", orders.queue));
        assertTrue(limit.stopsLookahead("G", orders.queue));
        assertEquals(List.of(), limit.conditions(first.popTime(), new WaitReasons()));
        assertTrue(limit.conditions(first.popTime() + 61_000, new WaitReasons())
                .get(0)
                .fails());
        orders.fail(first);
        assertTrue(limit.conditions(expect("", 0).get(0).popTime(), new WaitReasons())
                .get(0)
                .fails());
    }

    @Test
    void everyLostResponse_canBeRepeated_afterARestart_withoutUsingAnAttempt() throws Exception {
        orders.send(List.of("a", "b", "a"));
        LeaseId lost = orders.take(1, "first").get(0);
        expect("second", 1);
        orders.restart();

        expect("third");
        expect("first", 0);
        expect("second", 1);
        assertFalse(orders.ack(lost));
        assertEquals(1, orders.shared().first("G", orders.queue, 1).get(0).deliveries());
    }

    @Test
    void repeatedResponse_takesNoNewMessage_soThatThePopHasRoomForItsOtherQueues() throws Exception {
        orders.send(List.of("a"));
        expect("lost", 0);
        orders.send(List.of("b"));

        expect("lost", 0);
        expect("next", 1);
    }

    @Test
    void switchFromQueueOrder_freesOtherKeysAtOnce_andKeepsTheBatchInOrder() throws Exception {
        orders.order = KeyedQueue.Order.QUEUE;
        orders.send(List.of("a", "a", "b"));
        List<LeaseId> batch = expect("", 0, 1, 2);
        orders.ack(batch.get(1));
        orders.send(List.of("a", "b", "c"));

        orders.order = KeyedQueue.Order.KEY;
        expect("", 5);
        orders.fail(batch.get(0));
        orders.ack(expect("", 0).get(0));
        orders.ack(batch.get(2));
        expect("", 1, 4);
    }

    @Test
    void switchToQueueOrder_waitsForTheHolders_andThenDeliversTheWaitingMessages() throws Exception {
        orders.send(List.of("a", "a", "b", "a"));
        List<LeaseId> held = expect("", 0, 2);
        orders.order = KeyedQueue.Order.QUEUE;
        orders.ack(held.get(0));
        expect("");
        orders.ack(held.get(1));
        expect("", 1, 3);
    }

    @Test
    void switchToNoOrderAndBack_losesNothing() throws Exception {
        orders.send(List.of("a", "a", "a", "a"));
        orders.ack(expect("", 0).get(0));
        orders.order = KeyedQueue.Order.NONE;
        LeaseId second = expect("", 1).get(0);
        LeaseId third = expect("", 2).get(0);
        orders.order = KeyedQueue.Order.KEY;
        orders.ack(third);
        expect("");
        orders.ack(second);
        expect("", 3);
    }

    @Test
    void waitingMessage_isSubjectToTheCurrentFilter() throws Exception {
        orders.send(List.of("a", "a"));
        orders.ack(expect("", 0).get(0));
        orders.wanted = Selection.of(TagFilter.of(Set.of(8)));
        expect("");
    }

    @Test
    void prefetcherThatHoldsManyKeys_yieldsOnlyWhileAnotherFindsNothing() throws Exception {
        orders.send(IntStream.range(0, 21).mapToObj(i -> "k" + i).toList());
        List<LeaseId> held = orders.take(32, "");
        AtomicLong nanos = new AtomicLong();
        PrefetchBalancer balancer = new PrefetchBalancer(orders.shared(), nanos::get);
        Offers.Key key = new Offers.Key("G", orders.queue);
        held.forEach(id -> balancer.delivered(key, "slow", List.of(id.offset()), id.popTime()));
        assertFalse(balancer.mustYield(key, "slow"));

        balancer.foundNothing(key, "fast");
        assertTrue(balancer.mustYield(key, "slow"));
        assertFalse(balancer.mustYield(key, "fast"));
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        assertFalse(balancer.mustYield(key, "slow"));

        balancer.foundNothing(key, "fast");
        orders.ack(held.get(7));
        assertFalse(balancer.mustYield(key, "slow"));
    }
}
