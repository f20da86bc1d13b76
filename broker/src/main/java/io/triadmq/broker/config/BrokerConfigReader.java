package io.triadmq.broker.config;

import io.triadmq.metrics.MetricsConfig;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.protocol.tls.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link BrokerConfig} from the given values, and lists the values in force. */
final class BrokerConfigReader {
    /** NameServers refuse a report with a longer name. */
    private static final int MAX_MACHINE_NAME_CHARS = 255;

    private BrokerConfigReader() {}

    static BrokerConfig read(ConfigValues values, @Nullable Path file, Path defaultRoot) {
        List<String> remarks = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        values.review(remarks);
        reviewCombinations(values);
        if (values.flag(DevelopmentMode.KEY, false)) {
            remarks.add(DevelopmentMode.KEY
                    + " is on: the disk limits go by free bytes, and a clock that jumps ahead is trusted");
        }
        values.flag(LiveConfig.SPREAD_LEADERS, true); // LiveConfig reads it from the effective values
        if (values.textOr(LiveConfig.MACHINE_NAME, "").length() > MAX_MACHINE_NAME_CHARS) {
            throw new ConfigException(
                    "key '" + LiveConfig.MACHINE_NAME + "' is longer than " + MAX_MACHINE_NAME_CHARS + " characters");
        }
        ArchiveConfig.of(values); // only checked here; the archiver reads the effective values
        MetricsConfig metrics = NetworkKeys.metrics(values, warnings);
        TlsSettings tls = TlsKeys.read(values);
        boolean allowsRemoteCallers = StartRule.allowsRemoteCallers(AccessConfig.authentication(values), tls);
        NetworkConfig network =
                NetworkKeys.network(values, metrics.enabled() ? metrics.port() : 0, allowsRemoteCallers, remarks);
        StorePaths paths = StorePaths.of(values, defaultRoot);
        NodeIdentity identity = new IdentityKeys(values, network, remarks, warnings).read(paths.log());
        StoreConfig store = StoreKeys.store(values, paths);
        BrokerConfig config = new BrokerConfig(
                identity,
                network,
                store,
                StoreKeys.retention(values),
                MessagingKeys.topics(values),
                new SendLimits(
                        MessagingKeys.maxMessageBytes(
                                values, store, identity.peers().size()),
                        Duration.ofMillis(values.clamped("syncFlushTimeout", 5000, 100, 60_000)),
                        minCopies(values, identity)),
                MessagingKeys.pulls(values),
                MessagingKeys.transactions(values),
                MessagingKeys.delayLevels(values),
                AccessConfig.of(values, identity.replicated() || identity.joins()),
                metrics.orHost(network.bindAddress()),
                NameServerList.parse(values.textOr("namesrvAddr", "")),
                file,
                Map.of(),
                remarks,
                warnings,
                List.of(),
                Restrictions.of(values),
                DiscoveryConfig.of(values),
                tls);
        return withEffective(config, values, paths);
    }

    private static int minCopies(ConfigValues values, NodeIdentity identity) {
        int copies = Math.max(
                values.integer("minInSyncReplicas", 1, 0, 100),
                values.flag("enableAutoInSyncReplicas", false) ? 1 : values.integer("inSyncReplicas", 1, 0, 100));
        boolean hasPeers = values.text("dLegerPeers") != null;
        boolean paired = identity.joins() || values.textOr("brokerRole", "").equalsIgnoreCase("SYNC_MASTER");
        int majority = hasPeers ? identity.peers().size() / 2 + 1 : paired ? 2 : 1;
        if (copies > majority) {
            String problem = "inSyncReplicas or minInSyncReplicas in " + values.origin() + " asks for " + copies
                    + " copies, and a majority of this broker group is " + majority
                    + ", so sends would be refused; list "
                    + (2 * copies - 1) + " nodes in dLegerPeers, or lower the value";
            if (!hasPeers && values.flag("enableControllerMode", false)) {
                throw new ConfigException(problem);
            }
            values.mistake(problem);
        }
        return copies;
    }

