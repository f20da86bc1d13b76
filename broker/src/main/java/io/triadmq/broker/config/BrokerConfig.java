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
 * Everything a broker is told when it starts, cut into one record per component.
 *
 * @param delayLevels of a new group; later they are changed for all its nodes at once
 * @param metrics where metrics are served
 * @param nameServers addresses of the NameServers; empty when none are given
 * @param file where all this was read; null when it was given directly
 * @param effective every key with the value in force, for printing and for GET_BROKER_CONFIG
 * @param remarks lines for the log: keys without effect, roles that mean something else here
 * @param warnings lines for the log about what was probably not meant, such as keys that nobody knows
 * @param mistakes those of the warnings that tell of a setting that is not in force as it was meant
 * @param tls of the client port, and of the calls to other brokers and to NameServers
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

    /** With the default TLS settings. */
    public BrokerConfig(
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
            DiscoveryConfig discovery) {
        this(
                identity,
                network,
                store,
                retention,
                topics,
                sends,
                pulls,
                transactions,
                delayLevels,
                access,
                metrics,
                nameServers,
                file,
                effective,
                remarks,
                warnings,
                mistakes,
                restrictions,
                discovery,
                TlsSettings.DEFAULT);
    }

    /** Without restrictions and without look-ups of NameServers. */
    public BrokerConfig(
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
            List<String> warnings) {
        this(
                identity,
                network,
                store,
                retention,
                topics,
                sends,
                pulls,
                transactions,
                delayLevels,
                access,
                metrics,
                nameServers,
                file,
                effective,
                remarks,
                warnings,
                warnings,
                Restrictions.NONE,
                DiscoveryConfig.NONE);
    }

    /**
     * Reads a file, or only defaults when {@code file} is null.
     *
     * @param overrides keys given on the command line; they win over the file
     * @param environment the process's environment variables
     * @param home the installation's directory, below which data is stored by default
     * @throws ConfigException with one line that says what to do
     */
    public static BrokerConfig load(
            @Nullable Path file, Map<String, String> overrides, Map<String, String> environment, Path home) {
        return BrokerConfigReader.read(values(file, overrides, environment), file, home);
    }

    /**
     * Every refusal of {@link #load}, not only the first: each refused key is left out and the rest is read again. Of
     * the later refusals only those of a single value count, because the others may come from what was left out.
     */
    public static List<String> refusals(Path file, Map<String, String> environment, Path home) {
        return refusals(file, Map.of(), environment, home);
    }

    /** @param overrides keys that win over the file */
    public static List<String> refusals(
            Path file, Map<String, String> overrides, Map<String, String> environment, Path home) {
        List<String> refusals = new ArrayList<>();
        Set<String> leftOut = new HashSet<>();
        while (true) {
            try {
                ConfigValues values = values(file, overrides, environment);
                leftOut.forEach(values::remove);
                BrokerConfigReader.read(values, file, home);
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
        values.override("brokerIP1", "TRIAD_ADVERTISED_ADDR", environment.get("TRIAD_ADVERTISED_ADDR"), true);
        values.override(LiveConfig.MACHINE_NAME, "TRIAD_MACHINE_NAME", environment.get("TRIAD_MACHINE_NAME"), false);
        overrides.forEach((key, value) -> values.override(key, COMMAND_LINE, value, true));
        values.override("namesrvAddr", "-Drocketmq.namesrv.addr", System.getProperty("rocketmq.namesrv.addr"), false);
        values.override("namesrvAddr", "NAMESRV_ADDR", environment.get("NAMESRV_ADDR"), false);
        return values;
    }

    /** Reads keys that are given directly, for embedding a broker. */
    public static BrokerConfig of(Map<String, String> entries, Path home) {
        return BrokerConfigReader.read(ConfigValues.of("the given settings", entries), null, home);
    }

    public GrpcConfig grpc() {
        return network.grpc();
    }

    /** False: the log is replicated to no other node. */
    public boolean replicated() {
        return identity.replicated() || identity.joins();
    }
}
