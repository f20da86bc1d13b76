package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.kernel.Network;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Healthy and failed rollouts in which the new tag or topic is sent. They take minutes of virtual time. */
@Tag("release")
final class RolloutOutcomesIT extends ClusterFixture {
    private static final String ORDERS = "Orders";
    private static final String REFUNDS = "Refunds";
    private static final String PAID = "paid";
    private static final String REFUNDED = "refunded";
    private static final int QUEUES = 2;
    private static final Map<String, String> NARROW = Map.of(ORDERS, PAID);
    private static final Map<String, String> WIDE = Map.of(ORDERS, PAID + " || " + REFUNDED);
    private static final Map<String, String> TWO_TOPICS = Map.of(ORDERS, PAID, REFUNDS, "*");
    private static final String STALLED = "only the version with the wider subscription may take it";
    private static final String UNREACHED = "does not reach this broker group";

    /** Its client ids sort first, so the other member gets the queues of broker-b. */
    private static final String FIREWALLED_HOST = "127.1.7.10";

    private record Sent(int number, MessageQueue queue, String tag) {}

    private final List<Sent> sent = new ArrayList<>();

    /** In the order of their first successful calls. */
    private final Set<Sent> handled = new LinkedHashSet<>();

    private final List<Sent> atNarrowMembers = new ArrayList<>();
    private Application application;
    private SimProcess shop;
    private Producer producer;

