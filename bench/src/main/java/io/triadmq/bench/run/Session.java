package io.triadmq.bench.run;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.measure.CompilerPriority;
import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.bench.measure.DiskWrites;
import io.triadmq.bench.measure.ThreadWindow;
import io.triadmq.bench.measure.WarmUp;
import io.triadmq.bench.report.Result;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.database.DatabaseServer;
import io.triadmq.ops.load.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One cluster and the generators that drive it, from a cold start on. Used by one thread. */
public final class Session implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final Duration LEAST_WARM_UP = Duration.ofSeconds(8);
    private static final Duration LEAST_LOAD_PATIENCE = Duration.ofMinutes(5);
    private static final Duration IN_SYNC_TIMEOUT = Duration.ofMinutes(2);
    /** Queues of each topic. */
    private static final int QUEUES = 8;

    private final Cluster cluster;
    private final boolean syncFlush;
    private final Duration untilReady;
    private final List<GeneratorProcess> generators = new ArrayList<>();
    private final List<LoadClient> clients;
    private final Consumer<Row> shapeLinks;
    private final DiskWrites disk;
    private final Set<Row> rowsBegun = EnumSet.noneOf(Row.class);
    private final Set<Row> preWarmed = EnumSet.noneOf(Row.class);
    private final Set<GeneratorProcess> loadedBy = new HashSet<>();
    /** Each generator's keyed backlog, which its rows share, because it takes long to write. */
    private final Map<GeneratorProcess, Backlog> keyedBacklogs = new HashMap<>();

    private String system;
    private Effort effort;
    private int topics;
    private @Nullable DatabaseServer database;
    private int databases;

    /**
     * @param system short name for tables
     * @param untilReady what the cluster took to start
     * @param shapeLinks gives the brokers the network of a row
     */
    public Session(
            Cluster cluster,
            String system,
            boolean syncFlush,
            Duration untilReady,
            List<LoadClient> clients,
            Effort effort,
            Consumer<Row> shapeLinks)
            throws Exception {
        this.cluster = cluster;
        this.system = system;
        this.syncFlush = syncFlush;
        this.untilReady = untilReady;
        this.effort = effort;
        this.shapeLinks = shapeLinks;
        this.clients = clients;
        this.disk = new DiskWrites(cluster.directory());
        for (LoadClient client : clients) {
            String address = client.isGrpc() ? cluster.grpcEndpoints() : cluster.nameServers();
            generators.add(new GeneratorProcess(
                    cluster.clientAccess().map(client::withAccess).orElse(client),
                    address,
                    cluster.directory().resolve("generator-" + client.name())));
        }
    }

    /**
     * Measures a row with each client. A row that breaks is a result with an error.
     *
     * @param progress told each result as soon as it is there
     */
    public List<Result> measure(Row row, Consumer<Result> progress) throws InterruptedException {
        List<Result> results = new ArrayList<>();
        for (int i : clientsOf(row)) {
            Result result = newResult(row, i);
            try {
                cluster.awaitInSync(IN_SYNC_TIMEOUT);
                if (row.readsBacklog()) {
                    prepareBacklog(row, generators.get(i), result).run(result);
                } else {
                    measure(row, newTopic(row, generators.get(i)), generators.get(i), result);
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                result.failed(e.getMessage() == null ? e.toString() : e.getMessage());
                stopLoad(generators.get(i));
            }
            results.add(result);
            progress.accept(result);
        }
        return results;
    }

    /** Gives later results another system name and effort. The rows that have run so far count as warm. */
    public void continueAs(String otherSystem, Effort otherEffort) {
        if (otherEffort.backlog() != effort.backlog()) {
            keyedBacklogs.clear();
        }
        system = otherSystem;
        effort = otherEffort;
        preWarmed.addAll(rowsBegun);
    }

    /** Warms a row up that {@linkplain Row#takesTurns takes turns}, with one of {@link #clientsOf}. {@code warmUp} gets the outcome. */
    RowTrial prepare(Row row, int client, Result warmUp) throws Exception {
        GeneratorProcess generator = generators.get(client);
        if (row.readsBacklog()) {
            ConsumeMeasurement backlog = prepareBacklog(row, generator, warmUp);
            return () -> backlog.once(newResult(row, client));
        }
        String topic = newTopic(row, generator);
        if (row.appliesOnce()) {
            OnceMeasurement backlog = prepareOnce(row, topic, generator, warmUp);
            return () -> {
                disk.sync();
                return backlog.measure(newResult(row, client));
            };
        }
        giveDatabase(row, generator);
        startLoad(row, topic, generator, warmUp);
        generator.call("stop");
        return () -> {
            giveDatabase(row, generator);
            disk.sync(); // or this turn would pay for what the one before left in the page cache
            generator.call(row.workload(topic));
            Thread.sleep(row.runUp().toMillis());
            Result result = measureWindow(row, generator);
            generator.call("stop");
            return result;
        };
    }

    private ConsumeMeasurement prepareBacklog(Row row, GeneratorProcess generator, Result result) throws Exception {
        Backlog backlog = row.hasKeyedBacklog() ? keyedBacklogs.get(generator) : null;
        if (backlog == null) {
            try (CompilerPriority raised = preferCompilers()) {
                backlog = Backlog.fill(row, newTopic(row, generator), effort.backlog(), generator);
            }
            if (row.hasKeyedBacklog()) {
                keyedBacklogs.put(generator, backlog);
            }
            disk.sync();
        }
        ConsumeMeasurement measurement = new ConsumeMeasurement(row, this, cluster, generator, backlog);
        measurement.warmUp(effort.warmUp(), result);
        return measurement;
    }

    private OnceMeasurement prepareOnce(Row row, String topic, GeneratorProcess generator, Result result)
            throws Exception {
        OnceMeasurement backlog = new OnceMeasurement(row, this, generator, topic, effort.window());
        backlog.prepare(beginWarmUp(row, generator), result);
        disk.sync();
        return backlog;
    }

    /** A load that needs a database creates its tables, so each of its starts gets an empty one. */
    void giveDatabase(Row row, GeneratorProcess generator) throws IOException, InterruptedException {
        if (row.needsDatabase()) {
            if (database == null) {
                database = DatabaseServer.start(DatabaseServer.Kind.POSTGRESQL, true);
            }
            databases++;
            generator.call(Fields.of("database").with("url", database.createDatabase("load" + databases)));
        }
    }

    /** Positions of those that can do the row. */
    List<Integer> clientsOf(Row row) {
        boolean needsOwnClient =
                row.needsDatabase() && clients.stream().anyMatch(client -> !client.isStock() && !client.isGrpc());
        boolean excludesStockClient =
                row.hasManyQueues() || (row.exceedsStockClient() && cluster instanceof TriadCluster);
        return IntStream.range(0, clients.size())
                .filter(i -> row.isGrpc() == clients.get(i).isGrpc())
                .filter(i -> !row.needsStockClient() || clients.get(i).isStock())
                .filter(i -> !needsOwnClient || !clients.get(i).isStock())
                .filter(i -> !excludesStockClient || !clients.get(i).isStock())
                .filter(i -> clients.get(i).drives(row))
                .boxed()
                .toList();
    }

    /** The row's load was part of a {@link PreWarm}. */
    void preWarmed(Row row) {
        preWarmed.add(row);
    }

    GeneratorProcess generator(int client) {
        return generators.get(client);
    }

    GeneratorProcess stock() {
        return generators.get(0);
    }

    Result newResult(Row row, int client) {
        return new Result(system, cluster.setUp(), clients.get(client).name(), row.key(), row.words(), syncFlush)
                .comparedBy(row.compared());
    }

    Result newResult(Row row, GeneratorProcess generator) {
        return newResult(row, generators.indexOf(generator));
    }

    String newTopic(Row row, GeneratorProcess generator) throws IOException, InterruptedException {
        shapeLinks.accept(row);
        rowsBegun.add(row);
        topics++;
        String topic = "bench-" + topics; // stored with every message, so as long as an application's
        GeneratorProcess creator = row.isGrpc() ? stock() : generator; // the gRPC SDK cannot create a topic
        creator.call(Fields.of("create").with("topic", topic).with("queues", row.queues()));
        if (row == Row.DEDUP_128B) {
            try (Admin admin = new Admin(cluster.nameServers(), Duration.ofSeconds(30))) {
                admin.putTopic(new TopicSpec(
                        topic, QUEUES, QUEUES, TopicSpec.READ_WRITE, false, Map.of("dedup.uniqKey", "2m")));
            }
        }
        return topic;
    }

    private void measure(Row row, String topic, GeneratorProcess generator, Result result) throws Exception {
        switch (row) {
            case ONCE_1K, ONCE_SEND_1K -> {
                OnceMeasurement backlog = prepareOnce(row, topic, generator, result);
                measureMedian(() -> backlog.measure(newResult(row, generator)), result);
            }
            case GRPC_RECEIVE_1K ->
                new ReceiveMeasurement(cluster, this, stock(), generator, effort).run(topic, result);
            case IDLE -> new IdleMeasurement(cluster, this, generator).run(topic, untilReady, result);
            case MANY_TOPICS -> measureManyTopics(topic, generator, result);
            case QUERY_FLOOD ->
                new QueryFloodMeasurement(cluster, this, generator, clients.get(0), effort.window()).run(topic, result);
            case VIRTUAL_SYNC_1K -> new VirtualThreadsMeasurement(this, generator, topic, effort.window()).run(result);
            case MANY_CLIENTS ->
                new ManyClientsMeasurement(triad(), ManyClientsMeasurement.GROUPS)
                        .run(topic, effort.warmUp(), effort.window().multipliedBy(2), result);
            case DEEP_BACKLOG ->
                new DeepBacklogMeasurement(triad(), topic, effort.deepBacklog(), result)
                        .run(new ColdReadMeasurement(triad(), this, generator, clients.get(0), effort.window()));
            case FAILOVER -> new FailoverMeasurement(cluster, generator, effort).run(topic, result);
            default -> measureLoad(row, topic, generator, result);
        }
    }

    private TriadCluster triad() {
        if (cluster instanceof TriadCluster triad) {
            return triad;
        }
        throw new IllegalStateException("only TriadMQ has this row, not " + system);
    }

    private void measureManyTopics(String topic, GeneratorProcess generator, Result result) throws Exception {
        Result eightQueues = new Result(system, cluster.setUp(), "", Row.ASYNC_1K.key(), "", syncFlush);
        measureLoad(Row.ASYNC_1K, topic, generator, eightQueues);
        ManyTopics.create(cluster.nameServers(), topic);
        measureLoad(Row.MANY_TOPICS, topic, generator, result);
        result.comparedWith(eightQueues);
    }

    /** Starts the load of a row and returns when all are warm. */
    void startLoad(Row row, String topic, GeneratorProcess generator, Result result) throws Exception {
        generator.call(row.workload(topic));
        Duration longest = beginWarmUp(row, generator);
        try (CompilerPriority raised = preferCompilers()) {
            result.warmUp(
                    preWarmed.contains(row)
                            ? WarmUp.awaitAgain(allPids(), row.runUp(), longest)
                            : WarmUp.await(allPids(), LEAST_WARM_UP, longest));
        }
        generator.awaitMessages(row.leastBefore(), LEAST_LOAD_PATIENCE, "the load before the window");
    }

    private void measureLoad(Row row, String topic, GeneratorProcess generator, Result result) throws Exception {
        giveDatabase(row, generator);
        disk.sync();
        OptionalLong writtenBefore = disk.bytes();
        long loggedBefore = cluster.commitLogBytes();
        if (generator.variants(row).isEmpty()) {
            startLoad(row, topic, generator, result);
            measureMedian(() -> measureWindow(row, generator), result);
        } else {
            measureVariants(row, topic, generator, result);
        }
        long sent = generator.call("stop").longNumber("messages");
        if (result.figure("messagesPerSecond").orElse(0) == 0) {
            throw new IllegalStateException("no message got through in the window");
        }
        result.commitLog(cluster.commitLogBytes() - loggedBefore, sent, row.bodyBytes());
        disk.sync();
        OptionalLong writtenAfter = disk.bytes();
        if (writtenBefore.isPresent() && writtenAfter.isPresent()) {
            long bytes = writtenAfter.getAsLong() - writtenBefore.getAsLong();
            result.disk(bytes, sent, row.bodyBytes(), cluster.replicas());
        }
    }

    /** Gives each variant a window of the same load, which warms up once and does not pause between them. */
    private void measureVariants(Row row, String topic, GeneratorProcess generator, Result result) throws Exception {
        Map<String, Result> windows = new LinkedHashMap<>();
        for (String variant : generator.variants(row)) {
            generator.useVariant(variant);
            if (windows.isEmpty()) {
                startLoad(row, topic, generator, result);
            } else {
                Thread.sleep(row.runUp().toMillis());
            }
            Result window = newResult(row, generator);
            measureMedian(() -> measureWindow(row, generator), window);
            windows.put(variant, window);
        }
        result.bestOf(windows);
    }

    /** Returns when a window is over. */
    interface WindowEnd {
        void await() throws Exception;
    }

    private void measureMedian(RowTrial window, Result result) throws Exception {
        List<Result> windows = new ArrayList<>();
        for (int i = 0; i < effort.windows(); i++) {
            windows.add(window.turn());
        }
        result.medianOf(windows);
    }

    private Result measureWindow(Row row, GeneratorProcess generator) throws Exception {
        Result result = newResult(row, generator);
        measureWindow(generator, () -> Thread.sleep(row.window(effort).toMillis()), result);
        return result;
    }

    void measureWindow(GeneratorProcess generator, WindowEnd end, Result result) throws Exception {
        Map<String, Long> unitsBefore = cluster.batchCounters();
        long start = System.nanoTime();
        WarmUp.Watch serverCompilers = new WarmUp.Watch(cluster.pids());
        CpuWindow cpu = openWindow();
        ThreadWindow threads = new ThreadWindow(cluster.brokerPids());
        generator.call("begin");
        end.await();
        Fields report = generator.call("end");
        CpuWindow.Use use = cpu.close();
        List<ThreadWindow.Use> perThread = threads.close(report.longNumber("messages"));
        result.cpu(use, report.longNumber("messages"));
        result.cores(
                use.serverSeconds() * 1e9 / report.longNumber("nanos"),
                serverCompilers.outcome().compilerCores());
        result.load(report);
        result.threads(perThread);
        Map<String, Long> units = cluster.batchCounters();
        double seconds = (System.nanoTime() - start) / 1e9;
        units.forEach((unit, count) -> result.carriedBy(unit, (count - unitsBefore.getOrDefault(unit, 0L)) / seconds));
    }

    /** After a failure: the next row must not have this one's load beside it. */
    static void stopLoad(GeneratorProcess generator) throws InterruptedException {
        try {
            generator.call("stop");
        } catch (IOException | RuntimeException e) {
            LOG.warn("the load generator cannot be stopped: {}", e.toString());
        }
    }

    /** Returns the limit of a warm-up. Everything is cold in a session's first load, and a client is cold in its own first load. */
    private Duration beginWarmUp(Row row, GeneratorProcess generator) {
        boolean serversAreCold = loadedBy.isEmpty();
        boolean clientIsCold = loadedBy.add(generator);
        if (row.isGrpc() || (row.needsDatabase() && !row.appliesOnce()) || row == Row.TX_1K) {
            return effort.firstWarmUp(); // no other row runs this code, in the servers or in the generator
        }
        if (preWarmed.contains(row)) {
            return row.fillsDisk() ? effort.warmUp().dividedBy(3) : effort.warmUp();
        }
        if (serversAreCold) {
            return effort.firstWarmUp();
        }
        boolean bringsNewCode =
                clientIsCold || row == Row.KEYED_64_128B || row == Row.KEYED_SYNC_1K || row.appliesOnce();
        return bringsNewCode
                ? Collections.max(List.of(effort.warmUp(), effort.firstWarmUp().dividedBy(2)))
                : effort.warmUp();
    }

    CompilerPriority preferCompilers() throws InterruptedException {
        return CompilerPriority.raise(allPids());
    }

    CpuWindow openWindow() {
        List<Long> own = new ArrayList<>(List.of(ProcessHandle.current().pid()));
        generators.forEach(generator -> own.add(generator.pid()));
        return CpuWindow.open(cluster.pids(), own);
    }

    WarmUp.Watch watchCompilers() {
        return new WarmUp.Watch(allPids());
    }

    static int queues() {
        return QUEUES;
    }

    private List<Long> allPids() {
        List<Long> pids = new ArrayList<>(cluster.pids());
        generators.forEach(generator -> pids.add(generator.pid()));
        return pids;
    }

    @Override
    public void close() throws InterruptedException {
        try (DatabaseServer stopped = database) {
            for (GeneratorProcess generator : generators) {
                generator.close();
            }
        }
    }
}
