package io.triadmq.ops.console.sso;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to the provider, and limits their time, size and number. Nimbus's own client limits only the time of
 * each read. It follows no redirect. Thread-safe.
 */
final class ProviderHttp {
    /** For the whole call, from the name lookup to the last byte. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A burst of sign-ins queues for a healthy provider, while a frozen provider holds further threads only briefly. */
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_BODY_BYTES = 1 << 20;

    private final Supplier<SSLContext> tls;
    private final Semaphore calls;
    private @Nullable HttpClient client;

    ProviderHttp(Supplier<SSLContext> tls, int maxCalls) {
        this.tls = tls;
        this.calls = new Semaphore(maxCalls, /* fair= */ true);
    }

    String get(URI url) throws IOException, InterruptedException {
        return bodyOf(url, send(HttpRequest.newBuilder(url)));
    }

    String get(URI url, AccessToken token) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url);
        try {
            request.header("Authorization", "Bearer " + token.getValue());
        } catch (IllegalArgumentException quotesTheToken) {
            throw new IOException("the access token is not valid in an HTTP header");
        }
        return bodyOf(url, send(request));
    }

    private static String bodyOf(URI url, HTTPResponse response) throws IOException {
        if (!response.indicatesSuccess()) {
            throw new IOException(url + " answered with HTTP status " + response.getStatusCode());
        }
        return response.getBody();
    }

    HTTPResponse post(HTTPRequest form) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(form.getURI()).POST(HttpRequest.BodyPublishers.ofString(form.getBody()));
        form.getHeaderMap().forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        return send(request);
    }

    private HTTPResponse send(HttpRequest.Builder builder) throws IOException, InterruptedException {
        HttpRequest request =
                builder.setHeader("Accept", "application/json, */*").build();
        if (!calls.tryAcquire(QUEUE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException(
                    "too many sign-ins are waiting for " + request.uri().getHost());
        }
        try {
            return exchange(request);
        } finally {
            calls.release();
        }
    }

    private HTTPResponse exchange(HttpRequest request) throws IOException, InterruptedException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> call = client().sendAsync(
                        request,
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(bytes -> {
                            if (body.size() <= MAX_BODY_BYTES) {
                                body.writeBytes(bytes);
                            }
                        })));
        try {
            HttpResponse<Void> answer = call.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (body.size() > MAX_BODY_BYTES) {
                throw new IOException(request.uri() + " answered with more than " + MAX_BODY_BYTES + " bytes");
            }
            HTTPResponse response = new HTTPResponse(answer.statusCode());
            answer.headers().firstValue("Content-Type").ifPresent(type -> response.setHeader("Content-Type", type));
            response.setBody(body.toString(StandardCharsets.UTF_8));
            return response;
        } catch (TimeoutException e) {
            throw new IOException(request.uri() + " did not answer within " + TIMEOUT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            String cause = e.getCause() instanceof ConnectException ? "cannot connect" : e.getMessage();
            throw new IOException(request.uri() + ": " + cause, e);
        } finally {
            call.cancel(true); // closes the connection of an unfinished call
        }
    }

    /** A changed CA file needs a new client. */
    private synchronized HttpClient client() {
        SSLContext context = tls.get();
        if (client == null || !client.sslContext().equals(context)) {
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .sslContext(context)
                    .build();
        }
        return client;
    }
}
