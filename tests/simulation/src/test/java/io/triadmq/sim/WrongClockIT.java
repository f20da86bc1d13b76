package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.SimProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs broker groups with wrong clocks in simulated time, and judges them by the true clock. */
@Tag("system")
final class WrongClockIT extends ClusterFixture {
    private static final Duration EIGHT_HOURS = Duration.ofHours(8);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final MessageQueue QUEUE = new MessageQueue("Orders", "broker-a", 0);

    private List<Node> nodes;
    private SimProcess application;
    private Producer producer;
    private Admin admin;

    /** By body: when each message is due, and when it first arrived. */
    private final Map<String, Long> due = new TreeMap<>();

    private final Map<String, Long> arrived = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({"8, true, false", "-8, false, true", "8760, false, true"})
    void oneWrongClockOfThree_decidesNothing(int hours, boolean leads, boolean restarts) {
        oneWrongClock(hours, leads, restarts);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {8, -8, 8760})
    void oneWrongClockOfThree_inEveryRole_decidesNothing(int hours) {
        for (int i = 0; i < 4; i++) {
            new WrongClockIT().oneWrongClock(hours, i < 2, i % 2 == 0);
        }
    }

    private void oneWrongClock(int hours, boolean leads, boolean restarts) {
        run(List.of(3), Duration.ZERO, () -> {
            Node wrong = nodes.stream()
                    .filter(it -> (it == leader()) == leads)
                    .findFirst()
                    .orElseThrow();
            send("plain", null);
            send("in two hours", Duration.ofHours(2));
            send("before", Duration.ofSeconds(20));
            sim.setClockOffset(wrong.host, Duration.ofHours(hours));
            if (restarts) {
                wrong.crash();
                wrong.start();
            }
            send("at the jump", Duration.ofSeconds(10));
            pass(70);
            assertNotEquals(wrong, leader());
            assertFails("triad status", "the clock of n" + nodes.indexOf(wrong));
            assertFails("triad doctor", "clock-outlier");

            // The wrong node alone has the newest log, so it must win the election.
            Node first = leader();
            Node other = nodes.stream()
                    .filter(it -> it != wrong && it != first)
                    .findFirst()
                    .orElseThrow();
            other.crash();
            send("before the election", Duration.ofSeconds(8));
            first.crash();
            wrong.crash();
            wrong.start();
            other.start();
            pass(6);
            send("after the election", Duration.ofSeconds(5));
            assertStampIsRight(send("stamped", null));
            first.start();
            pass(12);
            assertNotEquals(wrong, leader());
            assertOnTime();
            assertEquals(0, firstOffset());

            sim.setClockOffset(wrong.host, Duration.ZERO);
            pass(5);
            succeed("triad status");
        });
    }

