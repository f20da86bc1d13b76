package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.ReplyRelay;
import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigs;
import io.triadmq.broker.cluster.peer.FollowerConnection;
import io.triadmq.broker.cluster.peer.FollowerKeys;
import io.triadmq.broker.cluster.upkeep.groups.NamespaceSwitch;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.broker.config.GrpcConfig;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.config.NameServerList;
import io.triadmq.broker.config.Restrictions;
import io.triadmq.broker.remoting.LeaderRequests;
import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.broker.remoting.access.AccessGate;
import io.triadmq.broker.remoting.access.CheckAccessHandler;
import io.triadmq.broker.remoting.access.DeniedConsumers;
import io.triadmq.broker.remoting.admin.AccountHandlers;
import io.triadmq.broker.remoting.admin.ConfigHandler;
import io.triadmq.broker.remoting.admin.ConsumerStatesHandler;
import io.triadmq.broker.remoting.admin.InspectionHandlers;
import io.triadmq.broker.remoting.admin.NameServerHandlers;
import io.triadmq.broker.remoting.admin.NodeHandlers;
import io.triadmq.broker.remoting.admin.NodeStatusHandler;
import io.triadmq.broker.remoting.admin.NotSupported;
import io.triadmq.broker.remoting.admin.QuotaHandlers;
import io.triadmq.broker.remoting.admin.ReplicatedSetting;
import io.triadmq.broker.remoting.admin.ReplicationHandlers;
import io.triadmq.broker.remoting.admin.RotationHandlers;
import io.triadmq.broker.remoting.admin.RuntimeInfoHandler;
import io.triadmq.broker.remoting.admin.ScheduledHandlers;
import io.triadmq.broker.remoting.admin.StatisticsHandlers;
import io.triadmq.broker.remoting.audit.AuditHandlers;
import io.triadmq.broker.remoting.backup.BackupHandlers;
import io.triadmq.broker.remoting.base.ConnectedProducers;
import io.triadmq.broker.remoting.base.Dispatcher;
import io.triadmq.broker.remoting.base.Placement;
import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.SettingWarnings;
import io.triadmq.broker.remoting.base.Viewers;
import io.triadmq.broker.remoting.catalog.CatalogHandlers;
import io.triadmq.broker.remoting.consume.BacklogHandlers;
import io.triadmq.broker.remoting.consume.ExpiryReports;
import io.triadmq.broker.remoting.consume.OffsetHandlers;
import io.triadmq.broker.remoting.consume.OldestMessageHandlers;
import io.triadmq.broker.remoting.consume.PopHandlers;
import io.triadmq.broker.remoting.consume.PullHandlers;
import io.triadmq.broker.remoting.consume.SubscriptionHandlers;
import io.triadmq.broker.remoting.deadletter.DeadLetterHandlers;
import io.triadmq.broker.remoting.drain.DrainHandlers;
import io.triadmq.broker.remoting.explain.ExplainHandlers;
import io.triadmq.broker.remoting.group.GroupConfigs;
import io.triadmq.broker.remoting.group.GroupHandlers;
import io.triadmq.broker.remoting.group.GroupSettingsHandlers;
import io.triadmq.broker.remoting.members.MemberHandlers;
import io.triadmq.broker.remoting.members.SiteHandlers;
import io.triadmq.broker.remoting.migration.MigrationHandlers;
import io.triadmq.broker.remoting.query.BrowseHandlers;
import io.triadmq.broker.remoting.query.PermittedNamesHandler;
import io.triadmq.broker.remoting.query.SearchHandlers;
import io.triadmq.broker.remoting.send.NamedHandlers;
import io.triadmq.broker.remoting.send.ReplyHandler;
import io.triadmq.broker.remoting.send.SendHandlers;
import io.triadmq.broker.remoting.send.TransactionHandlers;
import io.triadmq.broker.remoting.topic.LayoutHandlers;
import io.triadmq.broker.remoting.topic.TopicHandlers;
import io.triadmq.broker.remoting.topic.TrashHandlers;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.HalfTopics;
import io.triadmq.broker.service.access.Logins;
import io.triadmq.broker.service.access.PasswordRotation;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.ReplyDelivery;
import io.triadmq.broker.service.messaging.query.OldestMessage;
import io.triadmq.broker.service.messaging.query.OldestMessageTimes;
import io.triadmq.broker.service.messaging.stats.NamedTraffic;
import io.triadmq.broker.service.upkeep.backlog.BacklogSurvey;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.threads.WorkerPools;
import io.triadmq.protocol.audit.AuditTrail;
import io.triadmq.protocol.audit.Auditor;
import io.triadmq.protocol.audit.RefusalAuditor;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Assembles the remoting layer: gives each request family its services, and puts the access gate in front. */
final class RemotingLayer implements ConnectionListener {
    /** For the connections of clients and followers. */
    final RequestHandler clientRequests;

