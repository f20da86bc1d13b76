package io.triadmq.raftlog.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.AppendOutcome.Applied;
import io.triadmq.raftlog.AppendOutcome.Reason;
import io.triadmq.raftlog.AppendOutcome.Refused;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.LogHealth;
import io.triadmq.raftlog.LogOwner;
import io.triadmq.raftlog.LogStatus.Role;
import io.triadmq.raftlog.jraft.base.FatalErrorLatch;
import io.triadmq.testing.disk.FaultyDisk;
import io.triadmq.testing.disk.FaultyDisk.Operation;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Groups whose members have bad disks. */
@Tag("system")
final class FaultyDiskIT {
    @TempDir
    private Path root;

    private final FaultyDisk disk = new FaultyDisk();

    private Group group(FlushMode mode) throws IOException {
        Group group = new Group(disk.path(root), 3);
        group.flushMode = mode;
        group.toleratesStalls = false;
        return group.startAll();
    }

    private boolean isLogOf(int node, Path file) {
        return file.startsWith(root.resolve("n" + node).resolve("log"));
    }

    @ParameterizedTest
    @CsvSource({"SYNC, FORCE", "SYNC, WRITE", "ASYNC, FORCE", "ASYNC, WRITE"})
    void leaderWhoseDiskFails_givesUpLeadership_andNothingAcknowledgedIsLost(FlushMode mode, Operation failing)
            throws Exception {
        ListAppender<ILoggingEvent> lines = record();
        try (Group group = group(mode)) {
            group.mustAppend("before ", 20);
            int bad = group.awaitLeader();
            disk.setFault((operation, file) -> {
                if (operation == failing && isLogOf(bad, file)) {
                    throw new IOException("Input/output error");
                }
            });
            List<CompletableFuture<AppendOutcome<Long>>> during = new ArrayList<>();
            long term = group.term(bad);
            for (int i = 0; i < 20; i++) {
                during.add(group.append(bad, ("during " + i).getBytes(StandardCharsets.UTF_8), term));
            }
            Group.awaitTrue("n" + bad + " gave up", () -> group.term(bad) == 0);
            Group.awaitTrue(
                    "n" + bad + " told its owner",
                    () -> group.machineOf(bad).brokenBy.get() != null);
            assertEquals(Role.FAILED, group.log(bad).status().role());
            Refused<Long> refused = assertInstanceOf(Refused.class, Group.get(group.append(bad, new byte[1], term)));
            assertEquals(Reason.SHUTTING_DOWN, refused.reason());

            List<String> applied = new ArrayList<>();
            for (int i = 0; i < during.size(); i++) {
                if (Group.get(during.get(i)) instanceof Applied) {
                    applied.add("during " + i);
                }
            }
            group.mustAppend("after ", 20);
            int next = group.awaitLeader();
            assertFalse(next == bad);
            assertTrue(group.machineOf(next).payloads().containsAll(applied));
            assertSaidOnce(lines, "n" + bad);

            disk.heal();
            group.crash(bad);
            group.start(bad);
            group.mustAppend("healed");
            group.awaitEqual();
            assertNull(group.machineOf(bad).brokenBy.get());
        } finally {
            stopRecording(lines);
        }
    }

    @ParameterizedTest
    @CsvSource({"SYNC, FORCE", "SYNC, WRITE", "ASYNC, FORCE", "ASYNC, WRITE"})
    void followerWhoseDiskFails_isLeftBehind_andTheGroupGoesOn(FlushMode mode, Operation failing) throws Exception {
        try (Group group = group(mode)) {
            group.mustAppend("before ", 20);
            int bad = group.other(group.awaitLeader());
            disk.setFault((operation, file) -> {
                if (operation == failing && isLogOf(bad, file)) {
                    throw new IOException("Input/output error");
                }
            });
            group.mustAppend("during ", 20);
            Group.awaitTrue(
                    "n" + bad + " told its owner",
                    () -> group.machineOf(bad).brokenBy.get() != null);
            assertEquals(Role.FAILED, group.log(bad).status().role());
            group.mustAppend("after ", 5);
            disk.heal();
            group.crash(bad);
            group.start(bad);
            group.awaitEqual();
        }
    }

