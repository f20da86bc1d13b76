package io.triadmq.broker.store.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.Payloads;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.testing.ApplyDriver;
import io.triadmq.broker.testing.Records;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that apply drops the duplicate send-back of a consumer that got no response. */
final class SendBackDeduplicatorTest {
    private static final QueueId RETRIES = new QueueId(1, 0);
    private static final QueueId DEAD = new QueueId(2, 0);
    private static final long RECORD = 4_711;

    @TempDir
    Path directory;

    private ApplyDriver driver;

    @BeforeEach
    void open() {
        driver = new ApplyDriver(directory.resolve("state"));
        apply(0, new MetadataCommand.PutTopic(Records.topic("%RETRY%g", 2), false));
        apply(0, new MetadataCommand.PutTopic(Records.topic("%DLQ%g", 1), false));
    }

    @AfterEach
    void close() {
        driver.close();
    }

    private void restart() throws IOException {
        driver.closeFlushed();
        driver = new ApplyDriver(directory.resolve("state"));
    }

    private void apply(long logTime, GroupCommand command) {
        driver.applyNext(Payloads.commands(logTime, command));
    }

    /** @param times the number of failures of the message, including this one */
    private void sendBack(long logTime, QueueId queue, long due, int times) {
        apply(
                logTime,
                new DelayCommand.SendBack(
                        new Timer(due, Timer.NONE, queue, RECORD, 100, 7, new Retry(times, RECORD), Timer.NONE)));
    }

    private void fire(long logTime) {
        for (Timer due : driver.applier().state().timers().due(logTime, 10)) {
            apply(logTime, new DelayCommand.FireTimer(due.due(), due.id(), due.queue()));
        }
    }

    private List<Integer> delivered(QueueId queue) {
        return driver.applier().state().index().scan(queue, 0, 100).stream()
                .map(SendBackDeduplicatorTest::times)
                .toList();
    }

    private static int times(IndexRow row) {
        assertEquals(RECORD, row.position());
        return row.move() == null || row.move().retry() == null
                ? 0
                : row.move().retry().reconsumeTimes();
    }

    @Test
    void repeated_comesOnce_whetherItWaitsOrWasDeliveredAlready_andTheNextFailureComesToo() throws IOException {
        sendBack(1_000, RETRIES, 2_000, 1);
        sendBack(1_100, new QueueId(1, 1), 2_100, 1);
        restart();
        sendBack(1_200, RETRIES, 2_200, 1);
        fire(2_500);
        sendBack(2_600, RETRIES, 3_600, 1);
        sendBack(2_700, RETRIES, 3_700, 2);
        sendBack(2_800, RETRIES, 3_800, 2);
        fire(4_000);

        assertEquals(List.of(1, 2), delivered(RETRIES));
        assertEquals(List.of(), delivered(new QueueId(1, 1)));
        assertEquals(0, driver.applier().state().timers().count(10));
    }

    @Test
    void deadLetter_isThereOnce() {
        sendBack(1_000, DEAD, 0, 1);
        sendBack(1_100, DEAD, 0, 1);

        assertEquals(List.of(1), delivered(DEAD));
    }

    @Test
    void repeatedAtTheNextLeader_whoseClockIsAhead_comesOnce() {
        sendBack(1_000, DEAD, 0, 1);
        apply(40_000, new GroupCommand.StartTerm(2, "n1", "h:1", ApplyDriver.SEGMENT_BYTES));
        sendBack(40_001, DEAD, 0, 1);

        assertEquals(List.of(1), delivered(DEAD));
    }

    @Test
    void repeatedForLongerThanItIsRemembered_comesOnce() {
        for (long logTime = 1_000; logTime < 100_000; logTime += 20_000) {
            sendBack(logTime, DEAD, 0, 1);
        }
        assertEquals(List.of(1), delivered(DEAD));
    }

    @Test
    void repeatedAfterASilenceOf30Seconds_comesAgain() {
        sendBack(1_000, DEAD, 0, 1);
        sendBack(31_000, DEAD, 0, 1);

        assertEquals(List.of(1, 1), delivered(DEAD));
    }

    @Test
    void groupThatWasReset_failsAnew() {
        sendBack(1_000, DEAD, 0, 1);
        apply(
                2_000,
                new ConsumerCommand.SaveOffsets(
                        List.of(new ConsumerCommand.SaveOffsets.Offset("g", RETRIES, 0)), true));
        sendBack(3_000, DEAD, 0, 1);
        sendBack(3_100, DEAD, 0, 1);

        assertEquals(List.of(1, 1), delivered(DEAD));
    }

    @Test
    void entriesOfEarlierVersions_areAppliedAsTheyWere() {
        for (int i = 0; i < 2; i++) {
            apply(
                    1_000,
                    new DelayCommand.SendBack(
                            new Timer(500, Timer.NONE, DEAD, RECORD, 100, 7, new Retry(1, RECORD), Timer.NONE), false));
        }

        assertEquals(List.of(1, 1), delivered(DEAD));
    }
}
