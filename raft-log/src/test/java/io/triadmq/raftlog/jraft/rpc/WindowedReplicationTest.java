package io.triadmq.raftlog.jraft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.ByteString;
import io.triadmq.raftlog.jraft.transport.Lane;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class WindowedReplicationTest {
    private static final AppendEntriesRequest HEARTBEAT = AppendEntriesRequest.newBuilder()
            .setGroupId("g")
            .setServerId("a:1")
            .setPeerId("b:1")
            .setTerm(1)
            .setPrevLogTerm(1)
            .setPrevLogIndex(1)
            .setCommittedIndex(1)
            .build();

    private final List<Closure> control = new ArrayList<>();
    private final List<Closure> data = new ArrayList<>();
    private final ReplicationWindow window = new ReplicationWindow(100);
    private final RaftClientService network = (RaftClientService) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {RaftClientService.class}, (proxy, method, arguments) -> {
                (Lane.of(arguments[1]) == Lane.DATA ? data : control).add((Closure) arguments[3]);
                return null;
            });
    private final RaftClientService rpc = new WindowedReplication(
                    window, null, network, network::appendEntries, Runnable::run, index -> true, () -> 0, null)
            .rpc();

    private void send(AppendEntriesRequest request) {
        var unused = rpc.appendEntries(new Endpoint("b", 1), request, -1, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {}
        });
    }

    /** The replicator has sent everything and waits for entry 11. Then the follower turns out to lack the entries from 5 on. */
    @Test
    void replicatorThatGoesBackWhileEntriesAreHeld_isWokenWithoutANewEntry() {
        LogManager tenEntries = (LogManager) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LogManager.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getLastLogIndex" -> 10L;
                    case "wait" -> 1L;
                    case "removeWaiter" -> true;
                    default -> null;
                });
        LogManager log = new WindowedReplication(
                        window,
                        tenEntries,
                        network,
                        network::appendEntries,
                        Runnable::run,
                        index -> true,
                        () -> 0,
                        null)
                .log();
        AtomicInteger wakeUps = new AtomicInteger();
        log.wait(10, (replicator, error) -> wakeUps.incrementAndGet() > 0, new ThreadId("replicator", null));
        window.sent(100);

        assertNull(log.getEntry(11));
        assertEquals(0, wakeUps.get());
        assertNull(log.getEntry(5));
        assertEquals(1, wakeUps.get());
    }

    @Test
    void afterAFailure_onlyAnAnswerFromBehindTheEntriesOpensTheWindow() {
        send(HEARTBEAT.toBuilder().setData(ByteString.copyFromUtf8("entry")).build());
        data.remove(0).run(new Status(RaftError.ETIMEDOUT, "no answer"));

        send(HEARTBEAT);
        send(HEARTBEAT);
        control.forEach(answer -> answer.run(Status.OK()));
        assertEquals(2, control.size());
        assertFalse(window.isOpen(), "the entries may still lie in their connection");

        assertEquals(1, data.size(), "one probe at a time");
        data.remove(0).run(Status.OK());
        assertTrue(window.isOpen());
        send(HEARTBEAT);
        assertEquals(List.of(), data);
    }
}
