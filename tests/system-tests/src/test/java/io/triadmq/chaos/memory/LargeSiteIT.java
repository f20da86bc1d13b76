package io.triadmq.chaos.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.memory.SiteClients.Kind;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No budget refuses the ordinary work of a large site, on the heap that the Helm chart gives a broker.
 *
 * <p>{@code -Dsite.groups} makes the large site smaller. A busy machine needs a higher {@code -Dsite.electionTimeout}.
 * {@code -Dsite.measure=true} prints the leader's memory after each kind of consumer has started. {@code bench/site} times the sends.
 */
@Tag("long")
final class LargeSiteIT {
    private static final int MEMBERS = 2;

    /** All clients share the cores of one machine with the servers, so they cannot all start at once. */
    private static final int GROUPS_PER_WAVE = 21;

    private static final int BODY_BYTES = 1_000;

    @TempDir
    Path directory;

    /** 2,000 topics of 8 queues, 500 consumer groups and 1,000 consumers. */
    @Test
    void largeSite_isServedWithoutARefusal() throws Exception {
        List<Integer> groups = numbers(Integer.getInteger("site.groups", 500));
        try (SiteCluster cluster = startCluster(SiteCluster.chartHeapMiB());
                SiteClients clients = new SiteClients(cluster, directory)) {
            startSite(cluster, clients, groups);

            long busyBefore = cluster.busyResponses();
            clients.sendToEveryQueue(groups, BODY_BYTES);

            assertServed(cluster, clients);
            assertEquals(busyBefore, cluster.busyResponses(), "responses with SYSTEM_BUSY");
            cluster.printMemory("at the end");
        }
    }

    /** A heap of 144 MiB leaves clients a fifth of what 512 MiB do, so each budget is as full as at the large site. */
    @Test
    void fifthOfTheLargeSite_onAFifthOfTheMemory_isServedThroughRoutineWork() throws Exception {
        serveRoutineWork(100, 144);
    }

    @Test
    void smallSite_isServedThroughRoutineWork() throws Exception {
        serveRoutineWork(Kind.values().length, SiteCluster.chartHeapMiB());
    }

    private void serveRoutineWork(int groupCount, int heapMiB) throws Exception {
        List<Integer> groups = numbers(groupCount);
        try (SiteCluster cluster = startCluster(heapMiB);
                SiteClients clients = new SiteClients(cluster, directory)) {
            startSite(cluster, clients, groups);

            // A rolling deployment doubles the members.
            clients.startMembers(groups, MEMBERS);
            clients.sendToEveryQueue(groups, BODY_BYTES);
            assertServed(cluster, clients);

            // The leader fails, and all clients connect again.
            cluster.nodes.restart(killLeader(cluster));
            cluster.nodes.awaitReady(SiteCluster.TIMEOUT);
            clients.sendToEveryQueue(groups, BODY_BYTES);
            assertServed(cluster, clients);

            // All consumers were down, and read their backlog at once.
            clients.stopMembers(2 * MEMBERS * groups.size());
            for (int round = 0; round < 4; round++) {
                clients.sendToEveryQueue(groups, 3 * BODY_BYTES);
            }
            clients.startMembers(groups, MEMBERS);
            assertServed(cluster, clients);
        }
    }

    private static String killLeader(SiteCluster cluster) throws InterruptedException {
        String leader = cluster.leader().name();
        cluster.nodes.kill(leader);
        return leader;
    }

