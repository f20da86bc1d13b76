package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.StandbyPlacement.FAR;
import static io.triadmq.chaos.upgrade.StandbyPlacement.MAIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.chaos.cluster.network.Link;
import io.triadmq.chaos.cluster.network.LinkState;
import io.triadmq.chaos.cluster.network.Network;
import io.triadmq.chaos.cluster.network.NetworkKind;
import io.triadmq.chaos.cluster.network.RelayNetwork;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A standby takes over after a power cut at the main site, which boots again while the link is still cut. Both sites then acknowledge
 * other messages at the same offsets, and the abandoned site has recorded the later loss. Consumers of this build and of the
 * last release read at the abandoned site first.
 */
@Tag("long")
final class AbandonedSiteIT {
    private static final String TOPIC = "Orders";
    private static final String GROUP = "broker-a";
    private static final List<String> APPLICATIONS = List.of("current-application", "released-application");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** How long a consumer that has got the queue's last message may need for the earlier ones. */
    private static final Duration STRAGGLER_TIMEOUT = Duration.ofSeconds(20);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private StandbyPlacement sites;
    private LocalCluster cluster;
    private List<Application> applications;

    @Test
    @Timeout(1_200)
    void consumersThatReadAtTheAbandonedSite_getEveryMessageOfTheSurvivingSite() throws Exception {
        Optional<String> obstacle = NetworkKind.RELAY.whyNot();
        assumeTrue(obstacle.isEmpty(), obstacle::get);
        Release.LAST.lib(); // A first build should not run beside the servers.
        try (RelayNetwork network = new RelayNetwork(directory.resolve("hosts"));
                LocalCluster started = startWithStandby(network);
                Application current = Application.current(started.nameServerAddresses(), TOPIC, directory);
                Application released = new Application(Release.LAST, started.nameServerAddresses(), TOPIC, directory)) {
            applications = List.of(current, released);
            network.locate(APPLICATIONS.get(0), current.pid());
            network.locate(APPLICATIONS.get(1), released.pid());
            awaitConsumed(send(MAIN, "shared", 10));
            awaitStandby();

            List<String> surviving;
            try (Network.Condition unusedCut = network.impose(linksBetweenTheSites(), LinkState.CUT)) {
                for (NodePlan node : sites.nodesAt(MAIN)) {
                    cluster.kill(node.name());
                }
                triad(FAR, "site", "takeover", FAR, "--yes", "--accept-loss", "--single-voter");
                surviving = send(FAR, "far", 60);

                sites.rebootMain();
                sites.nodesAt(MAIN).forEach(node -> cluster.startNode(node.name()));
                awaitConsumed(send(MAIN, "abandoned", 30));
                assertEquals(Set.of(0L), Set.copyOf(countConsumed(surviving).values()), "the cut has leaked");
            }

            awaitConsumed(surviving.subList(surviving.size() - 1, surviving.size()));
            boolean complete = Waiter.within(STRAGGLER_TIMEOUT).reaches(() -> haveConsumed(surviving));
            String result = "of the surviving site's " + surviving.size() + " messages: " + countConsumed(surviving);
            System.out.println("result: " + result);
            assertTrue(complete, result);
        }
    }

    private LocalCluster startWithStandby(RelayNetwork network) throws Exception {
        sites = new StandbyPlacement(network, directory.resolve("boot-ids"));
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(4)
                .nameServers(2)
                .flush(FlushMode.ASYNC)
                .placement(sites)
                .build());
        try (Admin admin = new Admin(nameServer(MAIN), TIMEOUT)) {
            NodePlan leader = cluster.awaitLeader(GROUP, TIMEOUT);
            Waiter.within(TIMEOUT)
                    .until("the feature level", () -> status(leader).featureLevel() == FeatureLevel.KNOWN);
            cluster.awaitNode(leader.name(), TIMEOUT);
            triad(MAIN, "node", "add", "--learner", GROUP, standby().peer());
            cluster.awaitReady(TIMEOUT);
            admin.putTopic(TopicSpec.of(TOPIC, 1));
            admin.awaitRoute(TOPIC, cluster.groups());
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** The applications run at the main site, and keep their power. The test itself reaches both sites. */
    private Set<Link> linksBetweenTheSites() {
        return Link.between(
                Stream.concat(sites.nodesAt(MAIN).stream().map(NodePlan::name), APPLICATIONS.stream())
                        .toList(),
                sites.nodesAt(FAR).stream().map(NodePlan::name).toList());
    }

    private void awaitStandby() throws Exception {
        long committed = status(cluster.awaitLeader(GROUP, TIMEOUT)).committedIndex();
        Waiter.within(TIMEOUT)
                .until("the standby to catch up", () -> status(standby()).appliedIndex() >= committed);
    }

    private NodeStatus status(NodePlan node) {
        List<NodeStatus> answers = new ArrayList<>();
        Waiter.within(TIMEOUT)
                .until(
                        "the status of " + node.name(),
                        () -> cluster.probe()
                                .status(node.controlAddress())
                                .map(answers::add)
                                .isPresent());
        return answers.get(0);
    }

    /** Returns the acknowledged bodies. The producer knows only this site's NameServer. */
    private List<String> send(String zone, String prefix, int count) {
        List<String> bodies =
                IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toList();
        Waiter.within(TIMEOUT)
                .until(
                        "a leader at " + zone,
                        () -> cluster.probe()
                                .groupsKnownTo(nameServer(zone))
                                .map(groups -> groups.get(GROUP))
                                .map(members -> members.get(0L))
                                .filter(leader -> sites.nodesAt(zone).stream()
                                        .anyMatch(node -> node.address().equals(leader)))
                                .isPresent());
        try (Producer producer = Producer.builder("shop")
                .nameServers(nameServer(zone))
                .sendTimeout(TIMEOUT)
                .build()) {
            bodies.forEach(body -> producer.send(new Message(TOPIC, body.getBytes(UTF_8))));
        }
        return bodies;
    }

    private void awaitConsumed(List<String> bodies) {
        Waiter.within(TIMEOUT)
                .until(
                        () -> bodies + ", of which the consumers have " + countConsumed(bodies) + "; see " + directory,
                        () -> haveConsumed(bodies));
    }

    private boolean haveConsumed(List<String> bodies) {
        return applications.stream().allMatch(application -> application.hasConsumed(bodies));
    }

    private Map<String, Long> countConsumed(List<String> bodies) {
        Map<String, Long> counts = new TreeMap<>();
        applications.forEach(application -> counts.putAll(application.countConsumed(bodies)));
        return counts;
    }

    private void triad(String zone, String... words) {
        InProcessTriad.Result result =
                InProcessTriad.run(Stream.concat(Stream.of(words), Stream.of("--namesrv=" + nameServer(zone)))
                        .toArray(String[]::new));
        System.out.print(result.out());
        assertEquals(0, result.exitCode(), result::toString);
    }

    private NodePlan standby() {
        return nodeAt(FAR, NodePlan.Kind.BROKER);
    }

    private String nameServer(String zone) {
        return nodeAt(zone, NodePlan.Kind.NAME_SERVER).address();
    }

    private NodePlan nodeAt(String zone, NodePlan.Kind kind) {
        return sites.nodesAt(zone).stream()
                .filter(node -> node.kind() == kind)
                .findFirst()
                .orElseThrow();
    }
}
