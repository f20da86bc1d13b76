package io.triadmq.ops.cli.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.triadmq.broker.BrokerMain;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.Triad;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import io.triadmq.testing.JvmWithoutUnsafe;
import io.triadmq.testing.JvmWithoutUnsafe.Result;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that opens a store cannot work without {@code sun.misc.Unsafe}. It must say so before it creates a file. */
@Tag("release")
final class StoreWithoutUnsafeIT {
    private static final String NAMES_THE_OPTION = ".*start Java with --sun-misc-unsafe-memory-access=allow.*";

    @TempDir
    private Path directory;

    private Path store;
    private Path config;

    @BeforeEach
    void writeConfig() throws IOException {
        store = directory.resolve("store");
        config = Files.write(
                directory.resolve("broker.properties"),
                List.of(
                        "brokerName=broker-a",
                        "bindAddress=127.0.0.1",
                        "listenPort=0",
                        "raftPort=" + TestPorts.freePort(),
                        "storePathRootDir=" + store));
    }

    @AfterEach
    void store_wasNotCreated() {
        assertFalse(Files.exists(store), "the store was created");
    }

    @Test
    void broker_exitsWithOneLineThatNamesTheOption() throws Exception {
        Result result = JvmWithoutUnsafe.run(directory, BrokerMain.class, "-c", config.toString());

        assertLinesMatch(Stream.of("mqbroker: cannot start: " + NAMES_THE_OPTION), ownLines(result), result.err());
        assertEquals(1, result.exitCode());
    }

    /** Takes a broker's file and its store. Prints the exit code of each command. */
    static final class Commands {
        private Commands() {}

        public static void main(String[] arguments) {
            String config = arguments[0];
            String store = arguments[1];
            run("store", "verify", store);
            run("node", "recover", "-c", config);
            run("backup", "restore", store + "-backup", "-c", config);
            run("backup", "verify", store + "-backup", "--rehearse", store);
            run("dev", "--dir", store, "--port", "0", "--console-port", "0", "--grpc-port", "0");
        }

        private static void run(String... arguments) {
            System.out.println(Triad.run(Triad.commandLineFor(arguments), arguments));
        }
    }

    @Test
    void commandsThatOpenAStore_failWithOneLineThatNamesTheOption() throws Exception {
        Result result = JvmWithoutUnsafe.run(directory, Commands.class, config.toString(), store.toString());

        assertLinesMatch(Collections.nCopies(5, "triad: " + NAMES_THE_OPTION).stream(), ownLines(result), result.err());
        assertEquals(Collections.nCopies(5, "1"), result.out().lines().toList());
    }

    /** The command loads RocksDB, but none of the libraries that need {@code Unsafe}. */
    @Test
    void backupOfARunningBroker_works() throws Exception {
        try (OneBroker broker = new OneBroker(directory.resolve("running"))) {
            broker.runUntilDone("topic", "create", "Orders");
            String backup = directory.resolve("backup").toString();

            Result result = JvmWithoutUnsafe.run(
                    directory, Triad.class, "backup", "create", "broker-a", "--to", backup, "-n", broker.nameServers());

            assertEquals(0, result.exitCode(), result.err());
        }
    }

    /** Takes the log's directory and its port. Prints why the log does not start. */
    static final class LogUser {
        private LogUser() {}

        public static void main(String[] arguments) throws IOException {
            CommitLogConfig config = new CommitLogConfig(
                    "group",
                    "n0",
                    List.of(new Peer("n0", "127.0.0.1", Integer.parseInt(arguments[1]))),
                    Path.of(arguments[0]),
                    1 << 20,
                    FlushMode.SYNC,
                    Duration.ofMillis(100),
                    Duration.ofSeconds(1),
                    1 << 20,
                    true);
            try {
                // The check must precede any use of the state machine.
                JRaftCommitLog.start(config, null).close();
            } catch (IllegalStateException e) {
                System.err.println(e.getMessage());
            }
        }
    }

    @Test
    void commitLog_namesTheOption() throws Exception {
        Result result = JvmWithoutUnsafe.run(directory, LogUser.class, store.toString(), "" + TestPorts.freePort());

        assertLinesMatch(Stream.of(NAMES_THE_OPTION), ownLines(result), result.err());
    }

    @Test
    void commitLog_inAJvmThatLacksTheClass_namesTheModule() throws Exception {
        Result result = JvmWithoutUnsafe.runWithoutModule(
                directory, LogUser.class, store.toString(), "" + TestPorts.freePort());

        assertLinesMatch(Stream.of(".*with the module jdk.unsupported"), ownLines(result), result.err());
    }

    /** Leaves out the JVM's own notices, such as the one about {@code JAVA_TOOL_OPTIONS}. */
    private static Stream<String> ownLines(Result result) {
        return result.err()
                .lines()
                .filter(line -> !line.matches("(NOTE: )?Picked up .*|WARNING: .*|.* VM warning: .*"));
    }
}
