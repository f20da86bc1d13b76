package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Feature;
import java.util.List;
import java.util.stream.Stream;

/** Lists the rows of {@code triad} and of the console, and owns the brokers that some of them start. */
public final class ToolRows implements AutoCloseable {
    private final BackupRows backups = new BackupRows();

    /** The imports leave thousands of topics and consumer groups in the cluster, so they come after its other rows. */
    public List<Feature> all() {
        return Stream.of(ConsoleRows.all(), ExplainRows.all(), MessageRows.all(), SettingsRows.all(), backups.all())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        backups.close();
    }
}
