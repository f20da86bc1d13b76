package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.MixedGroup.Version.CURRENT;
import static io.triadmq.chaos.upgrade.MixedGroup.Version.RELEASED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.upgrade.MixedGroup.Version;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.cli.InProcessTriad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades 2+2 voters of the last release, and then lets the sites take over in turn, under load from both versions' clients. Every
 * third takeover follows a {@code kill -9} of the other site, and the others are planned. {@code -Dtriad.takeovers} sets their number.
 *
 * <p>Consumers save their offsets only every few seconds, so a consumer that is moved back gets a message again.
 */
@Tag("long")
final class TakeoversAfterUpgradeIT {
    private static final int TAKEOVERS = Integer.getInteger("triad.takeovers", 3);
    private static final String TOPIC = "Orders";
    private static final List<String> ZONES = List.of("east", "west");
    private static final int NODES = 4;

    /** How many more sends of each producer must be acknowledged and consumed after each step. */
    private static final int SENDS_PER_STEP = 5;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private MixedGroup group;
    private List<Application> applications;

    @Test
    @Timeout(3_600)
    void provenTakeoversAfterAnUpgrade_loseNothing_andMoveNoConsumerBack() throws Exception {
        try (MixedGroup started = new MixedGroup(directory, Release.LAST.classPath(), false, NODES)) {
            group = started;
            startRelease();
            try (Application current = Application.current(group.nameServer(), TOPIC, directory);
                    Application released = new Application(Release.LAST, group.nameServer(), TOPIC, directory)) {
                applications = List.of(current, released);
                applications.forEach(Application::startSending);
                awaitProgress("the start");
                upgrade();
                for (int number = 1; number <= TAKEOVERS; number++) {
                    takeOverAndReturn(number);
                }
                applications.forEach(Application::stopSending);
                group.await(
                        "the producers to stop", () -> applications.stream().allMatch(Application::hasStoppedSending));
                awaitConsumedOnce("the last send");
                System.out.println("result: " + TAKEOVERS + " takeovers; of "
                        + acknowledged().size() + " acknowledged messages, the consumers got "
                        + current.countConsumed(acknowledged()) + " and " + released.countConsumed(acknowledged())
                        + ", and none twice");
            }
        }
    }

    private void startRelease() throws Exception {
        group.startNameServer(RELEASED);
        for (int node = 0; node < NODES; node++) {
            start(node, RELEASED);
        }
        group.awaitLevel(Release.LAST.featureLevel);
        try (Admin admin = group.admin()) {
            group.awaitCatalog(admin);
            admin.putTopic(TopicSpec.of(TOPIC, 2));
            admin.awaitRoute(TOPIC, List.of(group.name()));
        }
    }

    /** The followers go first. */
    private void upgrade() throws Exception {
        int leader = group.leader();
        for (int i = 1; i <= NODES; i++) {
            int node = (leader + i) % NODES;
            group.stop(node);
            start(node, CURRENT);
            group.awaitHealthy();
        }
        group.replaceNameServer(CURRENT);
        group.awaitReachable();
        awaitProgress("the upgrade");
    }

    private void takeOverAndReturn(int number) throws Exception {
        String zone = ZONES.get(number % 2);
        int lostSite = (number + 1) % 2;
        List<Integer> killed = number % 3 == 0 ? List.of(lostSite, lostSite + 2) : List.of();
        for (int node : killed) {
            group.kill(node);
        }
        long began = System.nanoTime();
        String output = triad("site", "takeover", zone, "--yes");
        assertTrue(output.contains("no acknowledged message is lost"), output);
        System.out.println("takeover " + number + (killed.isEmpty() ? ", planned: " : ", after a kill: ")
                + Duration.ofNanos(System.nanoTime() - began).toMillis() + " ms");
        awaitProgress("takeover " + number);

        for (int node : killed) {
            start(node, CURRENT);
        }
        for (int node : killed) {
            group.awaitStatus(node);
        }
        triad("site", "return", ZONES.get(lostSite));
        assertEquals(NODES, group.awaitStatus(group.leader()).voters().size());
        group.awaitHealthy();
        awaitProgress("return " + number);
    }

    private void start(int node, Version version) throws Exception {
        group.start(node, version, "zone=" + ZONES.get(node % 2));
    }

    private void awaitProgress(String step) throws Exception {
        for (Application application : applications) {
            int before = application.acknowledged().size();
            group.await("sends after " + step, () -> application.acknowledged().size() >= before + SENDS_PER_STEP);
        }
        awaitConsumedOnce(step);
    }

    private void awaitConsumedOnce(String step) throws Exception {
        List<String> bodies = acknowledged();
        for (Application application : applications) {
            group.await("all messages up to " + step, () -> application.hasConsumed(bodies));
            assertEquals(List.of(), application.redeliveries(), "redeliveries after " + step);
        }
    }

    private List<String> acknowledged() {
        return applications.stream()
                .flatMap(application -> application.acknowledged().stream())
                .toList();
    }

    private String triad(String... words) {
        InProcessTriad.Result result =
                InProcessTriad.run(Stream.concat(Stream.of(words), Stream.of("--namesrv=" + group.nameServer()))
                        .toArray(String[]::new));
        assertEquals(0, result.exitCode(), result::toString);
        return result.out();
    }
}
