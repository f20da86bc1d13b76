package io.triadmq.chaos.workload.rollout;

import io.triadmq.chaos.checker.key.HealthyMembersGoOn;
import io.triadmq.chaos.checker.key.KeyFacts;
import io.triadmq.chaos.cluster.Together;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.Values;
import io.triadmq.chaos.nemesis.base.Deployable;
import io.triadmq.chaos.workload.base.Arrivals;
import io.triadmq.chaos.workload.base.Drain;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.LoadSpec.ClientKind;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Topics;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.client.MessageReceiver;
import io.triadmq.chaos.workload.client.Programs;
import io.triadmq.chaos.workload.rollout.RolloutVersion.Event;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.text.Texts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The running {@link RolloutWorkload}. Each application sends its own keys one message at a time, and consumes the messages of all
 * three. All applications get each version together.
 *
 * <p>A new kind of message is wanted from the moment that the first new member has started. A kind that a version drops is wanted
 * until the rollout of that version begins.
 */
final class RolloutLoad implements Workload.Load, Deployable {
    private static final int QUEUES = 4;
    private static final int MEMBERS = 2;

    /** Of each application in each topic. */
    private static final int KEYS = 8;

    /** How long a new member runs beside the old member that it replaces. */
    private static final Duration OVERLAP = Duration.ofSeconds(4);

    /** More than twice the 36 s for which a killed gRPC consumer can block a queue, whatever its subscription. */
    private static final Duration FAILED_ROLLOUT = Duration.ofSeconds(80);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Stands for a corrupt body. No producer sends it. */
    private static final long CORRUPT = Values.of(1_000_000, 0);

    private final Target target;
    private final LoadSpec spec;
    private final HistoryWriter history;
    private final Map<ClientKind, Application> applications = new EnumMap<>(ClientKind.class);
    private final Map<ClientKind, MessageReceiver.Listener> listeners = new EnumMap<>(ClientKind.class);
    private final List<Arrivals> arrivals = new ArrayList<>();
    private final List<Thread> senders = new ArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private RolloutVersion version = RolloutVersion.FIRST;
    private volatile Set<Event> wanted = version.wanted();
    private volatile @Nullable Change failedRollout;
    private volatile boolean ending;

    RolloutLoad(Target target, LoadSpec spec, HistoryWriter history) {
        this.target = target;
        this.spec = spec;
        this.history = history;
    }

    void start() throws Exception {
        for (String topic : RolloutVersion.TOPICS) {
            Topics.create(target, spec, topic, QUEUES);
        }
        try (Admin admin = new Admin(target.nameServers(), TIMEOUT)) {
            // The gRPC SDK consumes in order only if its consumer group says so.
            admin.consumerGroups()
                    .put(GroupSpec.of(RolloutWorkload.consumerGroup(ClientKind.GRPC))
                            .withOrderly(true));
        }
        sendOlderMessage();
        for (ClientKind client : ClientKind.values()) {
            applications.put(client, open(client));
            listeners.put(client, newListener(client));
        }
        for (int i = 0; i < MEMBERS; i++) {
            join(version, i);
        }
        applications.forEach((client, application) -> {
            int firstKey = 100 * senders.size();
            Thread sender = new Thread(() -> send(client, application, firstKey), "rollouts-" + client);
            sender.setDaemon(true);
            senders.add(sender);
            sender.start();
        });
    }

    /**
     * In a topic without messages, the brokers rely on young queues for a new consumer group's start. The profile {@code deploy} lets a
     * queue grow old before the gRPC SDK's first receive, so the first topic gets a message with a tag that nobody wants.
     */
    private void sendOlderMessage() {
        try (Producer producer = Producer.builder("chaos-rollouts-setup")
                .nameServers(target.nameServers())
                .sendTimeout(TIMEOUT)
                .build()) {
            producer.send(new Message(RolloutVersion.ORDERS, new byte[1]).withTag("OLDER"));
        }
    }

    private Application open(ClientKind client) throws IOException {
        String group = RolloutWorkload.consumerGroup(client);
        return client == ClientKind.OWN
                ? new OwnApplication(target.nameServers(), group)
                : new ProgramApplication(programs(client), group, RolloutVersion.TOPICS);
    }

    private Programs programs(ClientKind client) {
        return Programs.of(target, client, OwnMembersMain.class);
    }

    private MessageReceiver.Listener newListener(ClientKind client) {
        String group = RolloutWorkload.consumerGroup(client);
        ClientProcess process = history.newProcess();
        Arrivals arrived = new Arrivals();
        arrivals.add(arrived);
        return (key, sequence, intact) -> {
            long value = intact ? Values.of(key, sequence) : CORRUPT;
            synchronized (process) {
                process.invoke("dequeue", null);
                process.ok(value, withFailedRollout(Map.of(KeyFacts.GROUP, group)));
            }
            arrived.delivered(value);
        };
    }

    private Map<String, Object> withFailedRollout(Map<String, Object> extras) {
        Map<String, Object> all = new HashMap<>(extras);
        Change change = failedRollout;
        if (change != null) {
            all.put(HealthyMembersGoOn.FAILED_ROLLOUT, change.faultName());
        }
        return all;
    }

