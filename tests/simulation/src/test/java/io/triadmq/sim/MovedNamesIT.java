package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.produce.LocalTransaction;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionCheck;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Named messages stay in their broker group while an operator changes the cluster. Their names must still find them. */
@Tag("system")
final class MovedNamesIT {
    private static final String TOPIC = "Orders";
    private static final Duration DELAY = Duration.ofSeconds(40);
    private static final List<String> NAMES =
            IntStream.range(0, 12).mapToObj(i -> "order-" + i).toList();

    private Cluster cluster;
    private SimProcess application;
    private Producer producer;

    private void start(Simulation sim, int groups, String topicOptions) {
        cluster = new Cluster(sim, new History.Setup(Collections.nCopies(groups, 1), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(8));
        triad("triad topic create Orders --queues 2" + topicOptions);
        application = sim.newProcess("producer", Cluster.PRODUCER_HOST);
        producer = application.call(() ->
                Producer.builder("producers").nameServers(cluster.addresses()).build());
        application.run(() -> NAMES.forEach(name -> producer.send(timeout(name, "old"))));
    }

    private void triad(String line) {
        Cluster.Result result = cluster.triad(line);
        assertTrue(result.ok(), result.output());
    }

    private static Message timeout(String name, String text) {
        return new Message(TOPIC, text.getBytes(UTF_8)).withName(name).withDelay(DELAY);
    }

    private List<String> deliveredInTheEnd() {
        cluster.sim.sleep(DELAY.plusSeconds(5));
        List<String> texts = new ArrayList<>();
        return cluster.ask(admin -> {
            admin.messages().browse(TOPIC, 0, message -> texts.add(new String(message.body(), UTF_8)));
            return texts;
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterAnExpansion_replacementsReachTheFormerBrokerGroup(boolean inTransactions) {
        Simulation.run(1, sim -> {
            start(sim, 2, " -g broker-a");
            triad("triad topic expand Orders -q 2 -g broker-b");
            application.run(() -> {
                TransactionCheck check = (message, id) -> Resolution.COMMIT;
                TransactionProducer transactions = TransactionProducer.builder("transactions")
                        .nameServers(cluster.addresses())
                        .check(check)
                        .build();
                for (int i = 0; i < NAMES.size(); i++) {
                    Resolution told = i < NAMES.size() / 2 ? Resolution.COMMIT : Resolution.UNKNOWN;
                    LocalTransaction local = (message, id) -> told;
                    if (inTransactions) {
                        transactions.send(timeout(NAMES.get(i), "new"), local);
                    } else {
                        producer.send(timeout(NAMES.get(i), "new"));
                    }
                }
            });

            assertEquals(Collections.nCopies(NAMES.size(), "new"), deliveredInTheEnd());
        });
    }

    @Test
    void explain_tellsAReplacedNameFromACancelledOne_alsoIfItHasMoved() {
        Simulation.run(1, sim -> {
            start(sim, 2, " -g broker-a");
            triad("triad topic expand Orders -q 2 -g broker-b");

            for (int i = 0; i < NAMES.size(); i++) {
                String name = NAMES.get(i);
                boolean replaced = i < NAMES.size() / 2;
                application.run(
                        () -> producer.send(replaced ? timeout(name, "new") : Message.cancellation(TOPIC, name)));

                MessageStory old = cluster.ask(admin -> admin.stories().ofKey(name, TOPIC, null))
                        .messages()
                        .get(0);
                assertEquals(replaced ? MessageState.REPLACED : MessageState.CANCELLED, old.state(), name);
            }
        });
    }

    @Test
    void explain_doesNotTakeTheCancelThatAMessageSentToItsFormerBrokerGroupForItsReplacement() {
        Simulation.run(1, sim -> {
            start(sim, 2, " -g broker-a");
            triad("triad topic expand Orders -q 2 -g broker-b");
            for (String name : NAMES) {
                application.run(() -> producer.send(timeout(name, "new")));
                application.run(() -> producer.cancel(TOPIC, name));

                List<MessageState> states =
                        cluster.ask(admin -> admin.stories().ofKey(name, TOPIC, null)).messages().stream()
                                .map(MessageStory::state)
                                .filter(state -> state != MessageState.CANCELLATION)
                                .toList();

                assertEquals(List.of(MessageState.REPLACED, MessageState.CANCELLED), states, name);
            }
        });
    }

    @Test
    void formerBrokerGroup_isNeededOnlyWhileItHoldsMovedNames() {
        Simulation.run(1, sim -> {
            start(sim, 2, " -g broker-a");
            triad("triad topic expand Orders -q 2 -g broker-b");
            String moved = NAMES.stream()
                    .filter(name -> QueueLayout.parse("broker-a:2;broker-b:2")
                            .slotOf(name)
                            .brokerGroup()
                            .equals("broker-b"))
                    .findFirst()
                    .orElseThrow();
            Cluster.Group former = cluster.groups.get(0);
            application.run(() -> producer.cancel(TOPIC, moved));
            former.stop();
            application.run(() -> assertThrows(SendUnknownException.class, () -> producer.cancel(TOPIC, moved)));
            former.start();
            sim.sleep(Duration.ofSeconds(8));

            application.run(() -> NAMES.forEach(name -> producer.cancel(TOPIC, name)));
            sim.sleep(Duration.ofSeconds(2));
            application.run(() -> producer.cancel(TOPIC, moved));
            sim.sleep(Duration.ofSeconds(2));
            former.stop();

            application.run(() -> producer.cancel(TOPIC, moved));
        });
    }

    @Test
    void namesThatMoveAwayAndBack_areFoundByAProducerThatKnowsTheFirstLayout() {
        Simulation.run(1, sim -> {
            start(sim, 2, "");
            for (int round = 0; round < 2; round++) {
                triad("triad broker writes broker-b off");
                cluster.sim.newProcess("other producer", Cluster.PRODUCER_HOST).run(() -> {
                    try (Producer other = Producer.builder("others")
                            .nameServers(cluster.addresses())
                            .build()) {
                        NAMES.forEach(name ->
                                other.send(timeout(name, "during the ban").withDelay(Duration.ofHours(1))));
                    }
                });
                triad("triad broker writes broker-b on");
                sim.sleep(Duration.ofSeconds(3));
                for (int repeat = 0; repeat < 3; repeat++) {
                    application.run(() -> NAMES.forEach(name -> producer.cancel(TOPIC, name)));
                    sim.sleep(Duration.ofSeconds(2));
                }
                assertEquals(List.of(), cluster.ask(admin -> NAMES.stream()
                        .flatMap(name -> admin.messages().byName(TOPIC, name).stream())
                        .toList()));
            }
        });
    }

    @Test
    void drain_waitsForNamedMessages_andTakesTheirCancels() {
        Simulation.run(1, sim -> {
            start(sim, 2, "");
            assertFalse(cluster.triad("triad broker drain broker-b --grace 1 --wait 5")
                    .ok());

            application.run(() -> NAMES.forEach(name -> producer.cancel(TOPIC, name)));
            triad("triad broker drain broker-b --grace 1 --wait 15");
            sim.sleep(Duration.ofSeconds(3));
            cluster.groups.get(1).stop();

            application.run(() -> NAMES.forEach(name -> producer.cancel(TOPIC, name)));
        });
    }

    @Test
    void names_comeBackWithAnUndelete_andWithARestore() {
        Simulation.run(1, sim -> {
            start(sim, 1, "");
            triad("triad topic delete Orders");
            triad("triad topic undelete Orders");
            Path backup = sim.directory().resolve("backup");
            triad("triad backup create broker-a --rate 0 --to " + backup);
            Cluster.Node node = cluster.nodes().get(0);
            node.stop();
            assertTrue(node.restore(backup, " --replace"), cluster.output::toString);
            node.start();
            sim.sleep(Duration.ofSeconds(10));

            application.run(() -> NAMES.stream().skip(1).forEach(name -> producer.cancel(TOPIC, name)));

            assertEquals(List.of("old"), deliveredInTheEnd());
        });
    }
}
