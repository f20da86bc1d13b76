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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the recipe for fairness between tenants. Small tenants send after a backlog, into the same queue. */
@Tag("system")
final class TenantJobsIT {
    private static final int BACKLOG = 1500;
    private static final int SMALL_TENANTS = 5;

    @Test
    void page_showsTheTestedClass() throws Exception {
        String source = Files.readString(Path.of("src/test/java/io/triadmq/examples/TenantJobs.java"));
        assertEquals(
                source.substring(source.indexOf("import ")).strip(),
                JavaBlock.allOf(Path.of("../docs/develop/tenant-fairness.md"))
                        .get(0)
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
