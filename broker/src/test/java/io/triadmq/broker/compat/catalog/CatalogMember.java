package io.triadmq.broker.compat.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.triadmq.broker.cluster.catalog.PeerLookup;
import io.triadmq.broker.compat.store.LegacyCatalog;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.AccessFixture;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.AclService;
import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.access.UserService;
import io.triadmq.broker.service.access.sealing.KeyRing;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcClient;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The leader of one broker group on a real state store. It exchanges its catalog only when the test says so. */
final class CatalogMember implements AutoCloseable {
    private static final AccessConfig ACCESS =
            AccessFixture.of(true, true, new AccessConfig.Login("node", "node-secret"));

    final String name;
    final AtomicLong skewMillis = new AtomicLong();
    final TestReplica replica;
    final ReplicaState state;
    final LegacyCatalog catalog;
    final Accounts accounts;
    final CatalogService service;
    final CatalogUpkeep upkeep;
    final UserService users;
    final AclService acls;
    final CatalogExchange exchange;
    private final NodeIdentity identity;

    /** Gets this member's requests. */
    private volatile RequestHandler peer = RequestRouter.builder().build();

    CatalogMember(Path root, String name, KeyRing keys) throws Exception {
        this(root, name, keys, new MemoryCommitLog.Stored());
    }

    CatalogMember(Path root, String name, KeyRing keys, MemoryCommitLog.Stored log) throws Exception {
        this.name = name;
        LongSupplier clock = () -> System.currentTimeMillis() + skewMillis.get();
        replica = TestReplica.startAt(4, root.resolve(name), log);
        replica.propose(new GroupCommand.RaiseFeatureLevel(4));
        state = replica.state();
        catalog = state.legacyCatalog();
        accounts = new Accounts(state.settings(), keys);
        CommandProposer proposer = new CommandProposer(
                replica.replica().proposals(), new ProposalOutcomes(state.leadership(), () -> false));
        Isolation isolation =
                new Isolation(state.index(), state.halves(), state.timers(), state.settings(), state.terms(), proposer);
        service = new CatalogService(
                state.topics(),
                state.groups(),
                state.settings(),
                state.legacyCatalog(),
                isolation,
                new EntryCommands(
                        state.topics(),
                        state.index(),
                        state.offsets(),
                        state.settings(),
                        state.legacyCatalog(),
                        accounts.records(),
                        isolation,
                        topic -> List.of(new MetadataCommand.PutTopic(topic, false))),
                proposer,
                Runnable::run,
                clock);
        upkeep = new CatalogUpkeep(
                state.topics(),
                state.offsets(),
                state.settings(),
                state.legacyCatalog(),
                service,
                accounts.records(),
                new GroupDirectory());
        users = new UserService(accounts, service, proposer);
        acls = new AclService(state.settings(), service, proposer);
        RpcClient rpc = (RpcClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RpcClient.class}, (proxy, invoke, arguments) -> {
                    CompletableFuture<Command> answer = new CompletableFuture<>();
                    peer.handle(new FakeConnection(1), (Command) arguments[1], answer::complete);
                    return answer;
                });
        identity = BrokerConfig.of(Map.of("brokerName", name, "brokerClusterName", "C", "brokerIP1", "127.0.0.1"), root)
                .identity();
        exchange = new CatalogExchange(
                identity, catalog, service, upkeep, new LegacyChannel("C", ACCESS), rpc, Runnable::run);
    }

    CatalogMember start(boolean upgraded) throws Exception {
        ok(service.start("C", name, upgraded));
        return this;
    }

    CatalogExchange.Result exchangeWith(String group, RequestHandler handler) throws Exception {
        peer = handler;
        return exchange.with(group, "unused", false).get(120, TimeUnit.SECONDS);
    }

    void sync(CatalogMember other) throws Exception {
        assertEquals(CatalogExchange.Result.MERGED, exchangeWith(other.name, other.exchange::answer));
    }

    /** The first round of a new leader, whose NameServer lists both broker groups. */
    void catchUpWith(CatalogMember other) throws Exception {
        ClusterInfo listed = new ClusterInfo(
                Map.of(
                        name,
                        new BrokerData("C", name, Map.of(0L, name)),
                        other.name,
                        new BrokerData("C", other.name, Map.of(0L, other.name))),
                Map.of());
        RpcClient nameServer = (RpcClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RpcClient.class},
                (proxy, method, arguments) -> method.getName().equals("isConnected")
                        ? true
                        : CompletableFuture.completedFuture(
                                Command.response((Command) arguments[1], ResponseCode.SUCCESS)
                                        .withBody(listed.toJson())));
        peer = other.exchange::answer;
        PeerLookup lookup = new PeerLookup(identity, name, nameServer, () -> List.of("unused"));
        assertEquals(
                true,
                new LegacySync(name, catalog, lookup, exchange, Clock.systemUTC(), System::nanoTime)
                        .round()
                        .get(60, TimeUnit.SECONDS));
    }

    /** The leader has just reached all members. */
    void inContact() {
        service.isolation().exchanged(replica.replica().log().status().endPosition(), true);
    }

    void send(String topic) throws Exception {
        replica.send(Records.fill(topic, queue(topic), 1));
    }

    QueueId queue(String topic) {
        return new QueueId(state.topics().get(topic).id(), 0);
    }

    long messages(String topic) {
        return state.topics().get(topic) == null
                ? 0
                : state.index().range(queue(topic)).next();
    }

    /** Creates the user, or changes the fields that are not null. */
    CompletableFuture<Outcome<?>> user(String user, String password, String type, String status) {
        UserInfo given = new UserInfo(user, password, type, status);
        return accounts.user(user) == null
                ? call(done -> users.create(user, given, done))
                : call(done -> users.update(user, given, done));
    }

    CompletableFuture<Outcome<?>> rule(String user, String topic, String decision, String... actions) {
        AclInfo.Entry entry = new AclInfo.Entry("Topic:" + topic, List.of(actions), List.of(), decision);
        return call(done ->
                acls.put("User:" + user, new AclInfo(null, List.of(new AclInfo.Policy(null, List.of(entry)))), done));
    }

    boolean may(String user, Need.Action action, String topic) {
        return new Caller(user, "127.0.0.1", accounts.rulesOf(user)).problemWith(Resources.topic(topic, action))
                == null;
    }

    List<String> differences() {
        return service.status().differences().stream()
                .map(CatalogStatus.Difference::key)
                .toList();
    }

    static CompletableFuture<Outcome<?>> call(Consumer<Consumer<Outcome<?>>> change) {
        CompletableFuture<Outcome<?>> outcome = new CompletableFuture<>();
        change.accept(outcome::complete);
        return outcome;
    }

    static void ok(CompletableFuture<Outcome<?>> change) throws Exception {
        Outcome<?> outcome = change.get(60, TimeUnit.SECONDS);
        assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
    }

    @Override
    public void close() {
        replica.close();
    }
}
