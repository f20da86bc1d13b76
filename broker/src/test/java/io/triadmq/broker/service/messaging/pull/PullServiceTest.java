package io.triadmq.broker.service.messaging.pull;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.config.Restrictions;
import io.triadmq.broker.service.access.quota.QuotaLimiter;
import io.triadmq.broker.service.messaging.consume.ConnectionReads;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.filter.PropertyFilters;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.offset.OffsetBuffer;
import io.triadmq.broker.service.messaging.offset.OffsetQueries;
import io.triadmq.broker.service.messaging.offset.OffsetResetService;
import io.triadmq.broker.service.messaging.offset.OffsetService;
import io.triadmq.broker.service.messaging.offset.OffsetUpdate;
import io.triadmq.broker.service.messaging.offset.QueueOffsets;
import io.triadmq.broker.service.messaging.stale.CommonForks;
import io.triadmq.broker.service.messaging.stale.StaleOffsetGuard;
import io.triadmq.broker.service.messaging.start.StartChooser;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.Members;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestConsumers;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives the pull and offset services on an in-memory log, without a frame or a port. */
final class PullServiceTest {
    private final MemoryCommitLog.Stored stored = new MemoryCommitLog.Stored();
    private final FakeConnection session = new FakeConnection(1);

    @TempDir
    private Path directory;

    private PullPool pool;
    private ClientRegistry clients;
    private GroupDirectory groups;
    private TestReplica replica;
    private LiveConfig live;
    private OffsetService offsets;
    private OffsetQueries offsetQueries;
    private QueueOffsets queueOffsets;
    private OffsetResetService resets;
    private PullService pulls;
    private SendRequest.Message message;
    private QueueId queue;
    private boolean youngQueues;
    private final AtomicLong clockAhead = new AtomicLong();

    private void open() throws Exception {
        pool = new PullPool("test", 1, 8);
        clients = new ClientRegistry(Clock.systemUTC(), System::nanoTime);
        replica = TestReplica.start(directory, stored, () -> System.currentTimeMillis() + clockAhead.get());
        Replica node = replica.replica();
        ReplicaState state = replica.state();
        Leadership leadership = state.leadership();
        BrokerConfig config = BrokerConfig.of(
                Map.of("brokerName", "broker-a", "brokerIP1", "127.0.0.1", "autoCreateSubscriptionGroup", "true"),
                directory);
        live = new LiveConfig(config);

        groups = new GroupDirectory();
        GroupMembership membership = new GroupMembership(System::nanoTime, leadership, clients, groups, List.of());
        CommandProposer proposer = new CommandProposer(node.proposals(), new ProposalOutcomes(leadership, () -> false));
        OffsetBuffer buffer = new OffsetBuffer(
                node.proposals(), state.offsets(), id -> state.index().range(id).next(), offset -> true);
        CoalescedCall raftRead = new CoalescedCall(() -> CompletableFuture.completedFuture(null));
        PropertyFilters filters = new PropertyFilters(true);
        YoungQueues young = new YoungQueues(state.index(), () -> youngQueues ? 0 : Long.MAX_VALUE, 0);
        GroupReads groupReads = new GroupReads();
        ConnectionReads connectionReads = new ConnectionReads(state.losses()::last, System::nanoTime);
        StartChooser starts = new StartChooser(
                state.index(),
                state.offsets(),
                node.readHistories(),
                state.leadership(),
                groups,
                young,
                TestConsumers.starts(state),
                TestConsumers.recorded(node),
                connectionReads,
                proposer);
        StaleOffsetGuard guard = new StaleOffsetGuard(
                state.groups(),
                state.index(),
                state.offsets(),
                state.losses(),
                new CommonForks(
                        List::of,
                        state.settings(),
                        state.terms(),
                        state.topics(),
                        state.index(),
                        state.offsets(),
                        state.losses(),
                        state.leadership(),
                        proposer,
                        task -> false),
                state.epochs(),
                state.leadership(),
                groups,
                membership::hasHeartbeat,
                young,
                starts,
                groupReads,
                connectionReads,
                proposer,
                () -> false);
        offsets = new OffsetService(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.losses(),
                buffer,
                replica.replica().stateBudget(),
                proposer,
                guard,
                groupReads,
                connectionReads);
        queueOffsets = new QueueOffsets(state.topics(), state.index(), starts, guard, connectionReads);
        offsetQueries = new OffsetQueries(
                state.topics(),
                state.offsets(),
                state.locks(),
                buffer,
                replica.replica().stateBudget(),
                proposer,
                guard,
                starts,
                raftRead,
                pool);
        resets = new OffsetResetService(
                state.topics(),
                state.groups().lanes(),
                state.index(),
                state.offsets(),
                TestConsumers.recorded(node),
                state.shared(),
                membership,
                groups,
                buffer,
                proposer.outcomes(),
                (group, topic, targets) -> {});
        PullWaiters waiters = new PullWaiters(state.index(), pool, System::nanoTime, 10);
        node.addAppliedListener(waiters);
        pulls = new PullService(
                state.groups(),
                state.offsets(),
                state.leadership(),
                membership,
                new ConsumeChecks(
                        state.topics(), state.groups(), state.index(), live, group -> {}, (group, topic) -> {}),
                new ReadSelection(
                        new PullSelections(filters, new RetryFilters(filters, groups, membership, false)),
                        ReadGate.Source.OPEN),
                new PullProcessor(
                        new QueueReader(state.index(), node.reader()),
                        8 << 20,
                        waiters,
                        pool,
                        pool,
                        raftRead,
                        leadership,
                        new ReplicaChoice(leadership, () -> 1, List::of, () -> 0, Long.MAX_VALUE, position -> true),
                        System::nanoTime,
                        new PullRecorder(
                                new TrafficMeter(),
                                (group, id, from, next, unfiltered) -> {},
                                groupReads,
                                (client, group, id) -> {}),
                        new ReadRules(
                                leadership,
                                OrderBarriers.NONE,
                                new FakeConfirmation(() -> false),
                                state.offsets()::get,
                                () -> false),
                        pull -> true),
                offsets,
                groupReads,
                guard,
                starts,
                new QuotaLimiter(state.settings(), false, System::nanoTime),
                (request, member, queue) -> null,
                (member, topic) -> {},
                config.pulls());
    }

