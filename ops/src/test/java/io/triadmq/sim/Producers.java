package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.CLIENT_FAULTS;
import static io.triadmq.sim.StepMenu.Family.PRODUCERS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.SendException;
import io.triadmq.client.produce.LocalTransaction;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionCheck;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.client.produce.TransactionResult;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Offers producers, which send a few messages a second from their start to the end of the run. */
final class Producers implements StepMenu.Source {
    private static final int KEYS = 6;

    private enum Style {
        KEYED,
        PLAIN,
        TRANSACTIONAL,
        DELAYED,
        /** Transactions and plain sends share their keys, and some transactions are delayed. */
        MIXED
    }

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Set<String> topics;
    private final List<Application> applications = new ArrayList<>();

    /** The applications' database: the first outcome of each transaction, by message id. */
    private final Map<Integer, Resolution> outcomes = new HashMap<>();

    private boolean sending = true;

    Producers(Cluster cluster, Oracle oracle, Set<String> topics) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.topics = topics;
        for (String topic : Operator.TOPICS) {
            Arrays.stream(Style.values()).forEach(style -> applications.add(new Application(topic, style)));
        }
    }

    @Override
    public void offer(StepMenu menu) {
        for (Application it : applications) {
            if (it.process != null && it.process.isAlive()) {
                menu.offer(CLIENT_FAULTS, text -> it.process.crash(), "crash the %s", it);
            } else if (topics.contains(it.topic)) {
                // Keyed sends test the most promises, so they have a template, and thus a chance, of their own.
                String template = it.style == Style.KEYED ? "start a %s" : "start a %1$s";
                menu.offer(it.process == null ? PRODUCERS : CLIENT_FAULTS, text -> it.start(), template, it);
            }
        }
    }

    @Override
    public void repair() {
        applications.stream()
                .filter(it -> it.process != null && !it.process.isAlive())
                .forEach(Application::start);
    }

    /** The producers of these topics that have a key without an acknowledged send since that time, with their last errors. */
    List<String> failingSince(long time, Set<String> existing) {
        return applications.stream()
                .filter(it -> it.process != null && existing.contains(it.topic))
                .filter(it -> Arrays.stream(it.lastStored).anyMatch(began -> began < time))
                .map(it -> "the " + it + " fails with \"" + it.lastError + "\"")
                .toList();
    }

    /** The keys of the topic's keyed producer, which no transaction shares. */
    static boolean isPlainKey(@Nullable String key) {
        return key != null && key.startsWith("k");
    }

    boolean sendsPlainKeys(String topic) {
        return applications.stream()
                .anyMatch(it -> it.topic.equals(topic)
                        && it.style == Style.KEYED
                        && it.process != null
                        && it.process.isAlive());
    }

    /** Whether a producer of transactions has crashed, so that nobody answers for its half messages. */
    boolean mayHaveAbandonedHalves(String topic) {
        return applications.stream()
                .filter(it -> it.topic.equals(topic) && (it.style == Style.TRANSACTIONAL || it.style == Style.MIXED))
                .anyMatch(it -> it.process != null && !it.process.isAlive());
    }

    /** The processes stay, and answer checks. */
    void stopSending() {
        sending = false;
    }

    static Message messageOf(Sent sent, @Nullable String key) {
        Message message = new Message(sent.sentTo, sent.body.getBytes(UTF_8));
        return key == null ? message : message.withShardingKey(key);
    }

    static int idOf(byte[] body) {
        return Integer.parseInt(new String(body, UTF_8).strip());
    }

    private final class Application {
        final String topic;
        final Style style;
        final Random random;
        final long[] lastStored = new long[KEYS];
        final int[] sendsInFlight = new int[KEYS];
        String lastError = "";

        @Nullable
        SimProcess process;

        Application(String topic, Style style) {
            this.topic = topic;
            this.style = style;
            this.random = sim.random(toString());
        }

        void start() {
            SimProcess own = sim.newProcess(toString(), Cluster.PRODUCER_HOST);
            process = own;
            Arrays.fill(sendsInFlight, 0);
            own.execute(() -> sendNext(
                    own,
                    switch (style) {
                        case TRANSACTIONAL -> transactions();
                        case MIXED -> either(sends(), transactions());
                        default -> sends();
                    },
                    0));
        }

        /** A burst keeps several sends of one key in flight. */
        private void sendNext(SimProcess own, Consumer<Integer> send, int key) {
            for (int left = random.nextInt(8) == 0 ? 3 : 1; sending && left > 0; left--) {
                send.accept(key);
            }
            if (sending) {
                own.after(Duration.ofMillis(random.nextInt(800)), () -> sendNext(own, send, (key + 1) % KEYS));
            }
        }

        /** A transaction follows a send of its key only when that send has ended, because they use different producers. */
        private Consumer<Integer> either(Consumer<Integer> send, Consumer<Integer> transaction) {
            return key -> (sendsInFlight[key] > 0 || random.nextBoolean() ? send : transaction).accept(key);
        }

        private Consumer<Integer> sends() {
            Producer producer = Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build();
            return key -> {
                Sent sent = oracle.send(topic, style == Style.KEYED || style == Style.MIXED ? keyOf(key) : null);
                Message message = messageOf(sent, sent.key);
                if (style == Style.DELAYED) {
                    delay(sent, message);
                }
                sendsInFlight[key]++;
                var unused = producer.sendAsync(message).whenComplete((result, failure) -> {
                    sendsInFlight[key]--;
                    if (failure != null) {
                        lastError = oracle.failed(sent, failure);
                    } else {
                        oracle.acknowledged(sent, result.messageQueue());
                        lastStored[key] = sent.began;
                    }
                });
            };
        }

        private String keyOf(int key) {
            return style.name().substring(0, 1).toLowerCase(Locale.ROOT) + key;
        }

        private void delay(Sent sent, Message message) {
            Duration delay = Duration.ofSeconds(1 + random.nextInt(8));
            message.withDelay(delay);
            sent.due = sent.began + delay.minusMillis(1).toNanos(); // brokers count whole milliseconds
        }

        private Consumer<Integer> transactions() {
            TransactionCheck check =
                    (message, id) -> decide(oracle.messages.get(idOf(message.body())), Resolution.ROLLBACK);
            TransactionProducer producer = TransactionProducer.builder(keyOf(0) + "-transactions-" + topic)
                    .nameServers(cluster.addresses())
                    .topics(List.of(topic))
                    .check(check)
                    .orderByKey(style == Style.MIXED)
                    .build();
            return key -> {
                boolean delayed = style == Style.MIXED && random.nextInt(5) == 0;
                Sent sent = oracle.send(topic, delayed ? null : keyOf(key));
                Message message = messageOf(sent, sent.key);
                if (delayed) {
                    delay(sent, message);
                }
                sent.mayArrive = false;
                LocalTransaction local = (half, id) -> {
                    sent.stored = sim.nanos();
                    Resolution outcome = decide(sent, random.nextInt(4) == 0 ? Resolution.ROLLBACK : Resolution.COMMIT);
                    return random.nextInt(10) == 0 ? Resolution.UNKNOWN : outcome;
                };
                try {
                    TransactionResult result = producer.send(message, local);
                    sent.queue = result.stored().messageQueue();
                    // With order by key, the local commit is enough for the message to keep its place.
                    boolean ordered = style == Style.MIXED ? sent.mustArrive : result.confirmed() == Resolution.COMMIT;
                    sent.acknowledged = ordered ? sim.nanos() : Oracle.NEVER;
                    lastStored[key] = sent.began;
                } catch (SendException e) {
                    lastError = oracle.failed(sent, e);
                }
            };
        }

        private Resolution decide(Sent sent, Resolution wanted) {
            Resolution outcome = outcomes.computeIfAbsent(sent.id, id -> wanted);
            sent.mayArrive = sent.mustArrive = outcome == Resolution.COMMIT;
            return outcome;
        }

        @Override
        public String toString() {
            return style.name().toLowerCase(Locale.ROOT) + " producer of " + topic;
        }
    }
}
