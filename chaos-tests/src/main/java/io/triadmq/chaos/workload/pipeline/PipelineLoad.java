package io.triadmq.chaos.workload.pipeline;

import io.triadmq.chaos.checker.pipeline.PipelineFacts;
import io.triadmq.chaos.cluster.Together;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.Values;
import io.triadmq.chaos.nemesis.base.ClientProgram;
import io.triadmq.chaos.workload.base.Arrivals;
import io.triadmq.chaos.workload.base.Drain;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Topics;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.log.TransactionWorkload;
import io.triadmq.chaos.workload.queue.TopicReader;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The running {@link PipelineWorkload}. Each instance runs one transaction at a time, on keys that all instances share. A reader
 * records the topic's content, because {@code once} would hide a message that is stored twice.
 */
final class PipelineLoad implements Workload.Load {
    private static final int INSTANCES = 3;
    private static final int QUEUES = 4;

    /** A message costs two database transactions, so the workload runs at this fraction of the run's rate. */
    private static final int RATE_DIVISOR = 20;

    private static final int LEAST_PER_SECOND = 10;
    private static final int ROLL_BACK_ONE_IN = 10;
    private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

    private final Target target;
    private final LoadSpec spec;
    private final HistoryWriter history;
    private final PipelineInstance.Config config;
    private final PipelineTables tables;
    private final @Nullable MemoryDatabase ownDatabase;
    private final List<PipelineInstance> instances = new CopyOnWriteArrayList<>();
    private final List<Thread> senders = new ArrayList<>();
    private final Arrivals arrivals = new Arrivals();
    private final AtomicInteger sequences = new AtomicInteger();
    private final AtomicLong acknowledged = new AtomicLong();

    /** Drops the tables after Ctrl-C. */
    private final Thread shutdownHook = new Thread(this::release, "pipeline-cleanup");

    private volatile @Nullable TopicReader reader;
    private volatile boolean ending;

    /** Guarded by this. */
    private boolean released;

    /** @param ownDatabase is closed with this load; null if the user has given a database */
    PipelineLoad(
            Target target,
            LoadSpec spec,
            HistoryWriter history,
            PipelineInstance.Config config,
            @Nullable MemoryDatabase ownDatabase) {
        this.target = target;
        this.spec = spec;
        this.history = history;
        this.config = config;
        this.tables = config.tables();
        this.ownDatabase = ownDatabase;
    }

    void start() throws Exception {
        // Without the deduplication that a topic gets for RocketMQ's clients, a second copy of a message stays visible.
        LoadSpec ownClient = new LoadSpec(spec.perSecond(), spec.maxBodyBytes(), spec.seed(), LoadSpec.ClientKind.OWN);
        Topics.create(target, ownClient, config.name(), QUEUES);
        history.nemesis(
                PipelineFacts.DATABASE,
                tables.url() + ", tables " + tables.prefix() + "*",
                Map.of(PipelineFacts.ENDS_IDLE_SESSIONS, !tables.url().isH2()));
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        tables.create();
        for (int i = 0; i < INSTANCES; i++) {
            instances.add(newInstance(i));
        }
        Together.each(programs(), ClientProgram::start);
        reader = new TopicReader(
                target.nameServers(), config.name() + "-reader", config.name(), history, arrivals, message -> Map.of());
        SplittableRandom seeds = new SplittableRandom(spec.seed());
        for (PipelineInstance instance : instances) {
            SplittableRandom random = seeds.split();
            Thread sender = new Thread(() -> send(instance, random), config.name() + "-" + senders.size());
            sender.setDaemon(true);
            senders.add(sender);
            sender.start();
        }
    }

    private PipelineInstance newInstance(int number) throws SQLException {
        if (!target.clientProcesses()) {
            return new PipelineApplication(config, UnaryOperator.identity());
        }
        // Every instance sends and consumes. The role only decides which fault may choose it.
        ClientProgram.Role role = number == 0 ? ClientProgram.Role.CONSUMER : ClientProgram.Role.PRODUCER;
        String name = config.name() + "-" + number;
        return config.outbox()
                ? new OutboxProcess(target, config, name, role)
                : new PipelineProcess(target, config, name, role);
    }

    private void send(PipelineInstance instance, SplittableRandom random) {
        ClientProcess process = history.newProcess();
        long interval =
                TimeUnit.SECONDS.toNanos(INSTANCES) / Math.max(LEAST_PER_SECOND, spec.perSecond() / RATE_DIVISOR);
        try {
            while (!ending) {
                // All instances begin at the same ticks, so that they compete for the keys' locks.
                TimeUnit.NANOSECONDS.sleep(interval - history.now() % interval);
                if (instance.awaitRunning()) {
                    transact(instance, process, random);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void transact(PipelineInstance instance, ClientProcess process, SplittableRandom random) {
        long value = Values.of(random.nextInt(PipelineTables.KEYS), sequences.getAndIncrement());
        process.invoke(PipelineFacts.TRANSACTION, value);
        PipelineInstance.Completion completion = instance.transact(value, random.nextInt(ROLL_BACK_ONE_IN) != 0);
        switch (completion.type()) {
            case OK -> {
                process.ok(value);
                acknowledged.incrementAndGet();
            }
            case FAIL -> process.fail(completion.error());
            default -> process.info(completion.error());
        }
    }

    @Override
    public long acknowledged() {
        return acknowledged.get();
    }

    @Override
    public List<ClientProgram> programs() {
        return instances.stream()
                .filter(ClientProgram.class::isInstance)
                .map(ClientProgram.class::cast)
                .toList();
    }

    @Override
    public void endLoad() throws InterruptedException {
        ending = true;
        for (Thread sender : senders) {
            sender.join(END_TIMEOUT.toMillis());
        }
    }

    @Override
    public void readBack(Duration timeout) throws SQLException, InterruptedException {
        List<Long> committed = tables.read(PipelineTables.Journal.SENT);
        committed.forEach(arrivals::acknowledged);
        Drain.await(timeout, () -> backlog(committed.size()));
        // A wrong answer to the brokers' next check would deliver a message that was rolled back.
        TimeUnit.MILLISECONDS.sleep(2 * TransactionWorkload.CHECK_INTERVAL.toMillis());
        Objects.requireNonNull(reader).drain(timeout);
        record(PipelineFacts.COMMITTED, committed);
        record(PipelineFacts.APPLIED, tables.read(PipelineTables.Journal.APPLIED));
        history.nemesis(PipelineFacts.TABLES_READ, committed.size());
    }

    private long backlog(int committed) throws SQLException {
        return Math.max(0, committed - tables.count(PipelineTables.Journal.APPLIED))
                + (config.outbox() ? tables.outboxRows() : 0);
    }

    private void record(String operation, List<Long> values) {
        ClientProcess process = history.newProcess();
        for (long value : values) {
            process.invoke(operation, null);
            process.ok(value);
        }
    }

    @Override
    public void close() {
        release();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            // The hook finds nothing left to release.
        }
    }

    private synchronized void release() {
        if (released) {
            return;
        }
        released = true;
        ending = true;
        if (reader != null) {
            reader.close();
        }
        instances.forEach(PipelineInstance::close);
        try (ownDatabase) {
            tables.drop();
        } catch (SQLException e) {
            System.err.println("triad: cannot drop the tables " + tables.prefix() + "*: " + e.getMessage());
        }
    }
}
