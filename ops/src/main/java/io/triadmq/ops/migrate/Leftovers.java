package io.triadmq.ops.migrate;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.cluster.DrainStatus.Item;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.MigratedTopic.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages that would be lost if one cluster of a migration were shut down: half messages, delayed messages,
 * backlog, retries and dead letters. Messages move from transactions and timers into queues, so the queues are read
 * last. One pass can still miss a message that a consumer sends back meanwhile.
 *
 * <p>The kinds of leftovers:
 *
 * <ul>
 *   <li>{@code not-moved}: a topic that producers may still write there.
 *   <li>{@code unread}, {@code retries}: unfinished messages.
 *   <li>{@code delayed}: delayed messages, waiting retries, and messages that POP consumers hold.
 *   <li>{@code unresolved}: half messages. A resolved one counts until RocketMQ's next check.
 *   <li>{@code no-consumer}, {@code dead-letters}: messages that no consumer group reads.
 *   <li>{@code uncounted}: RocketMQ keeps timers, transactions or POP state in RocksDB, and does not report them.
 *   <li>{@code still-written}: a switched topic has new messages.
 * </ul>
 */
public final class Leftovers {
    /** The kind of a topic whose writes do not all go to the other side. */
    public static final String NOT_MOVED = "not-moved";

    /** The kind of a topic that has got messages although it is closed. */
    public static final String STILL_WRITTEN = "still-written";

    /** The kind of a store whose content RocketMQ does not report. */
    public static final String UNCOUNTED = "uncounted";

    /** Each setting moves pending messages to a RocksDB store. */
    private static final List<String> UNCOUNTED_STORES =
            List.of("timerRocksDBEnable", "transRocksDBEnable", "popConsumerKVServiceEnable");

    private static final int DEFAULT_DELAY_LEVELS = 18;
    private static final String TRANSACTION_CHECKER = "CID_RMQ_SYS_TRANS";

    /** The answer to GET_ALL_DELAY_OFFSET: the next offset to deliver, by delay level. */
    record DelayOffsets(@Nullable Map<Integer, Long> offsetTable) implements Body {}

    private final Clusters clusters;
    private final Brokers rocket;
    private final Set<String> ignored;
    private final List<Item> items = new ArrayList<>();

    /** @param ignored topics, consumer groups, and the kinds of items without a topic */
    Leftovers(Clusters clusters, Set<String> ignored) {
        this.clusters = clusters;
        this.rocket = clusters.rocket();
        this.ignored = ignored;
    }

    List<Item> inRocketMq() {
        rocket.refresh();
        add(
                Item.UNRESOLVED,
                null,
                null,
                rocket.names().stream().mapToLong(this::halves).sum());
        add(
                Item.DELAYED,
                null,
                null,
                rocket.names().stream()
                        .mapToLong(group -> delayed(group) + timers(group))
                        .sum());
        add(
                UNCOUNTED,
                null,
                null,
                UNCOUNTED_STORES.stream().filter(rocket::isOn).count());
        SortedMap<String, MigratedTopic> records = clusters.journal().topics();
        for (String topic : SystemNames.userTopics(rocket)) {
            MigratedTopic record = records.get(topic);
            if (record == null
                    || record.stage() != Stage.TRIADMQ
                    || !rocket.writers(topic).isEmpty()) {
                add(NOT_MOVED, topic, null, 1);
            }
            addUnread(topic, Item.UNREAD, Item.NO_CONSUMER);
        }
        // Such a topic was on a broker group that the operator has given up. It is still closed in TriadMQ.
        records.values().stream()
                .filter(record -> record.stage() != Stage.TRIADMQ
                        && rocket.topic(record.topic()).isEmpty())
                .forEach(record -> add(NOT_MOVED, record.topic(), null, 1));
        for (String topic : rocket.topicNames()) {
            if (SystemTopic.isRetry(topic)) {
                addUnread(topic, Item.RETRIES, Item.RETRIES);
            } else if (SystemTopic.isDeadLetter(topic) || topic.equals(SystemTopic.TRANSACTION_GIVEN_UP)) {
                addUnread(topic, Item.DEAD_LETTERS, Item.DEAD_LETTERS);
            }
        }
        return items;
    }

