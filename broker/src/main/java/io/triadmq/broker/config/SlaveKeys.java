package io.triadmq.broker.config;

import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.jraft.base.RosterFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node without {@code dLegerPeers} creates a broker group, like RocketMQ's master, or joins one, like
 * its slave.
 *
 * <p>The data on disk takes precedence over the configuration file. A node that has joined keeps its id when its role
 * is edited. A node that ran alone with a {@code brokerId} above 0 keeps its own broker group.
 *
 * <p>A node is a slave if it has {@code brokerRole=SLAVE}, or a {@code brokerId} above 0 and no role. As in RocketMQ, a
 * master's role outweighs its {@code brokerId}. The master is {@code n0}, and the slave with {@code brokerId=2} is
 * {@code n2}. A node with {@code enableControllerMode=true} and {@code brokerRole=SLAVE} exits with 2, because no
 * controller would appoint a master; such a node needs {@code dLegerPeers}.
 */
final class SlaveKeys {
    private final ConfigValues values;
    private final Path logDirectory;
    private final List<String> remarks;
    private final List<String> warnings;

    SlaveKeys(ConfigValues values, Path logDirectory, List<String> remarks, List<String> warnings) {
        this.values = values;
        this.logDirectory = logDirectory;
        this.remarks = remarks;
        this.warnings = warnings;
    }

    /** The node id under which this node joins; null when it is the first node of its broker group. */
    @Nullable
    String joiningId(String raftHost, int raftPort) {
        String role = values.text("brokerRole");
        String selfId = values.text("dLegerSelfId");
        int brokerId = values.integer("brokerId", 0, -1, Integer.MAX_VALUE);
        boolean hasSlaveRole = "SLAVE".equalsIgnoreCase(role);
        // RocketMQ ignores the brokerId of a master.
        boolean isSlave = hasSlaveRole || (role == null && brokerId > 0);
        String joinedAs = JoinMark.read(logDirectory);
        String asSlave = selfId == null ? "n" + Math.max(1, brokerId) : selfId;
        if (joinedAs != null) {
            if (isSlave && !joinedAs.equals(asSlave) && ranElsewhere(new Peer(joinedAs, raftHost, raftPort))) {
                throw new ConfigException(
                        "the store " + logDirectory + " belongs to the slave " + joinedAs + ", but this node is "
                                + asSlave
                                + " by its brokerId or dLegerSelfId; a new slave starts with an empty store, and a slave that moves keeps its id");
            }
            if (!isSlave && !joinedAs.equals(selfId == null ? "n0" : selfId)) {
                warnings.add(
                        "the store " + logDirectory + " belongs to the slave " + joinedAs + ", and an edited"
                                + " brokerRole does not make it the master; if the master is lost for good, use triad node recover");
            }
            return joinedAs;
        }
        if (!isSlave) {
            return null;
        }
        if (JoinMark.hasLog(logDirectory)) {
            return withUnmarkedLog(hasSlaveRole, selfId, brokerId);
        }
        if (hasSlaveRole && values.textOr("enableControllerMode", "").equalsIgnoreCase("true")) {
            throw new ConfigException("key 'enableControllerMode' is true, but there is no controller to appoint a"
                    + " master; list all nodes of the group in dLegerPeers, or give one of them brokerRole=SYNC_MASTER"
                    + " and leave enableControllerMode out");
        }
        remarks.add(
                "this node is a slave: it joins the broker group of its brokerName, which it finds at the NameServers");
        return asSlave;
    }

    private boolean ranElsewhere(Peer here) {
        try {
            Peer last = RosterFile.lastAddress(logDirectory);
            return last != null && !last.equals(here);
        } catch (IOException e) {
            throw new ConfigException("cannot read the store " + logDirectory + " (" + e + "); check storePathRootDir");
        }
    }

    private @Nullable String withUnmarkedLog(boolean hasSlaveRole, @Nullable String selfId, int brokerId) {
        if (!hasSlaveRole) {
            remarks.add("brokerId is " + brokerId + ", but the store has a broker group of its own, so this node joins"
                    + " no other; with an empty store it would");
            return null;
        }
        if (selfId == null) {
            throw new ConfigException("key 'brokerRole' is SLAVE, but the store " + logDirectory + " holds the log of a"
                    + " node that did not start as a slave; give each node on this machine its own storePathRootDir and"
                    + " listenPort, or put back the settings that this store was made with");
        }
        return selfId;
    }
}
