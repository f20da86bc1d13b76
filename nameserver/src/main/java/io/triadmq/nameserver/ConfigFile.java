package io.triadmq.nameserver;

import io.triadmq.metrics.MetricsConfig;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.protocol.text.PropertiesText;
import io.triadmq.protocol.text.SettingValue;
import io.triadmq.protocol.text.SettingValue.Kind;
import io.triadmq.protocol.text.internal.EmptySetting;
import io.triadmq.protocol.text.internal.Spelling;
import io.triadmq.protocol.tls.TlsKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Parses a NameServer's properties file, and accepts files written for RocketMQ. A key without effect causes a warning,
 * which suggests the correct key for a likely typo. A misspelt security key is an error.
 *
 * @param findings one sentence for each key that has no effect or is not read as written
 * @param tls the TLS keys, which are read together with the system properties
 * @param emptyKeys the other keys whose last value was empty
 */
record ConfigFile(NameServerConfig config, List<String> findings, Map<TlsKey, String> tls, List<String> emptyKeys) {
    /** The largest edit distance at which an unknown key counts as a typo. */
    private static final int MAX_DISTANCE = 2;

    /** Explanations for the ignored RocketMQ keys that would affect routes or permissions, by key in lower case. */
    private static final Map<String, String> INSTEAD = Map.of(
            "kvconfigpath", "the KV table is kept in memory only",
            "enablecontrollerinnamesrv", "broker groups elect their leaders themselves, see dLegerPeers",
            "clustertest", "routes come from the brokers that register here only");

    private static final Set<String> STOCK_KEYS = Set.of(
            "rocketmqHome",
            "kvConfigPath",
            "configStorePath",
            "productEnvName",
            "clusterTest",
            "returnOrderTopicConfigToBroker",
            "clientRequestThreadPoolNums",
            "defaultThreadPoolNums",
            "clientRequestThreadPoolQueueCapacity",
            "defaultThreadPoolQueueCapacity",
            "scanNotActiveBrokerInterval",
            "unRegisterBrokerQueueCapacity",
            "supportActingMaster",
            "notifyMinBrokerIdChanged",
            "enableControllerInNamesrv",
            "needWaitForService",
            "waitSecondsForService",
            "deleteTopicWithBrokerRegistration",
            "configBlackList",
            "serverWorkerThreads",
            "serverCallbackExecutorThreads",
            "serverSelectorThreads",
            "serverOnewaySemaphoreValue",
            "serverAsyncSemaphoreValue",
            "serverChannelMaxIdleTimeSeconds",
            "serverSocketSndBufSize",
            "serverSocketRcvBufSize",
            "serverSocketBacklog",
            "serverPooledByteBufAllocatorEnable",
            "serverNettyWorkerGroupEnable",
            "writeBufferHighWaterMark",
            "writeBufferLowWaterMark",
            "enableShutdownGracefully",
            "shutdownWaitTimeSeconds",
            "useEpollNativeSelector");

    ConfigFile {
        findings = List.copyOf(findings);
        emptyKeys = List.copyOf(emptyKeys);
        tls = Map.copyOf(tls);
    }

    ConfigFile(NameServerConfig config, List<String> warnings) {
        this(config, warnings, Map.of(), List.of());
    }

    /** The findings, and the value in force for each known key that is empty. */
    List<String> warnings() {
        Map<String, String> inForce = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        inForce.putAll(config.asMap());
        inForce.put("authenticationEnabled", Boolean.toString(config.access().enabled()));
        inForce.put("authorizationEnabled", Boolean.toString(config.access().enabled()));
        List<String> all = new ArrayList<>(findings);
        emptyKeys.stream()
                .filter(inForce::containsKey)
                .forEach(key -> all.add("key '" + key + "' " + EmptySetting.explain(inForce.get(key))));
        return all;
    }