    /** Reports settings that mean another topology to RocketMQ. */
    private static void reviewCombinations(ConfigValues values) {
        boolean hasPeers = values.text("dLegerPeers") != null;
        if (hasPeers && values.textOr("enableDLegerCommitLog", "").equalsIgnoreCase("false")) {
            values.mistake(values.name("enableDLegerCommitLog") + " is false, but the node joins the group in"
                    + " dLegerPeers; remove that key for a broker that is alone");
        }
        if (!hasPeers && values.textOr("enableControllerMode", "").equalsIgnoreCase("true")) {
            values.mistake(values.name("enableControllerMode") + " is true, but there is no controller and this broker"
                    + " is not replicated; list the nodes of its group in dLegerPeers");
        }
    }

    /** Fills {@link BrokerConfig#effective}: what is in force for each key that is honoured, and what was written for the others. */
    private static BrokerConfig withEffective(BrokerConfig config, ConfigValues values, StorePaths paths) {
        config.warnings().forEach(values::mistake);
        Map<String, String> known = new TreeMap<>();
        for (ConfigKey key : ConfigKey.all()) {
            String value = values.text(key.name());
            if (value != null || key.noEffect() == null) {
                known.put(key.name(), value == null ? key.defaultValue() : value);
            }
        }
        known.put("brokerIP1", config.network().advertisedHost());
        known.putIfAbsent("brokerId", "");
        known.replace("brokerId", "", Integer.toString(config.identity().number()));
        known.put("dLegerSelfId", config.identity().nodeId());
        known.put("dLegerGroup", config.identity().group());
        known.put("raftPort", Integer.toString(config.identity().self().port()));
        known.put(GrpcConfig.PORT, Integer.toString(config.grpc().port()));
        known.put("storePathRootDir", paths.root().toString());
        known.put("storePathCommitLog", config.store().logDirectory().toString());
        known.put("storePathConsumeQueue", config.store().stateDirectory().toString());
        known.put("mappedFileSizeCommitLog", Long.toString(config.store().segmentBytes()));
        known.put("diskSpaceCleanForciblyRatio", text(config.retention().cleanForcibly()));
        known.put("diskSpaceWarningLevelRatio", text(config.retention().stopWrites()));
        known.put("maxInFlightBytes", Long.toString(config.store().maxInFlightBytes()));
        known.put("pullMessageThreadPoolNums", Integer.toString(config.pulls().threads()));
        known.put("queryMessageThreadPoolNums", Integer.toString(config.pulls().queryThreads()));
        known.put(
                "consumerManageThreadPoolNums", Integer.toString(config.pulls().clientThreads()));
        known.put("metricsPromExporterHost", config.metrics().host());
        known.put("namesrvAddr", String.join(";", config.nameServers()));
        known.putAll(config.tls().effective());
        known.put(TlsKeys.USE_TLS, Boolean.toString(config.tls().client() != null));
        // Mask the secrets: GET_BROKER_CONFIG returns these values.
        known.replaceAll((key, value) -> ConfigValues.SECRETS.contains(key) && !value.isEmpty() ? "(secret)" : value);
        known.remove("mapedFileSizeCommitLog");
        Map<String, String> inForce = new TreeMap<>(known);
        // authorizationEnabled implies it.
        inForce.put("authenticationEnabled", Boolean.toString(config.access().authenticate()));
        values.warnOfEmptyKeys(inForce);
        return new BrokerConfig(
                config.identity(),
                config.network(),
                config.store(),
                config.retention(),
                config.topics(),
                config.sends(),
                config.pulls(),
                config.transactions(),
                config.delayLevels(),
                config.access(),
                config.metrics(),
                config.nameServers(),
                config.file(),
                new LinkedHashMap<>(known),
                config.remarks(),
                Stream.concat(values.mistakes().stream(), values.warnings().stream())
                        .toList(),
                values.mistakes(),
                config.restrictions(),
                config.discovery(),
                config.tls());
    }

    /** Formats a ratio as a float, which hides the rounding error of a subtraction. */
    private static String text(double ratio) {
        return Float.toString((float) ratio);
    }
}
