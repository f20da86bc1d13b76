package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Application.Verdict;
import io.triadmq.sim.TwinTrial.Client;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The starts that a consumer group keeps when its member leaves before a commit. Each queue had 2 messages before that member. */
final class SavedStartIT {
    private static final int QUEUES = 4;
    private static final long NONE = -1;

    @Test
    void pushCanary_leavesItsStartInEveryQueueOfEveryBrokerGroup() {
        assertEquals(
                Collections.nCopies(2 * QUEUES, 2L), offsetsAfterARollback(Client.STOCK_PUSH, List.of(1, 1), false));
    }

    @Test
    void litePullCanary_leavesNoOffset_becauseItMayStartAtTheFirstMessage() {
        assertEquals(
                Collections.nCopies(QUEUES, NONE),
                offsetsAfterARollback(Client.STOCK_LITE_PULL_FROM_FIRST, List.of(1), false));
    }

    @Test
    void youngQueue_getsNoOffset_becauseAPushConsumerStartsAtItsFirstMessage() {
        assertEquals(Collections.nCopies(QUEUES, NONE), offsetsAfterARollback(Client.STOCK_PUSH, List.of(1), true));
    }

    /** With several broker groups, the catalog notes a start too. A lite pull consumer's heartbeat says that it starts at the end. */
    @ParameterizedTest
    @CsvSource({"STOCK_LITE_PULL,0", "STOCK_LITE_PULL,4", "STOCK_LITE_PULL_FROM_FIRST,0", "STOCK_LITE_PULL_FROM_FIRST,4"
    })
    void litePullMemberThatNeverCommitted_leavesItsOwnStartToItsSuccessor(Client client, int queuesRead) {
        Simulation.run(1, sim -> {
            Cluster cluster = start(sim, List.of(1, 1), false);
            TwinTrial trial = new TwinTrial(cluster, new Oracle(sim), client, 1);
            String orders = trial.createTopic("Orders", cluster.groups);
            List<Integer> older = trial.send(orders, "paid", 16);
            sim.sleep(Duration.ofSeconds(8));
            Member first = trial.subject.start(
                    Map.of(orders, "*"),
                    Application.onlyQueues(number -> number < queuesRead),
                    message -> Verdict.RETRY);
            sim.sleep(Duration.ofSeconds(3));
            first.process().crash();
            List<Integer> later = trial.send(orders, "paid", 16);
            sim.sleep(Duration.ofSeconds(10));

            trial.subject.start(Map.of(orders, "*"));
            sim.sleep(Duration.ofSeconds(5));

            assertEquals(client.fromFirst ? older.size() : 0, trial.subject.countOf(older));
            assertEquals(later.size(), trial.subject.countOf(later));
        });
    }

    /** RocketMQ's client checks a seek against the queue's end, on the connection on which it has just asked for its offset. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void litePullMemberThatHasReadAndNeverCommits_isToldTheTrueEndOfItsQueue(boolean addsTheTopic) {
        Simulation.run(1, sim -> {
            Cluster cluster = start(sim, List.of(1, 1), false);
            TwinTrial trial = new TwinTrial(cluster, new Oracle(sim), Client.STOCK_LITE_PULL, 1);
            MessageQueue queue = new MessageQueue(trial.createTopic("Orders", cluster.groups), "broker-a", 0);
            Probe member = new Probe(cluster, null);
            String group = trial.subject.group;
            Set<SubscriptionData> topics = new LinkedHashSet<>();
            topics.add(SubscriptionData.ofTags(queue.topic(), TagExpression.parse("*"), 1));
            if (addsTheTopic) {
                String other = trial.createTopic("Other", cluster.groups);
                trial.subject.start(Map.of(other, "*"));
                topics.add(SubscriptionData.ofTags(other, TagExpression.parse("*"), 1));
            }
            ConsumerData litePull = new ConsumerData(
                    group,
                    ConsumeType.CONSUME_ACTIVELY,
                    MessageModel.CLUSTERING,
                    ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                    topics,
                    false);
            trial.send(queue.topic(), "paid", 16);
            sim.sleep(Duration.ofSeconds(8));
            ask(
                    sim,
                    member,
                    queue,
                    Command.request(RequestCode.HEART_BEAT)
                            .withBody(new HeartbeatData("member", List.of(), List.of(litePull)).toJson()));
            ask(sim, member, queue, Probe.pull(group, queue, 0));
            sim.sleep(Duration.ofSeconds(10));
            trial.send(queue.topic(), "paid", 16);

            ask(
                    sim,
                    member,
                    queue,
                    Command.request(RequestCode.QUERY_CONSUMER_OFFSET).with("consumerGroup", group));
            Command end = ask(sim, member, queue, Command.request(RequestCode.GET_MAX_OFFSET));

            assertEquals(4, end.fields().requiredLong("offset"));
        });
    }

    private static Command ask(Simulation sim, Probe client, MessageQueue queue, Command request) {
        return sim.join(client.askLeader(queue, request)).orElseThrow();
    }

    private static Cluster start(Simulation sim, List<Integer> sizes, boolean young) {
        sim.setTimerSlack(Duration.ofMillis(500));
        Cluster cluster = new Cluster(sim, new History.Setup(sizes, 1, false));
        if (!young) {
            cluster.moreSettings.put("accessMessageInMemoryMaxRatio", "0.0000000001");
        }
        cluster.nameServers.forEach(Cluster.Machine::start);
        cluster.heal();
        sim.sleep(Duration.ofSeconds(10));
        return cluster;
    }

    private static List<Long> offsetsAfterARollback(Client client, List<Integer> sizes, boolean young) {
        List<Long> offsets = new ArrayList<>();
        Simulation.run(1, sim -> {
            Cluster cluster = start(sim, sizes, young);
            TwinTrial trial = new TwinTrial(cluster, new Oracle(sim), client, 1);
            String orders = trial.createTopic("Orders", cluster.groups);
            String refunds = trial.createTopic("Refunds", cluster.groups);
            trial.send(refunds, "refunded", 2 * QUEUES * sizes.size());
            trial.subject.start(Map.of(orders, "*"));
            sim.sleep(Duration.ofSeconds(8));
            Member canary = trial.subject.start(
                    Map.of(orders, "*", refunds, "*"),
                    Application.onlyQueues(number -> false),
                    message -> Verdict.SUCCESS);
            sim.sleep(Duration.ofSeconds(8));
            trial.subject.close(canary);
            trial.subject.closeAll();
            trial.send(refunds, "refunded", 40);

            sim.sleep(Duration.ofSeconds(330));

            Probe probe = new Probe(cluster, null);
            for (Cluster.Group group : cluster.groups) {
                for (int queue = 0; queue < QUEUES; queue++) {
                    Command query = Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                            .with("consumerGroup", trial.subject.group)
                            .with("setZeroIfNotFound", "false");
                    Command answer = ask(sim, probe, new MessageQueue(refunds, group.name, queue), query);
                    offsets.add(
                            answer.code() == ResponseCode.QUERY_NOT_FOUND
                                    ? NONE
                                    : answer.fields().requiredLong("offset"));
                }
            }
        });
        return offsets;
    }
}