    @BeforeEach
    void start() throws Exception {
        open();
        clients.register(session, Members.heartbeat(Members.member("G", "c1", Map.of())));

        byte[] record = new MessageRecordBuilder()
                .topic("T".getBytes(StandardCharsets.UTF_8))
                .build();
        message = new SendRequest.Message(record, 0);
        queue = new QueueId(replica.createTopic("T", 1), 0);
        replica.send(new SendRequest(queue, Collections.nCopies(5, message), null));
    }

    @AfterEach
    void stop() {
        pool.close();
        replica.close();
    }

    private static <T> Outcome<T> call(Consumer<Consumer<Outcome<T>>> service) throws Exception {
        CompletableFuture<Outcome<T>> outcome = new CompletableFuture<>();
        service.accept(outcome::complete);
        return outcome.get(30, TimeUnit.SECONDS);
    }

    private static <T> T valueOf(Outcome<T> outcome) {
        assertInstanceOf(Outcome.Done.class, outcome, outcome.toString());
        return ((Outcome.Done<T>) outcome).value();
    }

    private static Cause causeOf(Outcome<?> outcome) {
        return assertInstanceOf(Outcome.Refused.class, outcome).cause();
    }

    private Outcome<PullResult> pull(String topic, int queueId, long offset, long commitOffset) throws Exception {
        return call(done -> pulls.pull(session, request(topic, queueId, offset, commitOffset, 0, "*"), done));
    }

    private CompletableFuture<Outcome<PullResult>> longPoll(long offset, String tags) {
        CompletableFuture<Outcome<PullResult>> outcome = new CompletableFuture<>();
        pulls.pull(session, request("T", 0, offset, -1, 20_000, tags), outcome::complete);
        return outcome;
    }

    private static PullRequest request(
            String topic, int queueId, long offset, long commitOffset, long waitMillis, String tags) {
        return request(topic, queueId, offset, commitOffset, waitMillis, tags, false);
    }

