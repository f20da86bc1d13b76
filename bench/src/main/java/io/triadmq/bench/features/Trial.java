package io.triadmq.bench.features;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.own.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One run of a {@link Task} at one size on one cluster. The runner interrupts the task's thread at the time limit. */
public final class Trial {
    /** The queues of a topic, unless a row needs another number. */
    public static final int QUEUES = 4;

    private static final int BODY_BYTES = 700;
    private static final long POLL_MILLIS = 10;

    private final Cluster cluster;
    private final Topics topics;
    private final String id;
    private final int items;
    private final byte[] body = new byte[BODY_BYTES];
    private final AtomicInteger names = new AtomicInteger();
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
    private volatile @Nullable Outcome outcome;
    private volatile boolean checked;

    /** The work that a trial times. */
    @FunctionalInterface
    public interface Work {
        void run() throws Exception;
    }

    Trial(Cluster cluster, Topics topics, String id, int items) {
        this.cluster = cluster;
        this.topics = topics;
        this.id = id;
        this.items = items;
        new Random(1).nextBytes(body);
    }

    /** How many messages, topics or other items the timed work must handle. */
    public int items() {
        return items;
    }

    /** One of 1,000 sharding keys. */
    public static String keyOf(int item) {
        return "k" + item % 1_000;
    }

    /** The body of a plain message: 700 random bytes. Callers must not change it. */
    public byte[] body() {
        return body;
    }

    public Cluster cluster() {
        return cluster;
    }

    public String nameServers() {
        return cluster.nameServers();
    }

    /** A name for a topic, a consumer group or a table that the run has not used. */
    public String newName() {
        return id + "_" + names.incrementAndGet();
    }

    /** Creates a topic with {@link #QUEUES} queues, and returns its name. */
    public String newTopic() throws InterruptedException {
        return newTopic(QUEUES, "");
    }

    /** @param attributes as {@code mqadmin} takes them, for example {@code +message.type=FIFO} */
    public String newTopic(int queues, String attributes) throws InterruptedException {
        String topic = newName();
        topics.create(topic, queues, attributes);
        return topic;
    }

    /** Creates a consumer group that starts at the first message of a topic from {@link #newTopic()}. */
    public String newGroup(String topic) throws Exception {
        String group = newName();
        cluster.createGroupAtStart(group, topic, QUEUES);
        return group;
    }

    /** Creates an empty directory, which the end of the run removes. */
    public Path newDirectory() throws IOException {
        return Files.createDirectories(cluster.directory().resolve(newName()));
    }

    /** Closes the resource when the trial ends, also after the time limit. The last one is closed first. */
    public <T extends AutoCloseable> T closeAtEnd(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Times the work, and counts the leader's log entries and fsyncs meanwhile. A task calls this once. */
    public void time(Work work) throws Exception {
        Map<String, Long> before = cluster.batchCounters();
        long start = System.nanoTime();
        work.run();
        long nanos = System.nanoTime() - start;
        Map<String, Long> after = cluster.batchCounters();
        outcome = new Outcome.Timed(
                nanos,
                after.getOrDefault("Entry", 0L) - before.getOrDefault("Entry", 0L),
                after.getOrDefault("LeaderFsync", 0L) - before.getOrDefault("LeaderFsync", 0L));
    }

    /** Instead of {@link #time}, for a row that measures another time than the elapsed one, and counts nothing. */
    public void report(Duration time) {
        outcome = new Outcome.Timed(time.toNanos(), 0, 0);
    }

    /** Fails the trial unless the count is right. A task that never calls this fails too. */
    public void expect(String what, long expected, long found) {
        if (found != expected) {
            throw new IllegalStateException("expected " + expected + " " + what + ", found " + found);
        }
        checked = true;
    }

    /** Polls a count until it reaches {@link #items}. */
    public void awaitItems(Callable<Long> count) throws Exception {
        while (count.call() < items) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    Outcome outcome() {
        Outcome timed = outcome;
        return timed != null && checked ? timed : new Outcome.Failed("the task timed or checked nothing");
    }

    void closeResources() throws Exception {
        AutoCloseable last = resources.poll();
        if (last != null) {
            try (last) {
                // The others are closed even if this one fails.
            } finally {
                closeResources();
            }
        }
    }
}
