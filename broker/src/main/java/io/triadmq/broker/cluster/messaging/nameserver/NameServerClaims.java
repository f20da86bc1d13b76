package io.triadmq.broker.cluster.messaging.nameserver;

import io.triadmq.broker.store.sequencer.OutsideClocks;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.cluster.MachineClock;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this node's claims (registrations) to one NameServer for {@link ClaimService}. If a response shows that the
 * NameServer's topic table is outdated, the changes or the whole table follow. One request is in flight at a time.
 * Owned by the registration thread.
 */
final class NameServerClaims {
    private static final Logger LOG = LoggerFactory.getLogger(NameServerClaims.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final String address;
    private final RpcClient rpc;
    private final TopicTable topics;
    private final OutsideClocks clocks;
    private final Supplier<@Nullable Command> claims;
    private final TableCommands tables;
    private final ScheduledExecutorService timer;
    private final Consumer<@Nullable Command> notAccepted;
    private final BiConsumer<Command, Command> accepted;
    private final Function<Boolean, CompletableFuture<?>> beforeTopics;

    private boolean busy;
    private boolean claimPending;
    private boolean stopped;
    private boolean reached;
    private boolean leaderless;
    /** The last failure that was logged, so that each kind is logged once. */
    private Trouble trouble = Trouble.NONE;

    /** Version of the topic table that the NameServer is known to hold; -1 while it does not answer. */
    private long held = -1;

    private final List<Waiting> waiting = new ArrayList<>();

    private enum Trouble {
        NONE,
        SILENT,
        REFUSING
    }

    private record Waiting(long version, CompletableFuture<@Nullable Void> done) {}

    /** Makes the requests that carry topics. */
    interface TableCommands {
        Command chunk(long version, int chunk, int chunks, byte[] body);

        Command changes(long since, long version, byte[] body);
    }

    /**
     * @param claims returns null while this node must stay out of the NameServer's routes
     * @param notAccepted gets the answer to each refused claim, and null for each that got none
     * @param accepted gets each claim that the NameServer has accepted, and the answer
     * @param beforeTopics gets, after each such claim, whether the NameServer has no topics; they wait for its result
     */
    NameServerClaims(
            String address,
            RpcClient rpc,
            TopicTable topics,
            OutsideClocks clocks,
            Supplier<@Nullable Command> claims,
            TableCommands tables,
            ScheduledExecutorService timer,
            Consumer<@Nullable Command> notAccepted,
            BiConsumer<Command, Command> accepted,
            Function<Boolean, CompletableFuture<?>> beforeTopics) {
        this.beforeTopics = beforeTopics;
        this.accepted = accepted;
        this.notAccepted = notAccepted;
        this.address = address;
        this.rpc = rpc;
        this.topics = topics;
        this.clocks = clocks;
        this.claims = claims;
        this.tables = tables;
        this.timer = timer;
    }

    /** Sends a claim now, or after the request in flight has completed. */
    void claim() {
        if (stopped) {
            return;
        }
        if (busy) {
            claimPending = true;
            return;
        }
        claimPending = false;
        Command claim = claims.get();
        if (claim == null) {
            forget();
            askForClocks();
            return;
        }
        busy = true;
        var unused =
                callForClocks(claim).whenComplete((answer, failure) -> execute(() -> claimed(claim, answer, failure)));
    }

    /**
     * Asks only for the NameServer's time, against which this node checks its clock. The time normally comes with the
     * answer to a claim, but a node with a restored store may not claim yet.
     */
    void askForClocks() {
        if (clocks.awaits(address)) {
            var unused = callForClocks(Command.request(ClusterCode.CLOCKS));
        }
    }

    private CompletableFuture<Command> callForClocks(Command request) {
        long sent = Environment.current().nanoTime();
        CompletableFuture<Command> call = rpc.invoke(address, request, TIMEOUT);
        var unused = call.whenComplete((answer, failure) -> clocks.heard(
                address,
                answer == null ? null : MachineClock.parse(answer.fields().get(MachineClock.FIELD)),
                TimeUnit.NANOSECONDS.toMillis(Environment.current().nanoTime() - sent)));
        return call;
    }

    /** Completes when the NameServer holds this version of the topic table, or turns out not to answer. */
    CompletableFuture<@Nullable Void> holds(long version) {
        if (stopped || !reached || held >= version) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        waiting.add(new Waiting(version, done));
        claim();
        return done;
    }

    boolean hasFailed() {
        return trouble != Trouble.NONE;
    }

    /** Whether the NameServer accepted the last claim. */
    boolean isRegistered() {
        return reached;
    }

    /** Whether the NameServer's last answer said that the broker group has no leader. An older one never says so. */
    boolean knowsNoLeader() {
        return leaderless;
    }

    /** Marks this node as unregistered, and releases all callers that wait for this NameServer. */
    void forget() {
        held = -1;
        reached = false;
        release(Long.MAX_VALUE);
    }

    /** Sends no further claims. */
    void stop() {
        stopped = true;
        forget();
    }

    private void release(long upTo) {
        List<Waiting> ready =
                waiting.stream().filter(each -> each.version() <= upTo).toList();
        waiting.removeAll(ready);
        ready.forEach(each -> each.done().complete(null));
    }

    private void claimed(Command claim, @Nullable Command answer, @Nullable Throwable failure) {
        if (answer == null || answer.code() != ResponseCode.SUCCESS) {
            failed(answer, failure);
            notAccepted.accept(answer);
            return;
        }
        if (!reached) {
            LOG.info("registered with NameServer {}", address);
        }
        accepted.accept(claim, answer);
        reached = true;
        leaderless = answer.fields().booleanOr(ClaimField.LEADERLESS, false);
        trouble = Trouble.NONE;
        long remoteVersion = answer.fields().longOr(ClaimField.TOPICS, -1);
        CompletableFuture<?> ready = beforeTopics.apply(remoteVersion < 0);
        if (ready.isDone()) {
            sendTopics(remoteVersion);
        } else {
            var unused = ready.whenComplete((done, ignored) -> execute(() -> sendTopics(remoteVersion)));
        }
    }

    private void sendTopics(long remoteVersion) {
        long version = topics.version();
        if (remoteVersion >= version) {
            finished(remoteVersion);
            return;
        }
        byte[] changes = TopicTableChunks.changes(topics, remoteVersion);
        if (changes == null) {
            sendAll(version);
        } else {
            sendChanges(changes, remoteVersion, version);
        }
    }

    /** Sends the topic changes. Falls back to the whole table if the NameServer cannot apply them. */
    private void sendChanges(byte[] changes, long since, long version) {
        rpc.invoke(address, tables.changes(since, version, changes), TIMEOUT)
                .whenComplete((answer, failure) -> execute(() -> {
                    if (answer == null) {
                        failed(null, failure);
                    } else if (answer.fields().longOr(ClaimField.TOPICS, -1) >= version) {
                        finished(version);
                    } else {
                        sendAll(topics.version());
                    }
                }));
    }

    private void sendAll(long version) {
        send(TopicTableChunks.of(topics.all(), version), 0, version);
    }

    /**
     * Sends the table's chunks, with due claims in between: a large table may take longer than the NameServer's
     * liveness timeout.
     */
    private void send(List<byte[]> chunks, int number, long version) {
        if (number == chunks.size()) {
            finished(version);
        } else if (claimPending) {
            claimPending = false;
            Command claim = claims.get();
            if (claim == null) {
                // The node must now stay out of the routes. Its next claim starts the table again.
                busy = false;
                forget();
            } else {
                ask(claim, () -> sendChunk(chunks, number, version));
            }
        } else {
            sendChunk(chunks, number, version);
        }
    }

    private void sendChunk(List<byte[]> chunks, int number, long version) {
        Command chunk = tables.chunk(version, number, chunks.size(), chunks.get(number));
        ask(chunk, () -> send(chunks, number + 1, version));
    }

    private void ask(Command request, Runnable next) {
        rpc.invoke(address, request, TIMEOUT)
                .whenComplete((answer, failure) -> execute(() -> {
                    if (answer != null && answer.code() == ResponseCode.SUCCESS) {
                        next.run();
                    } else {
                        failed(answer, failure);
                    }
                }));
    }

    /** The next second's claim tries again. */
    private void failed(@Nullable Command answer, @Nullable Throwable failure) {
        Trouble now = answer == null ? Trouble.SILENT : Trouble.REFUSING;
        if (answer == null && trouble != now) {
            LOG.warn("NameServer {} does not answer, trying every second: {}", address, String.valueOf(failure));
        } else if (answer != null && trouble != now) {
            LOG.error("NameServer {} refuses this node, so clients do not find it: {}", address, answer.remark());
        }
        trouble = now;
        busy = false;
        claimPending = false;
        forget();
    }

    private void finished(long version) {
        held = version;
        release(version);
        busy = false;
        // The claim for a newer topic change may have been sent between two chunks, and then triggered no transfer.
        if (claimPending || topics.version() > version) {
            claim();
        }
    }

    private void execute(Runnable work) {
        try {
            timer.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: no more registrations are sent");
        }
    }
}