    /** @param tracked whether the pull is from TriadMQ's client, which has seen no loss yet */
    private static PullRequest request(
            String topic, int queueId, long offset, long commitOffset, long waitMillis, String tags, boolean tracked) {
        return new PullRequest(
                "G",
                topic,
                queueId,
                offset,
                32,
                0,
                commitOffset,
                waitMillis,
                tags,
                "TAG",
                0,
                tracked ? 0 : -1,
                tracked ? 0 : PullRequest.UNTRACKED,
                PullRequest.ClientKind.OTHER,
                true,
                false,
                false,
                null,
                null,
                null);
    }

    private long saved() throws Exception {
        Outcome<Optional<OffsetQueries.SavedOffset>> outcome =
                call(done -> offsetQueries.query(new OffsetQueries.Query("G", "T", 0, false, null), done));
        return valueOf(outcome).orElseThrow().offset();
    }

    private Outcome<OffsetService.SaveResult> save(long offset, OffsetUpdate.Kind kind) throws Exception {
        return call(done ->
                offsets.save(new OffsetUpdate("G", "T", 0, offset, kind, "", 0, SaveOffsets.Offset.NOT_SAID), done));
    }

    @Test
    void pull_returnsMessages_andSavesItsOffset() throws Exception {
        PullResult result = valueOf(pull("T", 0, 2, 2));

        assertEquals(PullResult.Status.FOUND, result.status());
        assertEquals(5, result.nextOffset());
        assertEquals(2, saved());
    }

    @Test
    void pullsAtTheEndOfAQueue_areAnsweredWithoutThePool_asFromTheLog() throws Exception {
        valueOf(pull("T", 0, 0, -1)); // from now on the queue's newest rows stay in memory
        pool.close();
        CompletableFuture<Outcome<PullResult>> waiting = longPoll(5, "*");
        assertFalse(waiting.isDone());

        replica.send(new SendRequest(queue, List.of(message, message), null));

        byte[] stored =
                replica.replica().reader().read(queue, replica.state().index().scan(queue, 5, 2));
        for (Outcome<PullResult> outcome : List.of(waiting.get(30, TimeUnit.SECONDS), pull("T", 0, 5, -1))) {
            assertEquals(7, valueOf(outcome).nextOffset());
            assertArrayEquals(stored, valueOf(outcome).records());
        }
    }

    @Test
    void wokenPull_getsOnlyItsTags() throws Exception {
        valueOf(pull("T", 0, 0, -1));
        CompletableFuture<Outcome<PullResult>> waiting = longPoll(5, "A");

        SendRequest.Message tagged = new SendRequest.Message(message.record(), "A".hashCode());
        replica.send(new SendRequest(queue, List.of(message, tagged), null));

        byte[] records = valueOf(waiting.get(30, TimeUnit.SECONDS)).records();
        assertEquals(message.record().length, records.length);
        assertEquals(6, MessageRecord.queueOffset(records, 0));
    }

    @Test
    void invalidPulls_areRefusedWithTheirCause() throws Exception {
        assertEquals(Cause.NO_SUCH_TOPIC, causeOf(pull("Other", 0, 0, -1)));
        assertEquals(Cause.INVALID_PARAMETER, causeOf(pull("T", 1, 0, -1)));

        live.change(Restrictions.PERMISSION, "2");

        assertEquals(Cause.FORBIDDEN, causeOf(pull("T", 0, 0, -1)));
    }

    @Test
    void savedOffset_fallsOnlyByASeekOrAReset() throws Exception {
        valueOf(save(4, OffsetUpdate.Kind.PROGRESS));
        valueOf(save(3, OffsetUpdate.Kind.PROGRESS));
        assertEquals(4, saved());

        valueOf(save(3, OffsetUpdate.Kind.SEEK));
        assertEquals(3, saved());

        valueOf(save(1, OffsetUpdate.Kind.ANONYMOUS));
        assertEquals(1, saved());
        assertEquals(Cause.INVALID_PARAMETER, causeOf(save(6, OffsetUpdate.Kind.ANONYMOUS)));
    }

