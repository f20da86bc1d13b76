package io.triadmq.ops.backup;

import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ClusterKeyFile;
import io.triadmq.broker.lifecycle.StoreRestore;
import io.triadmq.broker.service.access.sealing.KeyRing;
import io.triadmq.broker.store.apply.RestoredState;
import io.triadmq.broker.store.model.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a restore point is compatible with the configuration and the store of the target node. Writes nothing.
 *
 * <p>A restore point is a backup's copy of a broker group's data as of one log entry, and its manifest describes it.
 *
 * <p>A restore is refused if the store is not empty, if {@code mappedFileSizeCommitLog} differs, if {@code brokerName}
 * differs without {@code --rename}, if the backup has a newer format, or if the file belongs to a slave. A missing
 * cluster key is a refusal if authentication is on, and otherwise a warning. Another {@code brokerClusterName} is a
 * warning, and the restored cluster takes the new name.
 */
final class RestoreChecks {

    private RestoreChecks() {}

    /** @throws BackupException the node cannot take the restore point */
    static void require(Manifest manifest, BrokerConfig config, boolean rename) throws IOException {
        String problem = problem(manifest, config, rename);
        if (problem != null) {
            throw new BackupException(problem + ". Nothing was written");
        }
    }

    private static @Nullable String problem(Manifest manifest, BrokerConfig config, boolean rename) throws IOException {
        if (manifest.featureLevel() > FeatureLevel.KNOWN || manifest.stateFormat() > RestoredState.FORMAT) {
            return "the backup has feature level " + manifest.featureLevel() + " and state format "
                    + manifest.stateFormat() + ", this release reads up to " + FeatureLevel.KNOWN + " and "
                    + RestoredState.FORMAT + "; restore it with TriadMQ " + manifest.version() + " or later";
        }
        if (config.replicated() && config.identity().peers().size() == 1) {
            return "this node joins its master's broker group; restore the master, and start this node with an empty store";
        }
        if (!rename && !manifest.group().equals(config.identity().group())) {
            return "the backup is of broker group " + manifest.group() + ", but 'brokerName' is '"
                    + config.identity().group() + "'; add --rename if that is intended";
        }
        if (manifest.segmentBytes() != config.store().segmentBytes()) {
            return "the backup has segments of " + manifest.segmentBytes() + " bytes, but 'mappedFileSizeCommitLog' is "
                    + config.store().segmentBytes() + "; set mappedFileSizeCommitLog=" + manifest.segmentBytes();
        }
        String key = missingKey(manifest, config);
        if (key != null && config.access().authenticate()) {
            return key;
        }
        return StoreRestore.obstacle(config.store());
    }

    private static @Nullable String missingKey(Manifest manifest, BrokerConfig config) {
        List<String> missing = new ArrayList<>(manifest.sealedKeys());
        missing.removeAll(new KeyRing(ClusterKeyFile.read(config.access().keyFile())).ids());
        return missing.isEmpty()
                ? null
                : "the users' passwords are encrypted with the cluster key " + String.join(", ", missing)
                        + ", which is not in the backup and not in this node's 'clusterKeyFile'; set clusterKeyFile to a"
                        + " copy of the old cluster's key file";
    }

    /** Returns a warning if another cluster than the node's wrote the restore point; otherwise null. */
    static @Nullable String otherCluster(Manifest manifest, BrokerConfig config) {
        String own = config.identity().cluster();
        return manifest.cluster().equals(own)
                ? null
                : "this copy of " + manifest.group() + " was written by the cluster " + manifest.cluster()
                        + ", but 'brokerClusterName' is '" + own + "'; check the location before you start the nodes";
    }

    /** What the operator should know before the node starts. */
    static List<String> warnings(Manifest manifest, long logTime, BrokerConfig config, long nowMillis) {
        List<String> warnings = new ArrayList<>();
        String key = missingKey(manifest, config);
        if (key != null) {
            warnings.add(key + " before you turn authentication on");
        }
        Duration age = Duration.ofMillis(nowMillis - logTime);
        Duration keep = config.retention().keep();
        if (age.compareTo(keep) > 0) {
            warnings.add("the backup's newest entry is " + age.toHours() + " hours old, and 'fileReservedTime' is "
                    + keep.toHours() + ": retention will delete the restored messages unless you raise it");
        }
        return warnings;
    }
}
