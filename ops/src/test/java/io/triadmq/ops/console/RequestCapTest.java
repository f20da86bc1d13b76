package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RequestCapTest {
    private static final int CAP = 2;

    private final HttpClient http = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** Each page waits for a permit, as for a frozen node. */
    private final Semaphore answers = new Semaphore(0);

    private HttpServer server;

    private void start(Duration timeout) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
                    try (exchange) {
                        answers.acquireUninterruptibly();
                        exchange.sendResponseHeaders(200, -1);
                    }
                })
                .getFilters()
                .add(new RequestCap(CAP, timeout));
        server.start();
    }

    @AfterEach
    void stop() {
        answers.release(100);
        http.shutdownNow();
        server.stop(0);
        threads.shutdownNow();
    }

    private CompletableFuture<HttpResponse<String>> get() {
        URI page = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        return http.sendAsync(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
    }

    private List<CompletableFuture<HttpResponse<String>>> fillTheCap(int requests) {
        var sent = Stream.generate(this::get).limit(requests).toList();
        Waiter.within(Duration.ofSeconds(30)).until(() -> answers.getQueueLength() == CAP);
        return sent;
    }

    @Test
    void requestsBeyondTheCap_waitForTheirTurn() throws IOException {
        start(Duration.ofMinutes(1));
        var requests = fillTheCap(10);

        answers.release(10);

        requests.forEach(request -> assertEquals(200, request.join().statusCode()));
    }

    @Test
    void requestWithoutATurnInTime_isRefusedAndNotExecuted() throws IOException {
        start(Duration.ofMillis(1));
        var requests = fillTheCap(CAP);

        HttpResponse<String> refused = get().join();

        assertEquals(503, refused.statusCode());
        assertTrue(refused.body().startsWith("The console is busy"), refused.body());
        assertEquals(CAP, answers.getQueueLength());
        answers.release(CAP);
        requests.forEach(request -> assertEquals(200, request.join().statusCode()));
    }
}