    /** Counts only the migrated topics, and the retries and dead letters of RocketMQ's consumer groups. */
    List<Item> inTriadMq() {
        Brokers triad = clusters.triad();
        triad.refresh();
        SortedMap<String, MigratedTopic> records = clusters.journal().topics();
        records.forEach((topic, record) -> {
            if (record.stage() != Stage.ROCKETMQ || !triad.writers(topic).isEmpty()) {
                add(NOT_MOVED, topic, null, 1);
            }
        });
        Set<String> consumerGroups = rocket.consumerGroups().keySet();
        for (String group : triad.names()) {
            Command answer = triad.calls()
                    .call(group, Command.request(TriadCode.DRAIN_STATUS), "the list of remaining messages");
            for (Item item : triad.calls().decode(answer, DrainStatus.class).items()) {
                String topic = item.topic();
                boolean ofGroup = topic != null
                        && (SystemTopic.isRetry(topic) || SystemTopic.isDeadLetter(topic))
                        && consumerGroups.contains(topic.substring(topic.indexOf('%', 1) + 1));
                boolean migrated = topic == null || ofGroup || records.containsKey(topic);
                if (migrated && !item.kind().equals(Item.TRASH)) {
                    add(item.kind(), topic, item.consumerGroup(), item.count());
                }
            }
        }
        return items;
    }

    /** @param unconsumedKind the kind if no consumer group reads the topic */
    private void addUnread(String topic, String kind, String unconsumedKind) {
        long stored = rocket.stored(topic);
        if (stored == 0) {
            return;
        }
        Readers progress = new Readers(rocket);
        List<Reader> readers = progress.of(topic);
        if (readers.isEmpty()) {
            add(unconsumedKind, topic, null, stored);
        }
        readers.forEach(reader -> add(kind, topic, reader.group(), progress.unread(topic, reader)));
    }

    /**
     * An upper bound of the unresolved half messages. The broker skips resolved ones only at its next transaction
     * check.
     */
    private long halves(String group) {
        String topic = SystemTopic.TRANSACTION_HALF;
        long end = offset(group, RequestCode.GET_MAX_OFFSET, topic, 0);
        return end == 0
                ? 0
                : after(
                        new Readers(rocket)
                                .savedOffset(group, TRANSACTION_CHECKER, topic, 0)
                                .orElse(0L),
                        end,
                        group,
                        topic,
                        0);
    }

    /** The broker's statistics leave out a level that has not delivered its first message, so this asks each level's queue. */
    private long delayed(String group) {
        Command answer =
                rocket.calls().call(group, Command.request(RequestCode.GET_ALL_DELAY_OFFSET), "the delay offsets");
        Map<Integer, Long> delivered = Objects.requireNonNullElse(
                rocket.calls().decode(answer, DelayOffsets.class).offsetTable(), Map.of());
        int levels = Math.max(
                DEFAULT_DELAY_LEVELS, rocket.setting(group, "messageDelayLevel").split("\\s+", -1).length);
        long pending = 0;
        for (int queue = 0; queue < levels; queue++) {
            long end = offset(group, RequestCode.GET_MAX_OFFSET, SystemTopic.SCHEDULE, queue);
            pending += after(delivered.getOrDefault(queue + 1, 0L), end, group, SystemTopic.SCHEDULE, queue);
        }
        return pending;
    }

    /** RocketMQ 5's timer messages. They include the messages that POP consumers hold. */
    private long timers(String group) {
        Command answer =
                rocket.calls().call(group, Command.request(RequestCode.GET_BROKER_RUNTIME_INFO), "the statistics");
        Map<String, String> statistics =
                rocket.calls().decode(answer, KVTable.class).table();
        return Stream.of("timerCongestNum", "timerOffsetBehind")
                .mapToLong(key -> Math.max(0, Long.parseLong(statistics.getOrDefault(key, "0"))))
                .sum();
    }

    private long after(long next, long end, String group, String topic, int queue) {
        return next >= end ? 0 : end - Math.max(next, offset(group, RequestCode.GET_MIN_OFFSET, topic, queue));
    }

    private long offset(String group, int code, String topic, int queue) {
        Command request = Command.request(code).with("topic", topic).with("queueId", queue);
        return rocket.calls()
                .call(group, request, "an offset of " + topic)
                .fields()
                .requiredLong("offset");
    }

    private void add(String kind, @Nullable String topic, @Nullable String consumerGroup, long count) {
        if (count > 0) {
            boolean givenUp = ignored.contains(topic == null ? kind : topic)
                    || (consumerGroup != null && ignored.contains(consumerGroup));
            items.add(new Item(kind, topic, consumerGroup, count, !givenUp));
        }
    }
}
