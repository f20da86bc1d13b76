package io.triadmq.broker.config;

import io.triadmq.metrics.MetricsConfig;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.tls.TlsSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A broker's complete start-up configuration, with one record per component.
 *
 * @param delayLevels the initial levels of a new broker group; later changes are replicated to all its nodes
 * @param metrics the metrics endpoint
 * @param nameServers the addresses of the NameServers; empty if none are given
 * @param file the configuration file; null if the settings were given directly
 * @param effective every key with its effective value, for printing and for GET_BROKER_CONFIG
 * @param remarks informational log lines, such as keys without effect, or roles that differ from RocketMQ's
 * @param warnings log lines about probable errors, such as unknown keys
 * @param mistakes the warnings about settings that do not have their intended effect
 * @param tls TLS of the client port, and of the calls to other brokers and to NameServers
 */
public record BrokerConfig(
        NodeIdentity identity,
        NetworkConfig network,
        StoreConfig store,
        RetentionConfig retention,
        TopicPolicy topics,
        SendLimits sends,
        PullConfig pulls,
        TransactionConfig transactions,
        DelayLevels delayLevels,
        AccessConfig access,
        MetricsConfig metrics,
        List<String> nameServers,
        @Nullable Path file,
        Map<String, String> effective,
        List<String> remarks,
        List<String> warnings,
        List<String> mistakes,
        Restrictions restrictions,
        DiscoveryConfig discovery,
        TlsSettings tls) {
    private static final String COMMAND_LINE = "the command line";
    /** The key with which the message of a {@link ConfigException} starts. */
    private static final Pattern REFUSED_KEY = Pattern.compile("^key '([^']+)'");

    public BrokerConfig {
        nameServers = List.copyOf(nameServers);
        remarks = List.copyOf(remarks);
        warnings = List.copyOf(warnings);
        mistakes = List.copyOf(mistakes);
    }

    /**
     * Reads a file, or only defaults when {@code file} is null.
     *
     * @param overrides keys given on the command line; they win over the file
     * @param environment the process's environment variables
     * @param home the installation's directory. Unless it is a release, the store is below it by default
     * @throws ConfigException with one line that says what to do
     */
    public static BrokerConfig load(
            @Nullable Path file, Map<String, String> overrides, Map<String, String> environment, Path home) {
        return BrokerConfigReader.read(
                values(file, overrides, environment), file, ReleaseStores.defaultRoot(home, environment));
    }

    /**
     * Returns all configuration errors, where {@link #load} throws only the first. It removes each refused key and
     * reads the rest again. After the first error it reports only invalid single values, because a removed key may
     * cause the other errors.
     *
     * @param overrides keys that win over the file
     */
    public static List<String> refusals(
            Path file, Map<String, String> overrides, Map<String, String> environment, Path home) {
        List<String> refusals = new ArrayList<>();
        Set<String> leftOut = new HashSet<>();
        while (true) {
            try {
                ConfigValues values = values(file, overrides, environment);
                leftOut.forEach(values::remove);
                BrokerConfigReader.read(values, file, ReleaseStores.defaultRoot(home, environment));
                return refusals;
            } catch (ConfigException e) {
                String refusal = String.valueOf(e.getMessage());
                if ((refusals.isEmpty() || refusal.contains(", expected ")) && !refusals.contains(refusal)) {
                    refusals.add(refusal);
                }
                Matcher key = REFUSED_KEY.matcher(refusal);
                if (!key.find() || !leftOut.add(key.group(1))) {
                    return refusals;
                }
            }
        }
    }

    /** In lower case, the keys to which the arguments of {@link #load} give a value. */
    public static Set<String> givenKeys(
            @Nullable Path file, Map<String, String> overrides, Map<String, String> environment) {
        return values(file, overrides, environment).keys();
    }

    private static ConfigValues values(
            @Nullable Path file, Map<String, String> overrides, Map<String, String> environment) {
        ConfigValues values =
                file == null ? ConfigValues.of("the defaults", Map.of()) : ConfigValues.read(file, environment);
        values.override(
                "brokerIP1",
                "TRIAD_ADVERTISED_ADDR",
                environment.get("TRIAD_ADVERTISED_ADDR"),
                /* evenIfPresent= */ true);
        values.override(
                LiveConfig.MACHINE_NAME,
                "TRIAD_MACHINE_NAME",
                environment.get("TRIAD_MACHINE_NAME"),
                /* evenIfPresent= */ false);
        overrides.forEach((key, value) -> {
            if (value != null && value.isBlank()) {
                values.noteEmpty(key, COMMAND_LINE);
            }
            values.override(key, COMMAND_LINE, value, /* evenIfPresent= */ true);
        });
        values.override(
                "namesrvAddr",
                "-Drocketmq.namesrv.addr",
                System.getProperty("rocketmq.namesrv.addr"),
                /* evenIfPresent= */ false);
        values.override("namesrvAddr", "NAMESRV_ADDR", environment.get("NAMESRV_ADDR"), /* evenIfPresent= */ false);
        return values;
    }

    /** Reads keys that are given directly, for embedding a broker. */
    public static BrokerConfig of(Map<String, String> entries, Path home) {
        return BrokerConfigReader.read(
                ConfigValues.of("the given settings", entries), null, ReleaseStores.defaultRoot(home, Map.of()));
    }

    public GrpcConfig grpc() {
        return network.grpc();
    }

    /** False: the log is replicated to no other node. */
    public boolean replicated() {
        return identity.replicated() || identity.joins();
    }
}
