package io.triadmq.ops.migrate;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/**
 * Compares the brokers' settings of both clusters, and describes each difference that applications notice, with its remedy.
 *
 * <p>The comparison covers TLS and access, features that only RocketMQ has on, lower limits in TriadMQ, other values of
 * the settings for delays, transactions and filters, and rules that only TriadMQ has. The plan also warns of a changed
 * number of queues, of pauses and idle members, and of consumer groups that broadcast, have read bans or have other
 * settings. {@code switch} repeats the warnings on settings, idle members and pauses. Brokers do not report whether an
 * application uses TLS or credentials, so the operator must check those warnings.
 *
 * <p>{@code autoCreateSubscriptionGroup}, {@code autoCreateTopicEnable}, {@code enablePropertyFilter} and {@code
 * fileReservedTime} change without a restart, by {@code triad broker config --cluster}. {@code messageDelayLevel} and
 * {@code separateGrpcNamespaces} change only in that way. Other keys need {@code triad init --set KEY=VALUE --force} or
 * {@code helm upgrade}, and a restart.
 */
final class SettingDifferences {
    private static final String SECURE_CLUSTER = "docs/start/migrating.md#migrating-to-a-secure-cluster";

    /** @param matters takes RocketMQ's value and TriadMQ's, neither of them empty */
    private record Shared(String key, BiPredicate<String, String> matters, String effect) {}

    private static final List<Shared> SHARED = List.of(
            turnedOff(
                    "autoCreateSubscriptionGroup",
                    "a new consumer group gets no message of a switched topic until you run triad group create"),
            turnedOff(
                    "autoCreateTopicEnable",
                    "once RocketMQ has stopped, sends to a new topic fail until you run triad topic create"),
            turnedOff("enablePropertyFilter", "TriadMQ refuses consumers with an SQL92 filter"),
            turnedOff("traceTopicEnable", "traces lack the consumers of client 5.5"),
            turnedOff("longPollingEnable", "consumers get messages later"),
            lower("maxMessageSize", "TriadMQ refuses the largest messages"),
            lower("fileReservedTime", "TriadMQ deletes messages sooner"),
            lower("defaultTopicQueueNums", "automatically created topics may get fewer queues"),
            lower("transactionCheckMax", "TriadMQ gives up an unresolved transaction sooner"),
            different("transactionTimeOut", "the first check of a transaction comes at another time"),
            different("transactionCheckInterval", "transactions are checked at another pace"),
            different("rejectTransactionMessage", "only one cluster accepts transactional messages"),
            different("messageDelayLevel", "delay levels and retries take other times"),
            new Shared(
                    "brokerPermission",
                    (old, own) -> number(own) < (Brokers.READ | Brokers.WRITE) && !old.equals(own),
                    "TriadMQ is closed to producers or to consumers"),
            new Shared(
                    "flushDiskType",
                    (old, own) -> old.equals("SYNC_FLUSH") && !own.equalsIgnoreCase(old),
                    "a power cut of a majority can lose acknowledged messages"));

    /** @param values a pattern of the values with which RocketMQ does something that TriadMQ cannot do */
    private record Missing(String key, String values, String effect) {}

    private static final List<Missing> MISSING = List.of(
            new Missing("enableLmq", "true", "has no light message queues"),
            new Missing("enableMultiDispatch", "true", "has no dispatch to several queues"),
            new Missing("defaultMessageRequestMode", "POP", "needs triad group mode for each POP consumer group"),
            new Missing("useStaticSubscription", "true", "uses the consumers' own subscriptions"),
            new Missing("authenticationWhitelist", ".+", "exempts no request from authentication"),
            new Missing("authorizationWhitelist", ".+", "exempts no request from authorization"),
            new Missing("rejectPullConsumerEnable", "true", "serves pull consumers"),
            new Missing("litePullMessageEnable", "false", "serves lite pull consumers"),
            new Missing("disableConsumeIfConsumerReadSlowly", "true", "serves slow consumer groups"),
            new Missing("messageStorePlugIn", ".+", "loads no store plug-in, such as tiered storage"));

    private final UnaryOperator<String> rocket;
    private final UnaryOperator<String> triad;
    private final List<String> warnings = new ArrayList<>();

    private SettingDifferences(UnaryOperator<String> rocket, UnaryOperator<String> triad) {
        this.rocket = rocket;
        this.triad = triad;
    }

    /** Compares each broker group of RocketMQ with each of TriadMQ. */
    static Set<String> between(Brokers rocket, Brokers triad) {
        Set<String> warnings = new LinkedHashSet<>();
        for (String old : rocket.names()) {
            for (String own : triad.names()) {
                warnings.addAll(of(key -> rocket.setting(old, key), key -> triad.setting(own, key)));
            }
        }
        return warnings;
    }

