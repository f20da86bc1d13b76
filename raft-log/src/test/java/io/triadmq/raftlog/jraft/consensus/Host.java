package io.triadmq.raftlog.jraft.consensus;

import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.testing.TcpRelay;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.disk.FaultyDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The machine of one node: its address, its disk, and the process that runs on it. One thread starts and stops it. */
final class Host {
    /** @param readers limits the read barriers in flight */
    record Running(JRaftCommitLog<Integer> log, CountingMachine machine, TcpRelay proxy, Semaphore readers) {}

    final Peer peer;
    final Path directory;

    volatile long writeDelayMillis;

    /** Numbers the partition that keeps this node from every majority; 0 without one. */
    volatile int isolation;

    /** Null from the beginning of a stop. */
    volatile @Nullable Running running;

    private CountingMachine.State state = CountingMachine.State.EMPTY;

    Host(String id, Path root) {
        peer = new Peer(id, TestPorts.OWN_HOST, TestPorts.ownPort());
        FaultyDisk disk = new FaultyDisk();
        disk.setFault((operation, file) -> {
            if (operation == FaultyDisk.Operation.WRITE) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(writeDelayMillis));
            }
        });
        directory = disk.path(root.resolve(id));
    }

    int port() {
        return peer.port();
    }

    boolean runs() {
        return running != null;
    }

    JRaftCommitLog<Integer> log() {
        return Objects.requireNonNull(running).log();
    }

    CountingMachine machine() {
        return Objects.requireNonNull(running).machine();
    }

    void start(CommitLogConfig config, Links links, LogHistory history, Verdict verdict) throws IOException {
        CountingMachine machine = new CountingMachine(peer.id(), state, history, verdict);
        running = new Running(
                JRaftCommitLog.start(config, machine), machine, LinkTaps.relayTo(peer, links), new Semaphore(4));
    }

    void crash() {
        end(process -> process.log().crash());
    }

    void stop() {
        end(process -> process.log().close());
    }

    private void end(Consumer<Running> how) {
        Running process = running;
        if (process != null) {
            running = null;
            process.proxy().close();
            how.accept(process);
            state = process.machine().flushed();
        }
    }

    void resetConnections() {
        Objects.requireNonNull(running).proxy().disconnect();
    }

    void wipe() throws IOException {
        DirectoryTrees.delete(directory);
        state = CountingMachine.State.EMPTY;
    }

    void discardLog() throws IOException {
        JRaftCommitLog.discardLog(directory);
        state = CountingMachine.State.EMPTY;
    }

    @Override
    public String toString() {
        return peer.id();
    }
}