    /** @throws IllegalArgumentException on a bad value, naming its key */
    static ConfigFile load(Path file) throws IOException {
        List<String> warnings = new ArrayList<>();
        String text = PropertiesText.read(file);
        Map<String, String> settings = new LinkedHashMap<>();
        for (PropertiesText.Entry entry :
                PropertiesText.effective(text, warnings::add).values()) {
            String key = String.valueOf(entry.key());
            TlsKey tlsKey = TlsKey.find(key);
            if (tlsKey != null) {
                settings.put(key, tlsKey.valueIn(entry));
                continue;
            }
            if (key.equalsIgnoreCase(AccessSettings.CREDENTIALS_KEY)) {
                // A secret may contain any character, and is never shown.
                settings.put(key, entry.requireUtf8(entry.value().strip()));
                continue;
            }
            SettingValue value = SettingValue.of(entry.value(), Kind.WORD, entry.escapesHash(), System.getenv());
            // Other keys' values are not shown: the file may be a broker's too, with its passwords.
            boolean used = NameServerConfig.defaults().asMap().keySet().stream().anyMatch(key::equalsIgnoreCase);
            if (used && value.unresolved() != null) {
                warnings.add("key '" + key + "' has " + value.unresolved() + ", which is not set");
            }
            if (used && !value.changes().isEmpty()) {
                warnings.add("key '" + key + "' " + value.explanation());
            }
            settings.put(key, entry.requireUtf8(value.text()));
        }
        return new ConfigFile(NameServerConfig.defaults(), warnings).with(settings);
    }

    /**
     * Returns a copy with these settings applied. An empty value changes nothing, and causes a warning.
     *
     * @throws IllegalArgumentException on a bad value, naming its key
     */
    ConfigFile with(Map<String, String> settings) {
        NameServerConfig changed = config;
        List<String> all = new ArrayList<>(findings);
        List<String> empty = new ArrayList<>(emptyKeys);
        Map<TlsKey, String> allTls = new LinkedHashMap<>(tls);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            String key = setting.getKey();
            String value = setting.getValue();
            TlsKey tlsKey = TlsKey.find(key);
            empty.removeIf(key::equalsIgnoreCase);
            if (tlsKey != null) {
                allTls.merge(tlsKey, value, (earlier, later) -> later.isEmpty() ? earlier : later);
            } else if (value.isEmpty()) {
                empty.add(key);
            } else if (key.equalsIgnoreCase(MetricsConfig.TYPE_KEY) && value.matches("(?i)LOG|OTLP_GRPC")) {
                all.add(key + "=" + value + " is not supported, so there are no metrics; PROM serves them");
            } else {
                NameServerConfig next = changed.with(key, value);
                if (next == null) {
                    String warning = warning(key);
                    if (warning.matches(".*did you mean '(auth|tls[.]).*") && !value.equalsIgnoreCase("false")) {
                        throw new IllegalArgumentException(warning + ", so it is refused");
                    }
                    all.add(warning);
                } else {
                    changed = next;
                }
            }
        }
        return new ConfigFile(changed, all, allTls, empty);
    }

    private static String warning(String key) {
        Map<String, String> known = new TreeMap<>();
        NameServerConfig.defaults().asMap().keySet().forEach(name -> known.put(name.toLowerCase(Locale.ROOT), name));
        String lower = key.toLowerCase(Locale.ROOT);
        if (lower.startsWith("tls.")) {
            known.clear();
            Arrays.stream(TlsKey.values()).forEach(tls -> known.put(tls.key().toLowerCase(Locale.ROOT), tls.key()));
        }
        if (STOCK_KEYS.stream().anyMatch(stock -> stock.equalsIgnoreCase(key))) {
            return "key '" + key + "' is RocketMQ's and has no effect here"
                    + (INSTEAD.containsKey(lower) ? ": " + INSTEAD.get(lower) : "");
        }
        return known.keySet().stream()
                .filter(name -> Spelling.distance(name, lower) <= MAX_DISTANCE)
                .findFirst()
                .map(name -> "unknown key '" + key + "', did you mean '" + known.get(name) + "'? It has no effect")
                .orElse("unknown key '" + key + "' has no effect; known are " + String.join(", ", known.values()));
    }
}
