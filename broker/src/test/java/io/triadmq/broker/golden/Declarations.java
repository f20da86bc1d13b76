package io.triadmq.broker.golden;

import io.protostuff.Tag;
import io.triadmq.broker.store.entry.CommandRow;
import io.triadmq.broker.store.entry.GroupRow;
import io.triadmq.broker.store.entry.TimeRow;
import io.triadmq.broker.store.entry.TimerRow;
import io.triadmq.broker.store.entry.TopicRow;
import io.triadmq.broker.store.entry.TrashRow;
import io.triadmq.broker.store.kv.Table;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists what the code declares about the format, one line each. A short history cannot show a field that it does not set,
 * a limit that it does not reach, or a new place that writes rows.
 */
final class Declarations {
    private static final List<Class<?>> ROWS = List.of(
            CommandRow.class,
            CommandRow.OffsetRow.class,
            GroupRow.class,
            TimeRow.class,
            TimerRow.class,
            TopicRow.class,
            TrashRow.class);

    /** Numbers that every replica must share. */
    private static final List<String> CONSTANTS = List.of(
            "apply.Failures.MEMORY_MILLIS",
            "readers.BroadcastTable.MAX_ROWS",
            "readers.FormerReaderTable.MAX_NAMES",
            "apply.HalfApplier.REOPENED_MILLIS",
            "apply.LockRow.MAX_FORMER_OWNERS",
            "apply.LossTable.MAX_LOSSES",
            "apply.ResumptionTable.MAX_ROWS",
            "state.Losses.TRACKED",
            "catalog.CatalogKeys.BUCKETS",
            "apply.ProducerTable.MAX_ROWS",
            "apply.ProducerTable.SLICE",
            "apply.ProducerTable.SPARE_PART",
            "apply.TermLog.MAX_TERMS",
            "apply.UniqueKeyTable.MANY_TOPICS",
            "apply.UniqueKeyTable.MAX_KEY_BYTES",
            "apply.UniqueKeyTable.MAX_ROWS",
            "apply.UniqueKeyTable.SLICE",
            "apply.UniqueKeyTable.SPARE_PART",
            "apply.UniqueKeyTable.SWEEP_MILLIS",
            "index.IndexChunk.MAX_ROWS",
            "key.KeyHash.TOPIC_BITS",
            "key.KeyIndex.RUN_KEYS",
            "key.RunWriter.KEYS_PER_ROW",
            "time.TimeStepTable.MAX_STEPS",
            "time.TimeSteps.MIN_GAP_MILLIS",
            "log.MessageBatchCursor.KNOWN_FLAGS");

    private static final Pattern PUT = Pattern.compile("\\.put\\(\\s*Table\\.(\\w+)");

    private Declarations() {}

    /** @param sources the broker's {@code src/main/java} */
    static Set<String> of(Path sources) throws ReflectiveOperationException, IOException {
        Set<String> lines = new TreeSet<>();
        for (Class<?> row : ROWS) {
            for (Field field : row.getFields()) {
                String type = field.getGenericType().getTypeName().replaceAll("[\\w.]*[.$]", "");
                int tag = field.getAnnotation(Tag.class).value();
                lines.add("field " + row.getSimpleName() + " " + tag + " " + field.getName() + " " + type);
            }
        }
        for (String name : CONSTANTS) {
            int dot = name.lastIndexOf('.');
            // The golden files keep the names that the format was released with.
            Field field = Class.forName(
                            (name.startsWith("catalog.") ? "io.triadmq.broker.oldformat." : "io.triadmq.broker.store.")
                                    + name.substring(0, dot)
                                            .replaceFirst("^log[.]", "entry.")
                                            .replaceFirst("^catalog[.]", "store.")
                                            .replace("Failures", "SendBackDeduplicator"))
                    .getDeclaredField(name.substring(dot + 1));
            field.setAccessible(true);
            lines.add("constant " + name + " " + field.get(null));
        }
        Field family = Table.class.getDeclaredField("columnFamily");
        family.setAccessible(true);
        for (Table table : Table.values()) {
            lines.add("table " + table + " " + family.get(table));
        }
        addWriters(sources, lines);
        return lines;
    }

    /** One line for each statement that writes a row. Migrations write rows of kinds that exist already. */
    private static void addWriters(Path sources, Set<String> lines) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Matcher put = PUT.matcher(file.endsWith("StateMigrations.java") ? "" : Files.readString(file));
                while (put.find()) {
                    int number = 1;
                    while (!lines.add("writer " + put.group(1) + " " + number)) {
                        number++;
                    }
                }
            }
        }
    }
}
