package io.triadmq.broker.store.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.catalog.StoreId;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.Payloads;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.ApplyDriver;
import io.triadmq.broker.testing.Records;
import io.triadmq.raftlog.TermGap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What apply makes of a term that begins after a gap. The queue has 20 messages at first. */
final class LossRecordTest {
    private static final QueueId QUEUE = new QueueId(1, 0);

    @TempDir
    Path directory;

    private ApplyDriver driver;
    private long now = 1_800_000_000_000L;
    private long term;

    @BeforeEach
    void open() {
        begin("state");
    }

    private void begin(String store) {
        driver = new ApplyDriver(directory.resolve(store));
        term = 0;
        startTerm(1);
        command(new MetadataCommand.PutTopic(Records.topic("orders", 2), false));
        send(20);
    }

    @AfterEach
    void close() {
        driver.close();
    }

    @Test
    void onlyAGapAtLevelFour_isALoss() {
        startTerm(1_000);
        command(new GroupCommand.RaiseFeatureLevel(4));
        startTerm(3);
        assertEquals(0, losses().last());
        long loss = lose();
        assertTrue(loss > 0);
        startTerm(0);
        assertEquals(loss, losses().last(), "a term's first entry may repeat");
    }

    @Test
    void powerCut_keepsTheStoreId_onlyFromLevelSixOn() {
        command(new GroupCommand.RaiseFeatureLevel(5));
        StoreId first = state().store();
        startTerm(TermGap.afterPowerCut(1));
        StoreId second = state().store();
        assertNotEquals(first, second);

        command(new GroupCommand.RaiseFeatureLevel(6));
        startTerm(TermGap.afterPowerCut(1));
        assertEquals(second, state().store());
        assertTrue(losses().last() > second.loss(), "consumers must still move back");
    }

    @Test
    void recovery_changesTheStoreId_andALaterPowerCutDoesNotHideThat() {
        command(new GroupCommand.RaiseFeatureLevel(6));
        startTerm(TermGap.afterPowerCut(1));
        assertEquals(0, state().store().loss());

        startTerm(TermGap.after(1));
        long recovery = losses().last();
        startTerm(TermGap.afterPowerCut(1));
        assertEquals(recovery, state().store().loss());
    }

    @Test
    void numberOfAnotherLogsLoss_isNotIssued_whetherItIsHigherOrLower() {
        long earlier = lose();
        driver.close();
        begin("survivor");
        assertFalse(losses().hasIssued(earlier), "this log has recorded no loss");
        now += 60_000;
        long own = lose();

        assertFalse(losses().hasIssued(earlier));
        assertFalse(losses().hasIssued(own + 60_000_000));
        assertTrue(losses().hasIssued(0));
        assertTrue(losses().hasIssued(own));
        assertTrue(losses().hasIssued(lock("g", "a")), "resets and locks draw from the same sequence");
        now += 60_000;
        lose();
        assertTrue(losses().hasIssued(own));
    }

    @Test
    void fencingTokens_grow_alsoIfTheLostLogRecordedALoss() {
        long highest = lock("g", "a");
        for (String store : List.of("restored", "restored again")) {
            driver.close();
            begin(store);
            long before = lock("g", "a");
            lose();
            assertInstanceOf(CommandResult.NotOwned.class, save("g", 5, before, SaveOffsets.Offset.NOT_SAID));
            long renewed = lock("g", "a");
            now += 60_000;
            long passed = lock("g", "b");
            long unknown = lock("unknown", "a");
            assertTrue(highest < renewed && renewed < passed && passed < unknown);
            highest = unknown;
        }
    }

    @Test
    void commitFromTheLostLog_neverMovesAnOffsetBeyondTheLoss() {
        save("known", 5, 0, 0);
        long loss = lose();
        send(100);
        save("known", 70, 0, 999_999);
        save("unknown", 70, 0, 0);
        assertEquals(5, saved("known"));
        assertEquals(20, saved("unknown"));
        save("known", 70, 0, loss);
        assertEquals(70, saved("known"));
    }

