package io.triadmq.chaos.workload.key;

import io.triadmq.chaos.checker.availability.SendsGoOn;
import io.triadmq.chaos.checker.key.KeyFacts;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.TestBody;
import io.triadmq.chaos.history.Values;
import io.triadmq.chaos.nemesis.operation.ChangeLayout;
import io.triadmq.chaos.workload.base.Drain;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.send.Decisions;
import io.triadmq.client.Message;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** The running {@link KeyWorkload}. One thread pipelines plain sends; each other thread mixes transactions and sends on its own key. */
final class KeyLoad implements Workload.Load {
    private static final int QUEUES = 4;
    private static final int PLAIN_KEYS = 256;
    private static final int TRANSACTION_KEYS = 4;

    /** Consecutive sends of one key, which are in flight together. */
    private static final int BURST = 3;

    private static final int MAX_IN_FLIGHT = 4_000;

    /** Each message is sent once and consumed 3 times. */
    private static final int OPERATIONS_PER_MESSAGE = 4;

    private static final int BODY_BYTES = 128;

    /** So long that every change of the queues meets pending half messages. */
    private static final Duration LOCAL_TRANSACTION = Duration.ofMillis(200);

    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final HistoryWriter history;
    private final Producer producer;
    private final TransactionProducer transactions;
    private final List<KeyConsumers> consumers;
    private final Decisions decisions = new Decisions();
    private final Queue<ClientProcess> idle = new ConcurrentLinkedQueue<>();
    private final Semaphore room = new Semaphore(MAX_IN_FLIGHT);
    private final AtomicLong acknowledged = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean ending;

    KeyLoad(Target target, LoadSpec spec, HistoryWriter history) throws InterruptedException {
        this.history = history;
        prepare(target);
        consumers = KeyConsumers.GROUPS.stream()
                .map(group -> new KeyConsumers(target.nameServers(), group, history))
                .toList();
        producer = Producer.builder("chaos-keys")
                .nameServers(target.nameServers())
                .sendTimeout(SEND_TIMEOUT)
                .build();
        transactions = TransactionProducer.builder("chaos-key-transactions")
                .nameServers(target.nameServers())
                .sendTimeout(SEND_TIMEOUT)
                .check((message, id) -> {
                    Long value = TestBody.value(message.body());
                    return value == null ? Resolution.UNKNOWN : decisions.decide(value, Resolution.ROLLBACK);
                })
                .build();
        threads.add(new Thread(() -> sendPlain(spec), "keys-plain"));
        IntStream.range(PLAIN_KEYS, PLAIN_KEYS + TRANSACTION_KEYS)
                .forEach(key -> threads.add(new Thread(
                        () -> sendMixed(key, new SplittableRandom(spec.seed() * 31 + key)), "keys-" + key)));
        for (Thread thread : threads) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** A new cluster refuses changes until it has a catalog. */
    private static void prepare(Target target) throws InterruptedException {
        List<String> first = target.cluster().groups().subList(0, 1);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try (Admin admin = new Admin(target.nameServers(), SEND_TIMEOUT)) {
                admin.putTopic(TopicSpec.of(ChangeLayout.TOPIC, QUEUES), first);
                admin.awaitRoute(ChangeLayout.TOPIC, first);
                admin.consumerGroups().put(GroupSpec.of(KeyConsumers.SHARED).withOrderPerKey(true));
                return;
            } catch (TriadClientException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(200);
            }
        }
    }

    private void sendPlain(LoadSpec spec) {
        long pause = TimeUnit.SECONDS.toNanos(1) * BURST * OPERATIONS_PER_MESSAGE / spec.perSecond();
        int[] sequences = new int[PLAIN_KEYS];
        for (int key = 0; !ending; key = (key + 1) % PLAIN_KEYS) {
            for (int i = 0; i < BURST; i++) {
                var unused = send(Values.of(key, sequences[key]++));
            }
            LockSupport.parkNanos(pause);
        }
    }

    private void sendMixed(int key, SplittableRandom random) {
        ClientProcess process = history.newProcess();
        for (int sequence = 0; !ending; sequence += 2) {
            Resolution wanted = random.nextInt(5) == 0 ? Resolution.ROLLBACK : Resolution.COMMIT;
            transact(process, Values.of(key, sequence), wanted, random.nextInt(20) == 0);
            send(Values.of(key, sequence + 1)).join();
        }
    }

    private static Message message(long value) {
        int key = Values.producer(value);
        return new Message(ChangeLayout.TOPIC, TestBody.of(key, Values.sequence(value), BODY_BYTES))
                .withShardingKey("key-" + key);
    }

    /** The future completes normally with any outcome. */
    private CompletableFuture<?> send(long value) {
        room.acquireUninterruptibly();
        ClientProcess process = Objects.requireNonNullElseGet(idle.poll(), history::newProcess);
        process.invoke("enqueue", value);
        return CompletableFuture.completedFuture(message(value))
                .thenCompose(producer::sendAsync)
                .handle((sent, failure) -> {
                    if (failure == null) {
                        succeeded(process, value, Map.of());
                    } else if (failure.getCause() instanceof SendRefusedException) {
                        process.fail(String.valueOf(failure.getMessage()));
                    } else {
                        process.info(String.valueOf(failure.getMessage()));
                    }
                    idle.add(process);
                    room.release();
                    return value;
                });
    }

    /** @param leftToCheck the broker learns the decision only by its check */
    private void transact(ClientProcess process, long value, Resolution wanted, boolean leftToCheck) {
        process.invoke("enqueue", value);
        Object error = SendsGoOn.ROLLED_BACK;
        boolean confirmed = false;
        try {
            confirmed = transactions
                            .send(message(value), (sent, id) -> {
                                LockSupport.parkNanos(LOCAL_TRANSACTION.toNanos());
                                Resolution decided = decisions.decide(value, wanted);
                                return leftToCheck ? Resolution.UNKNOWN : decided;
                            })
                            .confirmed()
                    == Resolution.COMMIT;
        } catch (SendException e) {
            error = String.valueOf(e.getMessage());
            LockSupport.parkNanos(LOCAL_TRANSACTION.toNanos());
        }
        if (decisions.decide(value, Resolution.ROLLBACK) == Resolution.COMMIT) {
            succeeded(process, value, confirmed ? Map.of() : Map.of(KeyFacts.UNORDERED, true));
        } else {
            process.fail(error);
        }
    }

    private void succeeded(ClientProcess process, long value, Map<String, Object> extras) {
        process.ok(value, extras);
        consumers.forEach(group -> group.acknowledged(value));
        acknowledged.incrementAndGet();
    }

    @Override
    public long acknowledged() {
        return acknowledged.get();
    }

    @Override
    public void endLoad() throws InterruptedException {
        ending = true;
        for (Thread thread : threads) {
            thread.join(TIMEOUT.toMillis());
        }
        var unused = room.tryAcquire(MAX_IN_FLIGHT, TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Waits as long as the consumers make progress. */
    @Override
    public void readBack(Duration timeout) throws InterruptedException {
        consumers.forEach(KeyConsumers::catchUp);
        Drain.await(
                timeout,
                () -> consumers.stream().mapToInt(KeyConsumers::missing).sum());
    }

    @Override
    public void close() {
        ending = true;
        producer.close();
        transactions.close();
        consumers.forEach(KeyConsumers::close);
    }
}
