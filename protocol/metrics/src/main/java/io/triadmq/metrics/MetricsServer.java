package io.triadmq.metrics;

import io.prometheus.metrics.exporter.common.PrometheusScrapeHandler;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /metrics}, {@code /healthz} and {@code /readyz} over HTTP, on threads of its own. Numbers are read when
 * somebody asks for them, by one scrape at a time, so that they cost nothing otherwise. Thread-safe.
 *
 * <p>The server answers in OpenMetrics text if the scraper accepts it, and otherwise in Prometheus's text format, never
 * in protobuf. Each metric has a {@code HELP} line. An unknown path answers 404.
 */
public final class MetricsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);

    private static final String PATHS = "the paths are /metrics, /healthz and /readyz";

    /** Twice the port's connections, so only requests whose connection has ended are dropped. */
    private static final int MAX_WAITING = 128;

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final PrometheusScrapeHandler scraper = new PrometheusScrapeHandler(registry);
    private final ExecutorService scrapes = pool("metrics-scrape", 1);
    private final ExecutorService probes = pool("metrics-probe", 4);
    private final Supplier<Readiness> readiness;
    private final Supplier<Readiness> startup;
    private final HttpPort port;

    private MetricsServer(
            MetricsConfig config, Consumer<Readings> source, Supplier<Readiness> readiness, Supplier<Readiness> startup)
            throws IOException {
        this.readiness = readiness;
        this.startup = startup;
        registry.register(new Source(source));
        this.port = new HttpPort(new InetSocketAddress(config.host(), config.port()), this::handle);
    }

    /**
     * Starts serving. A port that cannot be opened is logged and nothing more: a server must not stay down because
     * nobody could watch it, and Prometheus itself reports a target that does not answer.
     *
     * @param source fills in the readings, on a thread of this server
     * @param readiness answers {@code /readyz}, on a thread of this server; may block for about a second
     * @return null when metrics are off or the port cannot be opened
     */
    public static @Nullable MetricsServer start(
            MetricsConfig config, Consumer<Readings> source, Supplier<Readiness> readiness) {
        return start(config, source, readiness, () -> Readiness.yes("running"));
    }

    /**
     * Starts serving for a process that opens the port before its own start is complete.
     *
     * @param startup answers {@code /healthz?started}. An older release ignores the query and answers 200, so a probe of that
     *     address works with its image too.
     */
    public static @Nullable MetricsServer start(
            MetricsConfig config,
            Consumer<Readings> source,
            Supplier<Readiness> readiness,
            Supplier<Readiness> startup) {
        if (!config.enabled()) {
            return null;
        }
        try {
            MetricsServer server = new MetricsServer(config, source, readiness, startup);
            LOG.info("event=metrics url=http://{}:{}/metrics", config.host(), server.port());
            return server;
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "no metrics: cannot listen on {}:{} ({}); set another {}",
                    config.host(),
                    config.port(),
                    e.toString(),
                    MetricsConfig.PORT_KEY);
            return null;
        }
    }

    /** Starts serving for a process that is ready whenever it runs. */
    public static @Nullable MetricsServer start(MetricsConfig config, Consumer<Readings> source) {
        return start(config, source, () -> Readiness.yes("running"));
    }

    private static ExecutorService pool(String name, int threads) {
        ThreadFactory daemons = task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
        return new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                daemons,
                new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    private void handle(Exchange exchange) {
        if (!exchange.isWellFormed()) {
            exchange.reply(HttpURLConnection.HTTP_BAD_REQUEST, "expected a request such as GET /metrics HTTP/1.1");
            return;
        }
        String path = exchange.getRequestPath();
        switch (path.startsWith("/metrics") ? "/metrics" : path) {
            case "/metrics" -> scrapes.execute(() -> scrape(exchange));
            case "/healthz", "/healthz/", "/-/healthy" -> checkHealth(exchange);
            case "/readyz", "/readyz/" -> probes.execute(() -> probe(exchange, readiness));
            case "/" -> exchange.reply(HttpURLConnection.HTTP_OK, "TriadMQ: " + PATHS);
            // A misspelt probe must fail, and not report a healthy node for ever.
            default -> exchange.reply(HttpURLConnection.HTTP_NOT_FOUND, "not found: " + PATHS);
        }
    }

    /** Liveness ignores the other nodes: restarting this process would not bring a majority back. */
    private void checkHealth(Exchange exchange) {
        if (exchange.getQueryString().equals("started")) {
            probes.execute(() -> probe(exchange, startup));
        } else {
            exchange.reply(HttpURLConnection.HTTP_OK, "alive");
        }
    }

    private void scrape(Exchange exchange) {
        try {
            if (exchange.isWanted()) {
                scraper.handleRequest(exchange);
                exchange.send();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("a scrape failed", e);
            exchange.reply(HttpURLConnection.HTTP_INTERNAL_ERROR, "the scrape failed; see the log");
        }
    }

    private static void probe(Exchange exchange, Supplier<Readiness> check) {
        if (!exchange.isWanted()) {
            return;
        }
        Readiness now;
        try {
            now = check.get();
        } catch (RuntimeException e) {
            LOG.warn("the readiness check failed", e);
            now = Readiness.no("the check failed; see the log");
        }
        if (now.ready()) {
            exchange.reply(HttpURLConnection.HTTP_OK, "ready: " + now.detail());
        } else {
            exchange.reply(HttpURLConnection.HTTP_UNAVAILABLE, "not ready: " + now.detail());
        }
    }

    /** The port it listens on. */
    public int port() {
        return port.port();
    }

    @Override
    public void close() {
        port.close();
        scrapes.shutdownNow();
        probes.shutdownNow();
    }

    private record Source(Consumer<Readings> source) implements MultiCollector {
        @Override
        public MetricSnapshots collect() {
            Readings readings = new Readings();
            ProcessReadings.read(readings);
            source.accept(readings);
            return readings.snapshots();
        }
    }
}