    @Test
    void resetAfterALoss_hasAHigherNumber() {
        long loss = lose();
        command(new SaveOffsets(List.of(new SaveOffsets.Offset("g", QUEUE, 1, "", 0, 0)), true, true));
        save("g", 9, 0, loss);
        assertEquals(1, saved("g"));
    }

    @Test
    void consumerThatMissedManyLosses_returnsToTheFirst() throws IOException {
        long beforeLast = 0;
        for (int i = 0; i < 12; i++) {
            beforeLast = losses().last();
            lose();
            send(1);
        }
        driver.closeFlushed();
        driver = new ApplyDriver(directory.resolve("state"));
        assertEquals(20, losses().endAfter(0, QUEUE));
        assertEquals(31, losses().endAfter(beforeLast, QUEUE));
        assertEquals(0, losses().endAfter(0, new QueueId(7, 0)), "a topic that the log has lost");
    }

    @Test
    void belowLevelNine_lossExpires_butNotWhileNobodyLeads() {
        long loss = lose();
        command(new ConsumerCommand.ResumeAfterLoss("g", "c", QUEUE, loss, 20, 70));
        now += 2 * Losses.TRACKED.toMillis();
        startTerm(1);
        assertEquals(List.of(loss), losses().pending());
        assertNotNull(losses().resumption("g", QUEUE, "c"));
        now += Losses.TRACKED.toMillis() + 1;
        send(1);
        assertEquals(List.of(), losses().pending());
        assertNull(losses().resumption("g", QUEUE, "c"));
    }

    @Test
    void atLevelNine_lossStaysPending_unlessItHadExpiredBefore() throws IOException {
        lose();
        now += Losses.TRACKED.toMillis() + 1;
        send(1);
        long loss = lose();
        command(new ConsumerCommand.ResumeAfterLoss("g", "c", QUEUE, loss, 20, 70));
        command(new GroupCommand.RaiseFeatureLevel(9));
        now += 100 * Losses.TRACKED.toMillis();
        send(1);
        driver.closeFlushed();
        driver = new ApplyDriver(directory.resolve("state"));

        assertEquals(List.of(loss), losses().pending());
        assertNotNull(losses().resumption("g", QUEUE, "c"));
    }

    @Test
    void receiptOfALostMessage_doesNotAcknowledgeItsSuccessor() {
        LeaseId lost = new LeaseId(QUEUE, 20, now);
        lose();
        send(1);
        command(new LeaseCommand.TakeMessages("g", QUEUE, now, 1_000, 20, 21, List.of(20L), List.of(), "", List.of()));
        command(new LeaseCommand.FinishMessages("g", List.of(lost)));
        assertNotNull(state().shared().lease("g", QUEUE, 20));
    }

    private long lose() {
        command(new GroupCommand.RaiseFeatureLevel(4));
        startTerm(1_001);
        return losses().last();
    }

    private void startTerm(long step) {
        term += step;
        command(new GroupCommand.StartTerm(term, "n1", "h:1", ApplyDriver.SEGMENT_BYTES));
    }

    private long lock(String group, String owner) {
        return ((CommandResult.Locked) command(new ConsumerCommand.LockQueues(group, owner, List.of(QUEUE), 100, 0)))
                .epochs()
                .getOrDefault(QUEUE, 0L);
    }

    private CommandResult save(String group, long offset, long epoch, long follows) {
        return command(
                new SaveOffsets(List.of(new SaveOffsets.Offset(group, QUEUE, offset, "a", epoch, follows)), false));
    }

    private long saved(String group) {
        return state().offsets().get(group, QUEUE).orElseThrow();
    }

    private void send(int count) {
        driver.applyNext(Payloads.batch(++now, List.of(Records.fill("orders", QUEUE, count))));
    }

    private CommandResult command(GroupCommand command) {
        return driver.applyNext(Payloads.commands(++now, command)).commands()[0];
    }

    private ReplicaState state() {
        return driver.applier().state();
    }

    private Losses losses() {
        return state().losses();
    }
}