    @ParameterizedTest
    @CsvSource({"ORDERLY,Orders", "CONCURRENT,Orders", "SHARED,Orders", "ORDERLY,Refunds"})
    void newMessagesInOnlyOneBrokerGroup_arrive_alsoAfterItsFailover(Style style, String topic) {
        run(style, List.of(1, 3), () -> {
            narrow(3, Duration.ZERO);
            wide(topic.equals(ORDERS) ? WIDE : TWO_TOPICS, number -> true);
            for (int round = 0; round < 2; round++) {
                send("broker-b", topic, REFUNDED);
                send("broker-b", ORDERS, PAID);
                send("broker-a", ORDERS, PAID);
                assertHandledWithin(15, message -> true);
                if (round == 0) {
                    cluster.groups.get(1).leader().orElseThrow().crash();
                    sim.sleep(Duration.ofSeconds(10));
                }
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"ORDERLY,60", "CONCURRENT,60", "SHARED,60", "ORDERLY,150"})
    void longCalls_skipNothing(Style style, int seconds) {
        run(style, List.of(1), () -> {
            Duration call = Duration.ofSeconds(seconds);
            narrow(1, call);
            send("broker-a", ORDERS, PAID);
            wide(WIDE, number -> {
                sim.sleep(call);
                return true;
            });
            send("broker-a", ORDERS, REFUNDED, PAID);

            assertHandledWithin(4 * seconds, message -> true);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "CONCURRENT", "SHARED"})
    void moreMembersThanQueues_skipNothing_andTheStatusPasses(Style style) {
        run(style, List.of(1), () -> {
            narrow(4, Duration.ZERO);
            wide(WIDE, number -> true);
            send("broker-a", ORDERS, PAID, REFUNDED, PAID, "other");
            assertHandledWithin(10, message -> !message.tag().equals("other"));

            sim.sleep(Duration.ofSeconds(110));

            assertStatusPasses();
            send("broker-a", ORDERS, REFUNDED, PAID);
            assertHandledWithin(3, message -> !message.tag().equals("other"));
        });
    }

    /** The retries become due while the wider member restarts, and the narrower members have all queues. */
    @ParameterizedTest
    @CsvSource({"CONCURRENT,Orders", "CONCURRENT,Refunds", "SHARED,Orders"})
    void retryOfANewMessage_goesToTheWiderVersion(Style style, String topic) {
        run(style, List.of(1), () -> {
            Map<String, String> tags = topic.equals(ORDERS) ? WIDE : TWO_TOPICS;
            narrow(2, Duration.ZERO);
            Set<Integer> failed = new HashSet<>();
            Member first = wide(tags, number -> {
                failed.add(number);
                return false;
            });
            send("broker-a", topic, REFUNDED);
            assertTrue(Run.await(sim, Duration.ofSeconds(10), () -> failed.size() == QUEUES));
            first.close();
            sim.sleep(Duration.ofSeconds(13));

            wide(tags, number -> true);

            assertHandledWithin(15, message -> true);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "CONCURRENT", "SHARED"})
    void removedTag_arrivesWhileAnOldMemberRuns_andThenCostsOneGrace(Style style) {
        run(style, List.of(1), () -> {
            Member old = wide(WIDE, number -> true);
            narrow(2, Duration.ZERO);
            send("broker-a", ORDERS, PAID, REFUNDED, PAID);
            assertHandledWithin(10, message -> true);

            old.close();
            send("broker-a", ORDERS, PAID);
            assertHandledWithin(5, message -> true);
            send("broker-a", ORDERS, REFUNDED, PAID);
            assertHandledWithin(20, RolloutOutcomesIT::isPaid);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "CONCURRENT", "SHARED"})
    void crashLoop_costsOneGrace_andTheNewTagIsCounted(Style style) {
        run(style, List.of(1), () -> {
            narrow(2, Duration.ZERO);
            for (int life = 0; life < 5; life++) {
                wide(WIDE, this::hang).process().crash();
                send("broker-a", ORDERS, REFUNDED, PAID);
                sim.sleep(Duration.ofSeconds(6));
                // By then the grace is over, and so are the leases that the member took during the grace.
                if (life >= 3) {
                    assertHandledWithin(0, RolloutOutcomesIT::isPaid);
                }
            }
            Cluster.Result status = cluster.triad("triad status");
            assertTrue(status.output().contains("has skipped"), status.output());
            assertFalse(status.ok(), status.output());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesPassedOverAfterTwoShortStays_failTheStatusAlsoAfterAFailover(boolean sentBeforeFailover) {
        run(Style.CONCURRENT, List.of(3), () -> {
            narrow(1, Duration.ZERO);
            for (int stay = 0; stay < 2; stay++) {
                wide(WIDE, number -> true).close();
                sim.sleep(Duration.ofSeconds(10));
            }
            send("broker-a", ORDERS, sentBeforeFailover ? REFUNDED : PAID, PAID);
            assertHandledWithin(20, RolloutOutcomesIT::isPaid);

            Cluster.Node leader = cluster.groups.get(0).leader().orElseThrow();
            leader.crash();
            sim.sleep(Duration.ofSeconds(5));
            leader.start();
            send("broker-a", ORDERS, sentBeforeFailover ? PAID : REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(20));

            Cluster.Result status = cluster.triad("triad status");
            assertFalse(status.ok(), status.output());
            assertTrue(cluster.triad("triad group dismiss billing --topic " + ORDERS)
                    .ok());
            sim.sleep(Duration.ofSeconds(5));
            assertStatusPasses();
        });
    }

    @Test
    void versionThatReturnsAfterARollback_getsAGraceAtItsFirstDisconnection() {
        run(Style.ORDERLY, List.of(1), () -> {
            narrow(1, Duration.ZERO);
            Member rolledBack = wide(WIDE, number -> true);
            sim.sleep(Duration.ofSeconds(20));
            rolledBack.close();
            sim.sleep(Duration.ofSeconds(30));

            wide(WIDE, number -> true).process().crash();
            send("broker-a", ORDERS, REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(8));
            wide(WIDE, number -> true);

            assertHandledWithin(15, message -> true);
        });
    }

    @Test
    void restartedBrokerGroup_awaitsAMissingVersionForAMinuteAndAGrace() {
        run(Style.CONCURRENT, List.of(1), () -> {
            narrow(1, Duration.ZERO);
            Member gone = wide(WIDE, number -> true);
            sim.sleep(Duration.ofSeconds(5));
            cluster.nodes().get(0).crash();
            gone.process().crash();
            cluster.nodes().get(0).start();
            sim.sleep(Duration.ofSeconds(10));
            send("broker-a", ORDERS, REFUNDED, PAID);

            sim.sleep(Duration.ofSeconds(55));
            assertEquals(Set.of(), handled);
            Cluster.Result status = cluster.triad("triad status");
            assertTrue(!status.ok() && status.output().contains("rollout-stalled"), status.output());

            assertHandledWithin(30, RolloutOutcomesIT::isPaid);
            sim.sleep(Duration.ofSeconds(10));
            assertFalse(cluster.triad("triad status").output().contains("rollout-stalled"));
        });
    }

    @Test
    void departureInTheLog_outlastsALeaderThatNeverKnewAllMembers() {
        run(Style.CONCURRENT, List.of(3), () -> {
            narrow(1, Duration.ZERO);
            Member removed = wide(WIDE, number -> true);
            sim.sleep(Duration.ofSeconds(5));
            removed.close();
            sim.sleep(Duration.ofSeconds(3));
            cluster.nodes().forEach(Node::crash);
            List<Node> majority = cluster.nodes().subList(0, 2);
            majority.forEach(Node::start);
            assertTrue(Run.await(
                    sim,
                    Duration.ofSeconds(30),
                    () -> cluster.groups.get(0).leader().isPresent()));
            sim.sleep(Duration.ofMillis(300));
            majority.forEach(Node::crash);
            cluster.nodes().forEach(Node::start);
            sim.sleep(Duration.ofSeconds(10));

            send("broker-a", ORDERS, REFUNDED, PAID);

            assertHandledWithin(30, RolloutOutcomesIT::isPaid);
        });
    }

    @Test
    void fewRetries_areNotUsedUpByAMemberThatHasDisplacedTheOthers() {
        run(Style.CONCURRENT, List.of(1), () -> {
            Member sick = failBesideOneHealthyMember();
            sim.sleep(Duration.ofMinutes(2));
            assertStatusNames(sick);

            sick.process().crash();
            wide(WIDE, number -> true);

            assertHandledWithin(150, message -> true);
        });
    }

    @Test
    void fewRetries_ofAnOrderlyMember_failTheStatusAtTheFirstDeadLetter_andItsStopEndsTheDisplacement() {
        run(Style.ORDERLY, List.of(1), () -> {
            Member sick = failBesideOneHealthyMember();
            sim.sleep(Duration.ofSeconds(10));

            assertStatusNames(sick);
            sick.close();
            int before = atNarrowMembers.size();
            send("broker-a", ORDERS, PAID);
            assertTrue(Run.await(sim, Duration.ofSeconds(5), () -> atNarrowMembers.size() > before));
        });
    }

    @Test
    void fewRetries_underPop_failTheStatusAtTheFirstDeadLetterWithTheNewTag() {
        run(Style.SHARED, List.of(1), () -> {
            Member sick = failBesideOneHealthyMember();
            sim.sleep(Duration.ofSeconds(45));

            assertStatusNames(sick);
        });
    }

    /** Allows 1 retry, and sends the new tag and then 20 old messages to each queue. Returns the failing member. */
    private Member failBesideOneHealthyMember() {
        assertTrue(cluster.triad("triad group create billing --retries 1").ok());
        application = new Application(cluster, "billing", application.style(), OptionalInt.of(1));
        narrow(1, Duration.ZERO);
        Member sick = wide(WIDE, number -> false);
        send("broker-a", ORDERS, REFUNDED);
        for (int i = 0; i < 20; i++) {
            send("broker-a", ORDERS, PAID);
        }
        return sick;
    }

    @ParameterizedTest
    @CsvSource({"ORDERLY,true", "CONCURRENT,true", "SHARED,true", "ORDERLY,false", "CONCURRENT,false", "SHARED,false"})
    void connectedButSickMember_failsTheStatus_andItsSuccessorGetsEverything(Style style, boolean hangs) {
        run(style, List.of(1), () -> {
            narrow(1, Duration.ZERO);
            Member sick = wide(WIDE, number -> hangs && hang(number));
            send("broker-a", ORDERS, REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(70));
            assertFalse(cluster.triad("triad status").output().contains(STALLED));

            sim.sleep(Duration.ofSeconds(45));
            assertStatusNames(sick);

            sick.process().crash();
            wide(WIDE, number -> true);
            assertHandledWithin(150, message -> true);
            sim.sleep(Duration.ofSeconds(15));
            assertStatusPasses();
        });
    }

    @Test
    void memberThatTakesOneQueue_displacesTheOthersOnlyForAWhile_andNothingIsSkipped() {
        run(Style.ORDERLY, List.of(1, 1), () -> {
            AllocationStrategy others = Application.onlyQueues(number -> number > 0);
            application.start(NARROW, others, this::handle);
            Member gray = application.start(WIDE, Application.onlyQueues(number -> number == 0), this::handle);
            send("broker-b", ORDERS, REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(10));
            send("broker-a", ORDERS, PAID);

            assertHandledWithin(100, message -> message.queue().brokerName().equals("broker-a"));
            sim.sleep(Duration.ofSeconds(15));
            assertStatusNames(gray);

            application.start(WIDE, others, this::handle);
            assertHandledWithin(15, message -> true);
        });
    }

    @Test
    void leasesOfAStoppedMember_areCounted_andAReplayBringsThem() {
        run(Style.SHARED, List.of(1), () -> {
            narrow(1, Duration.ZERO);
            Member sick = wide(WIDE, this::hang);
            send("broker-a", ORDERS, REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(2));
            sick.process().crash();
            sim.sleep(Duration.ofSeconds(25));
            assertHandledWithin(0, RolloutOutcomesIT::isPaid);

            wide(WIDE, number -> true);
            Cluster.Result replay = cluster.triad("triad group replay billing --topic " + ORDERS);

            assertTrue(replay.output().contains(QUEUES + " message(s)"), replay.output());
            assertHandledWithin(10, message -> true);
        });
    }

    @Test
    void addedTopic_displacesNoMember_untilItHasAWantedMessage() {
        run(Style.ORDERLY, List.of(1), () -> {
            narrow(1, Duration.ZERO);
            wide(Map.of(ORDERS, PAID, REFUNDS, REFUNDED), number -> true);
            send("broker-a", REFUNDS, "other");
            sim.sleep(Duration.ofSeconds(5));

            send("broker-a", ORDERS, PAID);
            assertHandledWithin(5, RolloutOutcomesIT::isPaid);
            assertEquals(1, atNarrowMembers.size());

            send("broker-a", REFUNDS, REFUNDED);
            assertHandledWithin(5, message -> !message.tag().equals("other"));
        });
    }

    @Test
    void orderPerKey_holdsAcrossBothVersions() {
        run(Style.SHARED, List.of(1), () -> {
            assertTrue(
                    cluster.triad("triad group create billing --order-per-key").ok());
            narrow(2, Duration.ofSeconds(1));
            wide(WIDE, number -> true);

            send("broker-a", ORDERS, PAID, REFUNDED, PAID, REFUNDED, REFUNDED, PAID);

            assertHandledWithin(15, message -> true);
            assertEachQueueInOrder();
        });
    }

    @Test
    void waitingMessageBehindManyUnwantedOnes_failsTheStatus() {
        run(Style.ORDERLY, List.of(1), () -> {
            narrow(1, Duration.ZERO);
            Member gray = application.start(
                    Map.of(ORDERS, PAID, REFUNDS, REFUNDED),
                    Application.onlyQueues(number -> number == 0),
                    this::handle);
            for (int i = 0; i < 1_100; i++) {
                send("broker-a", REFUNDS, "other");
            }
            send("broker-a", REFUNDS, REFUNDED);

            sim.sleep(Duration.ofSeconds(115));

            assertStatusNames(gray);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "CONCURRENT", "SHARED"})
    void unreachedBrokerGroup_holdsTheNewTag_andNamesTheMember_untilItArrives(Style style) {
        run(style, List.of(1, 1), () -> {
            narrow(1, Duration.ZERO);
            Member cutOff = cutOffFromBrokerB(WIDE);
            send("broker-b", ORDERS, REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(70));
            assertStatusPasses();

            sim.sleep(Duration.ofSeconds(35));
            assertStatusNames(cutOff);
            assertContains(status(), UNREACHED);

            sim.network().healAll();
            assertHandledWithin(60, message -> true);
            sim.sleep(Duration.ofSeconds(15));
            assertStatusPasses();
        });
    }

    @Test
    void unreachedBrokerGroup_thatWasDownWhenTheRolloutBegan_holdsTheNewTag_alsoAfterItsFailover() {
        run(Style.ORDERLY, List.of(1, 3), () -> {
            narrow(1, Duration.ZERO);
            group("broker-b").crash();
            cutOffFromBrokerB(WIDE);
            group("broker-b").start();
            sim.sleep(Duration.ofSeconds(10));
            send("broker-b", ORDERS, REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(20));
            group("broker-b").leader().orElseThrow().crash();
            sim.sleep(Duration.ofSeconds(85));

            sim.network().healAll();

            assertHandledWithin(60, message -> true);
        });
    }

    /** The third broker group has the same report as the second, and must not repeat it. */
    @ParameterizedTest
    @CsvSource({"false,6", "true,12"})
    void unreachedBrokerGroup_goesOnAfterAGrace_andCounts_whenTheVersionOrItsOnlyLeaderIsGone(
            boolean leaderDies, int seconds) {
        run(Style.CONCURRENT, List.of(1, 1, 1), () -> {
            narrow(1, Duration.ZERO);
            sim.network().cut(FIREWALLED_HOST, group("broker-c").nodes.get(0).host);
            Member cutOff = cutOffFromBrokerB(WIDE);
            send("broker-b", ORDERS, REFUNDED, PAID);
            sim.sleep(Duration.ofSeconds(20));

            if (leaderDies) {
                group("broker-a").crash();
            }
            cutOff.process().crash();

            sim.sleep(Duration.ofSeconds(12));
            assertEquals(Set.of(), handled);
            assertHandledWithin(seconds, RolloutOutcomesIT::isPaid);
            sim.sleep(Duration.ofSeconds(5));
            assertContains(status(), "has skipped " + QUEUES + " messages");
        });
    }

    @Test
    void unreachedBrokerGroup_endsADisplacementThatLeavesItsQueuesUnread() {
        run(Style.CONCURRENT, List.of(1, 1), () -> {
            narrow(1, Duration.ZERO);
            cutOffFromBrokerB(WIDE);
            send("broker-a", ORDERS, REFUNDED);
            assertHandledWithin(30, message -> true);
            assertContains(status(), "get no queues for now");

            send("broker-b", ORDERS, REFUNDED);
            sim.sleep(Duration.ofSeconds(100));

            assertFalse(status().contains("get no queues for now"), this::status);
            assertContains(status(), UNREACHED);
        });
    }

    @Test
    void unreachedBrokerGroup_isNotToldOfARefusedMember() {
        run(Style.CONCURRENT, List.of(1, 1), () -> {
            narrow(1, Duration.ZERO);
            wide(TWO_TOPICS, number -> true);
            cutOffFromBrokerB(Map.of(ORDERS, PAID + " || other"));

            send("broker-b", ORDERS, "other", PAID);

            assertHandledWithin(5, RolloutOutcomesIT::isPaid);
            assertFalse(status().contains("has skipped"), this::status);
        });
    }

    @Test
    void healthyRolloutInTwoBrokerGroups_writesNothingWhileIdle_costsOneGrace_andEndsItsCalls() {
        run(Style.SHARED, List.of(1, 1), () -> {
            AtomicLong calls = new AtomicLong();
            sim.network().observeWith(new Network.ResponseObserver() {
                @Override
                public void sent(Command request, Command response) {
                    calls.addAndGet(request.code() == ClusterCode.CATALOG_CALL ? 1 : 0);
                }
            });
            narrow(1, Duration.ZERO);
            send("broker-a", ORDERS, PAID);
            send("broker-b", ORDERS, PAID);
            long usualCalls = growthInAMinute(calls::get);
            long usualBytes = growthInAMinute(this::logEndOfBrokerB);

            Member rolledBack = wide(WIDE, number -> true);
            send("broker-b", ORDERS, REFUNDED, PAID);
            assertHandledWithin(5, message -> true);
            assertEquals(usualBytes, growthInAMinute(this::logEndOfBrokerB));
            assertStatusPasses();

            rolledBack.close();
            send("broker-b", ORDERS, REFUNDED, PAID);
            assertHandledWithin(17, RolloutOutcomesIT::isPaid);
            long extraCalls = growthInAMinute(calls::get) - usualCalls;
            assertTrue(Math.abs(extraCalls) <= 4, "calls beyond the usual ones: " + extraCalls);
        });
    }

    /** Lets the cluster settle first. */
    private long growthInAMinute(LongSupplier value) {
        sim.sleep(Duration.ofSeconds(20));
        long before = value.getAsLong();
        sim.sleep(Duration.ofMinutes(1));
        return value.getAsLong() - before;
    }

    private long logEndOfBrokerB() {
        return replicaOf(group("broker-b").nodes.get(0)).log().status().endPosition();
    }

    /** Starts a member that reaches no node of broker-b. */
    private Member cutOffFromBrokerB(Map<String, String> tags) {
        group("broker-b").nodes.forEach(node -> sim.network().cut(FIREWALLED_HOST, node.host));
        return application.on(FIREWALLED_HOST).start(tags, this::handle);
    }

    private String status() {
        return cluster.triad("triad status").output().replaceAll("\\s+", " ");
    }

    private void run(Style style, List<Integer> sizes, Runnable scenario) {
        simulate(new History.Setup(sizes, 1, false), () -> {
            sim.setTimerSlack(Duration.ofMillis(500));
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            for (String topic : List.of(ORDERS, REFUNDS)) {
                assertTrue(cluster.triad("triad topic create " + topic + " --queues " + QUEUES)
                        .ok());
            }
            application = new Application(cluster, "billing", style);
            shop = sim.newProcess("shop", Cluster.PRODUCER_HOST);
            producer = shop.call(() ->
                    Producer.builder("shop").nameServers(cluster.addresses()).build());
            scenario.run();
        });
    }

    private void narrow(int members, Duration call) {
        for (int member = 0; member < members; member++) {
            application.start(NARROW, number -> {
                atNarrowMembers.add(sent.get(number));
                sim.sleep(call);
                return handle(number);
            });
        }
        sim.sleep(Duration.ofSeconds(2));
    }

    /** Returns after the member has lived for 1 s. */
    private Member wide(Map<String, String> tags, IntPredicate call) {
        Member member = application.start(tags, number -> call.test(number) && handle(number));
        sim.sleep(Duration.ofSeconds(1));
        return member;
    }

    private boolean handle(int number) {
        handled.add(sent.get(number));
        return true;
    }

    private boolean hang(int unused) {
        sim.sleep(Duration.ofHours(1));
        return false;
    }

    /** Sends these tags to each queue that the broker group has of the topic. Each queue has one key. */
    private void send(String brokerGroup, String topic, String... tags) {
        for (String tag : tags) {
            for (int queue = 0; queue < QUEUES; queue++) {
                Sent message = new Sent(sent.size(), new MessageQueue(topic, brokerGroup, queue), tag);
                sent.add(message);
                byte[] body = Integer.toString(message.number()).getBytes(UTF_8);
                Message keyed = new Message(topic, tag, body).withShardingKey(brokerGroup + queue);
                shop.run(() -> producer.send(keyed, message.queue()));
            }
        }
    }

    private static boolean isPaid(Sent message) {
        return message.tag().equals(PAID);
    }

    private void assertHandledWithin(int seconds, Predicate<Sent> owed) {
        Run.await(
                sim,
                Duration.ofSeconds(seconds),
                () -> sent.stream().filter(owed).allMatch(handled::contains));
        assertEquals(
                List.of(),
                sent.stream()
                        .filter(owed)
                        .filter(message -> !handled.contains(message))
                        .toList(),
                "missing");
        assertTrue(atNarrowMembers.stream().allMatch(RolloutOutcomesIT::isPaid), atNarrowMembers::toString);
        if (application.style() == Style.ORDERLY) {
            assertEachQueueInOrder();
        }
    }

    private void assertEachQueueInOrder() {
        for (MessageQueue queue : sent.stream().map(Sent::queue).distinct().toList()) {
            List<Integer> numbers = handled.stream()
                    .filter(message -> message.queue().equals(queue))
                    .map(Sent::number)
                    .toList();
            assertEquals(numbers.stream().sorted().toList(), numbers, queue::toString);
        }
    }

    private void assertStatusPasses() {
        Cluster.Result status = cluster.triad("triad status");
        assertTrue(status.ok(), status.output());
    }

    private void assertStatusNames(Member member) {
        Cluster.Result status = cluster.triad("triad status");
        String clientId = member.process().host() + "@" + member.process().pid();
        assertFalse(status.ok(), status.output());
        assertTrue(status.output().replaceAll("\\s+", " ").contains(STALLED + ": " + clientId), status.output());
    }
}
