package io.triadmq.bench.run;

import io.triadmq.bench.cluster.Link;
import io.triadmq.bench.load.DatabaseSender;
import io.triadmq.bench.load.MessagingClient;
import io.triadmq.bench.report.Compared;
import io.triadmq.ops.load.Fields;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** What is measured, in the order in which a session measures it. */
public enum Row {
    SYNC_128_1K("sync-128-1k", "sync, 128 threads, 1 KiB", 1024),
    SYNC_64_1K("sync-64-1k", "sync, 64 threads, 1 KiB", 1024),
    SYNC_32_1K("sync-32-1k", "sync, 32 threads, 1 KiB", 1024),
    SYNC_2_1K("sync-2-1k", "sync, 2 threads, 1 KiB", 1024),
    SYNC_1_1K("sync-1-1k", "sync, 1 thread, 1 KiB", 1024),
    SYNC_128_128B("sync-128-128b", "sync, 128 threads, 128 B", 128),
    SYNC_32_128B("sync-32-128b", "sync, 32 threads, 128 B", 128),
    ASYNC_1K("async-1k", "async, 1,024 in flight, 1 KiB", 1024),
    ASYNC_128B("async-128b", "async, 1,024 in flight, 128 B", 128),
    ORDERED_SYNC_1K("ordered-sync-1k", "one queue in order, one send after the other, 1 KiB", 1024),
    ORDERED_ASYNC_1K("ordered-async-1k", "one queue in order, 1,024 in flight, 1 KiB", 1024),
    BATCH_1K("batch-1k", "32 threads, batches of 32, 1 KiB", 1024),
    E2E_500("e2e-500", "end to end at 500/s, 1 KiB", 1024),
    FIXED_RATE_1K("fixed-rate-1k", "3,000 sends/s from independent senders, 1 KiB", 1024),
    ZONES_1K("zones-1k", "2,000 sends/s from independent senders, 2 ms of round trip between brokers, 1 KiB", 1024),
    NARROW_JSON_1K(
            "narrow-json-1k", "async, 1,024 in flight, links of 100 Mbit/s between brokers, JSON of 1 KiB", 1024),
    CONSUME_1K("consume-1k", "consume a backlog, 1 KiB", 1024),
    ORDERED_BACKLOG_1K("ordered-backlog-1k", "consume a keyed backlog in order, 64 queues, 1 KiB", 1024),
    LONE_READER_1K("lone-reader-1k", "read a keyed backlog of 64 queues, one queue at a time, 1 KiB", 1024),
    DELAY_1K("delay-1k", "delayed by 1 s and consumed, 128 threads, 1 KiB", 1024),
    RETRY_1K("retry-1k", "sent back once and consumed 1 s later, 128 threads, 1 KiB", 1024),
    FILTER_1K("filter-1k", "consume an eighth of a backlog by SQL92, 1 KiB; counted is what was scanned", 1024),
    QUERY_FLOOD("query-flood", "sync at 500/s, 1 KiB, while 8 connections search by key", 1024),
    QUEUES_128B("queues-128b", "async, 1,024 in flight, 128 B, to 1,000 queues", 128),
    KEYED_QUEUES_128B("keyed-queues-128b", "async, 1,024 in flight, 128 B, to 1,000 queues by sharding key", 128),
    KEYED_64_128B("keyed-64-128b", "keyed, consumed in order, 64 queues, 128 B", 128),
    KEYED_1000_128B("keyed-1000-128b", "keyed, consumed in order, 1,000 queues, 128 B", 128),
    KEYED_SYNC_1K("keyed-sync-1k", "keyed, sync, 128 threads, consumed in order, 1 KiB", 1024),
    VIRTUAL_SYNC_1K("virtual-sync-1k", "keyed, sync, 10,000 virtual threads, consumed in order, 1 KiB", 1024),
    IDLE("idle", "nobody sends or consumes, 30 s", 1024),
    /** Late, and in no {@link PreWarm}: after transactions, a thread of RocketMQ's broker spins, which slows down later rows. */
    TX_1K("tx-1k", "transactions that commit, 128 threads, 1 KiB", 1024),
    JDBC_1K("jdbc-1k", "PostgreSQL transactions with a transactional message, 32 threads, 1 KiB", 1024),
    OUTBOX_1K("outbox-1k", "PostgreSQL transactions with a polled outbox table, 32 threads, 1 KiB", 1024),
    RELAY_1K("relay-1k", "PostgreSQL transactions in outbox mode, 32 threads, 1 KiB", 1024),
    JDBC_PACED("jdbc-paced", "PostgreSQL transactions with a transactional message, 20 ms apart, 1 KiB", 1024),
    RELAY_PACED("relay-paced", "PostgreSQL transactions in outbox mode, 20 ms apart, 1 KiB", 1024),
    ONCE_1K("once-1k", "a backlog applied once and in order to PostgreSQL, 1 KiB", 1024),
    ONCE_SEND_1K("once-send-1k", "a backlog applied once and in order to PostgreSQL, each effect sends, 1 KiB", 1024),
    HOT_ROW_JDBC(
            "hot-row-jdbc", "8 threads update one row and send in the transaction, 2 ms of round trip, 1 KiB", 1024),
    HOT_ROW_OUTBOX(
            "hot-row-outbox", "8 threads update one row and insert into an outbox, 2 ms of round trip, 1 KiB", 1024),
    HOT_ROW_RELAY("hot-row-relay", "8 threads update one row and send in outbox mode, 2 ms of round trip, 1 KiB", 1024),
    HOT_ROW_SPRING(
            "hot-row-spring",
            "8 threads update one row and send in Spring's outbox mode, 2 ms of round trip, 1 KiB",
            1024),
    HOT_ROW_PLAIN("hot-row-plain", "8 threads update one row and send nothing", 1024),
    /** After the other rates, because its keys expire for 2 minutes more. */
    DEDUP_128B("dedup-128b", "async, 1,024 in flight, 128 B, dedup.uniqKey=2m with a full table", 128),
    FAILOVER("failover", "kill -9 of the leader, 4 threads, 128 B", 128),
    GRPC_SEND_1K("grpc-send-1k", "gRPC SDK, sync, 128 threads, 1 KiB", 1024),
    GRPC_RECEIVE_1K("grpc-receive-1k", "gRPC SDK, 8 SimpleConsumers receive and acknowledge a backlog, 1 KiB", 1024),
    /** This row and the next two come last, because their consumer groups, topics and messages stay. */
    MANY_CLIENTS("many-clients", "5,000 clients in 1,000 consumer groups each consume 5 messages/s, 1 KiB", 1024),
    MANY_TOPICS("many-topics", "async, 1,024 in flight, 1 KiB, over 20,000 topics with 50,000 queues", 1024),
    DEEP_BACKLOG("deep-backlog", "sync at 500/s, 128 B, while a consumer reads a deep backlog from disk", 128);

