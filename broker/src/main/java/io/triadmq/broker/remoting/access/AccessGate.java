package io.triadmq.broker.remoting.access;

import io.triadmq.broker.cluster.peer.StatusProof;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.remoting.access.AccessRule.Senders;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.HalfTopics;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.internal.PermittedField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes each remoting request by its {@link AccessRule}, before the handlers run. The node that
 * forwards a request has already checked the client, so a forwarded request needs the node credentials instead.
 * Thread-safe.
 */
public final class AccessGate implements RequestHandler {
    /** Learns of each refused login and denied request. */
    public interface Refusals {
        void refused(Connection connection, Command request, boolean authenticated, String why);
    }

    /**
     * Header field that the gate sets for a user who gets only its own part of a list. The field travels with a forwarded request. It
     * only restricts a request, so a client gains nothing by setting it.
     */
    public static final String PART_ONLY = "partOnly";

    /** The requests that wait for messages. They change nothing that a late refusal would misreport. */
    private static final Set<Integer> LONG_POLLS = Set.of(
            RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE, RequestCode.POP_MESSAGE, RequestCode.NOTIFICATION);

    private final AccessConfig config;
    private final Accounts accounts;
    private final Refusals refusals;
    private final Authenticator authenticator;
    private final BiConsumer<Connection, Command> authenticated;
    private final String cluster;
    private final IntFunction<AccessRule> rules;
    private final MessageGuard messages;
    private final SuperUserGuard superUsers;
    private final StatusProof statusProof;
    private final RequestHandler next;

    /**
     * @param authenticated learns of each request whose signature is valid
     * @param cluster name of this cluster, on which administration needs rights
     */
    public AccessGate(
            AccessConfig config,
            Accounts accounts,
            BiConsumer<Connection, Command> authenticated,
            HalfTopics halves,
            String cluster,
            IntFunction<AccessRule> rules,
            Refusals refusals,
            RequestHandler next) {
        this.config = config;
        this.accounts = accounts;
        this.authenticator = new Authenticator(config, accounts);
        this.authenticated = authenticated;
        this.cluster = cluster;
        this.rules = rules;
        this.refusals = refusals;
        this.messages = new MessageGuard(cluster, halves, next);
        this.superUsers = new SuperUserGuard(accounts, next);
        this.statusProof = new StatusProof(config.nodeSecrets());
        this.next = next;
    }

    @Override
    public void handle(Connection connection, Command request, Responder plain) {
        Responder responder = statusProof.proving(request, plain);
        if (!config.authenticate()) {
            next.handle(connection, request, responder);
            return;
        }
        if (rules.apply(request.code()).senders() == Senders.ANYBODY) {
            next.handle(connection, request, forAnybody(connection, request, responder));
            return;
        }
        long revision = accounts.revision();
        String problem = authenticationProblem(connection, request);
        if (problem != null) {
            // The console sends this request unsigned, to learn whether authentication is on.
            if (request.code() != RequestCode.CHECK_CLIENT_CONFIG
                    || !request.fields().isEmpty()) {
                refusals.refused(connection, request, /* authenticated= */ false, problem);
            }
            responder.respond(Command.response(request, ResponseCode.NO_PERMISSION, problem));
            return;
        }
        String name = request.fields().required(RequestSignature.ACCESS_KEY);
        authenticated.accept(connection, request);
        Responder checked = LONG_POLLS.contains(request.code())
                ? checkingAgain(revision, connection, request.copy(), responder)
                : responder;
        if (authenticator.mayDoEverything(name)) {
            next.handle(connection, request, checked);
            return;
        }
        try {
            handleOfNormalUser(name, connection, request, answer -> {
                if (answer.code() == ResponseCode.NO_PERMISSION) {
                    refusals.refused(connection, request, /* authenticated= */ true, String.valueOf(answer.remark()));
                }
                checked.respond(answer);
            });
        } catch (BadRequestException e) {
            responder.respond(Command.response(request, ResponseCode.SYSTEM_ERROR, e.getMessage()));
        }
    }

