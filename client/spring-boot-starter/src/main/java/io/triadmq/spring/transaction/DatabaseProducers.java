package io.triadmq.spring.transaction;

import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.route.DaemonThreads;
import io.triadmq.spring.internal.ProducerTables;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Keeps one {@link DatabaseProducer} for each database of a list that changes. Thread-safe. */
final class DatabaseProducers {
    private final BiFunction<String, DataSource, JdbcProducerBuilder> builders;
    private final Map<DataSource, DatabaseProducer> producers = new ConcurrentHashMap<>();

    /** A router's list is incomplete while it is replaced, so a producer closes only after a second miss. Guarded by this. */
    private final Set<DatabaseProducer> missedOnce = new HashSet<>();

    /** At most one thread per database, so that one that hangs delays no other. */
    private final ExecutorService workers = Executors.newCachedThreadPool(DaemonThreads.named("triad-database"));

    private final ProducerTables tables;

    /** The databases that the transaction managers use on a thread without a tenant. */
    private volatile Set<DataSource> defaults = Set.of();

    private volatile boolean several;

    /** Whether a producer had started on a database that has left the list. */
    private volatile boolean removedOneThatRan;

    DatabaseProducers(BiFunction<String, DataSource, JdbcProducerBuilder> builders, ProducerTables tables) {
        this.tables = tables;
        this.builders = builders;
    }

    /** Starts the producers that do not run, and closes those of other databases. */
    synchronized void update(Map<DataSource, String> names, Set<DataSource> withoutTenant) {
        if (workers.isShutdown()) {
            return;
        }
        defaults = withoutTenant;
        // A router's list is incomplete while it is replaced, so the databases that are about to leave count too.
        several = Stream.concat(names.keySet().stream(), producers.keySet().stream())
                        .distinct()
                        .count()
                > 1;
        producers.forEach((source, producer) -> {
            if (names.containsKey(source)) {
                missedOnce.remove(producer);
            } else if (!missedOnce.add(producer)) {
                missedOnce.remove(producer);
                if (producer.running() != null) {
                    removedOneThatRan = true;
                }
                producers.remove(source);
                workers.execute(producer::close);
            }
        });
        names.forEach((source, name) -> producers.computeIfAbsent(
                source,
                absent -> new DatabaseProducer(
                        name, new ReplicaGuard(name, source, tables, this), builders.apply(name, source), workers)));
        producers.values().forEach(DatabaseProducer::startIfDue);
    }

    /** Completes when the attempts to start that run now have ended. */
    CompletableFuture<Void> starts() {
        return CompletableFuture.allOf(
                producers.values().stream().map(DatabaseProducer::latestAttempt).toArray(CompletableFuture[]::new));
    }

    @Nullable
    DatabaseProducer of(DataSource source) {
        return producers.get(source);
    }

    boolean hasOutboxRows() {
        return producers.values().stream().anyMatch(DatabaseProducer::hasOutboxRows);
    }

    boolean hasSeveral() {
        return several;
    }

    boolean isDefault(DataSource source) {
        return defaults.contains(source);
    }

    /** Returns the databases whose producer runs and meets the condition. */
    List<DatabaseProducer> running(Predicate<JdbcProducer> condition) {
        return producers.values().stream()
                .filter(database -> {
                    JdbcProducer producer = database.running();
                    return producer != null && condition.test(producer);
                })
                .toList();
    }

    /** See {@link Databases#isMisconfigured}. */
    boolean isMisconfigured() {
        List<DatabaseProducer> needed = producers.values().stream()
                .filter(database -> database.guard().replica() == null)
                .toList();
        return !removedOneThatRan
                && needed.stream().allMatch(DatabaseProducer::lacksTableOrRight)
                && needed.stream()
                        .anyMatch(
                                database -> tables.outbox() || database.guard().applicationWrites());
    }

    /** Returns each database's value by its name, and leaves null out. */
    <T> Map<String, T> byName(Function<DatabaseProducer, @Nullable T> valueOf) {
        Map<String, T> values = new TreeMap<>();
        for (DatabaseProducer database : producers.values()) {
            T value = valueOf.apply(database);
            // Two routers may use the same lookup key.
            if (value != null && values.putIfAbsent(database.name(), value) != null) {
                values.put(database.name() + "#" + values.size(), value);
            }
        }
        return values;
    }

    /** One of the databases, and the same one while the list does not change. */
    @Nullable
    DataSource anySource() {
        return producers.keySet().stream().findFirst().orElse(null);
    }

    synchronized void close() {
        if (!workers.isShutdown()) {
            CompletableFuture.allOf(producers.values().stream()
                            .map(producer -> CompletableFuture.runAsync(producer::close, workers))
                            .toArray(CompletableFuture[]::new))
                    .whenComplete((done, failure) -> workers.shutdown())
                    .join();
        }
    }
}
