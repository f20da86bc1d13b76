package io.triadmq.ops.console;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import io.triadmq.ops.console.web.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the HTTP requests in progress. Further requests wait in arrival order, and get status 503 after a timeout. Thread-safe. */
final class RequestCap extends Filter {
    private final Semaphore permits;
    private final Duration timeout;

    RequestCap(int maxRequests, Duration timeout) {
        this.permits = new Semaphore(maxRequests, /* fair= */ true);
        this.timeout = timeout;
    }

    @Override
    public String description() {
        return "limits the requests in progress";
    }

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        if (!acquire()) {
            refuse(exchange);
            return;
        }
        try {
            chain.doFilter(exchange);
        } finally {
            permits.release();
        }
    }

    private boolean acquire() {
        try {
            return permits.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static void refuse(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] text = "The console is busy, and has not executed this request. Try again.\n"
                    .getBytes(StandardCharsets.UTF_8);
            boolean hasBody = !exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(Reply.UNAVAILABLE, hasBody ? text.length : -1);
            if (hasBody) {
                exchange.getResponseBody().write(text);
            }
        }
    }
}