    /** For the connection that this node opens to the leader. */
    final RequestHandler leaderRequests;

    final RefusalAuditor refusals;
    final ConfigHandler config;

    private final NodeBase node;
    private final ClusterLayer cluster;
    private final ServiceLayer services;
    private final SendServices sending;
    private final Consumers consumers;
    private final ConnectedProducers producers;
    private final BacklogSurvey backlogs;
    private final Dispatcher on;
    private final RequestRouter.Builder router = RequestRouter.builder();
    private final RequestHandler routed;

    RemotingLayer(
            NodeBase node,
            ClusterLayer cluster,
            ServiceLayer services,
            SendServices sending,
            SeveralGroups groups,
            SiteHandlers site,
            Supplier<NodeStatus> status,
            RetentionTasks retention) {
        this.backlogs = retention.backlogs.survey;
        this.node = node;
        this.cluster = cluster;
        this.services = services;
        this.sending = sending;
        this.consumers = services.consumers;
        this.producers = new ConnectedProducers(consumers.clients(), consumers.membership());
        ReplicaState state = node.state();
        WorkerPools pools = node.threads().pools();
        AccessConfig access = node.config().access();
        String group = node.identity().group();
        AuditHandlers audit = new AuditHandlers(
                node.replica().auditTable(),
                state.leadership(),
                services.proposer,
                cluster.toLeader(),
                access,
                store -> new AuditTrail(
                        group + "/" + node.identity().nodeId(), node.threads().timer(), store));
        refusals = audit.refusals();
        on = new Dispatcher(
                cluster.requestForwarder,
                node.leadership(),
                services.raftRead,
                pools,
                services.survivor::isActive,
                new Auditor(audit.trail(), access.authenticate(), "BrokerGroup:" + group, this::route),
                new Viewers(services.accounts::rulesOf),
                groups.catalog.router::around);
        Accounts accounts = services.accounts;
        Logins logins = new Logins(access, accounts);
        config = configHandler(groups.namespaces);

        registerMessaging(services.producing, services.consuming, groups.catalog.replies);
        registerAdministration(status, groups);
        watchSettings();
        on.register(router, DrainHandlers.TYPES, new DrainHandlers(groups.drains, cluster.claims::topicsChanged));
        on.register(router, LayoutHandlers.TYPES, LayoutAssembly.start(node, services, groups.catalog));
        on.register(router, MigrationHandlers.TYPES, MigrationAssembly.handlers(node, services.proposer));
        on.register(router, BackupHandlers.TYPES, BackupAssembly.start(node, status));
        on.register(router, AccountHandlers.TYPES, new AccountHandlers(accounts, services.users, services.acls));
        PasswordRotation passwords = new PasswordRotation(services.users, state.catalog());
        on.register(router, RotationHandlers.TYPES, new RotationHandlers(accounts, passwords, cluster.secrets));
        on.register(
                router,
                NodeHandlers.TYPES,
                new NodeHandlers(
                        new NodeStatusHandler(
                                status,
                                services.consuming.lockServices.stalls,
                                services.consuming.health.states,
                                logins),
                        runtimeInfoHandler(),
                        config,
                        retention::deleteExpired,
                        services.clocks));
        on.register(
                router,
                ConsumerStatesHandler.TYPES,
                new ConsumerStatesHandler(
                        services.consuming.health.states,
                        state.leadership(),
                        logins,
                        node.identity().cluster()));
        on.register(router, CatalogHandlers.TYPES, groups.catalog.handlers);
        on.register(router, TrashHandlers.TYPES, new TrashHandlers(services.catalog.trash));
        on.register(router, MemberHandlers.TYPES, new MemberHandlers(services.members));
        on.register(router, SiteHandlers.TYPES, site);
        on.register(router, QuotaHandlers.TYPES, new QuotaHandlers(services.quotas));
        OldestMessageTimes oldest = new OldestMessageTimes(
                node.state().topics(),
                node.state().index(),
                node.state().offsets(),
                node.state().shared(),
                node.state().halves(),
                node.state().timers(),
                node.replica().waitingReader(),
                node.replica().waitingLookup());
        on.register(
                router,
                SubscriptionHandlers.TYPES,
                new SubscriptionHandlers(
                        services.consuming.offsetServices.passedOver, services.consuming.offsetServices.removal));
        on.register(
                router,
                OldestMessageHandlers.TYPES,
                new OldestMessageHandlers(
                        oldest,
                        node.clock(),
                        () -> cluster.clusterIdentity.describe(DevelopmentMode.isOn(node.config()))));
        on.register(
                router,
                NameServerHandlers.TYPES,
                new NameServerHandlers(new CheckAccessHandler(
                        node.config().access(), accounts, node.identity().cluster())));
        on.register(
                router,
                PermittedNamesHandler.TYPES,
                new PermittedNamesHandler(
                        state.topics(), state.groups(), logins, node.identity().cluster()));
        on.register(router, ExplainHandlers.TYPES, ExplainAssembly.handlers(node, services, logins));
        on.register(router, BacklogHandlers.TYPES, new BacklogHandlers(backlogs));
        on.register(router, AuditHandlers.TYPES, audit);
        NotSupported.addTo(router);
        routed = router.build();

        HalfTopics halves =
                new HalfTopics(state.halves(), state.topics(), services.raftRead::await, pools.clients()::tryExecute);
        DeniedConsumers denied = new DeniedConsumers(
                state.topics(), state.groups(), logins, consumers.groupReads().waits());
        clientRequests = new AccessGate(
                node.config().access(),
                accounts,
                (connection, request) -> services.sessionUsers.authenticated(
                        new RemotingSession(connection),
                        request.fields().required(RequestSignature.ACCESS_KEY),
                        secret -> RequestSignature.isSignedWith(request, secret)),
                halves,
                node.identity().cluster(),
                RequestTable::access,
                (connection, request, authenticated, why) -> {
                    refusals.refused(connection, request, authenticated, RequestTable.audit(request.code()), why);
                    if (authenticated) {
                        denied.refused(connection, request);
                    }
                },
                routed);
        leaderRequests = audit.fromNameServers(FollowerKeys.answering(
                node.identity().nodeId(),
                accounts.records().keys().ids(),
                producers.answeringLeader(new LeaderRequests(
                        services.producing.producerChecks,
                        new ReplyDelivery(consumers.clients(), consumers.membership()),
                        cluster.settings.receiver(on.place(Placement.QUERY_POOL, config)),
                        status,
                        node::sharedSettings))));
    }

