package io.triadmq.ops.backup;

import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.SnapshotSource;
import io.triadmq.broker.archive.SourceException;
import io.triadmq.protocol.body.BackupSnapshot;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.jraft.base.Throttle;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads a snapshot that one node holds open, one request at a time and at a limited rate. Not thread-safe. */
public final class RemoteSnapshot implements SnapshotSource, AutoCloseable {
    /** Long enough for the node to catch up with the committed log, and then to take a RocksDB checkpoint. */
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    /** A low rate makes reads smaller instead of rarer, so the node never finds the snapshot idle. */
    private static final int READS_PER_SECOND = 10;

    private static final int MIN_READ_BYTES = 1 << 10;

    private final RpcClient rpc;
    private final String address;
    private final BackupSnapshot content;
    private final Throttle throttle = new Throttle();
    private final int readBytes;

    private RemoteSnapshot(RpcClient rpc, String address, BackupSnapshot content, long bytesPerSecond) {
        this.rpc = rpc;
        this.address = address;
        this.content = content;
        this.readBytes = (int)
                Math.max(MIN_READ_BYTES, Math.min(BackupSnapshot.MAX_READ_BYTES, bytesPerSecond / READS_PER_SECOND));
        throttle.limit(bytesPerSecond);
    }

    /** @throws BackupException the node refuses this user */
    public static RemoteSnapshot open(RpcClient rpc, String address, long bytesPerSecond)
            throws SourceException, InterruptedException {
        Command answer = call(rpc, address, Command.request(TriadCode.BACKUP_OPEN));
        try {
            return new RemoteSnapshot(
                    rpc, address, BodyCodec.decode(answer.body(), BackupSnapshot.class), bytesPerSecond);
        } catch (BadRequestException e) {
            throw new SourceException(String.valueOf(e.getMessage()), true);
        }
    }

    @Override
    public BackupSnapshot content() {
        return content;
    }

    @Override
    public int readBytes() {
        return readBytes;
    }

    @Override
    public byte[] readLog(long position, int length) throws SourceException, InterruptedException {
        return readState(null, position, length);
    }

    /** @param file a state file; null for the log */
    @Override
    public byte[] readState(@Nullable String file, long offset, int length)
            throws SourceException, InterruptedException {
        Command request = request(TriadCode.BACKUP_READ)
                .with("file", file)
                .with("offset", offset)
                .with("length", length);
        byte[] bytes = call(rpc, address, request).body();
        if (bytes == null || bytes.length != length) {
            throw new SourceException("it returned the wrong length for a read of " + length + " bytes", true);
        }
        throttle.spend(length, Thread.currentThread()::isInterrupted);
        return bytes;
    }

    @Override
    public String sha256(String file) throws SourceException, InterruptedException {
        Command answer = call(rpc, address, request(TriadCode.BACKUP_DIGEST).with("file", file));
        return Objects.requireNonNullElse(answer.fields().get("sha256"), "");
    }

    @Override
    public void releaseState() throws SourceException, InterruptedException {
        call(rpc, address, request(TriadCode.BACKUP_CLOSE).with("stateOnly", "true"));
    }

    private Command request(int code) {
        return Command.request(code).with("snapshot", content.id());
    }

    private static Command call(RpcClient rpc, String address, Command request)
            throws SourceException, InterruptedException {
        Command answer;
        try {
            answer = Environment.current()
                    .get(rpc.invoke(address, request, TIMEOUT), 2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new SourceException(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), true);
        }
        String remark = Objects.requireNonNullElse(answer.remark(), "response code " + answer.code());
        return switch (answer.code()) {
            case ResponseCode.SUCCESS -> answer;
            case ResponseCode.NO_PERMISSION -> throw new BackupException(address + " refuses the backup: " + remark);
            default -> throw new SourceException(remark, answer.code() != TriadCode.SNAPSHOT_GONE);
        };
    }

    /** A failure does not matter: the node closes an unused snapshot by itself. */
    @Override
    public void close() {
        Environment.current()
                .join(rpc.invoke(address, request(TriadCode.BACKUP_CLOSE), CLOSE_TIMEOUT)
                        .handle((answer, failure) -> true));
    }
}
