package io.triadmq.broker.wiring;

import io.triadmq.broker.config.PullConfig;
import io.triadmq.broker.metrics.FilterReadings;
import io.triadmq.broker.metrics.QuotaReadings;
import io.triadmq.broker.service.catalog.topic.RequestModes;
import io.triadmq.broker.service.catalog.topic.TopicMaker;
import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.filter.PropertyFilters;
import io.triadmq.broker.service.messaging.group.ClientService;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.history.ReadNotes;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.pop.AssignmentService;
import io.triadmq.broker.service.messaging.pop.DeadLetterService;
import io.triadmq.broker.service.messaging.pop.DeadLetters;
import io.triadmq.broker.service.messaging.pull.PullSelections;
import io.triadmq.broker.service.messaging.pull.ReadSelection;
import io.triadmq.broker.service.messaging.pull.RetryFilters;
import io.triadmq.broker.service.messaging.start.StartRecorder;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.WorkerPools;
import io.triadmq.protocol.message.SystemTopic;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/** The part of {@link ServiceLayer} that delivers messages: pulls, POP, offsets, locks and heartbeats. */
final class ConsumerServices {

    final PropertyFilters filters;
    final PullSelections selections;
    final RolloutServices rollouts;
    final OffsetServices offsetServices;
    final LockServices lockServices;
    final ReadServices readServices;
    final ReadNotes readNotes;
    final PullServices pullServices;
    final PopServices popServices;
    final DeadLetters deadLetters;

    final DeadLetterService deadLetterService;
    final DeadLetterAssembly badMessages;
    final HealthAssembly health;
    final AssignmentService assignments;
    final StartRecorder startRecorder;
    final ClientService clients;

    ConsumerServices(NodeBase node, ServiceLayer.Shared shared, ServiceLayer.OtherNodes others) {
        NodeConditions conditions = shared.conditions();
        Replica replica = node.replica();
        ReplicaState state = node.state();
        PullConfig config = node.config().pulls();
        WorkerPools pools = node.threads().pools();
        Consumers consumers = shared.consumers();
        GroupMembership membership = consumers.membership();
        GroupDirectory directory = consumers.directory();
        CommandProposer proposer = shared.proposer();
        long coldBytes = (long) (physicalMemory() * config.memoryShare());
        YoungQueues young =
                new YoungQueues(state.index(), () -> replica.log().status().endPosition(), coldBytes);

        filters = new PropertyFilters(config.propertyFilter());
        selections =
                new PullSelections(filters, new RetryFilters(filters, directory, membership, config.filterRetries()));
        rollouts = new RolloutServices(node, shared, selections, young);
        ReadSelection selection = new ReadSelection(selections, rollouts.gates);

        LaneScans lanes = new LaneScans(
                state.groups().lanes(),
                state.topics(),
                state.index(),
                replica.reader(),
                state.offsets(),
                state.starts(),
                state.losses());
        offsetServices = new OffsetServices(node, shared, others, rollouts, lanes, young);
        lockServices = new LockServices(node, shared, offsetServices.offsetBuffer);
        readServices = new ReadServices(node, shared, rollouts, lanes, filters, lockServices.duplicates);
        readNotes = readServices.notes;
        pullServices = new PullServices(node, shared, others, readServices, selection, offsetServices, coldBytes);

        deadLetters = new DeadLetters(
                replica.proposals(),
                shared.oldRecords(),
                state.index(),
                group -> deadLetterTopic(shared.topicMaker(), group));
        popServices = new PopServices(
                node, shared, rollouts, readServices, selection, young, deadLetters, lockServices.retryPolicies);

        conditions.watch(shared.limiter()::conditions);
        shared.metrics().add(readings -> FilterReadings.read(filters, readings));
        shared.metrics().add(readings -> QuotaReadings.read(shared.limiter(), readings));
        deadLetterService = new DeadLetterService(
                state.topics(),
                state.index(),
                state.shared(),
                deadLetters,
                shared.topicMaker(),
                proposer,
                shared.raftRead(),
                shared.traffic(),
                pools.sendBacks());
        badMessages = new DeadLetterAssembly(node, shared, lockServices.stalls, popServices.popProcessor, lanes);
        health = new HealthAssembly(node, shared, readServices.progress, badMessages);
        assignments = new AssignmentService(
                new RequestModes(state.settings()), membership, others::routeToAssign, shared.throughOwner());
        startRecorder = new StartRecorder(
                state.topics(),
                state.offsets(),
                state.locks(),
                state.starts(),
                state.featureLevel(),
                state.leadership(),
                directory,
                rollouts.recorded,
                rollouts.starts,
                readServices.groups::existsOrIsProposed,
                () -> replica.log().status().endPosition(),
                proposer);
        clients = new ClientService(
                consumers.clients(),
                membership,
                replica.stateBudget()::subscriptionRefusal,
                group -> {
                    readServices.groups.createWithRetryTopic(group);
                    startRecorder.update(group);
                    rollouts.update(group);
                },
                popServices.popProcessor::leave);
    }

    private static @Nullable TopicSettings deadLetterTopic(TopicMaker topics, String group) {
        String name = SystemTopic.deadLetterTopic(group);
        topics.createIfAbsent(TopicMaker.retryTopic(name, 1));
        return topics.find(name);
    }

    private static long physicalMemory() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean machine) {
            return machine.getTotalMemorySize();
        }
        return Runtime.getRuntime().maxMemory() * 4;
    }
}
