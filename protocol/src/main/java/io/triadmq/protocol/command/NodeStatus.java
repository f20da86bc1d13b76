package io.triadmq.protocol.command;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.json.JsonMappers;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The status of one node: the JSON body of the answer to {@link TriadCode#NODE_STATUS}. Indexes are log indexes, positions
 * bytes. Readers ignore fields they do not know, so fields may be added.
 *
 * @param cluster cluster name
 * @param group broker group ({@code brokerName})
 * @param nodeId this node, for example {@code n0}
 * @param number its broker id while it follows, from 1
 * @param address {@code host:port} for clients
 * @param role {@code LEADER}, {@code FOLLOWER}, {@code CANDIDATE}, {@code LEARNER} (it has no vote: it is being filled, or
 *     is a learner in the roster), {@code REMOVED} (it is no member any more) or {@code FAILED}
 * @param serving true on a leader that has applied everything before its term and accepts sends
 * @param term newest term this node has seen
 * @param leaderId node id of the leader of that term; null while unknown
 * @param leaderAddress {@code host:port} for clients of that leader; null while unknown
 * @param peers node id to {@code host:port} of the Raft port, all members
 * @param awaited ids of the members that a node with an empty log must hear from before it takes part; null when there are
 *     none
 * @param refuses the writes that the node refuses because its disk is nearly full: {@code SENDS} or {@code ALL}; null when
 *     there is room
 * @param logWantedBefore the position before which this node would delete its log to free space, although messages there
 *     are still undelivered or unacknowledged; null when nothing blocks that
 * @param flush {@code SYNC} or {@code ASYNC}
 * @param firstIndex oldest index still in the log
 * @param lastIndex newest index in the log
 * @param durableIndex newest index that this node has fsynced
 * @param committedIndex newest index known to be committed
 * @param appliedIndex newest index that is applied
 * @param minPosition first byte position still stored
 * @param endPosition position after the last byte
 * @param pid process id, 0 when unknown
 * @param startMillis when the process started, milliseconds since 1970
 * @param version of the software
 * @param conditions the problems that strand messages on this node; empty if there are none, or if the node is too old to
 *     report them
 * @param featureLevel the broker group's feature level, as far as this node has applied the log; 1 when the node does not
 *     say
 * @param knownLevel the highest feature level that this node's version can apply; 1 when the node does not say
 * @param groupId distinguishes the broker group from another one of its name; null when the node does not say
 * @param roster the members in {@code peers}; all voters, numbered in order, when the node does not say
 * @param lastTerm term of the newest entry in the log; 0 when the log is empty or the node does not say
 * @param grpcAddress {@code host:port} for gRPC clients; null when the node serves none
 * @param grpcMembers the gRPC ports of the members that this node knows; empty when it serves no gRPC
 * @param identity the broker group that the store belongs to; null when the node does not say
 * @param storeId changes whenever the store is emptied or found to have lost entries; 0 when the node does not say
 * @param timeMillis the broker group's time on that node; 0 when the node does not say
 * @param stoppedCleanly false if the node's previous process crashed; null for a new store
 * @param archiveLagMillis how far the archive is behind a leader; 0 on another node, and null on a node without an archive
 * @param archivedOnlyBytes the size of the log that the node reads from the archive, because its disk no longer holds it
 * @param restorable how far a restore from the archive would go; null on a node without an archive
 * @param restricted whether the node has left out names, because the sender lacks Get on the cluster
 * @param zone the node's setting {@code zone}; empty if it is not set
 * @param consumerStates whether the node knows {@link TriadCode#GET_CONSUMER_STATES}
 * @param byRights whether a restricted node has accepted the sender's user, and answers its status and its lists by that
 *     user's rights
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeStatus(
        String cluster,
        String group,
        String nodeId,
        int number,
        String address,
        String role,
        boolean serving,
        long term,
        @Nullable String leaderId,
        @Nullable String leaderAddress,
        Map<String, String> peers,
        @Nullable List<String> awaited,
        @Nullable String refuses,
        @Nullable Long logWantedBefore,
        String flush,
        long firstIndex,
        long lastIndex,
        long durableIndex,
        long committedIndex,
        long appliedIndex,
        long minPosition,
        long endPosition,
        long pid,
        long startMillis,
        String version,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<NodeCondition> conditions,
        int featureLevel,
        int knownLevel,
        @Nullable String groupId,
        List<RosterEntry> roster,
        long lastTerm,
        @Nullable String grpcAddress,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<GrpcMember> grpcMembers,
        @Nullable GroupIdentity identity,
        long storeId,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long timeMillis,
        @Nullable Boolean stoppedCleanly,
        @Nullable Long archiveLagMillis,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long archivedOnlyBytes,
        @Nullable RestorableMoment restorable,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restricted,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String zone,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean consumerStates,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean byRights) {
    private static final JsonMapper MAPPER = JsonMappers.plain();

    public NodeStatus {
        conditions = conditions == null ? List.of() : List.copyOf(conditions);
        featureLevel = Math.max(1, featureLevel);
        knownLevel = Math.max(1, knownLevel);
        roster = roster == null || roster.isEmpty() ? allVoters(peers) : List.copyOf(roster);
        grpcMembers = grpcMembers == null ? List.of() : List.copyOf(grpcMembers);
        zone = zone == null ? "" : zone;
    }

    /** The same status of a node that serves gRPC. */
    public NodeStatus withGrpc(String ownAddress, List<GrpcMember> members) {
        return new NodeStatus(
                cluster,
                group,
                nodeId,
                number,
                address,
                role,
                serving,
                term,
                leaderId,
                leaderAddress,
                peers,
                awaited,
                refuses,
                logWantedBefore,
                flush,
                firstIndex,
                lastIndex,
                durableIndex,
                committedIndex,
                appliedIndex,
                minPosition,
                endPosition,
                pid,
                startMillis,
                version,
                conditions,
                featureLevel,
                knownLevel,
                groupId,
                roster,
                lastTerm,
                ownAddress,
                members,
                identity,
                storeId,
                timeMillis,
                stoppedCleanly,
                archiveLagMillis,
                archivedOnlyBytes,
                restorable,
                restricted,
                zone,
                consumerStates,
                byRights);
    }

    /**
     * One member of the broker group.
     *
     * @param number its broker id while it follows
     * @param voter false for a learner, which counts for no majority
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record RosterEntry(String id, int number, boolean voter) {}

    private static List<RosterEntry> allVoters(@Nullable Map<String, String> peers) {
        List<String> ids = peers == null ? List.of() : List.copyOf(peers.keySet());
        return IntStream.range(0, ids.size())
                .mapToObj(i -> new RosterEntry(ids.get(i), i + 1, true))
                .toList();
    }

    /** Node ids of the members that count for a majority. */
    public List<String> voters() {
        return roster.stream().filter(RosterEntry::voter).map(RosterEntry::id).toList();
    }

    /** Whether the roster has this node as a member without a vote. */
    public boolean hasLearner(String id) {
        return roster.stream().anyMatch(entry -> entry.id().equals(id) && !entry.voter());
    }

    /** The node id of the member that has this broker id in a route: 0 is the leader. Null when unknown. */
    public @Nullable String nodeIdOf(long brokerId) {
        return brokerId == 0
                ? leaderId
                : roster.stream()
                        .filter(entry -> entry.number() == brokerId)
                        .map(RosterEntry::id)
                        .findFirst()
                        .orElse(null);
    }

    public byte[] toJson() {
        try {
            return MAPPER.writeValueAsBytes(this);
        } catch (JacksonException e) {
            throw new IllegalStateException("a NodeStatus can always be written as JSON", e);
        }
    }

    /** @throws BadRequestException if {@code body} is no NodeStatus */
    public static NodeStatus fromJson(byte[] body) {
        try {
            return MAPPER.readValue(body, NodeStatus.class);
        } catch (JacksonException e) {
            throw new BadRequestException("expected the JSON of a node status: " + e.getMessage(), e);
        }
    }
}
