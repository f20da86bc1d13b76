package io.triadmq.broker.durability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.PeerId;
import io.triadmq.broker.archive.objects.DirectoryStore;
import io.triadmq.broker.cluster.upkeep.join.SetAsideStores;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.JoinMark;
import io.triadmq.broker.config.syntax.PropertiesFile;
import io.triadmq.broker.lifecycle.StoreOwner;
import io.triadmq.broker.testing.TempDirectory;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.jraft.admission.AdmissionStateFile;
import io.triadmq.raftlog.jraft.admission.BootMarker;
import io.triadmq.raftlog.jraft.admission.DiscardedLog;
import io.triadmq.raftlog.jraft.admission.VoterState;
import io.triadmq.raftlog.jraft.base.FatalErrorLatch;
import io.triadmq.raftlog.jraft.base.Peers;
import io.triadmq.raftlog.jraft.base.RosterFile;
import io.triadmq.raftlog.jraft.storage.VoteFile;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Changes the small files in which a node remembers its vote, its roster and its losses. After an outage each must have its old or
 * its new value, and the new one if the change had returned. A broker group hides most such faults, because they need a second one.
 */
final class FileScenario {
    private interface Reader<T> {
        T read(Path directory) throws Exception;
    }

    private interface Writer<T> {
        void write(Path directory, T value) throws Exception;
    }

    private record Vote(long term, PeerId candidate) {}

    private final PowerTrial trial;
    private final ForgetfulDisk disk;

    FileScenario(PowerTrial trial) throws IOException {
        this.trial = trial;
        this.disk = trial.newDisk();
    }

    void run(int rounds) throws Exception {
        for (int round = 1; round <= rounds; round++) {
            if (round % 4 == 1) {
                disk.wipe();
                Files.writeString(ForgetfulDisk.real(disk.root().resolve("broker.conf")), "key=first\n");
            }
            String text = "value-" + round;
            change("vote", new Vote(round, PeerId.emptyPeer()), FileScenario::readVote, FileScenario::writeVote);
            change(
                    "vote",
                    new Vote(round, new PeerId("127.0.0.1", round)),
                    FileScenario::readVote,
                    FileScenario::writeVote);
            change("roster", round, FileScenario::readRosterPort, FileScenario::writeRosterPort);
            change(
                    "admission state",
                    round % 2 == 0 ? VoterState.MEMBER : VoterState.EMPTY,
                    directory -> new AdmissionStateFile(directory).read(false),
                    (directory, state) -> new AdmissionStateFile(directory).write(state));
            change(
                    "boot marker",
                    round % 2 == 1,
                    directory -> new BootMarker(directory).showsPowerCut(),
                    FileScenario::writeBootMarker);
            change(
                    "note of a corrupt log",
                    round % 2 == 1,
                    directory -> new DiscardedLog(directory).announced() != null,
                    FileScenario::writeCorruptionNote);
            change(
                    "join mark",
                    text,
                    directory -> JoinMark.read(directory.resolve("joiner")),
                    (directory, id) -> JoinMark.write(directory.resolve("joiner"), id));
            change(
                    "setting",
                    text,
                    directory -> PropertiesFile.read(directory.resolve("broker.conf"))
                            .get("key"),
                    (directory, value) -> PropertiesFile.change(directory.resolve("broker.conf"), "key", value));
            change("archived object", round % 3 == 0 ? "" : text, FileScenario::readObject, FileScenario::writeObject);
            markOwner("owned-" + round);
            setStoreAside("accidental-" + round);
        }
    }

    private <T> void change(String name, T value, Reader<T> reader, Writer<T> writer) throws Exception {
        T before = reader.read(disk.root());
        boolean returned = trial.cutDuring(name, List.of(disk), () -> writer.write(disk.root(), value));
        disk.restart();
        T found = reader.read(disk.root());
        if (returned || !Objects.equals(before, found)) {
            assertEquals(value, found, name);
        }
    }