    @Test
    void runningConsumer_isSentBackByAReset_once() throws Exception {
        valueOf(save(4, OffsetUpdate.Kind.PROGRESS));
        Outcome<Map<Integer, Long>> reset =
                call(done -> resets.reset(new OffsetResetService.Reset("G", "T", -1, 1, -1, true), done));
        assertEquals(Map.of(0, 1L), valueOf(reset));

        PullResult late = valueOf(pull("T", 0, 4, 4));
        assertEquals(PullResult.Status.OFFSET_RESET, late.status());
        assertEquals(1, late.nextOffset());

        assertEquals(PullResult.Status.FOUND, valueOf(pull("T", 0, 1, -1)).status());
        assertEquals(PullResult.Status.FOUND, valueOf(pull("T", 0, 4, -1)).status());
    }

    @Test
    void longPollFromBeforeAReset_getsNoLaterMessage() throws Exception {
        CompletableFuture<Outcome<PullResult>> waiting = longPoll(5, "*");
        Outcome<Map<Integer, Long>> reset =
                call(done -> resets.reset(new OffsetResetService.Reset("G", "T", -1, 1, -1, true), done));
        valueOf(reset);

        replica.send(new SendRequest(queue, List.of(message), null));

        PullResult result = valueOf(waiting.get(30, TimeUnit.SECONDS));
        assertEquals(PullResult.Status.NO_NEW_MESSAGE, result.status());
        assertEquals(5, result.nextOffset());
    }

    @Test
    void stockBroadcastingConsumer_isMovedToTheStartOfARecreatedTopic() throws Exception {
        registerBroadcaster("c1");
        assertEquals(5, valueOf(pull("T", 0, 0, -1)).nextOffset());
        replica.propose(new MetadataCommand.DeleteTopic("T"));
        replica.send(
                new SendRequest(new QueueId(replica.createTopic("T", 1), 0), Collections.nCopies(8, message), null));

        assertEquals(0, valueOf(pull("T", 0, 5, -1)).nextOffset());
        assertEquals(0, valueOf(pull("T", 0, 5, -1)).nextOffset(), "the first response may be lost");
        assertEquals(8, valueOf(pull("T", 0, 0, -1)).nextOffset());
        assertEquals(8, valueOf(pull("T", 0, 5, -1)).nextOffset());
    }

