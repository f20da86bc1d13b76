package io.triadmq.broker.config;

import io.triadmq.broker.config.SubscriptionPolicy.Conflicts;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.DelayLevels;
import java.time.Duration;

/** Reads the keys for topics, sends, pulls, transactions and delays. */
final class MessagingKeys {
    /** Clients give a pull up after 30 seconds; a pull is never parked longer than they ask for anyway. */
    private static final int MAX_SHORT_POLLING = 20_000;

    private MessagingKeys() {}

    static TopicPolicy topics(ConfigValues values) {
        Conflicts conflicts = conflicts(values, TopicPolicy.REJECT_CONFLICTS);
        int defaultGrace = (int) SubscriptionPolicy.DEFAULT_GRACE.toMillis();
        Duration grace =
                Duration.ofMillis(values.clamped(SubscriptionPolicy.RESTART_GRACE, defaultGrace, 0, 3_600_000));
        return new TopicPolicy(
                values.flag("autoCreateTopicEnable", true),
                values.flag("autoCreateSubscriptionGroup", true),
                values.flag("traceTopicEnable", false),
                values.clamped("defaultTopicQueueNums", 8, 1, 1024),
                new SubscriptionPolicy(conflicts, grace));
    }

    private static Conflicts conflicts(ConfigValues values, String key) {
        String text = values.textOr(key, "incompatible");
        if (text.equalsIgnoreCase("incompatible")) {
            return Conflicts.REJECT_INCOMPATIBLE;
        }
        try {
            return values.flag(key, false) ? Conflicts.REJECT_ALL : Conflicts.ALLOW;
        } catch (ConfigException notAFlag) {
            throw values.wrong(key, text, "incompatible, true or false");
        }
    }

    static int maxMessageBytes(ConfigValues values, StoreConfig store, int members) {
        int usual = HeapBudget.ofThisJvm(members).defaultMessageBytes();
        int most = values.clamped("maxMessageSize", usual, 1, 8 * 1024 * 1024);
        if (most > store.segmentBytes() && values.text("maxMessageSize") != null) {
            most = (int) store.segmentBytes();
            values.replace(
                    "maxMessageSize",
                    Integer.toString(most),
                    "at most " + store.segmentBytes()
                            + ", which is mappedFileSizeCommitLog: a message must fit in one segment of the log");
        }
        return most;
    }

    static PullConfig pulls(ConfigValues values) {
        int cores = Environment.current().availableProcessors();
        return new PullConfig(
                values.flag("longPollingEnable", true),
                Duration.ofMillis(values.clamped("shortPollingTimeMills", 1000, 1, MAX_SHORT_POLLING)),
                values.clamped("pullMessageThreadPoolNums", Math.max(2, cores), 1, 256),
                values.clamped("queryMessageThreadPoolNums", 2, 1, 64),
                values.clamped("consumerManageThreadPoolNums", 2, 1, 64),
                values.percent("accessMessageInMemoryMaxRatio", 0.40, 2, 100),
                values.flag("enablePropertyFilter", true),
                values.flag("filterSupportRetry", true));
    }

    static TransactionConfig transactions(ConfigValues values) {
        return new TransactionConfig(
                Duration.ofMillis(values.clamped("transactionTimeOut", 6000, 0, 24 * 3_600_000)),
                Duration.ofMillis(values.clamped("transactionCheckInterval", 30_000, 100, 24 * 3_600_000)),
                values.clamped("transactionCheckMax", TransactionConfig.UNLIMITED, 1, 10_000));
    }

    static DelayLevels delayLevels(ConfigValues values) {
        // RocketMQ takes leading zeros and a delay of 0.
        String text =
                values.textOr("messageDelayLevel", DelayLevels.DEFAULT_TEXT).replaceAll("\\b0+(?=[0-9])", "");
        String positive = text.replaceAll("\\b0[smhd]\\b", "1s");
        if (!positive.equals(text)) {
            values.replace("messageDelayLevel", positive, "delays of at least 1s");
        }
        try {
            return DelayLevels.parse(positive);
        } catch (IllegalArgumentException e) {
            throw values.wrong("messageDelayLevel", text, "delays like 1s 5s 10m 2h, separated by blanks");
        }
    }
}
