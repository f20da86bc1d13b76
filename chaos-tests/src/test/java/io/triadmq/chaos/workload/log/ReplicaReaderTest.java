package io.triadmq.chaos.workload.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.Panel;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.log.AckedIsRead;
import io.triadmq.chaos.checker.log.BytesIntact;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.Values;
import io.triadmq.chaos.workload.base.ReplicaAddress;
import io.triadmq.chaos.workload.base.UnreadableException;
import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplicaReaderTest {
    private static final ReplicaAddress NODE = new ReplicaAddress("broker-a", "n1", "127.0.0.1:1");

    @TempDir
    Path directory;

    @Test
    void malformedRecord_isBytesThatChanged_andTheOtherQueuesAreRead() throws Exception {
        List<MessageQueue> queues = List.of(new MessageQueue("T", "broker-a", 0), new MessageQueue("T", "broker-a", 1));
        Path file = directory.resolve("history.edn");
        try (HistoryWriter history = new HistoryWriter(file, System.nanoTime())) {
            new ReplicaReader(new Garbled("n1"), "readers", false)
                    .read(NODE, queues, Map.of(0, 5L, 1, 5L), history, Duration.ZERO);
        }
        Result result =
                new Panel(List.of(), List.of(new BytesIntact())).judge(file).get(0);
        assertTrue(result.isBroken());
        assertEquals(2, result.evidence().size(), result.toString());
    }

    @Test
    void responseOfAnotherNode_leavesTheCopyUnknown_andLosesNothing() throws Exception {
        assertCopyUnknown(new ReplicaReader(new Garbled("n0"), "readers", true));
    }

    @Test
    void silentNodeOfTheHarness_leavesTheCopyUnknown_andLosesNothing() throws Exception {
        assertCopyUnknown(new ReplicaReader(new Garbled(Garbled.SILENT), "readers", false));
    }

    private void assertCopyUnknown(ReplicaReader copies) throws Exception {
        Path file = directory.resolve("history.edn");
        try (HistoryWriter history = new HistoryWriter(file, System.nanoTime())) {
            ClientProcess producer = history.newProcess();
            producer.invoke("send", MicroOp.send(0, Values.of(0, 0)));
            producer.ok(MicroOp.sent(0, Values.of(0, 0), 0));

            assertThrows(
                    UnreadableException.class,
                    () -> copies.read(
                            NODE,
                            List.of(new MessageQueue("T", "broker-a", 0)),
                            Map.of(0, 1L),
                            history,
                            Duration.ZERO));
        }

        LogFacts facts = new LogFacts();
        assertEquals(
                Result.Status.NOT_JUDGED,
                new Panel(List.of(facts), List.of(new AckedIsRead(facts)))
                        .judge(file)
                        .get(0)
                        .status());
    }

    /** A fake node that returns a truncated record. */
    private record Garbled(String nodeId) implements RpcClient {
        /** The id of a node that does not answer. */
        static final String SILENT = "";

        @Override
        public CompletableFuture<Command> invoke(String address, Command request, Duration timeout) {
            if (nodeId.equals(SILENT)) {
                return CompletableFuture.failedFuture(new TimeoutException());
            }
            return CompletableFuture.completedFuture(Command.response(request, ResponseCode.SUCCESS, "")
                    .with(PullField.REPLICA, nodeId)
                    .withBody(new byte[] {0, 0, 1, 0, 7}));
        }

        @Override
        public CompletableFuture<Void> sendOneWay(String address, Command request) {
            return connect(address);
        }

        @Override
        public CompletableFuture<Void> connect(String address) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean isConnected(String address) {
            return true;
        }

        @Override
        public void disconnect(String address, String reason) {}

        @Override
        public void close() {}
    }
}
