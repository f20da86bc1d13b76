package io.triadmq.nameserver.handler;

import io.triadmq.nameserver.route.Claim;
import io.triadmq.nameserver.route.ClaimRefusedException;
import io.triadmq.nameserver.route.GroupView;
import io.triadmq.nameserver.route.Registry;
import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.cluster.MachineClock;
import io.triadmq.protocol.command.AddressAliases;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.NameConflict;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.env.Ordered;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.internal.site.SiteCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.Set;

/**
 * Handles broker registration (CLAIM) and deregistration (LEAVE). It also passes on the clock readings of other
 * machines, in CLAIM responses and for CLOCKS, so that leaders can verify their own clocks.
 */
final class ClaimHandlers {
    /** Room for 16 ids of the greatest length. */
    private static final int MAX_ROSTER_CHARS = 4096;

    private final Registry registry;
    private final RefusedNodes refused;
    private final LeaderClocks clocks = new LeaderClocks();
    private final NameHistory history = new NameHistory();

    ClaimHandlers(Registry registry, RefusedNodes refused) {
        this.refused = refused;
        this.registry = registry;
    }

    void addTo(RequestRouter.Builder router) {
        router.on(TriadCode.CLAIM, this::claim).on(TriadCode.LEAVE, this::leave);
        router.on(
                ClusterCode.CLOCKS,
                (connection, request, responder) -> responder.respond(Command.response(request, ResponseCode.SUCCESS)
                        .with(MachineClock.FIELD, clocks.witnessesFor(""))));
    }

    private void claim(Connection connection, Command request, Responder responder) {
        Claim claim = parse(request.fields());
        ClusterClaim cluster = ClusterClaim.of(request.fields());
        long reused = request.fields().longOr(ClaimField.REUSED, 0);
        long held;
        try {
            held = registry.claim(claim, cluster, roster(request.fields()), connection);
        } catch (ClaimRefusedException e) {
            refused.add(claim, String.valueOf(e.getMessage()), e.isGuest());
            responder.respond(history.addTo(refusal(request, e), claim)
                    .with(MachineClock.FIELD, clocks.witnessesFor(claim.group())));
            return;
        } catch (IllegalArgumentException e) {
            refused.add(claim, String.valueOf(e.getMessage()));
            throw e;
        }
        String problem = registry.problem(claim.group());
        if (problem == null) {
            refused.remove(claim);
        } else {
            refused.add(claim, problem, /* isGuest= */ true);
        }
        clocks.heard(claim.group(), MachineClock.parse(request.fields().get(MachineClock.FIELD)));
        history.accepted(claim, reused);
        Command answer = history.addTo(Command.response(request, ResponseCode.SUCCESS), claim)
                .with(MachineClock.FIELD, clocks.witnessesFor(claim.group()))
                .with(ClaimField.TOPICS, held)
                .with(ClusterClaim.OUTSIDER, cluster == null ? registry.outsider(claim) : null);
        GroupView group = registry.routes().group(claim.group());
        boolean leaderless = group != null && group.leaderAddress() == null;
        responder.respond(leaderless ? answer.with(ClaimField.LEADERLESS, "true") : answer);
    }

    private static Command refusal(Command request, ClaimRefusedException refusal) {
        Command answer = Command.response(request, ResponseCode.SYSTEM_ERROR, refusal.getMessage());
        GroupIdentity holder = refusal.holder();
        return holder == null
                ? answer
                : NameConflict.withIdentity(answer, holder)
                        .with(NameConflict.CLONE, Boolean.toString(refusal.isClone()));
    }

    private void leave(Connection connection, Command request, Responder responder) {
        Claim claim = parse(request.fields());
        registry.leave(claim);
        String refusal = request.fields().get(NameConflict.REFUSAL);
        String waitingAs = request.fields().get(SiteCode.WAITING_AS);
        if (waitingAs != null) {
            refused.addWaiting(claim, waitingAs);
        } else if (refusal == null) {
            refused.remove(claim);
        } else {
            refused.add(claim, refusal, request.fields().booleanOr(NameConflict.GUEST, false));
        }
        responder.respond(Command.response(request, ResponseCode.SUCCESS));
    }

    private static Set<String> roster(HeaderFields fields) {
        String ids = fields.get(ClaimField.MEMBERS);
        if (ids != null && ids.length() > MAX_ROSTER_CHARS) {
            throw new IllegalArgumentException("a registration's member list has at most " + MAX_ROSTER_CHARS
                    + " characters, got " + ids.length());
        }
        return ids == null ? Set.of() : Ordered.copyOf(List.of(ids.split(",")));
    }

    private static Claim parse(HeaderFields fields) {
        String zone = fields.get(ClaimField.ZONE);

        return new Claim(
                fields.required(ClaimField.CLUSTER),
                fields.required(ClaimField.GROUP),
                fields.required(ClaimField.NODE),
                fields.requiredInt(ClaimField.NUMBER),
                fields.required(ClaimField.ADDRESS),
                fields.required(ClaimField.ROLE).equals("L"),
                fields.requiredLong(ClaimField.TERM),
                fields.longOr(ClaimField.TOPICS, -1),
                zone == null ? "" : zone,
                NameConflict.identity(fields, Environment.current().currentTimeMillis()),
                fields.longOr(ClaimField.STARTED, 0),
                fields.intOr(ClaimField.PERMISSION, Claim.UNRESTRICTED),
                AddressAliases.of(fields));
    }
}
