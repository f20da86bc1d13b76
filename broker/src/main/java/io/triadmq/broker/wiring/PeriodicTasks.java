package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.peer.LearnerLag;
import io.triadmq.broker.cluster.peer.ZoneReporter;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.service.catalog.setting.SharedSettings;
import io.triadmq.broker.service.messaging.deadletter.StallDetector;
import io.triadmq.broker.service.messaging.group.MemberTimeouts;
import io.triadmq.broker.service.messaging.offset.OffsetBuffer;
import io.triadmq.broker.service.messaging.produce.SendDeadlines;
import io.triadmq.broker.service.messaging.pull.PullWaiters;
import io.triadmq.broker.service.messaging.rollout.RolloutTracker;
import io.triadmq.broker.service.messaging.rollout.StartSaver;
import io.triadmq.broker.service.messaging.stale.CommonForks;
import io.triadmq.broker.service.messaging.start.StartRecorder;
import io.triadmq.broker.service.messaging.zone.ZoneFollower;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.service.upkeep.time.ClockService;
import io.triadmq.broker.service.upkeep.upgrade.FoundingLevel;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.SurvivorMode;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules the broker's periodic work and its reaction to a change of leader. All of it runs on the timer thread. */
final class PeriodicTasks {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTasks.class);

    /** A producer that has not sent for so long is forgotten; a retry after that could be stored twice. */
    private static final Duration PRODUCER_MEMORY = Duration.ofDays(7);

    private static final long SWEEP_PULLS_MILLIS = 200;
    private static final long RECHECK_PULLS_MILLIS = 5_000;
    private static final long SUBSCRIPTIONS_MILLIS = 5_000;
    private static final long EXPIRE_PRODUCERS_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final NodeBase node;
    private final ServiceLayer services;
    private final ClusterLayer cluster;
    private final PullWaiters waiters;
    private final FoundingLevel founding;
    private final BooleanSupplier ownsCatalog;
    private long defaultsTerm;
    private long firstUserTerm;
    private long announcedTopics = -1;
    private boolean led;
    private Set<QueueId> resetQueues = Set.of();

    PeriodicTasks(
            NodeBase node,
            ServiceLayer services,
            ClusterLayer cluster,
            BooleanSupplier ownsCatalog,
            Supplier<NodeStatus> status,
            long startMillis) {
        this.ownsCatalog = ownsCatalog;
        this.node = node;
        this.services = services;
        this.cluster = cluster;
        this.waiters = services.consuming.readServices.waiters;
        this.founding = new FoundingLevel(
                node.leadership(),
                node.state().terms(),
                node.state().featureLevel(),
                () -> cluster.followers.levels(status.get()),
                node.replica().proposals(),
                Environment.current()::currentTimeMillis,
                startMillis);
    }

    void start() {
        node.leadership().addListener(this::leadershipChanged);
        leadershipChanged(node.leadership().current());
        var unused = node.threads()
                .checks()
                .scheduleWithFixedDelay(services.clocks::check, 0, ClockService.CHECK_MILLIS, TimeUnit.MILLISECONDS);
        services.producing.timers.start();
        services.producing.checks.start();
        services.producing.releaser.start();
        services.producing.overdue.start(node.threads().checks(), services.conditions);
        every(SendDeadlines.SWEEP_MILLIS, () -> {
            services.producing.deadlines.sweep();
            announceChangedTopics();
        });
        every(OffsetBuffer.FLUSH_MILLIS, services.consuming.offsetServices.offsetBuffer::flush);
        every(SWEEP_PULLS_MILLIS, () -> {
            if (node.leadership().isStalledFollower()) {
                waiters.giveUpAll(); // no message will wake them, and the next pulls go to the leader
            }
            waiters.sweep();
            services.consuming.popServices.popProcessor.sweep();
            wakeResetConsumers();
        });
        ZoneServices zones = services.consuming.readServices.zones;
        ZoneReporter zoneReporter = new ZoneReporter(
                zones.follower, node.leadership(), cluster.toLeader(), Environment.current()::nanoTime);
        every(ZoneFollower.REPORT_MILLIS, () -> {
            zoneReporter.tick();
            zones.followers.forgetSilent();
        });
        every(SurvivorMode.CHECK_MILLIS, services.survivor::check);
        every(StallDetector.LOOK_MILLIS, services.consuming.badMessages.stallDetector::look);
        every(RECHECK_PULLS_MILLIS, waiters::recheck);
        every(1000, () -> {
            services.traffic.tick(LocalDate.now(Environment.current().clock().withZone(ZoneId.systemDefault())));
            services.consumers.clients().expire();
            createDefaults(node.leadership().current());
        });
        LearnerLag learnerLag = new LearnerLag(node.roster(), node.leadership(), node.replica(), cluster.followers);
        services.metrics.add(learnerLag::readMetrics);
        every(1000, () -> {
            services.consumers.membership().closeSilentPeers();
            learnerLag.check();
        });
        every(MemberTimeouts.CHECK_MILLIS, services.consumers.timeouts()::check);
        every(1000, services.consuming.pullServices::refreshLogEnd);
        every(EXPIRE_PRODUCERS_MILLIS, () -> expireProducers(node.replica()));
        every(1000, services.limiter::sweep);
        every(NodeConditions.REFRESH_MILLIS, services.conditions::refresh);
        every(FoundingLevel.CHECK_MILLIS, () -> {
            founding.check();
            cluster.comparison.check(this::settingsCompared);
            createFirstUser(node.leadership().current());
        });
        every(RolloutTracker.TICK_MILLIS, services.consuming.rollouts::tick);
        every(StartRecorder.TICK_MILLIS, services.consuming.startRecorder::tick);
        every(StartSaver.TICK_MILLIS, services.consuming.offsetServices.startSaver::tick);
        every(CommonForks.TICK_MILLIS, services.consuming.offsetServices.commonForks::tick);
        every(SUBSCRIPTIONS_MILLIS, this::checkSubscriptions);
    }

    private void every(long millis, Runnable work) {
        var unused = node.threads().timer().scheduleWithFixedDelay(work, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Called on a thread of the log, which must not block. */
    private void leadershipChanged(Leadership.View view) {
        try {
            node.threads().timer().execute(() -> afterChange(view));
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping, the change of leadership is ignored");
        }
    }

    private void afterChange(Leadership.View view) {
        if (view.leading()) {
            founding.check();
            services.reactions.leaderStarted(view.term());
            services.consuming.rollouts.tick();
            services.consuming.offsetServices.commonForks.tick();
            createDefaults(view);
            createFirstUser(view);
        } else if (led) {
            // New messages would wake the waiting pulls here too, but a former leader may be cut off from the group.
            waiters.giveUpAll();
        }
        led = view.leading();
    }

    private void settingsCompared() {
        createDefaults(node.leadership().current());
        cluster.comparison.leaveIfUnfit(services.conditions.current(), successor -> {
            var unused = services.leaderTransfer.start(successor);
        });
    }

    /** Consumers learn of an offset reset with their next pull, so their long polls end at once. */
    private void wakeResetConsumers() {
        Set<QueueId> now = node.state().offsets().resetQueues();
        now.stream().filter(queue -> !resetQueues.contains(queue)).sorted().forEach(waiters::giveUp);
        resetQueues = now;
    }

    /** Creates the system topics and the default settings, once in each term in which this node leads. */
    private void createDefaults(Leadership.View view) {
        if (view.leading()) {
            services.legacyRules
                    .foundingCommand()
                    .ifPresent(command -> services.proposer.propose(command, outcome -> {}));
        }
        boolean named = node.agreed()
                .confirms(SharedSettings.CLUSTER_NAME, node.identity().cluster());
        if (view.leading() && defaultsTerm != view.term() && services.topics.createDefaults(named)) {
            defaultsTerm = view.term();
        }
    }

    private void createFirstUser(Leadership.View view) {
        if (view.leading() && firstUserTerm != view.term() && hasCreatedFirstUser()) {
            firstUserTerm = view.term();
        }
    }

    private boolean hasCreatedFirstUser() {
        AccessConfig.Login login = node.config().access().firstUser();
        return ownsCatalog.getAsBoolean() && services.firstUser.createFirst(login);
    }

    private void announceChangedTopics() {
        long version = node.state().topics().version();
        if (version != announcedTopics) {
            announcedTopics = version;
            cluster.claims.topicsChanged();
        }
    }

    private void checkSubscriptions() {
        if (node.leadership().current().leading()) {
            services.consumers.subscriptions().look();
        } else {
            services.consumers.subscriptions().rest();
        }
    }

    /** Uses the log time, because the wall clock may be wrong for a moment. */
    static void expireProducers(Replica replica) {
        if (replica.state().leadership().current().leading()) {
            long notSince = replica.appliedTime() - PRODUCER_MEMORY.toMillis();
            replica.proposals()
                    .propose(
                            new ProducerCommand.ExpireProducers(notSince),
                            outcome -> LOG.debug("producers expired: {}", outcome));
        }
    }
}
