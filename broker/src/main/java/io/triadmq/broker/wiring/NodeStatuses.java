package io.triadmq.broker.wiring;

import io.triadmq.broker.archive.Archiver;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.lifecycle.RosterWatch;
import io.triadmq.broker.service.upkeep.condition.ProgressConditions;
import io.triadmq.broker.service.upkeep.retention.DiskRoom;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.Roster.Seat;
import io.triadmq.raftlog.jraft.SealableLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link NodeStatus} that tools and other nodes read: role, log positions, members and current problems
 * (conditions).
 */
final class NodeStatuses {
    private static final String VERSION = version();

    private NodeStatuses() {}

    static NodeStatus of(
            BrokerConfig config,
            LiveRoster live,
            LiveIdentity own,
            Replica replica,
            DiskRoom room,
            @Nullable Long logWantedBefore,
            String address,
            long startMillis,
            @Nullable Boolean stoppedCleanly,
            @Nullable Archiver archiver,
            List<NodeCondition> conditions) {
        NodeIdentity identity = config.identity();
        LogStatus log = replica.log().status();
        // A vote raises the term before the change of leader gets here.
        Leadership.View view = replica.state().leadership().current().asOf(log.term());
        Map<String, String> peers = new LinkedHashMap<>();
        List<NodeStatus.RosterEntry> entries = new ArrayList<>();
        Roster roster = live.current();
        for (Roster.Member member : roster.members()) {
            peers.put(member.id(), member.host() + ":" + member.port());
            entries.add(new NodeStatus.RosterEntry(member.id(), member.number(), member.voter()));
        }
        return new NodeStatus(
                identity.cluster(),
                identity.group(),
                identity.nodeId(),
                live.number(),
                address,
                SealableLog.hasSealed(replica.log()) ? "SEALED" : role(log, live),
                view.leading(),
                view.term(),
                view.leaderId(),
                view.leaderAddress(),
                peers,
                log.awaited().isEmpty() ? null : log.awaited(),
                refused(room),
                logWantedBefore,
                config.store().flushMode().name(),
                log.firstIndex(),
                log.lastIndex(),
                log.durableIndex(),
                log.committedIndex(),
                log.appliedIndex(),
                log.minPosition(),
                log.endPosition(),
                Environment.current().pid(),
                startMillis,
                VERSION,
                live.seat() == Seat.REMOVED
                        ? List.of(RosterWatch.cause(identity, own))
                        : withWait(withProgress(conditions, replica, log), log),
                replica.state().featureLevel().current(),
                FeatureLevel.KNOWN,
                roster.groupId(),
                entries,
                replica.log().lastTerm(),
                null,
                List.of(),
                own.group(),
                own.storeId(),
                replica.clock().millis(),
                stoppedCleanly,
                archiver == null ? null : archiver.lagMillis(),
                replica.wholeLog().archivedOnlyBytes(),
                archiver == null ? null : archiver.restorable(),
                /* restricted= */ false,
                identity.zone(),
                /* consumerStates= */ true,
                /* byRights= */ false);
    }

    private static String role(LogStatus log, LiveRoster live) {
        if (live.seat() == Seat.REMOVED) {
            return "REMOVED";
        }
        return (log.role() == LogStatus.Role.FOLLOWER && !live.isVoter() ? LogStatus.Role.LEARNER : log.role()).name();
    }

    /** Not polled, so that it does not depend on a timer of the stalled node. */
    private static List<NodeCondition> withProgress(List<NodeCondition> conditions, Replica replica, LogStatus log) {
        return Stream.of(ProgressConditions.of(log.nodeId(), replica.log().health()), conditions)
                .flatMap(List::stream)
                .toList();
    }

    /** Read at each request and not polled: the wait of a node that starts often lasts less than a polling period. */
    private static List<NodeCondition> withWait(List<NodeCondition> conditions, LogStatus log) {
        LogStatus.Wait wait = log.waiting();
        if (wait == null) {
            return conditions;
        }
        NodeCondition waiting =
                ConditionKind.WAITING_TO_JOIN.of(log.nodeId(), log.nodeId() + " " + wait.problem(), wait.advice());
        return Stream.concat(Stream.of(waiting), conditions.stream()).toList();
    }

    private static @Nullable String refused(DiskRoom room) {
        return switch (room) {
            case ENOUGH -> null;
            case NO_SENDS -> "SENDS";
            case NOTHING -> "ALL";
        };
    }

    private static String version() {
        String version = NodeStatuses.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }
}
