package io.triadmq.ops.rollout;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls Kubernetes' API server from inside a pod, with the pod's service account and in its namespace. */
public final class KubernetesApi {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonMapper JSON = JsonMappers.plain();

    private final HttpClient http;
    private final String setsUrl;
    private final String podsUrl;

    private KubernetesApi(String server, String namespace, SSLContext tls) {
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .build();
        this.setsUrl = server + "/apis/apps/v1/namespaces/" + namespace + "/statefulsets";
        this.podsUrl = server + "/api/v1/namespaces/" + namespace + "/pods";
    }

    /** @throws IOException outside a pod that has a service account */
    public static KubernetesApi inPod(Map<String, String> environment) throws IOException {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null || !Files.exists(ACCOUNT.resolve("token"))) {
            throw new IOException(
                    "this command runs only in a Kubernetes pod with a service account; helm upgrade starts it");
        }
        String server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        return new KubernetesApi(
                server, Files.readString(ACCOUNT.resolve("namespace")).strip(), trusting(ACCOUNT.resolve("ca.crt")));
    }

    /** Empty when there is no such StatefulSet. */
    Optional<PodSet> read(String name) throws IOException, InterruptedException {
        JsonNode set = call("GET", setsUrl + "/" + name, "");
        if (set.isMissingNode()) {
            return Optional.empty();
        }
        JsonNode labels = set.at("/spec/selector/matchLabels");
        String selector = labels.properties().stream()
                .map(label -> label.getKey() + "=" + label.getValue().asString(""))
                .collect(Collectors.joining(","));
        String url = podsUrl + "?labelSelector=" + URLEncoder.encode(selector, StandardCharsets.UTF_8);
        List<Pod> pods = new ArrayList<>();
        for (JsonNode pod : call("GET", url, "").path("items")) {
            if (pod.at("/metadata/ownerReferences").findValues("uid").contains(set.at("/metadata/uid"))) {
                pods.add(Pod.of(pod, set, Instant.now()));
            }
        }
        return Optional.of(new PodSet(
                labels.has("triadmq/broker-group"),
                set.at("/spec/replicas").asInt(0),
                set.at("/status/observedGeneration").equals(set.at("/metadata/generation")),
                pods));
    }

    /** Afterwards Kubernetes applies a new template only to pods that are deleted. */
    void disableRollingUpdate(String name) throws IOException, InterruptedException {
        call(
                "PATCH",
                setsUrl + "/" + name + "?fieldManager=triadmq-rollout",
                "{\"spec\":{\"updateStrategy\":{\"type\":\"OnDelete\",\"rollingUpdate\":null}}}");
    }

    /** Never deletes a later pod of the same name. */
    void delete(Pod pod) throws IOException, InterruptedException {
        call("DELETE", podsUrl + "/" + pod.name(), "{\"preconditions\":{\"uid\":\"" + pod.uid() + "\"}}");
    }

    /** Returns a missing node for an object that does not exist. */
    private JsonNode call(String method, String url, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(TIMEOUT)
                // The kubelet renews the token.
                .header(
                        "Authorization",
                        "Bearer " + Files.readString(ACCOUNT.resolve("token")).strip())
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response;
        try {
            response = http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IOException("Kubernetes does not answer " + method + " " + url + ": " + e, e);
        }
        if (response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND) {
            return JSON.missingNode();
        }
        if (response.statusCode() / 100 != 2) {
            throw new IOException("Kubernetes refuses " + method + " " + url + ": "
                    + response.body().strip());
        }
        try {
            return JSON.readTree(response.body());
        } catch (JacksonException e) {
            throw new IOException(
                    "Kubernetes answers " + method + " " + url + " with invalid JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static SSLContext trusting(Path caFile) throws IOException {
        try (InputStream in = Files.newInputStream(caFile)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry("ca-" + trusted.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + caFile + ": " + e.getMessage(), e);
        }
    }
}