    /** A key belongs to one topic, and its tags alternate at random. Its hundreds name the client, and its tens the topic. */
    private void send(ClientKind client, Application application, int firstKey) {
        ClientProcess process = history.newProcess();
        SplittableRandom random = new SplittableRandom(spec.seed() * 31 + firstKey);
        List<Event> events = List.of(Event.CREATED, Event.PAID, Event.REFUNDED);
        long pause = TimeUnit.SECONDS.toNanos(1) * applications.size() / spec.perSecond();
        int[][] sequences = new int[RolloutVersion.TOPICS.size()][KEYS];
        while (!ending) {
            Event event = events.get(random.nextInt(events.size()));
            int topic = RolloutVersion.TOPICS.indexOf(event.topic);
            int index = random.nextInt(KEYS);
            int key = firstKey + 10 * topic + index;
            int sequence = sequences[topic][index]++;
            long value = Values.of(key, sequence);
            boolean wantedBefore = wanted.contains(event);
            process.invoke("enqueue", value);
            try {
                await(application.send(event.topic, event.name(), key, sequence));
                succeeded(process, value, wantedBefore && wanted.contains(event));
            } catch (ExecutionException | TimeoutException e) {
                process.info(client + " producer: " + Texts.reason(e));
            } catch (InterruptedException e) {
                process.info("interrupted");
                return;
            }
            LockSupport.parkNanos(pause);
        }
    }

    private void succeeded(ClientProcess process, long value, boolean isWanted) {
        process.ok(value, withFailedRollout(isWanted ? Map.of() : Map.of(KeyFacts.UNWANTED, true)));
        if (isWanted) {
            arrivals.forEach(group -> group.acknowledged(value));
        }
        acknowledged.incrementAndGet();
    }

    @Override
    public void rollOut(Change change) throws Exception {
        if (change == Change.FAIL_UNSENT_TAG || change == Change.FAIL_SENT_TAG) {
            crashAndRollBack(change);
        } else {
            replaceMembers(version.after(change));
        }
    }

    /** Runs a canary of each application in a crash loop. The history marks the time from all first crashes to the first rollback. */
    private void crashAndRollBack(Change change) throws Exception {
        Map<String, String> subscriptions = version.after(change).subscriptions();
        AtomicInteger notCrashed = new AtomicInteger(applications.size());
        CompletableFuture<Boolean> rollback = new CompletableFuture<>();
        Together.each(applications.keySet(), client -> {
            String group = RolloutWorkload.consumerGroup(client);
            Member canary = Member.orderly("canary", group, Member.Health.HANGING, subscriptions);
            try (Admin admin = new Admin(target.nameServers(), TIMEOUT)) {
                CrashLoop.run(programs(client), admin, canary, crashes -> {
                    if (crashes == 1 && notCrashed.decrementAndGet() == 0) {
                        failedRollout = change;
                        rollback.completeOnTimeout(true, FAILED_ROLLOUT.toSeconds(), TimeUnit.SECONDS);
                    }
                    return !rollback.isDone();
                });
            } finally {
                rollback.complete(true); // After an error, the other loops must end too.
                failedRollout = null;
            }
        });
        awaitBacklog(TIMEOUT);
    }

    private void replaceMembers(RolloutVersion next) throws Exception {
        if (!next.wanted().containsAll(version.wanted())) {
            // Only the old version could still consume a backlog of the dropped kind.
            wanted = next.wanted();
            awaitBacklog(TIMEOUT);
        }
        List<CompletableFuture<?>> leaving = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            join(next, i);
            wanted = next.wanted();
            TimeUnit.NANOSECONDS.sleep(OVERLAP.toNanos());
            for (Application application : applications.values()) {
                // The gRPC SDK's close waits for its long polls.
                leaving.add(application.leave(version.member(i)));
            }
        }
        await(CompletableFuture.allOf(leaving.toArray(CompletableFuture<?>[]::new)));
        version = next;
    }

    private void join(RolloutVersion of, int index) throws Exception {
        Together.each(applications.entrySet(), application -> {
            ClientKind client = application.getKey();
            Member member = Member.orderly(
                    of.member(index), RolloutWorkload.consumerGroup(client), Member.Health.HEALTHY, of.subscriptions());
            await(application.getValue().join(member, Objects.requireNonNull(listeners.get(client))));
        });
    }

    private static void await(CompletableFuture<?> step)
            throws InterruptedException, ExecutionException, TimeoutException {
        step.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Waits until each consumer group has had no backlog for a moment.  */
    private void awaitBacklog(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Arrivals group : arrivals) {
            while (!group.isComplete() && System.nanoTime() - deadline < 0) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    @Override
    public List<Deployable> applications() {
        return List.of(this);
    }

    @Override
    public long acknowledged() {
        return acknowledged.get();
    }

    @Override
    public void endLoad() throws InterruptedException {
        ending = true;
        for (Thread sender : senders) {
            sender.join(TIMEOUT.toMillis());
        }
    }

    @Override
    public void readBack(Duration timeout) throws InterruptedException {
        Drain.await(timeout, () -> arrivals.stream().mapToInt(Arrivals::missing).sum());
    }

    @Override
    public void close() {
        ending = true;
        applications.values().forEach(Application::close);
    }
}