    private void route(Connection connection, Command request, Responder responder) {
        routed.handle(connection, request, responder);
    }

    private void registerMessaging(ProducerServices in, ConsumerServices out, ReplyRelay relay) {
        ClientRegistry clients = consumers.clients();
        Leadership leadership = node.leadership();
        ReplyHandler replies = new ReplyHandler(
                clients, consumers.membership(), cluster.requestForwarder, relay, node.storeHost(), node.clock());
        SendHandlers sends = new SendHandlers(
                sending.produce,
                sending.restrictions,
                in.retries,
                in.recalls,
                in.transactions,
                replies,
                leadership,
                cluster.clusterIdentity::idForClients);
        on.register(router, SendHandlers.TYPES, sends);
        on.register(router, NamedHandlers.TYPES, new NamedHandlers(sends, sending.movedNames, in.named));
        on.register(router, ScheduledHandlers.TYPES, new ScheduledHandlers(in.scheduled));
        on.register(router, DeadLetterHandlers.TYPES, out.badMessages.handlers);
        on.register(router, TransactionHandlers.TYPES, new TransactionHandlers(in.operations, in.abandoned));
        ExpiryReports expiries = new ExpiryReports(node.state().topics(), services.traffic);
        on.register(
                router,
                PullHandlers.TYPES,
                new PullHandlers(
                        out.pullServices.pulls,
                        clients,
                        expiries,
                        on,
                        node.identity().nodeId()));
        on.register(
                router,
                PopHandlers.TYPES,
                new PopHandlers(
                        out.popServices.pops, services.failures, out.assignments, clients, expiries, leadership, on));
        on.register(
                router,
                OffsetHandlers.TYPES,
                new OffsetHandlers(
                        out.offsetServices.offsets,
                        out.offsetServices.offsetQueries,
                        out.offsetServices.queueOffsets,
                        out.offsetServices.survivorOffsets,
                        out.offsetServices.workResets,
                        out.lockServices.locks,
                        clients,
                        node.identity().group(),
                        on));
        on.register(
                router, SearchHandlers.TYPES, new SearchHandlers(services.queries, on, leadership, node.storeHost()));
        on.register(
                router,
                GroupHandlers.TYPES,
                new GroupHandlers(
                        node.state().topics(),
                        node.state().offsets(),
                        node.state().leadership(),
                        clients,
                        consumers.membership(),
                        consumers.directory(),
                        out.selections,
                        out.clients,
                        consumers.timeouts(),
                        cluster.arrival,
                        out.readServices.zones.reported,
                        on));
    }