    /**
     * Withholds the response to a long poll if its user has lost the right meanwhile. The messages of a withheld POP response
     * are delivered again when their invisible time ends.
     *
     * @param revision of the accounts that admitted the request
     * @param signed a copy of the request, because handlers add fields that the signature does not cover
     */
    private Responder checkingAgain(long revision, Connection connection, Command signed, Responder responder) {
        return answer -> {
            String problem = accounts.revision() == revision || answer.code() == ResponseCode.NO_PERMISSION
                    ? null
                    : authenticator.problemWith(signed, hostOf(connection), rights(signed));
            responder.respond(problem == null ? answer : Command.response(signed, ResponseCode.NO_PERMISSION, problem));
        };
    }

    /** Reads the request's fields only for a user whom rules limit, as the first check does. */
    private Requirement rights(Command request) {
        return (own, address) ->
                rules.apply(request.code()).rights().of(request, cluster).missing(own, address);
    }

    private void handleOfNormalUser(String name, Connection connection, Command request, Responder responder) {
        Caller caller = new Caller(name, hostOf(connection), accounts.rulesOf(name));
        AccessRule rule = rules.apply(request.code());
        if (rule.senders() == Senders.SUPER_USERS) {
            responder.respond(Command.response(request, ResponseCode.NO_PERMISSION, "only a super user may do that"));
            return;
        }
        boolean checked = config.authorize() || rule.senders() == Senders.AUTHORIZED_USERS;
        String problem = checked ? caller.problemWith(rule.rights().of(request, cluster)) : null;
        Rights part = rule.part();
        if (problem != null && part != null && asksForPart(request)) {
            problem = caller.problemWith(part.of(request, cluster));
            if (problem == null) {
                next.handle(connection, request.copy().with(PART_ONLY, "true"), withholdingWhole(request, responder));
                return;
            }
        }
        if (problem != null) {
            responder.respond(Command.response(request, ResponseCode.NO_PERMISSION, problem));
        } else if (rule.senders() == Senders.ACCOUNT_ADMINISTRATORS) {
            superUsers.handle(connection, SuperUserGuard.mark(request), responder);
        } else if (config.authorize() && rule.message() != null) {
            messages.handle(rule.message(), caller, connection, request, responder);
        } else {
            next.handle(connection, request, responder);
        }
    }

    /**
     * A leader of an older release ignores {@link #PART_ONLY}, and returns the whole list to a follower. That leader does filter the list
     * for its own clients, so the response NOT_LEADER sends the tool there.
     */
    static Responder withholdingWhole(Command request, Responder responder) {
        return answer -> {
            boolean whole =
                    answer.code() == ResponseCode.SUCCESS && !answer.fields().booleanOr(PermittedField.PARTIAL, false);
            responder.respond(
                    whole
                            ? Command.response(
                                    request, TriadCode.NOT_LEADER, "the leader runs an older release; ask it directly")
                            : answer);
        };
    }

    /** Why the sender is not let in; null when it is. */
    private @Nullable String authenticationProblem(Connection connection, Command request) {
        String name = request.fields().get(RequestSignature.ACCESS_KEY);
        boolean onlyForNodes = request.fields().get(SendField.FORWARDED_FOR) != null
                || rules.apply(request.code()).senders() == Senders.NODES;
        return name != null && onlyForNodes && !authenticator.isNode(name)
                ? "only nodes of this group may send that"
                : authenticator.problemWith(request, () -> hostOf(connection));
    }

    /** Anybody may ask for a node's status. Without Get on the cluster, only the user's own conditions keep their names. */
    private Responder forAnybody(Connection connection, Command request, Responder responder) {
        if (request.code() != TriadCode.NODE_STATUS) {
            return responder;
        }
        String host = hostOf(connection);
        if (authenticator.problemWith(request, () -> host) != null) {
            return answer -> responder.respond(AnonymousStatus.of(answer));
        }
        Caller caller = authenticator.restrictionsOf(request, host);
        if (caller == null
                || caller.problemWith(Rights.cluster(Need.Action.GET)
                                .orClusterUpdate()
                                .of(request, cluster))
                        == null) {
            return responder;
        }
        boolean onlyOwn = asksForPart(request);
        return answer -> responder.respond(AnonymousStatus.of(answer, caller, onlyOwn));
    }

    static boolean asksForPart(Command request) {
        return "true".equals(request.fields().get(PermittedField.ONLY_PERMITTED));
    }

    private static String hostOf(Connection connection) {
        return connection.remoteAddress().getAddress().getHostAddress();
    }
}