    /** Invariant NeverAhead: the two followers commit what the leader's own disk has not got yet. */
    @Test
    void leaderWithASlowDisk_appliesNothingThatItsDiskDoesNotHave() throws Exception {
        try (Group group = group(FlushMode.SYNC)) {
            group.mustAppend("before ", 5);
            int slow = group.awaitLeader();
            ConcurrentLinkedQueue<String> ahead = new ConcurrentLinkedQueue<>();
            AtomicInteger lagging = new AtomicInteger();
            group.machineOf(slow).beforeApply = entry -> {
                long durable = group.log(slow).log().durableIndex();
                if (entry.logIndex() > durable) {
                    ahead.add("entry " + entry.logIndex() + " applied, " + durable + " on disk");
                }
            };
            disk.setFault((operation, file) -> {
                if (operation == Operation.FORCE && isLogOf(slow, file)) {
                    lagging.incrementAndGet();
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(60));
                }
            });
            List<CompletableFuture<AppendOutcome<Long>>> outcomes = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                outcomes.add(group.append(slow, "slow " + i));
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
            for (CompletableFuture<AppendOutcome<Long>> outcome : outcomes) {
                assertInstanceOf(Applied.class, Group.get(outcome));
            }
            assertTrue(lagging.get() > 1, "the disk was slow");
            assertTrue(ahead.isEmpty(), ahead::toString);
            disk.heal();
            group.awaitEqual();
        }
    }

    /** Its heartbeats go on, so nobody else would take over by himself. */
    @Test
    void leaderWhoseDiskHangs_handsOver_andTheGroupGoesOn() throws Exception {
        try (Group group = group(FlushMode.SYNC)) {
            group.mustAppend("before ", 5);
            int bad = group.awaitLeader();
            CountDownLatch released = new CountDownLatch(1);
            disk.setFault((operation, file) -> {
                if (operation == Operation.FORCE && isLogOf(bad, file)) {
                    awaitQuietly(released);
                }
            });
            CompletableFuture<AppendOutcome<Long>> stuck = group.append(bad, "stuck");
            int next = Group.await("another leader", () -> {
                for (int i = 0; i < group.size(); i++) {
                    if (i != bad && group.term(i) > 0) {
                        return i;
                    }
                }
                return null;
            });
            assertInstanceOf(Applied.class, Group.get(group.append(next, "meanwhile")));
            disk.heal();
            released.countDown();
            Group.get(stuck);
            group.awaitEqual();
            assertTrue(group.machineOf(next).payloads().contains("stuck"), "a majority had it");
        }
    }

    /** The vote file hangs too, and JRaft writes it under the node's lock. */
    @Test
    void leaderWhoseWholeDiskHangs_learnsOfItsSuccessor_andStillReports() throws Exception {
        try (Group group = group(FlushMode.SYNC)) {
            group.mustAppend("before");
            AtomicReference<LogOwner.@Nullable Leader> heard = new AtomicReference<>();
            int bad = group.awaitLeader();
            for (int node = 0; node < 3; node++) {
                group.log(node).attach(new Owner("address of n" + node, node == bad ? heard : new AtomicReference<>()));
            }
            CountDownLatch released = new CountDownLatch(1);
            disk.setFault((operation, file) -> {
                if (file.startsWith(root.resolve("n" + bad))) {
                    awaitQuietly(released);
                }
            });
            try {
                assertInstanceOf(AppendOutcome.Unknown.class, Group.get(group.append(bad, "stuck")));
                LogOwner.Leader next = Group.await("the successor's heartbeat", heard::get);

                assertEquals("address of " + next.nodeId(), next.clientAddress());
                assertEquals(
                        LogHealth.Stage.WRITE,
                        Group.await(
                                "the report of the stall",
                                () -> group.log(bad).health().stalled()));
                assertEquals(
                        Role.FOLLOWER,
                        Group.get(inThread("status", group.log(bad)::status)).role());
            } finally {
                disk.heal();
                released.countDown();
            }
            group.mustAppend("after");
            group.awaitEqual();
        }
    }

    private record Owner(String clientAddress, AtomicReference<LogOwner.@Nullable Leader> heard) implements LogOwner {
        @Override
        public boolean hasQueuedProposals() {
            return false;
        }

        @Override
        public boolean hasPendingProposals() {
            return false;
        }

        @Override
        public void leadershipEnded(long term) {}

        @Override
        public void followWhileStalled(LogOwner.@Nullable Leader leader) {
            heard.set(leader);
        }
    }

    /** Of two followers with equal logs, JRaft alone would choose the same one each time. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void leaderWhoseDiskHangs_passesByAFollowerThatCannotLead(int offset) throws Exception {
        try (Group group = group(FlushMode.SYNC)) {
            group.mustAppend("before ", 5);
            int bad = group.awaitLeader();
            int unable = (bad + offset) % 3;
            group.log(unable).declineLeadership(true);
            CountDownLatch released = new CountDownLatch(1);
            disk.setFault((operation, file) -> {
                if (operation == Operation.FORCE && isLogOf(bad, file)) {
                    awaitQuietly(released);
                }
            });
            try {
                var unused = group.append(bad, "stuck");
                Group.awaitTrue(
                        "another leader", () -> group.term(group.other(bad, unable)) > 0 || group.term(unable) > 0);
            } finally {
                disk.heal();
                released.countDown();
            }
            group.mustAppend("after");
            group.awaitEqual();
        }
    }

    /** JRaft has looked whether its window has the entry, and takes it for damage when it is gone. */
    @Test
    void entryThatIsReadWhileRetentionMovesOn_isStillThere() throws Exception {
        try (Group group = group(FlushMode.SYNC)) {
            group.mustAppend("-".repeat(3_000), 80); // more entries than the storage keeps in memory
            int node = group.awaitLeader();
            CountDownLatch reading = new CountDownLatch(1);
            CountDownLatch released = new CountDownLatch(1);
            disk.setFault((operation, file) -> {
                if (operation == Operation.READ
                        && Thread.currentThread().getName().equals("replicator")) {
                    reading.countDown();
                    awaitQuietly(released);
                }
            });
            Field field = NodeImpl.class.getDeclaredField("logManager");
            field.setAccessible(true);
            LogManager logs = (LogManager) field.get(group.log(node).node());
            CompletableFuture<LogEntry> read = inThread("replicator", () -> logs.getEntry(3));
            Group.awaitTrue("the read from disk", () -> reading.getCount() == 0);
            CompletableFuture<Long> deleted =
                    inThread("retention", () -> group.log(node).deleteBefore(Long.MAX_VALUE));
            assertThrows(TimeoutException.class, () -> deleted.get(1, TimeUnit.SECONDS));
            released.countDown();
            assertNotNull(Group.get(read));
            assertTrue(Group.get(deleted) > 0);
            assertNull(group.machineOf(node).brokenBy.get());
        }
    }

    private static <T> CompletableFuture<T> inThread(String name, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Thread(
                        () -> {
                            try {
                                result.complete(work.call());
                            } catch (Exception e) {
                                result.completeExceptionally(e);
                            }
                        },
                        name)
                .start();
        return result;
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** What the replicas of this module say at level ERROR. */
    private static ListAppender<ILoggingEvent> record() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        ((Logger) LoggerFactory.getLogger(FatalErrorLatch.class)).addAppender(lines);
        return lines;
    }

    private static void stopRecording(ListAppender<ILoggingEvent> lines) {
        ((Logger) LoggerFactory.getLogger(FatalErrorLatch.class)).detachAppender(lines);
    }

    private static void assertSaidOnce(ListAppender<ILoggingEvent> lines, String node) {
        List<String> said = lines.list.stream()
                .filter(line -> line.getLevel() == Level.ERROR)
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(node + " stops"))
                .toList();
        assertEquals(1, said.size(), said::toString);
        assertTrue(said.get(0).contains("Input/output error"), said::toString);
    }
}
