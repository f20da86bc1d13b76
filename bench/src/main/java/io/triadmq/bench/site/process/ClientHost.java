package io.triadmq.bench.site.process;

import io.triadmq.ops.process.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** The process that runs the clients of a range of services. */
public final class ClientHost {
    private static final int PARALLEL_STARTS = 8;

    private final Receipts receipts = new Receipts();
    private final Map<Slot, AutoCloseable> running = new ConcurrentHashMap<>();
    private final List<Integer> services;
    private final List<String> topics;
    private final Applications applications;
    private final ExecutorService starter;

    private record Slot(int service, int client) {}

    private ClientHost(String nameServer, SiteSize size, boolean stock, List<Integer> services) {
        this.services = services;
        this.topics = services.stream()
                .flatMap(service -> SiteSize.topicsOf(service).stream())
                .toList();
        this.applications =
                stock ? new StockApplications(nameServer, size, receipts) : new OwnApplications(nameServer, receipts);
        this.starter = Executors.newFixedThreadPool(PARALLEL_STARTS, applications.threads());
    }

    /** @param args the NameServer, the size, {@code own} or {@code stock}, the first service, and the service after the last */
    public static void main(String[] args) throws IOException {
        List<Integer> services = IntStream.range(Integer.parseInt(args[3]), Integer.parseInt(args[4]))
                .boxed()
                .toList();
        CommandLoop.serve(new ClientHost(args[0], SiteSize.valueOf(args[1]), args[2].equals("stock"), services)::run);
    }

    private String run(String name, int[] numbers) throws Exception {
        switch (name) {
            case "deploy" -> deploy();
            case "await" -> await(numbers[0], numbers[1], Duration.ofSeconds(numbers[2]));
            case "stock-round" ->
                ((StockApplications) applications)
                        .producer("checks", "checks", topics, numbers[0])
                        .close();
            default -> throw new IllegalArgumentException("no command " + name);
        }
        return Integer.toString(running.size());
    }

    /** Starts or replaces the first client of each service, and then the second. */
    private void deploy() throws InterruptedException, ExecutionException {
        List<Future<Slot>> results = new ArrayList<>();
        for (int client = 0; client < SiteSize.CLIENTS_PER_SERVICE; client++) {
            List<Callable<Slot>> starts = new ArrayList<>();
            for (int service : services) {
                Slot slot = new Slot(service, client);
                starts.add(() -> replace(slot));
            }
            results.addAll(starter.invokeAll(starts));
        }
        for (Future<Slot> result : results) {
            result.get();
        }
    }

    private Slot replace(Slot slot) throws Exception {
        AutoCloseable old = running.remove(slot);
        if (old != null) {
            old.close();
        }
        running.put(slot, applications.start(slot.service(), slot.client()));
        return slot;
    }

    private void await(int round, int messagesPerTopic, Duration timeout) throws InterruptedException {
        Await.until(timeout, () -> receipts.count(round) >= topics.size() * messagesPerTopic);
        List<String> missing = receipts.missing(round, topics, messagesPerTopic);
        if (!missing.isEmpty()) {
            throw new IllegalStateException(missing.size() + " messages were not delivered in " + timeout.toSeconds()
                    + " s, such as " + missing.stream().limit(5).toList());
        }
    }
}
