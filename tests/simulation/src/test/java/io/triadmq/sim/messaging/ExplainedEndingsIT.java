package io.triadmq.sim.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.messaging.consume.ReadListener;
import io.triadmq.broker.service.messaging.timer.TimerService;
import io.triadmq.broker.store.history.Rereads;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.internal.explain.ExplainCode;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.kernel.SimProcess;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The consumer offset passes a message that no listener has finished, and {@code triad explain} does not call it done. */
@Tag("release")
final class ExplainedEndingsIT extends MessagingFixture {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String DOUBT = "a listener may still have processed it";

    // The flags of a pull.
    private static final int WITH_COMMIT = 1;
    private static final int WITH_SUBSCRIPTION = 4;

    /** How a consumer gives a message up: with a reference, with a copy that has the reason, after a retry, or with a lease. */
    enum Style {
        ORDERLY,
        WITH_REASON,
        AFTER_RETRY,
        SHARED
    }

    private int calls;

    @ParameterizedTest
    @EnumSource(Style.class)
    void purgedDeadLetter_isGivenUp_untilAResetDeliversItAgain(Style style) {
        withOrder(1, () -> {
            giveUp(style);

            succeed("triad dlq purge billing");
            explains("its dead letter was purged", "billing: given up", "repeats their effects");
            succeed("triad topic purge %DLQ%billing");
            explains("its dead letter was purged");

            succeed("triad group reset billing --topic Orders --to begin");
            try (var repaired = consume(style, message -> true)) {
                explains("billing: committed;", "went back to it");
            }
        });
    }

    @ParameterizedTest
    @EnumSource(Style.class)
    void deadLetterThatAResetDeliversAgain_isNotResent_unlessItFailsAgain(Style style) {
        withOrder(3, () -> {
            giveUp(style);
            explains("dlq resend", "repeats any effect");

            succeed("triad group reset billing --topic Orders --to begin");
            explains("given up earlier, but the consumer group went back", "waiting");
            giveUp(style);
            explains("billing: given up at", "dlq resend", "another delivery may have processed it");

            succeed("triad group reset billing --topic Orders --to begin");
            try (var repaired = consume(style, message -> true)) {
                explains("now committed;", "went back to it", "dlq discard billing");
            }
            crashLeader();
            explains("now committed;", "dlq discard billing");
            assertFalse(output().contains("dlq resend"), output());
        });
    }

    @Test
    void resetThatIsTakenBack_leavesTheDeadLetterGivenUp() {
        withOrder(1, () -> {
            giveUp(Style.ORDERLY);

            succeed("triad group reset billing --topic Orders --to begin");
            succeed("triad group reset billing --topic Orders --to now");

            explains("billing: given up at", "dlq resend");
        });
    }

    @Test
    void messageThatWasDoneBeforeTwoResets_isNotCalledUnprocessed() {
        withOrder(1, () -> {
            try (var consumer = consume(Style.ORDERLY, message -> true)) {
                explains("billing: committed; no failure reported\n");
            }

            succeed("triad group reset billing --topic Orders --to begin");
            succeed("triad group reset billing --topic Orders --to now");

            explains("not delivered again", "another delivery may have processed it");
            assertFalse(output().contains("before it was committed"), output());
        });
    }

    @Test
    void singleResend_isNoRewind() {
        withOrder(1, () -> {
            giveUp(Style.ORDERLY);

            succeed("triad dlq resend billing --open");

            try (var repaired = consume(Style.ORDERLY, message -> true)) {
                explains("resent from the dead letters, and now committed;");
                assertFalse(output().contains("another delivery"), output());
            }
        });
    }

    @Test
    void messageThatAPullConsumerReadsAfterASeek_isNotLeftOut() {
        withOrder(1, () -> {
            try (PullConsumer consumer = PullConsumer.builder("billing")
                    .nameServers(cluster.addresses())
                    .build()) {
                consumer.assign(consumer.queues("Orders"));
                consumer.seek(consumer.queues("Orders").get(0), 0);
                assertEquals(1, consumer.poll(TIMEOUT).size());
                consumer.commit();
            }

            explains("billing: committed by a pull consumer");
        });
    }

