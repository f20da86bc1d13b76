package io.triadmq.spring.autoconfigure;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.route.DaemonThreads;
import io.triadmq.spring.listener.ListenerContainer;
import io.triadmq.spring.observe.ClusterHealth;
import io.triadmq.spring.transaction.Databases;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Computes the result of the health indicator. Thread-safe.
 *
 * <p>In outbox mode the application works without the brokers. Their outage must then not take the application out of service,
 * neither by the status nor by a slow answer. So the state of the cluster is only a detail, and is probed in the background.
 */
final class ApplicationHealth {
    /** Half of the default timeout of a Kubernetes probe. After this time, the answer uses the previous state of the cluster. */
    private static final long WAIT_MILLIS = 500;

    private final Admin admin;
    private final ListenerContainer listeners;
    private final Databases databases;
    private volatile ClusterHealth last = new ClusterHealth(true, Map.of("error", "the cluster has not answered yet"));

    /** Guarded by this. */
    private CompletableFuture<Void> probe = CompletableFuture.completedFuture(null);

    ApplicationHealth(Admin admin, ListenerContainer listeners, Databases databases) {
        this.admin = admin;
        this.listeners = listeners;
        this.databases = databases;
    }

    ClusterHealth get() {
        ClusterHealth cluster = databases.usesOutbox()
                ? probeInBackground()
                : ClusterHealth.probe(admin).withListeners(listeners.refusals());
        Map<String, Object> details = new TreeMap<>(cluster.details());
        Map<String, Object> outboxes = new TreeMap<>();
        databases.outboxes().forEach((database, status) -> outboxes.put(database, detailsOf(status)));
        if (databases.usesOutbox() || !outboxes.isEmpty()) {
            details.put("outbox", outboxes);
        }
        Map<String, String> withoutProducer = databases.withoutProducer();
        if (!withoutProducer.isEmpty()) {
            details.put("databases", withoutProducer);
        }
        return new ClusterHealth(cluster.up() && !databases.isMisconfigured(), details);
    }

    private ClusterHealth probeInBackground() {
        startProbe()
                .copy()
                .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        return last;
    }

    private synchronized CompletableFuture<Void> startProbe() {
        if (probe.isDone()) {
            probe = CompletableFuture.runAsync(
                    () -> last = new ClusterHealth(
                                    true, ClusterHealth.probe(admin).details())
                            .withListeners(listeners.refusals()),
                    task -> DaemonThreads.named("triad-health").newThread(task).start());
        }
        return probe;
    }

    private static Map<String, Object> detailsOf(OutboxStatus status) {
        Map<String, Object> details = new LinkedHashMap<>();
        if (status.isKnown()) {
            details.put("rows", status.rows());
            details.put("heldRows", status.heldRows());
        } else {
            details.put("countsUnknown", true);
        }
        if (status.isCapped()) {
            details.put("countsCappedAt", OutboxStatus.MAX_COUNT);
        }
        details.put("oldestAgeSeconds", status.oldestAge().toSeconds());
        String error = status.error();
        if (error != null) {
            details.put("error", error);
        }
        return details;
    }
}
