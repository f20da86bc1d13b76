package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.CatchUp;
import io.triadmq.broker.cluster.catalog.CatchUpGate;
import io.triadmq.broker.cluster.catalog.LoginGuard;
import io.triadmq.broker.cluster.catalog.OwnerClient;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.catalog.CatalogGate;
import io.triadmq.broker.remoting.catalog.CatalogHandlers;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.internal.site.SiteCode;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.raftlog.LogStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the gates that delay or refuse client requests while this node's copy of the catalog may be outdated. The
 * catalog is the cluster's shared metadata, including its users. One broker group, the owner, decides its changes, and
 * a broker group that was away must catch up with them. A node also refuses while its store has an old feature level.
 */
final class CatalogGates {

    private static final String OLD_STORE = "this node's store is below feature level " + FeatureLevel.FLOOR
            + ", and serves once a leader of this release has raised it";

    /** The log runs a moment before the node notes its start, and the founder's clock may differ from this node's. */
    private static final long START_MILLIS = 3_000;

    private final NodeBase node;
    private final ClusterLayer cluster;
    private final CoalescedCall raftRead;
    private final CatalogAssembly catalog;
    private final CatchUp catchUp;
    private final AccessConfig access;
    private final LoginGuard logins;

    CatalogGates(NodeBase node, ClusterLayer cluster, ServiceLayer services, CatalogAssembly catalog) {
        this.node = node;
        this.cluster = cluster;
        this.raftRead = services.raftRead;
        this.catalog = catalog;
        this.catchUp = catalog.catchUp;
        this.access = node.config().access();
        this.logins = new LoginGuard(
                node.state().catalog(),
                services.layouts.membershipState(),
                catchUp,
                this::hasOwnChanges,
                () -> access.firstUser() != null && !services.firstUser.hasHadUsers(),
                access.loginsWaitForCatalog(),
                this::reachOwner);
    }

    /** The nodes need their own requests to catch up. A site takeover must work while no broker group has a leader. */
    RequestHandler before(RequestHandler next) {
        IntPredicate exempt = code -> {
            AccessRule.Senders senders = RequestTable.access(code).senders();
            return senders == AccessRule.Senders.ANYBODY
                    || senders == AccessRule.Senders.NODES
                    || SiteCode.includes(code);
        };
        AccessConfig.Login login = access.node();
        RequestHandler gated = catchUp.gate()
                .before(
                        exempt,
                        refusingWithoutOwner(
                                exempt,
                                !access.authenticate()
                                        ? next
                                        : new CatalogGate(
                                                node.state().catalog(),
                                                logins,
                                                catalog.router,
                                                login == null ? null : login.name(),
                                                exempt.negate(),
                                                cluster.requestForwarder.leaderOnly(catalog.handlers::await),
                                                raftRead,
                                                next)));
        return (connection, request, responder) -> {
            if (hasOldStore() && !exempt.test(request.code())) {
                responder.respond(CatchUpGate.refusal(request, OLD_STORE));
            } else {
                gated.handle(connection, request, responder);
            }
        };
    }

    /** An empty store has nothing to serve, and its requests wait for the first leader. */
    private boolean hasOldStore() {
        return node.state().featureLevel().current() < FeatureLevel.FLOOR
                && node.state().terms().founded() != 0;
    }

    /**
     * Refuses producers and consumers while the catalog has no owner. Tools pass, so that an operator can see and remove
     * the cause. A new broker group without a leader gives its own refusal.
     */
    private RequestHandler refusingWithoutOwner(IntPredicate exempt, RequestHandler next) {
        return (connection, request, responder) -> {
            String refusal = catalog.ticker.refusal();
            if (refusal == null
                    || exempt.test(request.code())
                    || !RequestTable.servesClients(request.code())
                    || (!catalog.importer.isPending() && cluster.requestForwarder.isElectionOverdue())) {
                next.handle(connection, request, responder);
            } else {
                responder.respond(CatchUpGate.refusal(request, refusal));
            }
        };
    }

    /** The gRPC server cannot hold a call. A new broker group has nothing outdated, so it need not refuse any. */
    @Nullable
    String grpcRefusal(@Nullable String otherReason) {
        if (otherReason != null) {
            return otherReason;
        }
        if (hasOldStore()) {
            return OLD_STORE;
        }
        if (catalog.importer.isPending()) {
            return catalog.ticker.refusal();
        }
        return catchUp.holdsClients() && isReturning()
                ? CatchUpGate.REASON
                : access.authenticate() ? logins.refusal() : null;
    }

    /** A request that has waited for a leader passed the access check before the node could catch up. */
    boolean mayKnowDeletedUsers() {
        return access.authenticate() && catchUp.isBehind() && catalog.hasPeers() && isReturning();
    }

    private boolean isReturning() {
        return !(catchUp.isFirst() && isNewGroup());
    }

    /** Whether the broker group was founded while this process ran, and not by a restore. */
    private boolean isNewGroup() {
        TermHistory terms = node.state().terms();
        boolean foundedNow = terms.founded() >= cluster.own.startedMillis() - START_MILLIS
                || (terms.terms().size() == 1 && node.leadership().current().leading());
        return foundedNow && !cluster.own.group().groupId().startsWith(ClaimField.RESTORED_PREFIX);
    }

    /** Without a leader, an intact voter has all that it had once it has applied its whole log. */
    private boolean hasOwnChanges() {
        if (catalog.ticker.wasCurrent()) {
            return true;
        }
        LogStatus log = node.replica().log().status();
        return log.leaderId() == null
                && log.appliedIndex() >= log.lastIndex()
                && log.awaited().isEmpty()
                && node.roster().isVoter();
    }

    private CompletableFuture<?> reachOwner() {
        Leadership.View view = node.leadership().current();
        String leader = view.leaderAddress();
        if (view.leading() || leader == null) {
            return view.leading()
                    ? catalog.owner().reach(0)
                    : CompletableFuture.failedFuture(CatalogFailure.retryable("there is no leader"));
        }
        return cluster.toLeader()
                .invoke(
                        leader,
                        Command.request(ClusterCode.AWAIT_CATALOG).with(CatalogHandlers.OWNER_MILLIS, 0),
                        Duration.ofMillis(OwnerClient.DEFAULT_MILLIS))
                .thenCompose(answer -> answer.code() == ResponseCode.SUCCESS
                        ? raftRead.await()
                        : CompletableFuture.failedFuture(CatalogFailure.retryable(String.valueOf(answer.remark()))));
    }
}