    @Test
    void reset_isAdvisedOnlyIfAMemberWouldTakeTheMessage() {
        withOrder(1, () -> {
            ConcurrentListener accept = all -> ConcurrentListener.Result.SUCCESS;
            try (var late = push("paid").startPosition(StartPosition.last()).start(accept)) {
                explains("started after", "a reset would not deliver it", "next: triad group members");
            }
            succeed("triad group reset billing --topic Orders --to begin");
            try (var narrow = push("paid").start(accept)) {
                try (Producer producer = producer()) {
                    producer.send(
                            new Message("Orders", new byte[1]).withTag("paid").withKeys(List.of("order-2")));
                }
                awaitOutput("triad explain order-2", 0, "billing: committed;");
            }
            try (var wider = push().start(accept)) {
                explains("now takes it", "filtered out", "triad group reset");
            }
        });
    }

    @Test
    void consumerGroupThatIsCreatedAgainWithAnOffset_hasItsReadsOnRecord() {
        withOrder(1, () -> {
            for (int round = 0; round < 2; round++) {
                try (RawClient client = new RawClient()) {
                    RawClient.ok(client.ask(leader(), RawClient.heartbeat("stock", "billing", "Orders", "*")));
                    // The heartbeat's response does not wait until the consumer group exists.
                    awaitOutput("triad group list", 0, "billing");
                    RawClient.ok(client.ask(
                            leader(),
                            aboutOrders(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 0)));
                    sim.sleep(Duration.ofSeconds(2));
                    RawClient.ok(client.ask(leader(), RawClient.pull("billing", "Orders", 0, 0, 0)));
                    RawClient.ok(client.ask(
                            leader(),
                            aboutOrders(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 1)));
                }
                explains("billing: committed;");
                awaitOutput("triad group delete billing", 0, "deleted");
            }
        });
    }

    @Test
    void leaseThatEndsWithoutAnAcknowledgement_isDue_andMayBeProcessed() {
        withOrder(1, () -> {
            try (RawClient client = new RawClient()) {
                RawClient.ok(client.ask(leader(), RawClient.heartbeat("stock", "billing", "Orders", "*")));
                RawClient.ok(client.ask(leader(), pop()));

                explains("billing: retrying", "is due", "without an acknowledgement");
            }
        });
    }

    @Test
    void retryThatIsDeletedWithItsTopic_isUnknown() {
        withOrder(1, () -> {
            try (var consumer =
                    push().startConcurrent(all -> ConcurrentListener.Result.retryLater(Duration.ofHours(1)))) {
                explains("billing: retrying");
            }

            succeed("triad topic delete %RETRY%billing");

            explains("billing: unknown");
        });
    }

