package io.triadmq.broker.durability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/**
 * Flushes, checkpoints and replaces RocksDB. Each write puts the next version into two tables. After an outage both must hold one
 * version, which is at least the last durable one, and never ahead of the log.
 */
final class StateScenario {
    private static final byte[] KEY = {1};
    private static final List<Table> TABLES = List.of(Table.GROUPS, Table.OFFSETS);

    private enum Activity {
        FLUSH,
        INSTALL,
        CHECKPOINT,
        CLOSE
    }

    private final PowerTrial trial;
    private final ForgetfulDisk disk;
    private StateStore store;
    private long written;
    private long durable;
    /** The newest version whose log entry is fsynced. */
    private long logged;

    StateScenario(PowerTrial trial) throws IOException {
        this.trial = trial;
        this.disk = trial.newDisk();
        trial.stallBeforeOutages(Duration.ofMillis(100));
    }

    void run(int rounds) throws Exception {
        open();
        try {
            for (int round = 0; round < rounds; round++) {
                Activity activity = Activity.values()[(trial.seed + round) % Activity.values().length];
                trial.cutOrKillDuring(
                        "state " + activity, disk, prepare(activity, disk.root().resolve("copy-" + round)));
                restart();
                if (activity == Activity.INSTALL && trial.oneIn(2)) {
                    trial.cutOrKillDuring("open the state", disk, this::open);
                    restart();
                }
                open();
            }
        } finally {
            store.close();
        }
    }

    private void restart() throws IOException {
        store.close();
        disk.restart();
    }

    private void open() {
        store = StateStore.open(disk.root().resolve("store/state"), StoreNode.SMALL_STATE);
        long version = read(TABLES.get(0));
        assertEquals(version, read(TABLES.get(1)), "the tables were not flushed together");
        assertTrue(version >= durable, "the state has version " + version + ", but " + durable + " was durable");
        assertTrue(version <= logged, "the state has version " + version + ", ahead of the log's " + logged);
    }

    private long read(Table table) {
        byte[] value = store.get(table, KEY);
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    private void write(StateStore target) {
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(++written).array();
        target.update(batch -> TABLES.forEach(table -> batch.put(table, KEY, value)));
    }

    private PowerTrial.Action prepare(Activity activity, Path copy) throws IOException {
        write(store);
        PowerTrial.Action action =
                switch (activity) {
                    case FLUSH ->
                        () -> store.flush(() -> {
                            fsyncLog();
                            write(store); // Apply goes on during a flush.
                        });
                    case CHECKPOINT -> () -> store.checkpoint(copy, this::fsyncLog);
                    case CLOSE -> () -> store.close(this::fsyncLog);
                    case INSTALL -> prepareInstall(copy);
                };
        long version = written;
        return () -> {
            action.run();
            if (disk.isOn()) {
                durable = version;
            }
        };
    }

    private PowerTrial.Action prepareInstall(Path copy) throws IOException {
        try (StateStore leader = StateStore.open(disk.root().resolve("leader"), StoreNode.SMALL_STATE)) {
            write(leader);
            leader.checkpoint(copy, this::fsyncLog);
        }
        return () -> store.install(copy);
    }

    private void fsyncLog() throws IOException {
        Files.write(disk.root().resolve("log"), KEY, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        logged = written;
    }
}
