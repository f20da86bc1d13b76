package io.triadmq.broker.remoting.audit;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.RequestType.query;
import static io.triadmq.broker.remoting.base.RequestType.traffic;

import io.triadmq.broker.cluster.messaging.forward.ForwardingChecksum;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Placement;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.access.Need.Action;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.audit.AuditTable;
import io.triadmq.broker.store.entry.AuditCommand;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.audit.AuditTrail;
import io.triadmq.protocol.audit.RefusalAuditor;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stores and searches the audit records of a broker group.
 *
 * <p>An audit record says which user changed what. Each node collects its records in its {@link AuditTrail}, and sends
 * them to the leader, which replicates them through the log.
 */
public final class AuditHandlers {
    public static final List<RequestType<AuditHandlers>> TYPES = List.of(
            traffic(AuditCode.APPEND_AUDIT)
                    .requires(AccessRule.of(AccessRule.Senders.NODES, Rights.cluster(Action.UPDATE)))
                    .retry(IDEMPOTENT)
                    .runs(Placement.EVENT_LOOP)
                    .handledBy(it -> (connection, request, responder) -> it.append(request, responder)),
            query(AuditCode.SEARCH_AUDIT)
                    .requires(AuditHandlers::searchRights)
                    .retry(IDEMPOTENT)
                    .runs(Placement.SEARCH_POOL)
                    .handledBy(it -> it::search),
            traffic(AuditCode.REPORT_AUDIT)
                    .requires(Rights.NONE)
                    .retry(IDEMPOTENT)
                    .runs(Placement.EVENT_LOOP)
                    .handledBy(it -> it::report));

    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);
    private static final List<String> REPORTED_RESULTS =
            List.of(AuditRecord.DONE, AuditRecord.FAILED, AuditRecord.UNKNOWN);

    private final AuditTable table;
    private final Leadership leadership;
    private final CommandProposer proposer;
    private final RpcClient toLeader;
    private final AccessConfig access;
    private final AuditTrail trail;
    private final RefusalAuditor refusals;
    private final RefusalAuditor reports;

    /** @param trail makes this node's trail from the function that stores its records */
    public AuditHandlers(
            AuditTable table,
            Leadership leadership,
            CommandProposer proposer,
            RpcClient toLeader,
            AccessConfig access,
            Function<Function<Command, CompletableFuture<Command>>, AuditTrail> trail) {
        this.table = table;
        this.leadership = leadership;
        this.proposer = proposer;
        this.toLeader = toLeader;
        this.access = access;
        this.trail = trail.apply(this::store);
        this.refusals = new RefusalAuditor(this.trail);
        this.reports = RefusalAuditor.ofReports(this.trail);
    }

    public AuditTrail trail() {
        return trail;
    }

    public RefusalAuditor refusals() {
        return refusals;
    }

    /** A user who may read a consumer group's dead letters may also see which of them were resent. */
    private static Requirement searchRights(Command request, String cluster) {
        Requirement all = Rights.cluster(Action.GET).orClusterUpdate().of(request, cluster);
        String object = Objects.requireNonNullElse(request.fields().get("object"), "");
        if (!AuditCode.RESEND.equals(request.fields().get("action")) || !object.startsWith("Group:")) {
            return all;
        }
        String group = object.substring("Group:".length());
        return all.or(Resources.group(group, Action.GET)).or(Resources.group(group, Action.SUB));
    }

    private CompletableFuture<Command> store(Command request) {
        Leadership.View view = leadership.current();
        String leader = view.leaderAddress();
        if (!view.leading() && leader != null) {
            return toLeader.invoke(leader, ForwardingChecksum.seal(request), LEADER_TIMEOUT);
        }
        CompletableFuture<Command> answer = new CompletableFuture<>();
        append(request, answer::complete);
        return answer;
    }

    private void append(Command request, Responder responder) {
        List<AuditRecord> records = BodyCodec.decodeList(request.body(), AuditRecord.class);
        Consumer<Outcome<?>> done = outcome -> responder.respond(Responses.of(request, outcome));
        try {
            propose(records.stream(), done);
        } catch (IllegalArgumentException largerThanASegment) {
            propose(records.stream().map(AuditRecord::withoutValues), done);
        }
    }

    private void propose(Stream<AuditRecord> records, Consumer<Outcome<?>> done) {
        List<AuditCommand> commands = records.map(record -> new AuditCommand(
                        AuditSections.of(record),
                        record.timeMillis(),
                        new String(record.toJson(), StandardCharsets.UTF_8)))
                .toList();
        proposer.proposeAll(commands, done);
    }

    /**
     * Takes a NameServer's records, which arrive on a connection that this node opened. Such a peer cannot write a broker's record,
     * and it needs the node credentials to vouch for a user.
     */
    public RequestHandler fromNameServers(RequestHandler next) {
        return (connection, request, responder) -> {
            if (request.code() != AuditCode.APPEND_AUDIT) {
                next.handle(connection, request, responder);
                return;
            }
            boolean proven = !access.authenticate()
                    || access.isSignedByNode(secret -> RequestSignature.isSignedWith(request, secret));
            if (!BodyCodec.decodeList(request.body(), AuditRecord.class).stream()
                    .allMatch(record -> record.node().equals(AuditRecord.NAMESERVER)
                            && List.of(AuditRecord.NAMESERVER, AuditRecord.REFUSAL)
                                    .contains(record.kind())
                            && (proven || !record.actor().authenticated()))) {
                responder.respond(Responses.refusal(request, Cause.FORBIDDEN, "these are not a NameServer's records"));
                return;
            }
            var unused = store(Command.request(AuditCode.APPEND_AUDIT).withBody(request.body()))
                    .whenComplete((answer, failure) -> responder.respond(
                            Command.response(request, answer == null ? TriadCode.OUTCOME_UNKNOWN : answer.code())));
        };
    }

    /** The node sets the sender, the time and the action's prefix, so a report cannot pass for another record. */
    private void report(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        AuditRecord.Actor actor = AuditRecord.Actor.of(connection, request, access.authenticate());
        String action = AuditRecord.REPORTED + fields.required("event");
        List<String> objects = List.of(fields.required("object"));
        String result = fields.required("result");
        String detail = Objects.requireNonNullElse(fields.get("detail"), "");
        Command answer = Command.response(request, ResponseCode.SUCCESS);
        if (result.equals(AuditRecord.DENIED)) {
            reports.refused(actor, action, () -> objects, detail);
            responder.respond(answer);
        } else if (REPORTED_RESULTS.contains(result)) {
            var unused = reports.appendWithinLimits(trail.start(AuditRecord.MESSAGING, actor, action, objects, Map.of())
                            .ended(result, detail, null, null))
                    .thenRun(() -> responder.respond(answer));
        } else {
            throw new IllegalArgumentException("the result must be denied or one of " + REPORTED_RESULTS);
        }
    }

    private void search(Connection connection, Command request, Responder responder) {
        responder.respond(new AuditSearch(request).run(table));
    }
}
