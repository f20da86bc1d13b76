package io.triadmq.broker.remoting;

import io.triadmq.broker.cluster.messaging.forward.RetrySafety;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.admin.AccountHandlers;
import io.triadmq.broker.remoting.admin.ConsumerStatesHandler;
import io.triadmq.broker.remoting.admin.InspectionHandlers;
import io.triadmq.broker.remoting.admin.NameServerHandlers;
import io.triadmq.broker.remoting.admin.NodeHandlers;
import io.triadmq.broker.remoting.admin.QuotaHandlers;
import io.triadmq.broker.remoting.admin.ReplicationHandlers;
import io.triadmq.broker.remoting.admin.RotationHandlers;
import io.triadmq.broker.remoting.admin.ScheduledHandlers;
import io.triadmq.broker.remoting.admin.StatisticsHandlers;
import io.triadmq.broker.remoting.audit.AuditHandlers;
import io.triadmq.broker.remoting.backup.BackupHandlers;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.catalog.CatalogHandlers;
import io.triadmq.broker.remoting.consume.BacklogHandlers;
import io.triadmq.broker.remoting.consume.OffsetHandlers;
import io.triadmq.broker.remoting.consume.OldestMessageHandlers;
import io.triadmq.broker.remoting.consume.PopHandlers;
import io.triadmq.broker.remoting.consume.PullHandlers;
import io.triadmq.broker.remoting.consume.SubscriptionHandlers;
import io.triadmq.broker.remoting.deadletter.DeadLetterHandlers;
import io.triadmq.broker.remoting.drain.DrainHandlers;
import io.triadmq.broker.remoting.explain.ExplainHandlers;
import io.triadmq.broker.remoting.group.GroupHandlers;
import io.triadmq.broker.remoting.group.GroupSettingsHandlers;
import io.triadmq.broker.remoting.members.MemberHandlers;
import io.triadmq.broker.remoting.members.SiteHandlers;
import io.triadmq.broker.remoting.migration.MigrationHandlers;
import io.triadmq.broker.remoting.query.BrowseHandlers;
import io.triadmq.broker.remoting.query.PermittedNamesHandler;
import io.triadmq.broker.remoting.query.SearchHandlers;
import io.triadmq.broker.remoting.send.NamedHandlers;
import io.triadmq.broker.remoting.send.SendHandlers;
import io.triadmq.broker.remoting.send.TransactionHandlers;
import io.triadmq.broker.remoting.topic.LayoutHandlers;
import io.triadmq.broker.remoting.topic.TopicHandlers;
import io.triadmq.broker.remoting.topic.TrashHandlers;
import io.triadmq.protocol.audit.Audit;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.ConnectionBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the declaration of a remoting request code: the rights that it needs, its audit record, and whether it is
 * safe to retry. Each {@code *Handlers} class declares its own requests, and this table collects them.
 *
 * <p>To add a request, add its code to {@code RequestCode} if it is RocketMQ's, or to {@code TriadCode} if it is new.
 * Write a handler in the matching package of {@code broker.remoting}. It decodes the frame, calls one service, and
 * encodes the outcome. Messaging rules belong in {@code broker.service}. A handler that only reads may use the state
 * directly. Declare the code in the {@code TYPES} list of its family, such as {@code SendHandlers}.
 *
 * <p>The declaration begins with {@code change} for an operator's change, which names its audit record, {@code traffic}
 * for the work of applications and nodes, {@code read} or {@code query}. {@code requires} then gives the {@code
 * Rights}, {@code retry} the {@code RetrySafety}, {@code runs} the {@code Placement}, and {@code handledBy} the
 * handler. If a team's tools need a list of the whole cluster, add {@code orPart(…)} to its rights. Declare its handler
 * with {@code listedBy(…)}. That handler gets the user's {@code Viewer}, and lists only what the user may see. A new
 * command or console route also needs a line in {@code TeamUserIT}.
 *
 * <p>Add the expected rights to {@code RequestRightsTest}. A new family also needs an entry here and in {@code
 * RemotingLayer}. During a rolling upgrade, an older leader answers a new code with "not supported", so its sender must
 * cope with that.
 */
