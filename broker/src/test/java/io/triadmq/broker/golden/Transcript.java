package io.triadmq.broker.golden;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.Payloads;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.testing.ApplyDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Applies entries to a real state, and records each payload and each row that it changes.
 *
 * <pre>
 * entry NAME: PAYLOAD
 * + TABLE KEY VALUE      written or changed
 * - TABLE KEY            deleted
 * </pre>
 */
final class Transcript implements AutoCloseable {
    /** Longer values are recorded by length and CRC32C. */
    private static final int MAX_SHOWN_BYTES = 600;

    private static final long STEP_MILLIS = 1_000;

    private final Path directory;
    private final int entriesPerStart;
    private final List<String> lines = new ArrayList<>();
    private final Set<Class<?>> commands = new HashSet<>();
    private ApplyDriver driver;
    private Map<String, String> rows = Map.of();
    private long now = 1_800_000_000_000L;
    private int entries;

    /** @param entriesPerStart after so many entries the state is reopened, so that apply continues from the stored rows */
    Transcript(Path directory, int entriesPerStart) {
        this.directory = directory;
        this.entriesPerStart = entriesPerStart;
        this.driver = new ApplyDriver(directory);
    }

    /** Log time of the next entry. */
    long now() {
        return now;
    }

    void commands(String name, GroupCommand... all) {
        note(List.of(all));
        apply(name, Payloads.commands(now, all));
    }

    int topicId(String name) {
        return driver.applier().state().topics().get(name).id();
    }

    long lastReset(String group, QueueId queue) {
        return driver.applier().state().offsets().lastReset(group, queue);
    }

    long lastTrashEntry() {
        return driver.applier().state().topics().trash().all().stream()
                .mapToLong(TrashEntry::id)
                .max()
                .orElseThrow();
    }

    /** @return position of the message; -1 when it has none */
    long sends(String name, SendRequest request) {
        long[] positions = apply(name, Payloads.batch(driver.applier().state().featureLevel(), now, List.of(request)))
                .sends()[0]
                .positions();
        return positions.length == 0 ? -1 : positions[0];
    }

    void both(String name, List<SendRequest> requests, GroupCommand... all) {
        note(List.of(all));
        apply(name, Payloads.batch(driver.applier().state().featureLevel(), now, requests, all));
    }

    /** A change that a node makes by itself. */
    void local(String name, Consumer<Applier> change) {
        lines.add("local " + name);
        change.accept(driver.applier());
        recordChanges();
    }

    /** The lines since the last call. */
    List<String> take() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }

    Set<Class<?>> commandsUsed() {
        return commands;
    }

    private void note(List<GroupCommand> all) {
        for (GroupCommand command : all) {
            commands.add(command.getClass());
            if (command instanceof GroupCommand.Together together) {
                note(together.commands());
            }
        }
    }

    private EntryAnswer apply(String name, byte[] payload) {
        lines.add("entry " + name + ": " + shown(payload, payload.length));
        EntryAnswer answer = driver.applyNext(payload);
        now += STEP_MILLIS;
        if (++entries % entriesPerStart == 0) {
            restart();
        }
        recordChanges();
        return answer;
    }

    private void restart() {
        try {
            driver.closeFlushed();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        driver = new ApplyDriver(directory);
    }

    private void recordChanges() {
        Map<String, String> before = rows;
        rows = new TreeMap<>();
        for (Table table : Table.values()) {
            try (StoreCursor row = driver.store().cursor(table)) {
                for (boolean more = row.first(); more; more = row.next()) {
                    rows.put(table + " " + shown(row.key(), row.keyLength()), shown(row.value(), row.valueLength()));
                }
            }
        }
        before.keySet().stream().filter(key -> !rows.containsKey(key)).forEach(key -> lines.add("- " + key));
        rows.forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
                lines.add(("+ " + key + " " + value).strip());
            }
        });
    }

    private static String shown(byte[] bytes, int length) {
        if (length <= MAX_SHOWN_BYTES) {
            return HexFormat.of().formatHex(bytes, 0, length);
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return length + "-bytes-crc32c-" + Long.toHexString(crc.getValue());
    }

    @Override
    public void close() {
        driver.close();
    }
}