    private void registerAdministration(Supplier<NodeStatus> status, SeveralGroups groups) {
        ReplicaState state = node.state();
        GroupDirectory directory = consumers.directory();
        NamedTraffic traffic = services.traffic.named();
        on.register(
                router,
                BrowseHandlers.TYPES,
                new BrowseHandlers(
                        state.topics(),
                        state.index(),
                        state.shared(),
                        state.timers(),
                        node.replica().waitingReader(),
                        directory,
                        services.consuming.filters,
                        services.raftRead,
                        node.identity().group(),
                        on));
        on.register(
                router,
                TopicHandlers.TYPES,
                new TopicHandlers(
                        services.topics,
                        groups.catalog.topicUpdater,
                        sending.creation,
                        state.topics(),
                        state.index(),
                        state.offsets(),
                        state.settings(),
                        directory,
                        traffic,
                        node.identity().group()));
        on.register(
                router, GroupSettingsHandlers.TYPES, new GroupSettingsHandlers(services.groupSettings, state.groups()));
        on.register(
                router,
                StatisticsHandlers.TYPES,
                new StatisticsHandlers(
                        node.config(),
                        state.topics(),
                        state.index(),
                        state.offsets(),
                        services.consuming.readServices.progress,
                        traffic,
                        node.clock()::millis,
                        node.storeHost().toString()));
        on.register(
                router,
                InspectionHandlers.TYPES,
                new InspectionHandlers(
                        state.topics(),
                        state.index(),
                        node.replica().waitingReader(),
                        node.replica().waitingLookup(),
                        services.failures,
                        consumers.clients(),
                        directory,
                        services.consuming.filters,
                        cluster.requestForwarder,
                        producers));
        on.register(
                router,
                ReplicationHandlers.TYPES,
                new ReplicationHandlers(
                        node.roster(),
                        state.terms(),
                        state.featureLevel(),
                        node.replica().log(),
                        status,
                        cluster.followers,
                        groups::handOverManually,
                        groups::handOverBeforeStop,
                        services.stopPreparation,
                        () -> backlogs.report().obstacleToFinalize(),
                        services.proposer));
    }