    private static VoteFile openVotes(Path directory) throws IOException {
        return new VoteFile(directory.resolve("vote"), new FatalErrorLatch("votes", cause -> {}));
    }

    private static Vote readVote(Path directory) throws IOException {
        VoteFile votes = openVotes(directory);
        votes.close();
        return new Vote(votes.getTerm(), votes.getVotedFor());
    }

    private static void writeVote(Path directory, Vote vote) throws IOException {
        VoteFile votes = openVotes(directory);
        if (!votes.setTermAndVotedFor(vote.term(), vote.candidate())) {
            throw new IOException("the vote was not saved");
        }
    }

    private static int readRosterPort(Path directory) throws IOException {
        CommitLogConfig.Peer self = RosterFile.lastAddress(directory);
        return self == null ? 0 : self.port();
    }

    private static void writeRosterPort(Path directory, int port) throws IOException {
        List<CommitLogConfig.Peer> peers = List.of(new CommitLogConfig.Peer("n0", "127.0.0.1", port));
        Duration second = Duration.ofSeconds(1);
        CommitLogConfig config = new CommitLogConfig(
                "g", "n0", peers, directory, PowerTrial.SEGMENT_BYTES, FlushMode.SYNC, second, second, 1 << 20, true);
        new RosterFile(config).save(new Peers(config));
    }

    private static void writeBootMarker(Path directory, boolean set) throws IOException {
        if (set) {
            new BootMarker(directory).set();
        } else {
            new BootMarker(directory).clear();
        }
    }

    private static void writeCorruptionNote(Path directory, boolean corrupt) throws IOException {
        if (corrupt) {
            new DiscardedLog(directory).announce("a bad checksum");
        } else {
            new DiscardedLog(directory).takeAway();
        }
    }

    /** Returns the empty text only for a missing object. */
    private static String readObject(Path directory) throws IOException {
        try (InputStream in = new DirectoryStore(directory.resolve("archive")).get("log/object")) {
            String text = new String(in.readAllBytes(), UTF_8);
            assertNotEquals("", text, "an archived object is empty");
            return text;
        } catch (NoSuchFileException absent) {
            return "";
        }
    }

    private static void writeObject(Path directory, String text) throws IOException {
        DirectoryStore store = new DirectoryStore(directory.resolve("archive"));
        if (text.isEmpty()) {
            store.delete("log/object");
        } else {
            store.put("log/object", Files.writeString(directory.resolve("upload"), text));
        }
    }

    private void markOwner(String store) throws Exception {
        Files.createDirectory(ForgetfulDisk.real(disk.root().resolve(store)));
        change(
                "owner of the store",
                true,
                directory -> StoreOwner.requireOwnOrUnmarked(directory.resolve(store), "broker-a"),
                (directory, marked) -> StoreOwner.check(directory.resolve(store), "broker-a"));
    }

    /** No file may be lost. A node without its log must be an empty one that joins. */
    private void setStoreAside(String home) throws Exception {
        Path store = ForgetfulDisk.real(disk.root().resolve(home).resolve("data"));
        List<String> parts = List.of("commitlog/log", "commitlog/roster", "commitlog/vote", "state/current");
        for (String part : parts) {
            Files.createDirectories(store.resolve(part));
        }
        BrokerConfig config = BrokerConfig.of(
                Map.of("brokerName", "broker-a", "brokerIP1", "127.0.0.1"),
                disk.root().resolve(home));
        boolean returned =
                trial.cutDuring("set a store aside", List.of(disk), () -> new SetAsideStores(config).setAside(true));
        disk.restart();
        boolean done = returned || !Files.exists(store.resolve("commitlog/log"));
        for (String part : parts) {
            boolean isAside = Files.exists(store.resolve(part.replace("/", "/set-aside/1/")));
            assertTrue(isAside || (!done && Files.exists(store.resolve(part))), part + " is lost or left behind");
        }
        assertTrue(
                !done || JoinMark.read(store.resolve("commitlog")) != null,
                "the emptied node would found a broker group");
        TempDirectory.deleteAll(store);
    }
}