public final class RequestTable {
    private static final Map<Integer, RequestType<?>> BY_CODE = index(List.of(
            SendHandlers.TYPES,
            TransactionHandlers.TYPES,
            NamedHandlers.TYPES,
            PullHandlers.TYPES,
            OffsetHandlers.TYPES,
            SubscriptionHandlers.TYPES,
            PopHandlers.TYPES,
            DeadLetterHandlers.TYPES,
            ConsumerStatesHandler.TYPES,
            SearchHandlers.TYPES,
            BrowseHandlers.TYPES,
            ExplainHandlers.TYPES,
            GroupHandlers.TYPES,
            GroupSettingsHandlers.TYPES,
            TopicHandlers.TYPES,
            MemberHandlers.TYPES,
            SiteHandlers.TYPES,
            BackupHandlers.TYPES,
            NodeHandlers.TYPES,
            StatisticsHandlers.TYPES,
            ScheduledHandlers.TYPES,
            InspectionHandlers.TYPES,
            ReplicationHandlers.TYPES,
            QuotaHandlers.TYPES,
            OldestMessageHandlers.TYPES,
            BacklogHandlers.TYPES,
            NameServerHandlers.TYPES,
            RotationHandlers.TYPES,
            DrainHandlers.TYPES,
            LayoutHandlers.TYPES,
            TrashHandlers.TYPES,
            CatalogHandlers.TYPES,
            MigrationHandlers.TYPES,
            AuditHandlers.TYPES,
            PermittedNamesHandler.TYPES,
            AccountHandlers.TYPES));

    private static final Set<Integer> OF_CLIENTS = Stream.concat(
                    Stream.of(RequestCode.HEART_BEAT),
                    Stream.of(SendHandlers.TYPES, NamedHandlers.TYPES, PullHandlers.TYPES, PopHandlers.TYPES)
                            .flatMap(List::stream)
                            .flatMap(type -> type.codes().stream()))
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<Integer> OF_OFFSETS = OffsetHandlers.TYPES.stream()
            .flatMap(type -> type.codes().stream())
            .collect(Collectors.toUnmodifiableSet());

    private RequestTable() {}

    /** Whether a request sends or consumes messages, or reads or moves an offset. */
    public static boolean servesClients(int code) {
        return OF_CLIENTS.contains(code) || OF_OFFSETS.contains(code);
    }

    /** Classifies a request's sender as a node, client or tool, for the connection budget. */
    public static ConnectionBudget.Role roleOf(Command request) {
        if (request.code() == TriadCode.MEMBERSHIP_REPORT
                || request.code() == TriadCode.ZONE_REPORT
                || request.fields().get(SendField.FORWARDED_FOR) != null) {
            return ConnectionBudget.Role.NODE;
        }
        return OF_CLIENTS.contains(request.code()) ? ConnectionBudget.Role.CLIENT : ConnectionBudget.Role.TOOL;
    }

    private static Map<Integer, RequestType<?>> index(List<List<? extends RequestType<?>>> families) {
        Map<Integer, RequestType<?>> types = new HashMap<>();
        for (List<? extends RequestType<?>> family : families) {
            for (RequestType<?> type : family) {
                for (int code : type.codes()) {
                    if (types.put(code, type) != null) {
                        throw new IllegalStateException("request code " + code + " is declared twice");
                    }
                }
            }
        }
        return Map.copyOf(types);
    }

    public static Set<Integer> codes() {
        return BY_CODE.keySet();
    }

    public static AccessRule access(int code) {
        RequestType<?> type = BY_CODE.get(code);
        return type == null ? AccessRule.UNDECLARED : type.access();
    }

    /** Whether the leader executes a request with this code even if it is one-way. */
    public static boolean executesOnLeader(int code) {
        RequestType<?> type = BY_CODE.get(code);
        return type != null && !type.answerOnly() && type.placement().isOnLeader();
    }

    /** Null for a code that leaves no audit record. */
    public static @Nullable Audit audit(int code) {
        RequestType<?> type = BY_CODE.get(code);
        return type == null ? null : type.audit();
    }

    /** @throws IllegalArgumentException the code is not declared */
    public static RetrySafety retrySafety(int code) {
        RequestType<?> type = BY_CODE.get(code);
        if (type == null) {
            throw new IllegalArgumentException("request code " + code + " is not declared");
        }
        return type.retry();
    }
}