    /** Rows of a full run. The deep backlog needs a large disk, and some rows need PostgreSQL or a link, so they run only when named. */
    public static final List<Row> FULL = Arrays.stream(values())
            .filter(row ->
                    row != DEEP_BACKLOG && !row.needsDatabase() && row.link().equals(Link.LOOPBACK))
            .toList();

    /** Rows of a quick run. */
    public static final List<Row> QUICK = List.of(SYNC_128_1K, ASYNC_1K, FAILOVER);

    private final String key;
    private final String words;
    private final int bodyBytes;

    Row(String key, String words, int bodyBytes) {
        this.key = key;
        this.words = words;
        this.bodyBytes = bodyBytes;
    }

    /** @throws IllegalArgumentException naming the rows there are */
    public static Row of(String key) {
        return Arrays.stream(values())
                .filter(row -> row.key.equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no row '" + key + "'; the rows are "
                        + Arrays.stream(values()).map(Row::key).collect(Collectors.joining(", "))));
    }

    public String key() {
        return key;
    }

    public String words() {
        return words;
    }

    public int bodyBytes() {
        return bodyBytes;
    }

    /** Whether the gRPC SDK drives it, and no remoting client. */
    public boolean isGrpc() {
        return this == GRPC_SEND_1K || this == GRPC_RECEIVE_1K;
    }

    /** The network between the brokers, unless the command line names another. */
    public Link link() {
        if (this == ZONES_1K || isHotRow()) {
            return new Link(Duration.ofMillis(2), 0);
        }
        return this == NARROW_JSON_1K ? new Link(Duration.ZERO, 100) : Link.LOOPBACK;
    }

    public boolean needsDatabase() {
        return this == JDBC_1K || this == JDBC_PACED || usesOutbox() || appliesOnce() || isHotRow();
    }

    /** Whether its messages pass through a database table. */
    public boolean usesOutbox() {
        return databaseMethod() != DatabaseSender.Method.HALF_MESSAGE;
    }

    private DatabaseSender.Method databaseMethod() {
        return switch (this) {
            case OUTBOX_1K, HOT_ROW_OUTBOX -> DatabaseSender.Method.PLAIN_OUTBOX;
            case RELAY_1K, RELAY_PACED, HOT_ROW_RELAY -> DatabaseSender.Method.OUTBOX_MODE;
            case HOT_ROW_SPRING -> DatabaseSender.Method.SPRING_OUTBOX_MODE;
            default -> DatabaseSender.Method.HALF_MESSAGE;
        };
    }

    /** Whether its consumer applies a backlog to a database. */
    boolean appliesOnce() {
        return this == ONCE_1K || this == ONCE_SEND_1K;
    }

    /** Whether all its transactions update the same database row. Its {@link #link} also lies between clients and brokers. */
    public boolean isHotRow() {
        return key.startsWith("hot-row-");
    }

    /** Whether it measures a slow case of TriadMQ's apply thread. */
    public boolean isSlowApply() {
        return this == DEDUP_128B || hasManyQueues();
    }

    /** Such a row needs TriadMQ's client, whose producer stamps add a RocksDB row for each queue. */
    boolean hasManyQueues() {
        return this == QUEUES_128B || this == KEYED_QUEUES_128B;
    }

    /**
     * Whether it needs pipelined sends in order, {@code once}, a {@code PullConsumer} or thousands of waiting senders. TriadMQ runs
     * such a row with its own client only, and RocketMQ does not run it.
     */
    public boolean exceedsStockClient() {
        return this == KEYED_64_128B
                || this == KEYED_1000_128B
                || this == LONE_READER_1K
                || this == VIRTUAL_SYNC_1K
                || appliesOnce();
    }

    /** Whether it is measured in passes over a whole backlog. */
    boolean readsBacklog() {
        return this == CONSUME_1K || this == FILTER_1K || hasKeyedBacklog();
    }

    /** Whether 128 senders write its backlog with sharding keys. */
    public boolean hasKeyedBacklog() {
        return this == ORDERED_BACKLOG_1K || this == LONE_READER_1K;
    }

    /** Whether it shows how TriadMQ scales, and compares with no other system. */
    public boolean isScale() {
        return this == MANY_CLIENTS || this == DEEP_BACKLOG;
    }

    /** Whether only the stock client can do it, or only its figure would mean something. */
    boolean needsStockClient() {
        // Our client chooses the delay of a retry itself, and joins the messages of a queue that wait together; servers
        // at rest are the same whoever sent before. Who searches must be the same client for all of them.
        return this == RETRY_1K
                || this == DEDUP_128B
                || this == MANY_TOPICS
                || this == IDLE
                || this == QUERY_FLOOD
                || isScale();
    }

    /** Whether its figure is that of a load which can be stopped and started again. */
    public boolean takesTurns() {
        return this != IDLE
                && this != FAILOVER
                && this != QUERY_FLOOD
                && this != VIRTUAL_SYNC_1K
                && this != MANY_TOPICS
                && this != GRPC_RECEIVE_1K
                && !isScale();
    }

    /** Whether its load can write several hundred MB per second. */
    boolean fillsDisk() {
        return this == ASYNC_1K || this == ORDERED_ASYNC_1K || this == BATCH_1K;
    }

    /** What two systems are compared by. */
    Compared compared() {
        return switch (this) {
            case E2E_500, QUERY_FLOOD, MANY_CLIENTS, DEEP_BACKLOG -> Compared.LATENCY;
            case FIXED_RATE_1K -> Compared.BUSIEST_NODE;
            case ZONES_1K -> Compared.MEAN_LATENCY;
            case JDBC_PACED, RELAY_PACED -> Compared.MEDIAN_LATENCY;
            case IDLE -> Compared.REST;
            case FAILOVER -> Compared.FAILOVER;
            default -> Compared.THROUGHPUT;
        };
    }

    /** How long the load is measured. */
    Duration window(Effort effort) {
        return this == MANY_TOPICS ? ManyTopics.ROUTE_POLL : effort.window();
    }

    /** How long a warm load takes from its start to its pace; those that follow what comes out have to find it. */
    Duration runUp() {
        return switch (this) {
            case DELAY_1K, RETRY_1K -> Duration.ofSeconds(8);
            case TX_1K, E2E_500, JDBC_1K, OUTBOX_1K, RELAY_1K -> Duration.ofSeconds(3);
            default -> Duration.ofSeconds(1);
        };
    }

    /** Messages that went before the window opens, however warm all are: each topic has its route then. */
    long leastBefore() {
        return switch (this) {
            case MANY_TOPICS -> 3L * ManyTopics.TOPICS;
            case JDBC_1K, OUTBOX_1K, RELAY_1K -> 1_000; // and each thread its database connection
            case HOT_ROW_JDBC, HOT_ROW_OUTBOX, HOT_ROW_RELAY, HOT_ROW_SPRING, HOT_ROW_PLAIN -> 100;
            case DEDUP_128B -> 1_100_000; // and the table of 1,000,000 keys evicts
            case GRPC_SEND_1K -> 1_000; // and each producer its connection
            default -> 0;
        };
    }

    /** How many messages the servers looked at for each one that a consumer got. */
    int scannedPerMessage() {
        return this == FILTER_1K ? MessagingClient.PARTS : 1;
    }

    /** Queues of the row's topic. */
    int queues() {
        if (hasManyQueues() || this == KEYED_1000_128B) {
            return 1_000;
        }
        if (this == KEYED_64_128B || hasKeyedBacklog()) {
            return 64;
        }
        if (this == MANY_CLIENTS) {
            return ManyClientsMeasurement.MEMBERS;
        }
        return this == ORDERED_SYNC_1K || this == ORDERED_ASYNC_1K ? 1 : Session.queues();
    }

    /** The command that starts the load of this row; for {@link #IDLE} the one that goes before the rest. */
    Fields workload(String topic) {
        Fields start = Fields.of("start").with("topic", topic).with("bytes", bodyBytes);
        return switch (this) {
            case SYNC_128_1K, SYNC_128_128B, IDLE, GRPC_SEND_1K ->
                start.with("workload", "sync").with("threads", 128);
            case SYNC_32_1K, SYNC_32_128B -> start.with("workload", "sync").with("threads", 32);
            case SYNC_64_1K -> start.with("workload", "sync").with("threads", 64);
            case SYNC_2_1K -> start.with("workload", "sync").with("threads", 2);
            case SYNC_1_1K, ORDERED_SYNC_1K -> start.with("workload", "sync").with("threads", 1);
            case ASYNC_1K, ASYNC_128B, DEDUP_128B, QUEUES_128B -> async(start, 0);
            case KEYED_QUEUES_128B -> start.with("workload", "keys").with("inFlight", 1024);
            case KEYED_64_128B, KEYED_1000_128B ->
                start.with("workload", "keyed-stream").with("inFlight", 1024);
            case KEYED_SYNC_1K -> start.with("workload", "keyed-stream").with("threads", 128);
            case VIRTUAL_SYNC_1K ->
                start.with("workload", "keyed-stream").with("threads", 10_000).with("virtual", true);
            case ORDERED_ASYNC_1K -> async(start, 0).with("key", "order-1");
            case NARROW_JSON_1K -> async(start, 0).with("json", true);
            case FIXED_RATE_1K -> start.with("workload", "independent").with("perSecond", 3_000);
            case ZONES_1K -> start.with("workload", "independent").with("perSecond", 2_000);
            case MANY_TOPICS -> async(start, ManyTopics.TOPICS);
            case DELAY_1K -> consumed(start, "delayed", topic);
            case RETRY_1K -> consumed(start, "retried", topic);
            case TX_1K -> start.with("workload", "transactions").with("threads", 128);
            case JDBC_1K, OUTBOX_1K, RELAY_1K -> database(start, 32, 10_000);
            case HOT_ROW_JDBC, HOT_ROW_OUTBOX, HOT_ROW_RELAY, HOT_ROW_SPRING, HOT_ROW_PLAIN -> database(start, 8, 1);
            case JDBC_PACED, RELAY_PACED -> database(start, 1, 10_000).with("pauseMillis", 20);
            case ONCE_1K, ONCE_SEND_1K -> start("payment-drain", topic).with("sends", this == ONCE_SEND_1K);
            case BATCH_1K -> batches(start, Long.MAX_VALUE);
            case E2E_500 -> start.with("workload", "e2e").with("perSecond", 500).with("group", topic + "-group");
            case MANY_CLIENTS -> start("members", topic);
            case QUERY_FLOOD, DEEP_BACKLOG ->
                start.with("workload", "paced").with("threads", 4).with("perSecond", 500);
            case CONSUME_1K, FILTER_1K -> start.with("workload", "consume").with("part", this == FILTER_1K);
            case ORDERED_BACKLOG_1K, LONE_READER_1K ->
                start.with("workload", "keyed-backlog-read").with("queueByQueue", this == LONE_READER_1K);
            case GRPC_RECEIVE_1K -> start.with("workload", "receive").with("members", 8);
            case FAILOVER -> start.with("workload", "failover").with("threads", 4);
        };
    }

    /** The start of a command for a workload that addresses queues itself. */
    Fields start(String workload, String topic) {
        return Fields.of("start")
                .with("workload", workload)
                .with("topic", topic)
                .with("queues", queues())
                .with("bytes", bodyBytes);
    }

    /** The command that fills a backlog. */
    Fields fill(String topic, long messages) {
        if (hasKeyedBacklog()) {
            return start("keyed-backlog-fill", topic).with("threads", 128).with("limit", messages);
        }
        return batches(Fields.of("start").with("topic", topic).with("bytes", bodyBytes), messages);
    }

    private static Fields async(Fields start, int topics) {
        return start.with("workload", "async").with("inFlight", 1024).with("topics", topics);
    }

    private Fields database(Fields start, int threads, int accounts) {
        return start.with("workload", "database")
                .with("threads", threads)
                .with("accounts", accounts)
                .with("sends", this != HOT_ROW_PLAIN)
                .with("pauseMillis", 0)
                .with("method", databaseMethod());
    }

    private static Fields consumed(Fields start, String workload, String topic) {
        return start.with("workload", workload).with("threads", 128).with("group", topic + "-group");
    }

    private Fields batches(Fields start, long limit) {
        return start.with("workload", "batch")
                .with("threads", 32)
                .with("batch", 32)
                .with("parts", this == FILTER_1K)
                .with("limit", limit);
    }
}