    @Test
    void pullConsumersCommit_isNotDone_alsoAfterTheConsumerHasLeft() {
        withOrder(1, () -> {
            try (PullConsumer consumer = PullConsumer.builder("billing")
                    .nameServers(cluster.addresses())
                    .startPosition(StartPosition.first())
                    .build()) {
                consumer.assign(consumer.queues("Orders"));
                assertEquals(1, consumer.poll(TIMEOUT).size());
                consumer.commit();
            }

            explains("billing: committed by a pull consumer");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void stockPopConsumersAcknowledgement_isDoneOnlyAtTheFirstDelivery(int deliveries) {
        withOrder(3, () -> {
            try (RawClient client = new RawClient()) {
                String popTime = "";
                for (int i = 0; i < deliveries; i++) {
                    sim.sleep(Duration.ofSeconds(6));
                    popTime =
                            RawClient.ok(client.ask(follower(), pop())).fields().required("popTime");
                }
                RawClient.ok(client.ask(
                        follower(),
                        aboutOrders(RequestCode.ACK_MESSAGE).with("offset", 0).with("extraInfo", "0 " + popTime)));
            }
            crashLeader();

            explains(
                    deliveries == 1
                            ? "billing: committed;"
                            : "billing: acknowledged by a RocketMQ POP consumer after 1 failure(s)");
        });
    }

    @Test
    void sharedConsumersSuccessAfterAFailure_isDone() {
        withOrder(1, () -> {
            try (var consumer = consume(Style.SHARED, message -> message.reconsumeTimes() > 0)) {
                explains("billing: committed; no failure reported since its 1 failure(s)");
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "AFTER_RETRY", "SHARED"})
    void droppedMessage_isDropped_untilAResetDeliversItAgain(Style style) {
        withOrder(1, () -> {
            try (var consumer = consume(style, this::drop)) {
                until("the drop", () -> {
                    exitCode("triad explain order-1");
                    assertFalse(output().contains("billing: committed;"), output());
                    return output().contains("billing: dropped by the application after 1 failure(s)");
                });
                assertContains(output(), "duplicate key");
            }

            succeed("triad group reset billing --topic Orders --to begin");
            try (var repaired = consume(style, message -> true)) {
                explains("billing: committed;");
            }
        });
    }

    @Test
    void dropsWithoutALeader_delayTheListenerOnce() {
        withOrder(1, () -> {
            send(19);
            try (var consumer = push().threads(1).startConcurrent(all -> {
                brokers.crash();
                all.forEach(this::drop);
                return ConcurrentListener.Result.SUCCESS;
            })) {
                until("the first call", () -> calls > 0);
                sim.sleep(Duration.ofSeconds(3));
                assertEquals(20, calls);

                brokers.start();
                explains("billing: dropped by the application");
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "AFTER_RETRY"})
    void resetThatARunningMemberHasNotNoticed_doesNotMakeADeadLetterDone(Style style) {
        withOrder(1, () -> {
            try (var failing = consume(style, message -> false)) {
                explains("billing: given up at");
                assertFalse(output().contains(DOUBT), output());

                succeed("triad group reset billing --topic Orders --to begin");

                assertFalse(succeed("triad explain order-1").contains("now committed;"), output());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLetterThatComesAgainAfterACrash_mayBeProcessed(boolean withFailover) {
        withOrder(3, () -> {
            SimProcess member = startUncommitted(ConcurrentListener.Result.DEAD_LETTER);
            explains("billing: given up at");
            member.crash();
            if (withFailover) {
                crashLeader();
            }

            try (var repaired = consume(Style.AFTER_RETRY, message -> count())) {
                until("the second delivery", () -> calls == 2);
                explains("billing: given up at", DOUBT);
            }
        });
    }

    @Test
    void filteredMessageThatAnEarlierVersionHadNotCommitted_mayBeProcessed() {
        withOrder(1, () -> {
            SimProcess member = startUncommitted(ConcurrentListener.Result.SUCCESS);
            member.crash();
            succeed("triad group dismiss billing --topic Orders");

            try (var narrower = push("paid").startConcurrent(all -> ConcurrentListener.Result.SUCCESS)) {
                sim.sleep(Duration.ofMinutes(2));
                explains("by the filter \"paid\"", DOUBT);
            }
        });
    }

    @Test
    void tenReadersUnderOneName_causeFewLogEntries_andEachRereadIsOnRecord() {
        withOrder(1, () -> {
            List<PullConsumer> readers = new ArrayList<>();
            try (Producer producer = producer()) {
                for (int i = 0; i < 10; i++) {
                    PullConsumer reader = PullConsumer.builder("billing")
                            .nameServers(cluster.addresses())
                            .startPosition(StartPosition.last())
                            .build();
                    readers.add(reader);
                    reader.assign(reader.queues("Orders"));
                    reader.poll(RETRY_DELAY);
                }
                long before = lastIndex();
                for (int i = 0; i < 200; i++) {
                    producer.send(new Message("Orders", new byte[1]));
                    readers.forEach(
                            reader -> assertEquals(1, reader.poll(TIMEOUT).size()));
                }
                sim.sleep(RETRY_DELAY);

                long entries = lastIndex() - before;
                assertTrue(entries >= 200 && entries <= 220, entries + " log entries");
                Replica replica = replicaOf(brokers.nodes.get(0));
                QueueId queue =
                        new QueueId(replica.state().topics().get("Orders").id(), 0);
                Rereads rereads = replica.readHistories().get("billing", queue).rereads();
                assertTrue(LongStream.rangeClosed(1, 200).allMatch(rereads::contains), rereads.toString());
                explains("started after");
                assertFalse(output().contains(DOUBT), output());
            } finally {
                readers.forEach(PullConsumer::close);
            }
        });
    }

    private long lastIndex() {
        return replicaOf(brokers.nodes.get(0)).log().status().lastIndex();
    }

    @Test
    void messageBeforeTheStartThatASeekHasFetched_mayBeProcessed() {
        withOrder(1, () -> {
            try (PullConsumer consumer = PullConsumer.builder("billing")
                    .nameServers(cluster.addresses())
                    .startPosition(StartPosition.last())
                    .build()) {
                MessageQueue queue = consumer.queues("Orders").get(0);
                consumer.assign(List.of(queue));
                consumer.poll(RETRY_DELAY);
                send(1);
                assertEquals(1, consumer.poll(TIMEOUT).size());
                explains("started after");
                assertFalse(output().contains(DOUBT), output());

                consumer.seekToBegin(queue);
                assertEquals(0, consumer.poll(TIMEOUT).get(0).queueOffset());

                explains("started after", DOUBT);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLetterOfADeletedConsumerGroup_mayBeProcessed(boolean undeleted) {
        withOrder(1, () -> {
            giveUp(Style.ORDERLY);
            succeed("triad group reset billing --topic Orders --to begin");
            try (var repaired = consume(Style.ORDERLY, message -> true)) {
                explains("now committed;");
            }

            succeed("triad group delete billing");
            if (undeleted) {
                succeed("triad group undelete billing");
            }

            explains("billing: given up at", DOUBT);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "AFTER_RETRY", "SHARED"})
    void newConsumerGroupOfTheSameName_getsItsOwnRetriesAndDeadLetter(Style style) {
        withOrder(1, () -> {
            giveUp(style);
            succeed("triad group delete billing");
            succeed("triad group create billing --retries 1");

            try (var failing = consume(style, message -> !count());
                    Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                until(
                        "the second dead letter",
                        () -> admin.deadLetters().counts().get("billing") == 2);
            }

            assertEquals(2, calls);
            explains("billing: given up at");
        });
    }

    @Test
    void callThatSucceedsAfterItsTimeout_mayHaveProcessedTheDeadLetter() {
        withOrder(1, () -> {
            try (var slow = push().maxReconsumeTimes(0)
                    .consumeTimeout(RETRY_DELAY)
                    .startConcurrent(all -> {
                        sim.sleep(Duration.ofSeconds(40));
                        return ConcurrentListener.Result.SUCCESS;
                    })) {
                explains("billing: given up at", DOUBT, "the listener's call has timed out");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lastLeaseThatEndsWithoutAReport_mayHaveProcessedTheDeadLetter(boolean old) {
        withOrder(1, () -> {
            if (old) {
                makeOrderOld();
            }
            succeed("triad group create billing --retries 0");
            try (RawClient client = new RawClient()) {
                RawClient.ok(client.ask(leader(), pop()));
            }

            try (var other = consume(Style.SHARED, message -> count())) {
                explains("billing: given up at", DOUBT);
            }
            assertEquals(0, calls);
        });
    }

    @Test
    void acknowledgementAfterTheLease_mayHaveProcessedTheDeadLetter() {
        withOrder(1, () -> {
            try (RawClient slow = new RawClient()) {
                String popTime =
                        RawClient.ok(slow.ask(leader(), pop())).fields().required("popTime");
                giveUp(Style.SHARED);
                assertFalse(output().contains(DOUBT), output());

                slow.ask(
                        leader(),
                        aboutOrders(RequestCode.ACK_MESSAGE).with("offset", 0).with("extraInfo", "0 " + popTime));

                explains(DOUBT, "billing: given up at");
            }
        });
    }

    @Test
    void failedMessageThatANarrowerSharedConsumerDrops_isNotDone() {
        withOrder(1, () -> {
            try (var failing = shared("*").start(message -> SharedListener.Result.later(Duration.ofSeconds(30)))) {
                explains("billing: retrying");
            }

            try (var narrower = shared("paid").start(message -> SharedListener.Result.SUCCESS)) {
                sim.sleep(Duration.ofMinutes(2));
                explains("billing: unknown");
            }
        });
    }

    @Test
    void pushConsumerThatPullsBeforeItsHeartbeat_isNotCalledAPullConsumer() {
        withOrder(1, () -> {
            try (var consumer = consume(Style.ORDERLY, message -> true)) {
                explains("billing: committed;");
            }
            try (Producer producer = producer();
                    RawClient client = new RawClient()) {
                producer.send(new Message("Orders", new byte[1]).withKeys(List.of("order-2")));

                RawClient.ok(client.ask(leader(), pullFrom(1)));
                client.ask(
                        leader(),
                        pullFrom(2)
                                .with("sysFlag", WITH_SUBSCRIPTION | WITH_COMMIT)
                                .with("commitOffset", 2));
            }

            awaitOutput("triad explain order-2", 0, "billing: unknown");
        });
    }

    /**
     * After a failover, a broadcasting member pulls before its heartbeat, and the leader takes that offset for the consumer group's
     * start. Until that heartbeat, the leader cannot list the members, and so cannot tell that they broadcast.
     */
    @Test
    void broadcastingMemberThatPullsBeforeItsHeartbeat_leavesNoMessageBeforeTheStart() {
        withOrder(1, () -> {
            send(1);
            try (RawClient unregistered = new RawClient()) {
                RawClient.ok(unregistered.ask(leader(), pullFrom(1).with(OffsetField.LAST_RESET, 0)));
                try (var other = push().broadcasting(sim.directory().resolve("offsets"))
                        .startConcurrent(all -> {
                            calls += all.size();
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
                    until("both deliveries", () -> calls == 2);

                    assertPrints("triad explain order-1", 0, "billing: unknown");
                    assertFalse(output().contains("triad group reset"), output());
                }
            }
        });
    }

    /** The leader copies an old message before it becomes a dead letter, and the consumer has moved on by then. */
    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "SHARED"})
    void oldMessageOnItsWayToTheDeadLetters_isNotDone(Style style) {
        withOrder(1, () -> {
            makeOrderOld();
            sim.setTimerSlack(RETRY_DELAY);

            try (var failing = consume(style, message -> false);
                    Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                Set<GroupState> seen = EnumSet.noneOf(GroupState.class);
                for (int i = 0; i < 100; i++) {
                    admin.stories()
                            .ofKey("order-1", "Orders", null)
                            .messages()
                            .get(0)
                            .in("billing")
                            .ifPresent(line -> seen.add(line.state()));
                    sim.sleep(Duration.ofMillis(100));
                }
                assertTrue(seen.contains(GroupState.DEAD_LETTER), seen::toString);
                assertFalse(seen.contains(GroupState.DONE) || seen.contains(GroupState.PASSED), seen::toString);
            }
        });
    }

    /** The timer that copies an old message outlives the dead-letter topic, and fires into the trash. */
    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "SHARED"})
    void oldMessageWhoseDeadLettersArePurgedBeforeItsCopy_isNotDone(Style style) {
        withOrder(1, () -> {
            makeOrderOld();
            succeed("triad topic create %DLQ%billing --queues 1");
            var node = brokers.leader().orElseThrow();
            var timers = replicaOf(node).state().timers();
            int letterTopic =
                    replicaOf(node).state().topics().get("%DLQ%billing").id();
            // A step with a proposal in flight fires no timer.
            var _ = node.call(broker -> setProposalsInFlight(broker, 1));
            try (var failing = consume(style, message -> false)) {
                until(
                        "the dead letter's timer",
                        () -> timers.withRecordsBelow(Long.MAX_VALUE, 10).stream()
                                .anyMatch(timer -> timer.queue().topicId() == letterTopic));
            }

            succeed("triad dlq purge billing");

            assertPrints("triad explain order-1", 0, "its dead letter was purged");
            var _ = node.call(broker -> setProposalsInFlight(broker, 0));
            until("the timer's end", () -> timers.count(1) == 0);
            assertPrints("triad explain order-1", 0, "its dead letter was purged");
        });
    }

    private static boolean setProposalsInFlight(Object broker, int count) {
        try {
            Field open = TimerService.class.getDeclaredField("open");
            open.setAccessible(true);
            open.setInt(Servers.part(broker, "node", "services", "producing", "timers"), count);
            return true;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the timer service has changed", e);
        }
    }

    /** A reset starts a second chain of retries, and apply takes that chain's last failure for a duplicate of the first chain's. */
    @Test
    void secondChainOfRetriesThatFails_isNotDone() {
        withOrder(1, () -> {
            try (var failing = push().startConcurrent(all -> {
                calls++;
                return ConcurrentListener.Result.retryLater(Duration.ofSeconds(calls == 1 ? 8 : 12));
            })) {
                explains("billing: retrying");
                succeed("triad group reset billing --topic Orders --to begin");
                until("both chains", () -> calls == 4);
                sim.sleep(Duration.ofSeconds(6));

                assertFalse(succeed("triad explain order-1").contains("committed;"), output());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"paid", "*"})
    void readThatFollowsAReset_isOnRecord_althoughAnOlderLongPollCameFirst(String tags) {
        withOrder(1, () -> {
            try (var late = push(tags)
                            .startPosition(StartPosition.last())
                            .startConcurrent(all -> ConcurrentListener.Result.SUCCESS);
                    Producer producer = producer()) {
                explains("started after");
                succeed("triad group reset billing --topic Orders --to begin");
                producer.send(new Message("Orders", new byte[1]).withTag("paid"));
                sim.sleep(Duration.ofSeconds(30));
                explains(tags.equals("*") ? "billing: committed;" : "billing: filtered out");
            }
        });
    }

    @Test
    void pullThatEndsAfterAReset_doesNotMakeTheSkippedMessagesDone() {
        withOrder(1, () -> {
            try (RawClient client = new RawClient()) {
                fetchWithoutCommit(client);
                succeed("triad group reset billing --topic Orders --to now");
                var node = brokers.leader().orElseThrow();
                QueueId queue = new QueueId(
                        replicaOf(node).state().topics().get("Orders").id(), 0);
                var unused = node.call(broker -> {
                    ReadListener notes =
                            (ReadListener) Servers.part(broker, "node", "services", "consuming", "readNotes");
                    notes.read("billing", queue, 0, 1, /* unfiltered= */ true);
                    return true;
                });
                sim.sleep(RETRY_DELAY);
                explains("left out: an offset reset");
            }
        });
    }

    @Test
    void resetThatApplyHasNotWrittenYet_doesNotMakeTheSkippedMessagesDone() {
        withOrder(1, () -> {
            try (RawClient client = new RawClient();
                    Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                fetchWithoutCommit(client);
                long position = admin.stories()
                        .ofKey("order-1", "Orders", null)
                        .messages()
                        .get(0)
                        .message()
                        .position();
                var node = brokers.leader().orElseThrow();
                cluster.logs.stallWrites(node.host, Duration.ofMillis(200));
                var reset = client.call(
                        leader(),
                        Command.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                                .with("topic", "Orders")
                                .with("group", "billing")
                                .with("timestamp", -1)
                                .with("isForce", "true"));
                var offsets = replicaOf(node).state().offsets();
                while (!reset.isDone() && !offsets.ofGroup("billing").containsValue(1L)) {
                    sim.sleep(Duration.ofMillis(10));
                }
                assertFalse(reset.isDone());

                Command answer = client.ask(
                        leader(), Command.request(ExplainCode.EXPLAIN_MESSAGE).with("position", position));
                MessageStory story = BodyCodec.decode(RawClient.ok(answer).body(), MessageStory.class);
                assertEquals(
                        GroupState.RESET_PAST, story.in("billing").orElseThrow().state());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfAFailingBatch_mayBeProcessed(boolean byKey) {
        withOrder(1, () -> {
            try (Producer producer = producer()) {
                producer.send(new Message("Orders", new byte[1]).withKeys(List.of("order-2")));
                producer.send(new Message("Orders", new byte[1]).withKeys(List.of("order-3")));
            }
            PushConsumerBuilder builder = byKey ? push().keysInParallel() : push();
            try (var failing = builder.batchMessages(2)
                    .maxReconsumeTimes(1_000)
                    .startOrderly(all -> OrderlyListener.Result.SUSPEND)) {
                explains("billing: failing", "another message may be the cause");
                awaitOutput("triad explain order-2", 0, "another message may be the cause");
                assertContains(output(), "--offset 1");
                awaitOutput("triad explain order-3", 0, "blocked behind offset 0");
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"AFTER_RETRY", "SHARED"})
    void resentDeadLetter_mayBeProcessed_onlyIfAResendLeftNoDeadLetter(Style style) {
        withOrder(1, () -> {
            giveUp(style);
            succeed("triad dlq resend billing --open");
            giveUp(style);
            assertFalse(output().contains(DOUBT), output());

            succeed("triad dlq resend billing --open");
            try (var repaired = consume(style, message -> true)) {
                explains("now committed;");
            }
            succeed("triad dlq resend billing --all --again");
            giveUp(style);
            explains(DOUBT);
        });
    }

    @Test
    void deadLetterThatAnotherConsumerGroupReads_mayBeProcessed() {
        withOrder(1, () -> {
            giveUp(Style.WITH_REASON);
            succeed("triad dlq list billing");
            explains("billing: given up at");
            assertFalse(output().contains(DOUBT), output());
            try (var rescue = PushConsumer.builder("rescue")
                    .nameServers(cluster.addresses())
                    .subscribe("%DLQ%billing", "*")
                    .startPosition(StartPosition.first())
                    .startConcurrent(all -> ConcurrentListener.Result.SUCCESS)) {
                explains(DOUBT, "reads the dead letters");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --topic Orders"})
    void messageBeforeTheStartOfARecreatedConsumerGroup_isUnknown(String options) {
        withOrder(1, () -> {
            try (var former = consume(Style.ORDERLY, message -> true)) {
                explains("billing: committed;");
            }
            succeed("triad group delete billing" + options);
            try (var late = push().startPosition(StartPosition.last())
                    .startConcurrent(all -> ConcurrentListener.Result.SUCCESS)) {
                explains("billing: unknown", "deleted");
                assertFalse(output().contains("triad group reset"), output());
            }
        });
    }

    /** A node that has missed the deletion gives a member the former offset, at which that member then continues. */
    @Test
    void consumerGroupThatContinuesAtItsOffsetAfterADeletion_hasNotStartedAfterItsMessages() {
        withOrder(1, () -> {
            try (var former = consume(Style.ORDERLY, message -> true)) {
                explains("billing: committed;");
            }
            succeed("triad group delete billing");
            try (RawClient client = new RawClient()) {
                RawClient.ok(client.ask(leader(), RawClient.heartbeat("stock", "billing", "Orders", "*")));
                awaitOutput("triad group list", 0, "billing");
                RawClient.ok(client.ask(
                        leader(),
                        aboutOrders(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 1)));
                sim.sleep(Duration.ofSeconds(2));

                assertPrints("triad explain order-1", 0, "billing: unknown");
                assertFalse(output().contains("triad group reset"), output());
            }
        });
    }

    @Test
    void deadLetterThatARecreatedConsumerGroupProcesses_namesNoReset() {
        withOrder(1, () -> {
            giveUp(Style.ORDERLY);
            succeed("triad group delete billing");
            try (var repaired = consume(Style.ORDERLY, message -> true)) {
                explains("now committed;", "dlq discard");
                assertFalse(output().contains("reset"), output());
            }
        });
    }

    @Test
    void retryThatOutlivesItsTopic_isShown_andIsNoRewind() {
        withOrder(1, () -> {
            try (var failing =
                    push().startConcurrent(all -> ConcurrentListener.Result.retryLater(Duration.ofSeconds(30)))) {
                explains("billing: retrying");
            }
            succeed("triad topic delete Orders");
            explains("its topic was deleted", "billing: retrying");

            succeed("triad topic create Orders --queues 1");
            try (var repaired = consume(Style.AFTER_RETRY, message -> true)) {
                explains("billing: committed; no failure reported since its 1 failure(s)");
                assertFalse(output().contains("went back"), output());
            }
        });
    }

    @Test
    void messageThatTheFormerLeaderHasServed_mayBeWithAMember() {
        withOrder(3, () -> {
            try (RawClient client = new RawClient()) {
                fetchWithoutCommit(client);
                crashLeader();
                RawClient.ok(client.ask(leader(), RawClient.heartbeat("stock", "billing", "Orders", "*")));
                explains("billing: waiting", "may have fetched it from the former leader");
            }
        });
    }

    @Test
    void deadLetterThatAnOperatorHasDelivered_mayBeProcessed() {
        withOrder(1, () -> {
            giveUp(Style.WITH_REASON);
            try (var repaired = consume(Style.WITH_REASON, message -> count());
                    Admin admin = new Admin(cluster.addresses(), TIMEOUT);
                    RawClient tool = new RawClient()) {
                long position = admin.stories()
                        .ofKey("order-1", "Orders", null)
                        .messages()
                        .get(0)
                        .message()
                        .position();
                RawClient.ok(tool.ask(
                        leader(),
                        aboutOrders(RequestCode.CONSUME_MESSAGE_DIRECTLY)
                                .with("brokerName", BROKER_GROUP)
                                .with("msgId", String.format(Locale.ROOT, "%032X", position))));
                assertEquals(1, calls);
                explains(DOUBT, "billing: given up at", "no VAT rate");
            }
        });
    }

    private void makeOrderOld() {
        try (Producer producer = producer()) {
            succeed("triad topic create Filler --queues 1");
            for (int i = 0; i < 60; i++) {
                producer.send(new Message("Filler", new byte[3_000]));
            }
        }
    }

    private void fetchWithoutCommit(RawClient client) {
        RawClient.ok(client.ask(leader(), RawClient.heartbeat("stock", "billing", "Orders", "*")));
        RawClient.ok(client.ask(
                leader(), aboutOrders(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 0)));
        RawClient.ok(client.ask(leader(), pullFrom(0)));
        sim.sleep(Duration.ofSeconds(2));
    }

    private static Command pullFrom(long offset) {

        return aboutOrders(RequestCode.PULL_MESSAGE)
                .with("queueOffset", offset)
                .with("maxMsgNums", 32)
                .with("sysFlag", WITH_SUBSCRIPTION)
                .with("commitOffset", 0)
                .with("suspendTimeoutMillis", 0)
                .with("subscription", "*")
                .with("subVersion", 0)
                .with("expressionType", "TAG");
    }

    /** Returns when the member's listener has had the order. The member does not commit for an hour. */
    private SimProcess startUncommitted(ConcurrentListener.Result result) throws Exception {
        SimProcess member = sim.newProcess("member", "127.1.7.2");
        var unused = member.call(() -> push().saveInterval(HOUR).startConcurrent(all -> {
            calls++;
            return result;
        }));
        until("the first delivery", () -> calls == 1);
        return member;
    }

    private boolean count() {
        calls++;
        return true;
    }

    /** Does what the Spring starter does for {@code Recovery.skip()}. */
    private boolean drop(ReceivedMessage message) {
        calls++;
        ListenerCall.current().failed(message, new IllegalStateException("duplicate key"));
        ListenerCall.current().dropped(message);
        return true;
    }

    private void withOrder(int nodes, SimProcess.Action script) {
        simulate(1, () -> {
            start(nodes);
            awaitOutput("triad topic create Orders --queues 1", 0, "Orders");
            succeed("triad group create billing --retries 1");
            try (Producer producer = producer()) {
                producer.send(new Message("Orders", new byte[1]).withKeys(List.of("order-1")));
            }
            script.run();
        });
    }

    private void send(int count) {
        try (Producer producer = producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(new Message("Orders", new byte[1]));
            }
        }
    }

    private Producer producer() {
        return Producer.builder("shop").nameServers(cluster.addresses()).build();
    }

    private void giveUp(Style style) throws Exception {
        try (var failing = consume(style, message -> false)) {
            explains("billing: given up at");
        }
    }

    private AutoCloseable consume(Style style, Predicate<ReceivedMessage> succeeds) {
        return switch (style) {
            case ORDERLY ->
                push().maxReconsumeTimes(1)
                        .startOrderly(all -> succeeds.test(all.get(0))
                                ? OrderlyListener.Result.SUCCESS
                                : OrderlyListener.Result.SUSPEND);
            case WITH_REASON ->
                push().startConcurrent(all -> succeeds.test(all.get(0))
                        ? ConcurrentListener.Result.SUCCESS
                        : ConcurrentListener.Result.deadLetter("no VAT rate"));
            case AFTER_RETRY ->
                push().startConcurrent(all -> succeeds.test(all.get(0))
                        ? ConcurrentListener.Result.SUCCESS
                        : ConcurrentListener.Result.retryLater(RETRY_DELAY));
            case SHARED ->
                shared("*")
                        .start(message -> succeeds.test(message)
                                ? SharedListener.Result.SUCCESS
                                : SharedListener.Result.later(RETRY_DELAY));
        };
    }

    private SharedConsumerBuilder shared(String tags) {
        return SharedConsumer.builder("billing")
                .nameServers(cluster.addresses())
                .subscribe("Orders", tags)
                .startPosition(StartPosition.first());
    }

    private PushConsumerBuilder push() {
        return push("*");
    }

    private PushConsumerBuilder push(String tags) {
        return PushConsumer.builder("billing")
                .nameServers(cluster.addresses())
                .subscribe("Orders", tags)
                .startPosition(StartPosition.first());
    }

    private static Command pop() {
        return aboutOrders(RequestCode.POP_MESSAGE)
                .with("maxMsgNums", 1)
                .with("invisibleTime", 5_000)
                .with("pollTime", 0)
                .with("bornTime", 0)
                .with("initMode", 0)
                .with("expType", "TAG")
                .with("exp", "*");
    }

    private static Command aboutOrders(int code) {
        return Command.request(code)
                .with("consumerGroup", "billing")
                .with("topic", "Orders")
                .with("queueId", 0);
    }

    private void explains(String text, String... more) throws Exception {
        awaitOutput("triad explain order-1", 0, text);
        List.of(more).forEach(part -> assertContains(output(), part));
    }
}