    @Test
    void noMajorityOfClocks_keepsMonotonicTime_untilOneIsConfirmed() {
        run(List.of(3), Duration.ZERO, () -> {
            send("before", Duration.ofSeconds(75));
            sim.setClockOffset(leader().host, EIGHT_HOURS);
            sim.setClockOffset(nodes.get(leader() == nodes.get(0) ? 1 : 0).host, YEAR);
            pass(80);
            assertOnTime();
            assertFails("triad status", "triad node confirm-clock broker-a");

            succeed("triad node confirm-clock broker-a");
            pass(10);
            assertEquals(sim.millis(), leader().process.currentTimeMillis());
            assertFalse(cluster.triad("triad status").output().contains("confirm-clock"));
            assertStampIsRight(send("stamped", null));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {8760, -8})
    void loneNode_ignoresAJump_alsoAfterARestart(int hours) {
        run(List.of(1), Duration.ZERO, () -> {
            send("plain", null);
            send("in two hours", Duration.ofHours(2));
            send("before", Duration.ofSeconds(75));
            sim.setClockOffset(leader().host, Duration.ofHours(hours));
            pass(70);
            restart(Duration.ofHours(hours));
            assertStampIsRight(send("stamped", null));
            assertFails("triad status", "triad node confirm-clock broker-a");
            assertFails("triad node confirm-clock broker-a", "--force");
            assertOnTime();
            assertEquals(0, firstOffset());

            sim.setClockOffset(leader().host, Duration.ZERO);
            pass(3);
            succeed("triad status");
        });
    }

    @ParameterizedTest
    @CsvSource({"1, uptime", "3, uptime", "1, NameServer", "3, NameServer", "1, broker group", "3, late NameServer"})
    void restartWithClocksAhead_firesNothingEarly_whileAnyWitnessIsRight(int size, String witness) {
        run(witness.equals("broker group") ? List.of(size, 1) : List.of(size), Duration.ZERO, () -> {
            Cluster.Machine nameServer = cluster.nameServers.get(0);
            send("in the downtime", Duration.ofSeconds(18));
            send("after it", Duration.ofSeconds(45));
            sendAt("at a time", Duration.ofHours(2));
            pass(1);
            nodes.forEach(Node::crash);
            if (witness.equals("late NameServer")) {
                nameServer.crash();
            } else if (!witness.equals("NameServer")) {
                sim.setClockOffset(nameServer.host, EIGHT_HOURS);
            }
            pass(17);
            if (witness.equals("uptime")) {
                restart(EIGHT_HOURS);
                sim.setClockOffset(nameServer.host, Duration.ZERO);
            } else if (witness.equals("broker group")) {
                // The NameServer runs on the broker's machine.
                sim.reboot(nodes.get(0).host);
                sim.shareMachine(nameServer.host, nodes.get(0).host);
                nameServer.crash();
                nameServer.start();
                pass(1);
                restart(EIGHT_HOURS);
            } else {
                if (!nameServer.runs()) {
                    sim.after(Duration.ofSeconds(5), nameServer::start);
                }
                reboot(EIGHT_HOURS);
            }
            pass(70);
            assertOnTime();
            assertStampIsRight(send("stamped", null));
            assertFails("triad status", "triad node confirm-clock broker-a");
        });
    }

    /** The NameServer is the other witness. A machine without a working hardware clock boots with a time in the past. */
    @ParameterizedTest
    @CsvSource({"-5, 480, false", "-5, 480, true", "0, 480, false", "0, -1, false"})
    void rebootBesideOneWrongWitnessOfTwo_firesTimersOnTime(
            int ownMinutes, int witnessMinutes, boolean lateNameServer) {
        run(List.of(1, 1), Duration.ZERO, () -> {
            Cluster.Machine nameServer = cluster.nameServers.get(0);
            send("in two hours", Duration.ofHours(2));
            send("soon", Duration.ofSeconds(110));
            pass(1);
            nodes.forEach(Node::crash);
            sim.setClockOffset(cluster.groups.get(1).nodes.get(0).host, Duration.ofMinutes(witnessMinutes));
            pass(80);
            nameServer.process.pause(Duration.ofSeconds(lateNameServer ? 6 : 0));
            reboot(Duration.ofMinutes(ownMinutes));
            pass(35);
            assertOnTime();
            assertStampIsRight(send("stamped", null));
        });
    }

    @Test
    void rebootWithoutNameServers_serves_andCountsTheDowntimeOnceOneAnswers() {
        run(List.of(1), Duration.ZERO, () -> {
            send("before", Duration.ofSeconds(50));
            pass(1);
            cluster.nameServers.forEach(Cluster.Machine::crash);
            nodes.forEach(Node::crash);
            pass(20);
            reboot(Duration.ZERO);
            send("meanwhile", Duration.ofSeconds(30));
            nodes.forEach(Node::crash);
            cluster.nameServers.forEach(Cluster.Machine::start);
            reboot(Duration.ZERO);
            pass(35);
            assertOnTime();
            succeed("triad status");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void restoreWithClocksAhead_waitsForANameServer_andFiresNothingEarly(int size) {
        run(List.of(size), Duration.ZERO, () -> {
            send("soon", Duration.ofSeconds(70));
            sendAt("at a time", Duration.ofHours(2));
            Path backup = sim.directory().resolve("backup");
            succeed("triad backup create broker-a --rate 0 --to " + backup);
            nodes.forEach(Node::crash);
            nodes.forEach(node -> assertTrue(assertDoesNotThrow(() -> node.restore(backup, " --replace"))));
            cluster.nameServers.forEach(Cluster.Machine::crash);
            reboot(EIGHT_HOURS);
            pass(20);
            cluster.nameServers.forEach(Cluster.Machine::start);
            pass(60);
            assertOnTime();
            assertStampIsRight(send("stamped", null));
        });
    }

    @Test
    void clockThatIsCorrectedByAReboot_isNoDowntime() {
        run(List.of(1), EIGHT_HOURS.negated(), () -> {
            send("in two hours", Duration.ofHours(2));
            send("soon", Duration.ofSeconds(80));
            pass(1);
            reboot(Duration.ZERO);
            pass(85);
            assertOnTime();
            assertStampIsRight(send("stamped", null));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {8, -8})
    void delayedTransaction_thatIsOpenDuringACorrection_keepsItsDelay(int hours) {
        run(List.of(1), Duration.ofHours(hours), () -> {
            application.run(() -> {
                TransactionProducer transactions = TransactionProducer.builder("transactions")
                        .nameServers(cluster.addresses())
                        .topics(List.of("Orders"))
                        .check((message, id) ->
                                sim.millis() > due.get("delayed") - 20_000 ? Resolution.COMMIT : Resolution.UNKNOWN)
                        .build();
                due.put("delayed", sim.millis() + 40_000);
                transactions.send(
                        message("delayed").withDelay(Duration.ofSeconds(40)), (half, id) -> Resolution.UNKNOWN);
                if (hours < 0) {
                    due.put("at a time", sim.millis() + 40_000);
                    Instant time = Instant.ofEpochMilli(due.get("at a time"));
                    transactions.send(message("at a time").withDeliverAt(time), (half, id) -> Resolution.UNKNOWN);
                }
            });
            sim.setClockOffset(leader().host, Duration.ZERO);
            succeed("triad node confirm-clock broker-a");
            pass(55);
            assertOnTime();
        });
    }

    /** The witnesses' clocks move along, so this is also the case that nothing tells from a downtime. */
    @Test
    void loneNode_afterDowntime_firesItsTimers_andExpiresOnlyOnceConfirmed() {
        run(List.of(1), Duration.ZERO, () -> {
            send("plain", null);
            send("in two hours", Duration.ofHours(2));
            nodes.forEach(Node::stop);
            sim.setClockOffset(cluster.nameServers.get(0).host, EIGHT_HOURS);
            sim.setClockOffset(Cluster.OPERATOR_HOST, EIGHT_HOURS);
            reboot(EIGHT_HOURS);
            assertTrue(arrived.containsKey("in two hours"));
            assertTrue(succeed("triad status").contains("triad node confirm-clock broker-a"));
            assertEquals(0, firstOffset());

            succeed("triad node confirm-clock broker-a");
            restart(EIGHT_HOURS);
            assertEquals(1, firstOffset());
        });
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "3, false"})
    void correctedClocks_makeStampsTimersAndResetsRightAgain(int size, boolean restarts) {
        run(List.of(size), EIGHT_HOURS, () -> {
            send("wrong stamp", null);
            send("delayed", Duration.ofSeconds(90));
            long late = sim.millis() + EIGHT_HOURS.toMillis() + 90_000;
            application.call(
                    () -> producer.send(new Message("Orders", new byte[1]).withDeliverAt(Instant.ofEpochMilli(late))));
            if (restarts) {
                reboot(Duration.ZERO);
            } else {
                nodes.forEach(node -> sim.setClockOffset(node.host, Duration.ZERO));
            }
            pass(66);
            pass(2);
            long between = sim.millis();
            assertStampIsRight(send("right stamp", null));
            assertEquals(1, application.call(() -> admin.messages().firstOffsetAt(QUEUE, between)));
            assertEquals(0, application.call(() -> admin.messages().firstOffsetAt(QUEUE, between - 100_000)));
            pass(32);
            assertOnTime();
            assertEquals(due.keySet(), arrived.keySet(), "a delivery time is not moved");
            succeed("triad status");
        });
    }

    /** The NameServer sleeps too, and is no witness, as with {@code triad dev} on a laptop. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false"})
    void machineThatHasSlept_countsTheSleepAtOnce(int size, boolean restarts) {
        run(List.of(size), Duration.ZERO, () -> {
            List<String> hosts = new ArrayList<>(List.of(cluster.nameServers.get(0).host));
            nodes.forEach(node -> hosts.add(node.host));
            hosts.forEach(host -> sim.shareMachine(host, Cluster.OPERATOR_HOST));
            restart(Duration.ZERO);
            send("due in the sleep", Duration.ofHours(2));
            send("due after the sleep", Duration.ofHours(9));
            pass(1);

            hosts.addAll(List.of(Cluster.OPERATOR_HOST, Cluster.PRODUCER_HOST));
            hosts.forEach(host -> sim.suspend(host, EIGHT_HOURS));
            due.put("due in the sleep", sim.millis());
            send("at the wake", Duration.ofSeconds(12));
            if (restarts) {
                restart(EIGHT_HOURS);
            }
            due.put("at a time", sim.millis() + 2_000);
            application.run(() -> producer.send(
                    message("at a time").withDeliverAt(Instant.ofEpochMilli(application.currentTimeMillis() + 2_000))));
            pass(25);
            assertOnTime();
            assertEquals(Set.of("due in the sleep", "at the wake", "at a time"), arrived.keySet());
            succeed("triad status");
        });
    }

    /** The uptime of a Mac or of a paused virtual machine does not show the sleep. That of a Linux laptop does. */
    @ParameterizedTest
    @CsvSource({"1, false, false", "1, false, true", "3, false, false", "1, true, false"})
    void developmentMode_confirmsAForwardJump(int size, boolean uptimeAdvances, boolean restarts) {
        run(List.of(size), Duration.ZERO, () -> {
            List<String> hosts = new ArrayList<>(List.of(cluster.nameServers.get(0).host));
            nodes.forEach(node -> hosts.add(node.host));
            hosts.forEach(host -> sim.shareMachine(host, Cluster.OPERATOR_HOST));
            cluster.moreSettings.put(DevelopmentMode.KEY, "true");
            restart(Duration.ZERO);
            sendAt("due in the sleep", Duration.ofHours(2));
            sendAt("due after the sleep", Duration.ofHours(9));
            hosts.addAll(List.of(Cluster.OPERATOR_HOST, Cluster.PRODUCER_HOST));
            if (restarts) {
                nodes.forEach(Node::stop);
            }
            for (String host : hosts) {
                if (uptimeAdvances) {
                    sim.suspend(host, EIGHT_HOURS);
                } else {
                    sim.setClockOffset(host, EIGHT_HOURS);
                }
            }
            if (restarts) {
                restart(EIGHT_HOURS);
            }
            sendAt("soon after the wake", EIGHT_HOURS.plusSeconds(2));
            pass(8);

            assertEquals(Set.of("due in the sleep", "soon after the wake"), arrived.keySet());
            assertFalse(succeed("triad status").contains("confirm-clock"));
        });
    }

    /** NTP steps the clock like this after a short pause of a virtual machine. */
    @ParameterizedTest
    @ValueSource(ints = {3, 40})
    void smallStepOfALoneClock_isAdopted_andNeverFailsTheStatus(int seconds) {
        run(List.of(1), Duration.ofSeconds(-seconds), () -> {
            sim.shareMachine(cluster.nameServers.get(0).host, leader().host);
            sim.setClockOffset(cluster.nameServers.get(0).host, Duration.ofSeconds(-seconds));
            send("before", Duration.ofSeconds(30));
            pass(12);

            sim.setClockOffset(cluster.nameServers.get(0).host, Duration.ZERO);
            sim.setClockOffset(leader().host, Duration.ZERO);
            for (int i = 0; i < 7; i++) {
                pass(10);
                succeed("triad status");
            }
            assertOnTime();
            assertStampIsRight(send("stamped", null));
        });
    }

    @Test
    void sleep_confirmsNoLongerJumpThanItself() {
        run(List.of(1), Duration.ZERO, () -> {
            send("in two hours", Duration.ofHours(2));
            sim.suspend(leader().host, Duration.ofSeconds(2));
            sim.setClockOffset(leader().host, EIGHT_HOURS);
            pass(70);
            assertOnTime();
            assertFails("triad status", "triad node confirm-clock broker-a");
        });
    }

    @Test
    void brokerGroupsWithDifferentTimes_areNamed() {
        run(List.of(1, 1), Duration.ZERO, () -> {
            succeed("triad status");
            sim.setClockOffset(leader().host, Duration.ofMinutes(5));
            succeed("triad node confirm-clock broker-a --force");
            assertFails("triad status", "the time of broker-a is 5m ahead of that of broker-b");
            assertFails("triad doctor", "the time of broker-a is 5m ahead of that of broker-b");
        });
    }

    /** @param offset of the clocks of broker-a from the start */
    private void run(List<Integer> sizes, Duration offset, Runnable steps) {
        simulate(new History.Setup(sizes, 1, false), () -> {
            nodes = cluster.groups.get(0).nodes;
            nodes.forEach(node -> sim.setClockOffset(node.host, offset));
            cluster.start();
            pass(6);
            succeed("triad topic create Orders --queues 1 -g broker-a --attributes=+reserve.time=6");
            application = sim.newProcess("application", Cluster.PRODUCER_HOST);
            application.run(() -> {
                admin = new Admin(cluster.addresses(), Duration.ofSeconds(10));
                producer = Producer.builder("producers")
                        .nameServers(cluster.addresses())
                        .build();
                PushConsumer.builder("readers")
                        .nameServers(cluster.addresses())
                        .subscribe("Orders", "*")
                        .startPosition(StartPosition.first())
                        .startConcurrent(all -> {
                            all.forEach(it -> arrived.putIfAbsent(new String(it.body(), UTF_8), sim.millis()));
                            return ConcurrentListener.Result.SUCCESS;
                        });
            });
            steps.run();
        });
    }

    private Node leader() {
        return cluster.groups.get(0).leader().orElseThrow();
    }

    private void pass(int seconds) {
        sim.sleep(Duration.ofSeconds(seconds));
    }

    private void restart(Duration offset) {
        nodes.forEach(Node::stop);
        nodes.forEach(node -> sim.setClockOffset(node.host, offset));
        nodes.forEach(Node::start);
        pass(8);
    }

    private void reboot(Duration offset) {
        nodes.forEach(Node::stop);
        nodes.forEach(node -> sim.reboot(node.host));
        restart(offset);
    }

    private static Message message(String body) {
        return new Message("Orders", body.getBytes(UTF_8));
    }

    private void sendAt(String body, Duration fromNow) {
        due.put(body, sim.millis() + fromNow.toMillis());
        application.call(() -> producer.send(message(body).withDeliverAt(Instant.ofEpochMilli(due.get(body)))));
    }

    /** Returns the queue offset. */
    private long send(String body, @Nullable Duration delay) {
        Message message = message(body);
        due.put(body, sim.millis() + (delay == null ? 0 : delay.toMillis()));
        return application
                .call(() -> producer.send(delay == null ? message : message.withDelay(delay)))
                .queueOffset();
    }

    private long firstOffset() {
        return application.call(() -> admin.messages().firstOffsetAt(QUEUE, 0));
    }

    private void assertStampIsRight(long offset) {
        long stamp = application
                .call(() -> admin.messages().at(QUEUE, offset))
                .orElseThrow()
                .storeTimestamp();
        assertEquals((double) sim.millis(), (double) stamp, 10_000.0);
    }

    private void assertOnTime() {
        long latest = 0;
        for (String body : due.keySet()) {
            long late = arrived.getOrDefault(body, sim.millis()) - due.get(body);
            assertTrue(late >= -1 || !arrived.containsKey(body), body + " came " + -late + " ms early");
            assertTrue(late <= 10_000, body + " is " + late + " ms late");
            latest = Math.max(latest, late);
        }
        System.out.println("the latest message came after " + latest + " ms");
    }

    private void assertFails(String command, String text) {
        Cluster.Result result = cluster.triad(command);
        assertTrue(!result.ok() && result.output().replaceAll("\\s+", " ").contains(text), result.output());
    }
}