    /** 450 clients wait in 128 queues each, which is about what the chart's heap holds. */
    @Test
    void idleConsumersAtTheLimitOfLongPolls_holdUpNoSendOnTheirConnections() throws Exception {
        List<RpcClient> clients = new ArrayList<>();
        try (SiteCluster cluster = startCluster(SiteCluster.chartHeapMiB())) {
            cluster.createTopics(List.of("Idle", "Orders"), 128);
            String leader = cluster.leader().address();
            cluster.printMemory("before the polls");
            List<CompletableFuture<Command>> firstPolls = new ArrayList<>();
            for (int client = 0; client < 450; client++) {
                RpcClient rpc = SiteCluster.newConnection();
                clients.add(rpc);
                firstPolls.add(rpc.invoke(leader, poll(0), SiteCluster.TIMEOUT));
                for (int queue = 1; queue < 128; queue++) {
                    var unused = rpc.invoke(leader, poll(queue), SiteCluster.TIMEOUT);
                }
            }

            List<CompletableFuture<Command>> sends = clients.stream()
                    .map(rpc -> rpc.invoke(leader, send(), SiteCluster.TIMEOUT))
                    .toList();
            for (CompletableFuture<Command> send : sends) {
                assertEquals(ResponseCode.SUCCESS, send.get().code(), send.get().remark());
            }

            assertTrue(
                    firstPolls.stream()
                            .noneMatch(poll -> poll.isDone() && poll.join().code() != ResponseCode.SYSTEM_BUSY),
                    "the sends were answered only after polls had ended");
            cluster.printMemory("with the polls, of which " + cluster.refusals() + " were refused");
        } finally {
            clients.forEach(RpcClient::close);
        }
    }

    /** Has the fields of RocketMQ's push consumer. */
    private static Command poll(int queue) {
        return Command.request(RequestCode.PULL_MESSAGE)
                .with("consumerGroup", "department-1-service")
                .with("topic", "Idle")
                .with("bname", SiteCluster.GROUP)
                .with("queueId", queue)
                .with("queueOffset", 0)
                .with("maxMsgNums", 32)
                .with("maxMsgBytes", 262_144)
                .with("sysFlag", 6)
                .with("commitOffset", 0)
                .with("suspendTimeoutMillis", 30_000)
                .with("subscription", "*")
                .with("subVersion", 1_700_000_000_000L)
                .with("expressionType", "TAG");
    }

    private static Command send() {
        return Command.request(RequestCode.SEND_MESSAGE)
                .with("producerGroup", "shop")
                .with("topic", "Orders")
                .with("defaultTopic", "TBW102")
                .with("defaultTopicQueueNums", 1)
                .with("queueId", 0)
                .with("sysFlag", 0)
                .with("bornTimestamp", 1)
                .with("flag", 0)
                .withBody(new byte[BODY_BYTES]);
    }

    private SiteCluster startCluster(int heapMiB) throws Exception {
        return new SiteCluster(directory.resolve("cluster"), heapMiB);
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    /** Afterwards every consumer group has read a message from each of its queues, so all its rows exist. */
    private static void startSite(SiteCluster cluster, SiteClients clients, List<Integer> groups) throws Exception {
        boolean measures = Boolean.getBoolean("site.measure");
        cluster.createTopics(
                groups.stream()
                        .flatMap(group -> SiteClients.topicsOf(group).stream())
                        .toList(),
                SiteClients.QUEUES);
        clients.sendToEveryQueue(groups, BODY_BYTES);
        if (measures) {
            cluster.printMemory("topics");
        }
        for (Kind kind : Kind.values()) {
            List<Integer> ofKind =
                    groups.stream().filter(group -> Kind.of(group) == kind).toList();
            for (int from = 0; from < ofKind.size(); from += GROUPS_PER_WAVE) {
                startWave(cluster, clients, ofKind.subList(from, Math.min(ofKind.size(), from + GROUPS_PER_WAVE)));
            }
            if (measures) {
                cluster.printMemory(ofKind.size() + " more consumer groups of kind " + kind);
            }
        }
    }

    private static void startWave(SiteCluster cluster, SiteClients clients, List<Integer> groups) throws Exception {
        int left = clients.unconsumed.size() - groups.size() * SiteClients.TOPICS_PER_GROUP * SiteClients.QUEUES;
        clients.startMembers(groups, MEMBERS);
        cluster.until(() -> "the consumer groups " + groups, () -> clients.unconsumed.size() <= left);
    }

    private static void awaitConsumed(SiteCluster cluster, SiteClients clients) throws Exception {
        cluster.until(
                () -> clients.unconsumed.size() + " messages are not consumed; " + clients.failures.peek(),
                clients.unconsumed::isEmpty);
    }

    private static void assertServed(SiteCluster cluster, SiteClients clients) throws Exception {
        assertEquals(List.of(), clients.failures.stream().limit(5).toList());
        awaitConsumed(cluster, clients);
        assertEquals(Map.of(), cluster.refusals());
        cluster.awaitStatusPasses();
    }
}