    /** Each function returns a broker's value of a key, or the empty string. */
    static List<String> of(UnaryOperator<String> rocket, UnaryOperator<String> triad) {
        SettingDifferences differences = new SettingDifferences(rocket, triad);
        differences.compareTls();
        differences.compareAccess();
        differences.compareMessaging();
        return differences.warnings;
    }

    /** RocketMQ does not report its TLS mode. It accepts plain connections, because this command has used one. */
    private void compareTls() {
        String mode = triad.apply("tls.server.mode");
        if (mode.equalsIgnoreCase("enforcing")) {
            warnings.add("TriadMQ requires TLS and RocketMQ does not: applications without TLS cannot use TriadMQ. Set"
                    + " tls.server.mode=permissive until they have it; see " + SECURE_CLUSTER);
        }
        if (mode.equalsIgnoreCase("disabled")) {
            warnings.add("TriadMQ has tls.server.mode=disabled: applications that use TLS cannot use TriadMQ."
                    + " Set it to permissive");
        } else if (triad.apply("tls.server.need.client.auth").equalsIgnoreCase("require")) {
            warnings.add("TriadMQ refuses applications that use TLS without a certificate of its CA. Set"
                    + " tls.server.need.client.auth=optional until they have one; see " + SECURE_CLUSTER);
        }
    }

    private void compareAccess() {
        boolean oldRules = isOn(rocket, "aclEnable") || isOn(rocket, "authorizationEnabled");
        boolean oldLogins = isOn(rocket, "aclEnable") || isOn(rocket, "authenticationEnabled");
        boolean newRules = isOn(triad, "aclEnable") || isOn(triad, "authorizationEnabled");
        boolean newLogins = newRules || isOn(triad, "authenticationEnabled");
        if (newLogins && !oldLogins) {
            warnings.add("TriadMQ requires credentials and RocketMQ does not: applications without them cannot use"
                    + " TriadMQ; see " + SECURE_CLUSTER);
        } else if (oldLogins && !newLogins) {
            warnings.add("RocketMQ requires credentials and TriadMQ does not: anyone can use the migrated topics");
        } else if (newRules && !oldRules) {
            warnings.add(
                    "TriadMQ checks rights and RocketMQ does not: a normal user needs rules from triad acl create");
        } else if (oldRules && !newRules) {
            warnings.add("RocketMQ checks rights and TriadMQ does not: every user can use the migrated topics");
        }
        if (newLogins && isOn(rocket, "aclEnable")) {
            warnings.add(
                    "RocketMQ's plain_acl.yml cannot be read remotely; copy its accounts with triad acl import FILE");
        }
    }

    private void compareMessaging() {
        SHARED.forEach(this::compare);
        if (isOn(rocket, "enablePropertyFilter")) {
            compare(different("filterSupportRetry", "only one cluster applies SQL92 filters to retries"));
        }
        for (Missing missing : MISSING) {
            String value = rocket.apply(missing.key());
            if (value.matches(missing.values())) {
                warnings.add("RocketMQ has " + missing.key() + "=" + value + ", and TriadMQ " + missing.effect());
            }
        }
        if (triad.apply("subscription.rejectConflicts").matches("(?i)true|incompatible")) {
            warnings.add("TriadMQ refuses a member whose subscription conflicts with its consumer group's"
                    + " (subscription.rejectConflicts), and RocketMQ admits it; see docs/develop/deployments.md");
        }
        if (isOn(triad, "separateGrpcNamespaces")) {
            warnings.add("TriadMQ separates the namespaces of gRPC clients, and RocketMQ ignores them. If a gRPC client"
                    + " names a namespace, set separateGrpcNamespaces=false with triad broker config");
        }
    }

    private void compare(Shared setting) {
        String old = rocket.apply(setting.key());
        String own = triad.apply(setting.key());
        if (!old.isEmpty() && !own.isEmpty() && setting.matters().test(old, own)) {
            warnings.add(
                    setting.key() + " is '" + old + "' in RocketMQ and '" + own + "' in TriadMQ: " + setting.effect());
        }
    }

    private static Shared turnedOff(String key, String effect) {
        return new Shared(key, (old, own) -> Boolean.parseBoolean(old) && !Boolean.parseBoolean(own), effect);
    }

    private static Shared lower(String key, String effect) {
        return new Shared(key, (old, own) -> number(own) < number(old), effect);
    }

    private static Shared different(String key, String effect) {
        return new Shared(key, (old, own) -> !old.equalsIgnoreCase(own), effect);
    }

    /** NaN, which fails every comparison, if the text is no number. */
    private static double number(String text) {
        return text.matches("\\d+") ? Double.parseDouble(text) : Double.NaN;
    }

    private static boolean isOn(UnaryOperator<String> settings, String key) {
        return Boolean.parseBoolean(settings.apply(key));
    }
}
