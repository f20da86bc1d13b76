package io.triadmq.ops.backup;

import static io.triadmq.ops.backup.BackupFixture.GROUP;
import static io.triadmq.ops.backup.BackupFixture.SEGMENT_BYTES;
import static io.triadmq.ops.backup.BackupFixture.await;
import static io.triadmq.ops.backup.BackupFixture.files;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Progress;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.client.Credentials;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.BackupSnapshot;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to a backup when something goes wrong between two of its reads, and who may take one. */
@Tag("release")
final class BackupFaultsIT implements Progress {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private interface AfterLogRead {
        void run(long position, byte[] bytes) throws Exception;
    }

    private final List<String> warnings = new ArrayList<>();
    private final RpcClient rpc = RpcClients.create(null);
    private BackupFixture fixture;
    private Path backup;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        fixture = new BackupFixture(directory);
        backup = directory.resolve("backup");
    }

    @AfterEach
    void stop() {
        rpc.close();
        fixture.close();
    }

    @Test
    void interruptedOrCorruptedRun_keepsThePreviousRestorePoint_andTheNextRunResumes() throws Exception {
        fixture.start(fixture.configure("node"));
        fixture.send(1);
        create(rpc);
        fixture.send(25);

        assertThrows(
                IllegalStateException.class,
                () -> create(watched((position, bytes) -> {
                    if (position >= 2L * SEGMENT_BYTES) {
                        assertTrue(assertThrows(BackupException.class, () -> create(rpc))
                                .getMessage()
                                .contains("in use by another backup command"));
                        throw new IllegalStateException("the process ends here");
                    }
                })));
        assertIntact(1);

        AtomicBoolean flipped = new AtomicBoolean();
        BackupCreator.Result resumed = create(watched((position, bytes) -> {
            if (bytes.length > 1000 && !flipped.getAndSet(true)) {
                bytes[500] ^= 1;
            }
        }));

        assertTrue(warnings.get(0).contains("fails its checksum"), warnings::toString);
        assertTrue(resumed.fetchedBytes() < SEGMENT_BYTES * 3 / 2, resumed::toString);
        assertIntact(2);
        assertEquals(List.of(), files(fixture.store("node").resolve("state/backup-snapshots")));
    }

    @Test
    void retentionThatOvertakesTheCopy_causesANewSnapshot() throws Exception {
        Broker broker = fixture.start(fixture.configure("node"));
        Replica replica = BackupFixture.replicaOf(broker);
        fixture.send(35);

        BackupCreator.Result result = create(watched(
                (position, bytes) -> await(() -> replica.deleteLogBefore(2L * SEGMENT_BYTES) >= 2L * SEGMENT_BYTES)));

        assertTrue(warnings.get(0).contains("retention has deleted"), warnings::toString);
        assertTrue(result.manifest().log().get(0).from() >= 2L * SEGMENT_BYTES);
        assertIntact(1);
        broker.kill();
        Path file = restore(fixture.configure("restored"));
        assertTrue(fixture.start(file).status().minPosition() >= 2L * SEGMENT_BYTES);
    }

    @Test
    void logOfAnotherHistory_isNotReused_andReadsOutsideTheSnapshotAreRefused() throws Exception {
        Broker first = fixture.start(fixture.configure("first"));
        fixture.send(2);
        create(rpc);
        first.close();
        // Without its manifest the directory is that of an interrupted first run, and does not say whose it is.
        Files.delete(files(backup.resolve("points")).get(0));
        Broker second = fixture.start(fixture.configure("second"));
        fixture.send(4);

        BackupCreator.Result result = create(rpc);

        assertEquals(1, result.manifest().log().size());
        assertIntact(1);
        BackupSnapshot snapshot = BodyCodec.decode(
                ask(second, Command.request(TriadCode.BACKUP_OPEN)).body(), BackupSnapshot.class);
        long end = snapshot.segments().get(0).end();
        for (Command read : List.of(
                read(snapshot.id(), end - 1, 2),
                read(snapshot.id(), -1, 1),
                read(snapshot.id(), Long.MAX_VALUE, 2),
                read(snapshot.id(), 0, Integer.MAX_VALUE),
                read(snapshot.id(), 0, 1).with("file", "../../../current/CURRENT"))) {
            assertEquals(ResponseCode.SYSTEM_ERROR, ask(second, read).code(), read::toString);
        }
        assertEquals(TriadCode.SNAPSHOT_GONE, ask(second, read("other", 0, 1)).code());
    }

    @Test
    void withAuthentication_onlyASuperUserMayBackUp_andARestoreNeedsTheClusterKey() throws Exception {
        Path key = Files.writeString(
                backup.resolveSibling("cluster.key"),
                Base64.getEncoder()
                        .encodeToString("0123456789abcdefghijklmnopqrstuv".getBytes(StandardCharsets.US_ASCII)));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Broker broker = fixture.start(fixture.configure(
                "node",
                "clusterKeyFile=" + key,
                "authenticationEnabled=true",
                "authorizationEnabled=false",
                "initAuthenticationUser={\"username\":\"root\",\"password\":\"root-secret\"}"));
        Credentials root = new Credentials("root", "root-secret");
        try (Admin admin = new Admin(fixture.nameServers(), TIMEOUT, root);
                RpcClient asRoot = RpcClients.create(root);
                RpcClient asAlice = RpcClients.create(new Credentials("alice", "alice-secret"))) {
            await(() -> succeeds(() -> admin.users().create(new UserInfo("alice", "alice-secret", null, null))));

            assertTrue(refusalOf(rpc).contains("must be signed"));
            assertTrue(refusalOf(asAlice).contains("only a super user"));
            create(asRoot);
            for (Path file : files(backup)) {
                assertFalse(
                        Files.readString(file, StandardCharsets.ISO_8859_1).contains("alice-secret"), file::toString);
            }

            broker.kill();
            Path withoutKey = fixture.configure("restored", "authenticationEnabled=true", "authorizationEnabled=false");
            assertTrue(assertThrows(BackupException.class, () -> restore(withoutKey))
                    .getMessage()
                    .contains("cluster key"));
            fixture.start(restore(fixture.configure(
                    "restored", "authenticationEnabled=true", "authorizationEnabled=false", "clusterKeyFile=" + key)));
            assertTrue(refusalOf(asAlice).contains("only a super user"), "her password still works");
        }
    }

    private static boolean succeeds(Runnable work) {
        try {
            work.run();
            return true;
        } catch (TriadClientException notYet) {
            return false;
        }
    }

    private String refusalOf(RpcClient client) {
        return assertThrows(BackupException.class, () -> create(client)).getMessage();
    }

    private static Command read(String snapshot, long offset, int length) {
        return Command.request(TriadCode.BACKUP_READ)
                .with("snapshot", snapshot)
                .with("offset", offset)
                .with("length", length);
    }

    private Command ask(Broker broker, Command request) {
        return rpc.invoke(broker.clientAddress(), request, TIMEOUT).join();
    }

    private BackupCreator.Result create(RpcClient client) throws IOException, InterruptedException {
        var request = new BackupCreator.Request(GROUP, StoreUrl.of(backup), null, Long.MAX_VALUE, 3);
        return new BackupCreator(client, fixture.nameServers(), request, this).run();
    }

    private Path restore(Path file) throws IOException {
        BackupRestorer.restore(
                new BackupRestorer.Request(
                        new BackupRestorer.Source(StoreUrl.of(backup), null, null),
                        List.of(fixture.load(file)),
                        Set.of()),
                this);
        return file;
    }

    private void assertIntact(int points) throws IOException {
        List<BackupVerifier.Verdict> verdicts = BackupVerifier.verify(StoreUrl.of(backup), null, this);
        assertEquals(points, verdicts.size());
        verdicts.forEach(verdict -> assertNull(verdict.problem()));
    }

    /** The real client, with a step after each successful read of the log. */
    private RpcClient watched(AfterLogRead step) {
        return (RpcClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RpcClient.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(rpc, arguments);
                    if (method.getName().equals("invoke")
                            && arguments[1] instanceof Command request
                            && request.code() == TriadCode.BACKUP_READ
                            && request.fields().get("file") == null
                            && ((CompletableFuture<?>) result).join() instanceof Command answer
                            && answer.code() == ResponseCode.SUCCESS) {
                        step.run(request.fields().requiredLong("offset"), answer.body());
                    }
                    return result;
                });
    }

    @Override
    public void begin(String phase, long totalBytes) {}

    @Override
    public void advance(long bytes) {}

    @Override
    public void warn(String line) {
        warnings.add(line);
    }
}
