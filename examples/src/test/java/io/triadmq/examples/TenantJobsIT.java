package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.SharedListener;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.testkit.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the recipe for fairness between tenants. Small tenants send after a backlog, into the same queue.
 *
 * <p>Measured on 2 cores, with one broker and one queue, busy tenants sent 1,500 jobs of 10 ms, and then 5 small
 * tenants sent one job each. With order per key and 2 busy tenants (8 keys), the small tenants' jobs were delivered at
 * the positions 25 to 29. Without order per key, and with 25 busy tenants (100 keys), they were delivered at 1,501 to
 * 1,505.
 *
 * <p>The recipe caps each tenant's concurrency. It does not serve tenants in turn, and it does not limit their sends,
 * as quotas do. A tenant gets at most 4 workers even while the others are idle. Each key also waits for 2 commits
 * between its jobs. A tenant's jobs keep their order only within a key. If jobs of one document need order, use a hash
 * of the document's id as {@code number}. A failing job blocks its key, and so a quarter of its tenant's jobs, until it
 * succeeds or becomes a dead letter. The number of workers is that of the threads of all consumers in the consumer
 * group.
 */
@Tag("system")
final class TenantJobsIT {
    private static final int BACKLOG = 1500;
    private static final int SMALL_TENANTS = 5;

    @Test
    void page_showsTheTestedClass() throws Exception {
        String source = Files.readString(Path.of("src/test/java/io/triadmq/examples/TenantJobs.java"));
        assertEquals(
                source.substring(source.indexOf("import ")).strip(),
                JavaBlock.allOf(Path.of("../docs/develop/consuming.md")).stream()
                        .filter(block -> block.className().equals(Optional.of("TenantJobs")))
                        .findFirst()
                        .orElseThrow()
                        .code());
    }

    @Test
    void smallTenants_overtakeTheBacklog_onlyWithOrderPerKey() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of())) {
            sendJobs(cluster, 2);

            IntSummaryStatistics fair =
                    positionsOfSmallTenants(cluster, GroupSpec.of("fair").withOrderPerKey(true));
            IntSummaryStatistics control = positionsOfSmallTenants(cluster, GroupSpec.of("control"));

            assertTrue(fair.getMax() < BACKLOG / 5, fair::toString);
            assertTrue(control.getMin() > BACKLOG * 4 / 5, control::toString);
        }
    }

    @Test
    @Tag("release")
    void withFarMoreBusyKeysThanWorkers_smallTenantsWaitForMostOfTheBacklog() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of())) {
            sendJobs(cluster, 25);

            IntSummaryStatistics crowded =
                    positionsOfSmallTenants(cluster, GroupSpec.of("crowded").withOrderPerKey(true));

            assertTrue(crowded.getMin() > BACKLOG / 2, crowded::toString);
        }
    }

    private static void sendJobs(EmbeddedCluster cluster, int busyTenants) {
        cluster.createTopic("Jobs", 1);
        try (Producer producer = Producer.builder("portal")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            awaitAll(
                    BACKLOG,
                    i -> producer.sendAsync(
                            TenantJobs.job("busy-" + i % busyTenants, i / busyTenants, "busy".getBytes(UTF_8))));
            awaitAll(SMALL_TENANTS, i -> producer.sendAsync(TenantJobs.job("small-" + i, 0, "small".getBytes(UTF_8))));
        }
    }

    private static void awaitAll(int count, IntFunction<CompletableFuture<?>> send) {
        CompletableFuture.allOf(IntStream.range(0, count).mapToObj(send).toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** The positions of the small tenants' jobs in the order of delivery, from 1. */
    private static IntSummaryStatistics positionsOfSmallTenants(EmbeddedCluster cluster, GroupSpec group)
            throws InterruptedException {
        cluster.admin().consumerGroups().put(group);
        AtomicInteger deliveries = new AtomicInteger();
        List<Integer> positions = new CopyOnWriteArrayList<>();
        CountDownLatch missing = new CountDownLatch(SMALL_TENANTS);
        try (SharedConsumer unused = TenantJobs.startWorkers(cluster.nameServers(), group.name(), job -> {
            int position = deliveries.incrementAndGet();
            if (new String(job.body(), UTF_8).equals("small")) {
                positions.add(position);
                missing.countDown();
            }
            Thread.sleep(10); // the job's work
            return SharedListener.Result.SUCCESS;
        })) {
            assertTrue(missing.await(3, TimeUnit.MINUTES), () -> "only " + deliveries + " jobs were delivered");
        }
        System.out.println("positions in " + group.name() + ": " + positions);
        return positions.stream().mapToInt(Integer::intValue).summaryStatistics();
    }
}
