package io.triadmq.broker.wiring;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.produce.DelayedSends;
import io.triadmq.broker.service.messaging.produce.ExpiringSends;
import io.triadmq.broker.service.messaging.produce.HalfSends;
import io.triadmq.broker.service.messaging.produce.LeaderCheck;
import io.triadmq.broker.service.messaging.produce.MessageIds;
import io.triadmq.broker.service.messaging.produce.RecallService;
import io.triadmq.broker.service.messaging.produce.RetryPolicy;
import io.triadmq.broker.service.messaging.produce.RetryService;
import io.triadmq.broker.service.messaging.produce.SendDeadlines;
import io.triadmq.broker.service.messaging.produce.SendProposer;
import io.triadmq.broker.service.messaging.produce.SendRecords;
import io.triadmq.broker.service.messaging.produce.TimerDeletions;
import io.triadmq.broker.service.messaging.rollout.DisplacedRetries;
import io.triadmq.broker.service.messaging.timer.NamedMessages;
import io.triadmq.broker.service.messaging.timer.TimerAdvance;
import io.triadmq.broker.service.messaging.timer.TimerListing;
import io.triadmq.broker.service.messaging.timer.TimerService;
import io.triadmq.broker.service.messaging.timer.TimerShift;
import io.triadmq.broker.service.messaging.transaction.AbandonedHalves;
import io.triadmq.broker.service.messaging.transaction.CheckService;
import io.triadmq.broker.service.messaging.transaction.ReusedHalfPositions;
import io.triadmq.broker.service.messaging.transaction.TransactionCheckSender;
import io.triadmq.broker.service.messaging.transaction.TransactionConditions;
import io.triadmq.broker.service.messaging.transaction.TransactionOperations;
import io.triadmq.broker.service.messaging.transaction.TransactionService;
import io.triadmq.broker.service.messaging.transaction.WaitingReleaser;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.sequencer.ClientSends;
import io.triadmq.broker.store.sequencer.LogClock;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.env.Environment;

/** The part of {@link ServiceLayer} that stores messages: proposals of sends, retries, delays and transactions. */
final class ProducerServices {
    /** Clients' sends pass through this, so that a full disk refuses them before anything else. */
    final ClientSends sends;

    final SendDeadlines deadlines;
    final HalfSends halves;
    final SendRecords records;
    final SendProposer sendProposer;

    final RetryService retries;
    final RecallService recalls;
    final TimerDeletions deletions;
    final NamedMessages named;
    final TimerListing scheduled;
    final TimerAdvance advance;
    final TransactionService transactions;
    final TimerService timers;
    final TransactionCheckSender producerChecks;
    final AbandonedHalves abandoned;
    final CheckService checks;
    final WaitingReleaser releaser;

    final TransactionOperations operations;
    final TransactionConditions overdue;

    ProducerServices(NodeBase node, ServiceLayer.Shared shared) {
        BrokerConfig config = node.config();
        Replica replica = node.replica();
        ReplicaState state = node.state();
        LogClock clock = replica.logClock();
        ClientRegistry clients = shared.consumers().clients();
        CommandProposer proposer = shared.proposer();
        PullPool pool = node.threads().pools().clients();
        String brokerName = node.identity().group();

        sends = new ClientSends(replica.proposals());
        deadlines = new SendDeadlines(config.sends().outcomeTimeout(), Environment.current()::nanoTime);

        DelayedSends delays =
                new DelayedSends(node.clock(), node::delayLevels, state.groups().lanes()::isDeclared, brokerName);
        MessageIds ids = new MessageIds(node.storeHost(), replica.lookup(), pool);
        ReusedHalfPositions halfPositions =
                new ReusedHalfPositions(state.halves(), state.losses(), replica.waitingLookup(), pool::tryExecute);
        halves = new HalfSends(config.transactions(), state.halves());

        records = new SendRecords(
                config,
                node.storeHost(),
                delays,
                halves,
                new ExpiringSends(state.featureLevel(), node.clock()::millis));
        sendProposer = new SendProposer(sends, proposer.outcomes(), deadlines, ids, shared.traffic());
        LeaderCheck leaderCheck = new LeaderCheck(shared.raftRead(), pool, proposer.outcomes());
        retries = new RetryService(
                replica.waitingLookup(),
                new RetryPolicy(
                        state.groups(),
                        node.live()::topics,
                        delays,
                        shared.oldRecords(),
                        new DisplacedRetries(shared.consumers().membership()),
                        state.index()),
                shared.topicMaker(),
                proposer,
                leaderCheck,
                shared.traffic(),
                shared.failures());
        recalls = new RecallService(state.topics(), state.timers(), proposer, brokerName);
        deletions =
                new TimerDeletions(state.keys(), state.timers(), replica.waitingLookup(), leaderCheck, proposer, ids);
        named = new NamedMessages(state.topics(), state.timers(), state.halves().order(), replica.waitingLookup());
        scheduled =
                new TimerListing(state.topics(), state.timers(), state.halves().order(), replica.waitingLookup());
        advance = new TimerAdvance(
                node.clock(), state.leadership(), state.timers(), state.halves().order(), proposer);
        timers = new TimerService(
                node.clock(),
                node.leadership(),
                state.topics(),
                state.timers(),
                state.halves().order(),
                replica.lookup(),
                replica.proposals(),
                shared.oldRecords(),
                new TimerShift(node.clock()::steps, state.timers(), replica.waitingLookup()),
                node.threads().delayedDelivery());

        transactions = new TransactionService(clients, proposer, halfPositions, config.transactions());
        producerChecks = new TransactionCheckSender(
                clients,
                shared.consumers().membership(),
                replica.lookup(),
                node.storeHost(),
                brokerName,
                shared.sessionUsers()::mayPublish);
        abandoned = new AbandonedHalves(
                state.halves(),
                replica.lookup(),
                state.topics(),
                producerChecks,
                shared.sessionUsers()::mayPublish,
                clock::millis);
        checks = new CheckService(
                clock,
                config.transactions(),
                node.leadership(),
                state.topics(),
                state.halves(),
                replica.proposals(),
                producerChecks,
                node.threads().checks());
        releaser = new WaitingReleaser(
                state.halves().order(),
                node.leadership(),
                replica.proposals(),
                node.threads().timer());

        operations = new TransactionOperations(
                state.topics(), state.index(), state.halves(), replica.waitingLookup(), proposer, checks, brokerName);
        overdue = new TransactionConditions(
                state.halves(), replica.lookup(), state.topics(), node.leadership(), clock::millis);
    }
}