    @Test
    void stockBroadcastingConsumer_skipsNothingOfARecreatedTopic_acrossRestartsOfBothSides() throws Exception {
        registerBroadcaster("c1");
        assertEquals(5, valueOf(pull("T", 0, 0, -1)).nextOffset());
        replica.propose(new MetadataCommand.DeleteTopic("T"));
        replica.send(
                new SendRequest(new QueueId(replica.createTopic("T", 1), 0), Collections.nCopies(8, message), null));

        restart();
        registerBroadcaster("c1");
        assertEquals(0, valueOf(pull("T", 0, 5, -1)).nextOffset());
        assertEquals(8, valueOf(pull("T", 0, 0, -1)).nextOffset());

        restart();
        assertEquals(Cause.NO_SUBSCRIPTION, causeOf(pull("T", 0, 5, -1)), "before the heartbeat");
        registerBroadcaster("c1");
        assertEquals(0, valueOf(pull("T", 0, 5, -1)).nextOffset(), "the consumer's file may still hold 5");

        restart();
        registerBroadcaster("c1");
        assertEquals(8, valueOf(pull("T", 0, 6, -1)).nextOffset());

        restart();
        registerBroadcaster("c2");
        assertEquals(8, valueOf(pull("T", 0, 5, -1)).nextOffset(), "it never read the old topic");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stockConsumerThatWasCutOff_skipsNothingOfARecreatedTopic(boolean purged) throws Exception {
        valueOf(commit("G", "c1", 3));
        replica.propose(new MetadataCommand.DeleteTopic("T"));
        if (purged) {
            long id = replica.state().topics().trash().all().iterator().next().id();
            replica.propose(new MetadataCommand.PurgeTrash(id, true));
        }
        QueueId next = new QueueId(replica.createTopic("T", 1), 0);
        replica.send(new SendRequest(next, Collections.nCopies(8, message), null));
        restart();
        clients.register(session, Members.heartbeat(Members.member("G", "c1", Map.of())));

        commit("G", "c1", 5);
        assertEquals(0, replica.state().offsets().get("G", next).orElse(0));
        assertEquals(0, valueOf(pull("T", 0, 5, 5)).nextOffset());
        assertEquals(8, valueOf(pull("T", 0, 0, -1)).nextOffset());
        valueOf(commit("G", "c1", 6));
        assertEquals(OptionalLong.of(6), replica.state().offsets().get("G", next));

        valueOf(commit("H", "c2", 5));
        assertEquals(OptionalLong.of(5), replica.state().offsets().get("H", next), "it never read the old topic");

        restart();
        clients.register(session, Members.heartbeat(Members.member("G", "c1", Map.of())));
        assertEquals(PullResult.Status.FOUND, valueOf(pull("T", 0, 7, 7)).status(), "it has resumed");
        clients.register(session, Members.heartbeat(Members.member("G", "c3", Map.of())));
        valueOf(commit("G", "c3", 2));
        assertEquals(Cause.INVALID_PARAMETER, causeOf(commit("G", "c3", 8)), "another member was cut off longer");
    }

    @ParameterizedTest
    @CsvSource({"false, false, 0", "true, false, 0", "false, true, 5", "true, true, 5"})
    void stockPushConsumerThatNeverAskedForItsOffset_comesFromAWipedStore(boolean commits, boolean asked, long next)
            throws Exception {
        youngQueues = true;
        if (asked) {
            groups.update("", "c1", List.of(Members.member("G", "c1", Map.of())));
            Outcome<Optional<OffsetQueries.SavedOffset>> start =
                    call(done -> offsetQueries.query(new OffsetQueries.Query("G", "T", 0, true, "c1"), done));
            valueOf(start);
            replica.propose(new MetadataCommand.PutSetting("any", "entry"));
            // The next leader must know that the consumer group began here.
            restart();
            clients.register(session, Members.heartbeat(Members.member("G", "c1", Map.of())));
        }
        if (commits) {
            valueOf(commit("G", "", 3));
        }
        PullRequest pull = new PullRequest(
                "G",
                "T",
                0,
                3,
                32,
                0,
                3,
                0,
                "*",
                "TAG",
                1,
                -1,
                PullRequest.UNTRACKED,
                PullRequest.ClientKind.COMPARES_TAGS,
                false,
                false,
                false,
                null,
                null,
                null);

        Outcome<PullResult> first = call(done -> pulls.pull(session, pull, done));
        valueOf(first);
        Outcome<PullResult> second = call(done -> pulls.pull(session, pull, done));

        assertEquals(next, valueOf(second).nextOffset());
    }

    @Test
    void stockBroadcastingConsumerFromAWipedStore_isMovedToTheStartOfEachQueue() throws Exception {
        int topic = replica.createTopic("N", 3);
        for (int number = 0; number < 3; number++) {
            replica.send(new SendRequest(new QueueId(topic, number), Collections.nCopies(8, message), null));
        }
        registerBroadcaster("c1");
        assertEquals(8, valueOf(pull("N", 0, 0, -1)).nextOffset());
        assertEquals(0, valueOf(pull("N", 1, 5, -1)).nextOffset());

        queueOffsets.tell(session, "N", 2, queueOffsets.maxOffset("N", 2));
        assertEquals(8, valueOf(pull("N", 2, 8, -1)).nextOffset(), "it starts at the end");

        restart();
        registerBroadcaster("c1");
        assertEquals(8, valueOf(pull("N", 0, 6, -1)).nextOffset());
        registerBroadcaster("c2");
        assertEquals(0, valueOf(pull("N", 0, 6, -1)).nextOffset(), "a second member with an old file");
    }

    @Test
    void afterARecordedWipe_aNewMemberThatArrivesFirstVouchesForNoOther() throws Exception {
        replica.propose(new ConsumerCommand.RecordWipe());
        QueueId created = new QueueId(replica.createTopic("N", 1), 0);
        replica.send(new SendRequest(created, Collections.nCopies(8, message), null));
        registerBroadcaster("new");
        assertEquals(8, valueOf(pull("N", 0, 0, -1)).nextOffset());
        restart();
        registerBroadcaster("stale");
        assertEquals(0, valueOf(pull("N", 0, 5, -1)).nextOffset());

        replica.propose(
                new ConsumerCommand.SaveOffsets(List.of(new ConsumerCommand.SaveOffsets.Offset("H", queue, 1)), false));
        assertEquals(Cause.INVALID_PARAMETER, causeOf(commit("H", "stale", 4)));
        assertEquals(OptionalLong.of(1), replica.state().offsets().get("H", queue));
    }

    @Test
    void stockBroadcastingConsumerWhoseRecordIsForgotten_isMovedOnlyInARecreatedTopic() throws Exception {
        replica.send(
                new SendRequest(new QueueId(replica.createTopic("N", 1), 0), Collections.nCopies(8, message), null));
        registerBroadcaster("c1");
        valueOf(pull("T", 0, 0, -1));
        valueOf(pull("N", 0, 0, -1));
        replica.propose(new MetadataCommand.DeleteTopic("T"));
        replica.send(
                new SendRequest(new QueueId(replica.createTopic("T", 1), 0), Collections.nCopies(8, message), null));
        for (int first = 0; first < 30_000; first += 1_000) {
            replica.propose(new GroupCommand.Together(IntStream.range(first, first + 1_000)
                    .<GroupCommand>mapToObj(other -> new ConsumerCommand.MarkBroadcaster(other, 1, 0, 0))
                    .toList()));
        }

        restart();
        registerBroadcaster("c1");
        assertEquals(0, valueOf(pull("T", 0, 5, -1)).nextOffset());
        assertEquals(8, valueOf(pull("N", 0, 5, -1)).nextOffset());
    }

    @Test
    void oneWayCommitBeforeTheHeartbeat_keepsTheStartOfALostConsumerGroup() throws Exception {
        lose();
        replica.send(new SendRequest(queue, Collections.nCopies(8, message), null));

        offsets.saveLater(new OffsetUpdate("G", "T", 0, 3, OffsetUpdate.Kind.UNTRACKED_PROGRESS, "", 0, -1));
        replica.propose(new MetadataCommand.PutSetting("any", "entry"));
        restart();

        assertEquals(OptionalLong.empty(), replica.state().offsets().get("G", queue), "a heartbeat may lower it");
        assertEquals(3, valueOf(queueOffsets.startAtEnd("G", "T", 0)));
        assertEquals(5, valueOf(queueOffsets.startAtEnd("H", "T", 0)));
    }

    private Outcome<OffsetService.SaveResult> commit(String group, String client, long offset) throws Exception {
        OffsetUpdate update =
                new OffsetUpdate(group, "T", 0, offset, OffsetUpdate.Kind.UNTRACKED_PROGRESS, client, 0, -1);
        return call(done -> offsets.save(update, done));
    }

    @ParameterizedTest
    @CsvSource({
        "true, CONSUME_FROM_FIRST_OFFSET, false, 0",
        "true, CONSUME_FROM_TIMESTAMP, false, 0",
        "true, CONSUME_FROM_LAST_OFFSET, true, 5",
        "false, CONSUME_FROM_FIRST_OFFSET, false, 0",
        "false, CONSUME_FROM_LAST_OFFSET, true, 0",
        "false, CONSUME_FROM_LAST_OFFSET, false, 5"
    })
    void pushConsumerWhoseOffsetWasLost_returnsToItsStart_byPullAndByCommit(
            boolean tracked, ConsumeFromWhere from, boolean young, long expected) throws Exception {
        youngQueues = young;
        lose();

        PullRequest pull = request("T", 0, 9, tracked ? -1 : 9, 0, "*", tracked);
        Outcome<PullResult> early = call(done -> pulls.pull(session, pull, done));
        assertEquals(Cause.NO_SUBSCRIPTION, causeOf(early), "before the heartbeat");

        ConsumerMember member = new ConsumerMember(
                "G", "c1", "h:1", "JAVA", 1, ConsumeType.CONSUME_PASSIVELY, MessageModel.CLUSTERING, from, Map.of());
        clients.register(session, Members.heartbeat(member));
        groups.update("", "c1", List.of(member));
        Outcome<PullResult> moved = call(done -> pulls.pull(session, pull, done));
        assertEquals(expected, valueOf(moved).nextOffset());

        OffsetUpdate.Kind kind = tracked ? OffsetUpdate.Kind.PROGRESS : OffsetUpdate.Kind.UNTRACKED_PROGRESS;
        groups.update(
                "",
                "c2",
                List.of(new ConsumerMember(
                        "H",
                        "c2",
                        "h:2",
                        "JAVA",
                        1,
                        ConsumeType.CONSUME_PASSIVELY,
                        MessageModel.CLUSTERING,
                        from,
                        Map.of())));
        Outcome<OffsetService.SaveResult> stale =
                call(done -> offsets.save(new OffsetUpdate("H", "T", 0, 9, kind, "c2", 0, tracked ? 0 : -1), done));
        valueOf(stale);
        assertEquals(OptionalLong.of(expected), replica.state().offsets().get("H", queue));
    }

    @Test
    void stockConsumerThatReturnsAfterWeeks_isMovedBack_untilItsConsumerGroupHasPassedTheLoss() throws Exception {
        replica.propose(new GroupCommand.RaiseFeatureLevel(9));
        valueOf(save(3, OffsetUpdate.Kind.PROGRESS));
        lose();
        replica.send(new SendRequest(queue, Collections.nCopies(20, message), null));
        letPass(Duration.ofDays(30));
        ConsumerMember member = Members.member("G", "c1", Map.of());
        clients.register(session, Members.heartbeat(member));
        groups.update("", "c1", List.of(member));

        assertEquals(Cause.INVALID_PARAMETER, causeOf(commit("G", "c1", 9)));
        assertEquals(3, valueOf(pull("T", 0, 9, 9)).nextOffset());
        assertEquals(25, valueOf(pull("T", 0, 3, 3)).nextOffset());
        valueOf(commit("G", "c1", 20));

        valueOf(commit("G", "a member that has not pulled", 22));
        assertEquals(22, saved());
    }

    @Test
    void consumerGroupWithoutOffsets_startsAtTheLoss_howeverLate_unlessItHasPassedIt() throws Exception {
        replica.propose(new GroupCommand.RaiseFeatureLevel(9));
        lose();
        QueueId other = new QueueId(replica.createTopic("Other", 1), 0);
        replica.send(new SendRequest(other, Collections.nCopies(2, message), null));
        replica.send(new SendRequest(queue, Collections.nCopies(20, message), null));
        letPass(Duration.ofDays(30));
        replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults("G"), true));