    /** Only the leader warns, because all members store the same settings. */
    private void watchSettings() {
        GroupTable groups = node.state().groups();
        TopicTable topics = node.state().topics();
        for (Supplier<List<NodeCondition>> source : List.of(
                SettingWarnings.GROUPS.watch(groups::version, groups::all, GroupConfigs::of),
                SettingWarnings.TOPICS.watch(topics::version, topics::all, TopicConfigs::of))) {
            services.conditions.watch(() -> {
                // Followers check too, so that a new leader need not check all entries while its clients return.
                List<NodeCondition> found = source.get();
                return node.leadership().current().leading() ? found : List.of();
            });
        }
    }

    private ConfigHandler configHandler(NamespaceSwitch namespaces) {
        LiveConfig live = node.live();
        Map<String, Consumer<String>> changeable = new HashMap<>();
        changeable.put("namesrvAddr", text -> cluster.setNameServers(NameServerList.parse(text)));
        changeable.put("enablePropertyFilter", text -> {
            services.consuming.filters.enable(text);
            live.noteChange("enablePropertyFilter", text);
        });
        LiveConfig.KEYS.forEach(key -> changeable.put(key, text -> live.change(key, text)));
        changeable.put(Restrictions.PERMISSION, text -> {
            live.change(Restrictions.PERMISSION, text);
            cluster.claims.setPermission(live.restrictions().permission());
        });
        RequestHandler onLeader = on.place(Placement.LEADER, cluster::shareSettings);
        RequestHandler alone = on.place(Placement.EVENT_LOOP, cluster.settings);
        return new ConfigHandler(
                node.config(),
                Map.copyOf(changeable),
                List.of(
                        ReplicatedSetting.of(
                                "messageDelayLevel",
                                () -> node.delayLevels().format(),
                                on,
                                (text, done) -> services.proposer.propose(
                                        new DelayCommand.PutDelayLevels(text, /* onlyIfAbsent= */ false), done)),
                        ReplicatedSetting.of(
                                GrpcConfig.NAMESPACES,
                                () -> Boolean.toString(namespaces.isOn()),
                                on,
                                namespaces::change)),
                (connection, request, responder) ->
                        (node.roster().replicated() ? onLeader : alone).handle(connection, request, responder));
    }

    private RuntimeInfoHandler runtimeInfoHandler() {
        ReplicaState state = node.state();
        WorkerPools pools = node.threads().pools();
        return new RuntimeInfoHandler(
                node.replica().log(),
                node.leadership(),
                services.traffic,
                new RuntimeInfoHandler.WaitingRequests(
                        () -> pools.pulls().waiting() + pools.backlogs().waiting(),
                        () -> pools.queries().waiting() + pools.searches().waiting(),
                        services.consuming.readServices.waiters,
                        cluster.requestForwarder),
                state.producers(),
                state.timers(),
                consumers.subscriptions(),
                new OldestMessage(state.topics(), state.index(), node.clock(), pools.queries()),
                Environment.current().currentTimeMillis());
    }

    @Override
    public void closed(Connection connection) {
        consumers.closed(new RemotingSession(connection), new FollowerConnection(connection));
        services.sessionUsers.closed(new RemotingSession(connection));
        services.consuming.readServices.waiters.clientLeft();
    }

    @Override
    public void answeredWithout(int responseCode) {
        services.traffic.answeredWithout(responseCode);
    }
}
