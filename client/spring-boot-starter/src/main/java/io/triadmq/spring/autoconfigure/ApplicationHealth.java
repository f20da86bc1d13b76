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
 * <p>The component is {@code UP} while every broker group has a leader that accepts sends, and no listener is
 * misconfigured. New pods behind a startup probe therefore wait while a broker group is down.
 *
 * <p>In outbox mode the application works without the brokers. Their outage must then not take the application out of
 * service, neither by the status nor by a slow answer. So the state of the cluster is only a detail, and is probed in
 * the background. The detail shows the previous state if the brokers take more than 500 ms to answer.
 *
 * <p>The component is {@code DOWN} while no database's producer has ever started, and each database except the replicas
 * lacks a table or a right. In the default mode, it turns {@code DOWN} only once a transaction has needed the tables.
 * One broken tenant among several, an unreachable database and an outbox that is bound to another cluster show only in
 * the details.
 *
 * <p>The detail {@code listeners} has the brokers' refusals of each consumer group. A listener that has been refused
 * ever since its start, for a wrong password, a missing right or a missing consumer group, makes the component {@code
 * DOWN} until the repair, which needs no restart. The same refusal after an admission leaves it {@code UP}, because all
 * instances would fail together. So does a paused consumer group or a differing subscription.
 *
 * <p>The detail {@code databases} says why a database has no running producer. The detail {@code outbox} has
 * {@code rows}, {@code heldRows}, {@code oldestAgeSeconds} and {@code error} of each outbox table,
 * {@code countsCappedAt} if the counts stopped at that number, and {@code countsUnknown} if they cannot be read.
 *
 * <p>The gauges {@code triadmq.outbox.*} have the sums and the greatest age of all databases. An unknown count is NaN.
 * In outbox mode, a database whose producer cannot start reports the time that it has waited as its age, so the alert
 * fires. So does a {@code TenantDataSources} bean that throws. A replica counts only if its primary is not among the
 * running databases. In the default mode, the gauges and {@code outbox} exist only if a database has a readable outbox
 * table.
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