        assertEquals(5, valueOf(queueOffsets.defaultStart("G", "T", 0)));
        assertEquals(5, valueOf(queueOffsets.startAtEnd("G", "T", 0)));

        replica.propose(new SaveOffsets(List.of(new SaveOffsets.Offset("G", other, 2)), false));
        assertEquals(25, valueOf(queueOffsets.defaultStart("G", "T", 0)));
    }

    private void letPass(Duration time) throws Exception {
        clockAhead.addAndGet(time.toMillis());
        replica.propose(new MetadataCommand.PutSetting("any", "entry"));
        assertFalse(replica.state().losses().anyWithin(time.minusHours(1)), "the log has followed the clock");
    }

    private void lose() throws Exception {
        stored.acceptLoss();
        restart();
    }

    private void registerBroadcaster(String id) {
        clients.register(session, Members.heartbeat(Members.member("G", id, MessageModel.BROADCASTING, Map.of())));
    }

    private void restart() throws Exception {
        stop();
        open();
    }

    @Test
    void fullResponseBudget_refusesLargeMessagesBeforeReadingThem_andServesSmallOnes() throws Exception {
        byte[] large = new MessageRecordBuilder()
                .topic("T".getBytes(StandardCharsets.UTF_8))
                .body(new byte[100_000])
                .build();
        replica.send(new SendRequest(queue, List.of(new SendRequest.Message(large, 0)), null));
        session.responses = new Budget("response-memory", 1);
        session.responses.add(2);

        valueOf(pull("T", 0, 0, -1));
        assertEquals(Cause.OVERLOADED, causeOf(pull("T", 0, 5, -1)));

        session.responses.add(-2);
        valueOf(pull("T", 0, 5, -1));
    }
}
