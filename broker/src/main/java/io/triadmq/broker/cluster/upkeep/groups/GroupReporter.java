package io.triadmq.broker.cluster.upkeep.groups;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogPlacements;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Version;
import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.cluster.GroupReport;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the NameServers' route rules current: the bans on writes to topics or broker groups, and the entries of
 * ORDER_TOPIC_CONFIG. The brokers store those rules in the catalog, the cluster-wide metadata.
 *
 * <p>The leader sends each NameServer a report every second. The answer has a digest of the NameServer's rules, and
 * advice for {@link LeaderSpreading}. If the digest differs, the leader sends the rules. Every node gives a restarted
 * NameServer the rules before the topics, so that no route ignores a ban.
 *
 * <p>A report follows an accepted registration (claim), because a full NameServer closes a connection that begins with
 * anything else. Owned by the registration thread, except where said.
 */
public final class GroupReporter {

    private static final Logger LOG = LoggerFactory.getLogger(GroupReporter.class);

    /**
     * The minimum time between periodic reports. It is a little less than the second between two registrations, so that
     * each registration triggers a report.
     */
    private static final long PERIOD_NANOS = Duration.ofMillis(800).toNanos();

    /** A NameServer that has accepted no claim for so long gets no report. */
    private static final long ABSENT_NANOS = Duration.ofSeconds(3).toNanos();

    /**
     * The time limit for sending the rules to a restarted NameServer. Registrations wait meanwhile, and a NameServer
     * drops a node after 5 s without a registration.
     */
    private static final long RESTORE_TIMEOUT_MILLIS = 1_000;

    private static final long FLUSH_MILLIS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The NameServer answered with another code than success. */
    private static final class Refused extends RuntimeException {

        private static final long serialVersionUID = 1;

        Refused(Command answer) {
            super("code " + answer.code() + ": " + answer.remark());
        }
    }

    private record Cached(Version version, RouteRules rules, long digest) {}

    private final RpcClient rpc;
    private final Catalog catalog;
    private final Leadership leadership;
    /**
     * Supplies the cluster identity that this node sends with its registrations; null while the catalog has no owner.
     */
    private final Supplier<@Nullable ClusterClaim> claim;

    private final LeaderSpreading spreading;
    private final Executor timer;
    private final Map<String, Link> links = new TreeMap<>();
    private @Nullable Cached cached;

    public GroupReporter(
            RpcClient rpc,
            Catalog catalog,
            Leadership leadership,
            Supplier<@Nullable ClusterClaim> claim,
            LeaderSpreading spreading,
            Executor timer) {
        this.rpc = rpc;
        this.catalog = catalog;
        this.leadership = leadership;
        this.claim = claim;

        this.spreading = spreading;
        this.timer = timer;
    }

    /** Fails unless the answer is success. Completes on the registration thread. */
    private static CompletableFuture<Command> call(RpcClient rpc, String address, Command request, Executor timer) {
        return rpc.invoke(address, request, TIMEOUT)
                .thenApplyAsync(
                        answer -> {
                            if (answer.code() != ResponseCode.SUCCESS) {
                                throw new Refused(answer);
                            }
                            return answer;
                        },
                        timer);
    }

    /**
     * Sends a report if one is due, after a NameServer has accepted this node's registration.
     *
     * @param hasNoTopics whether the NameServer lacks this broker group's topic table, and so may have restarted
     * @return completes, never with an error, when the NameServer may be sent the topics
     */
    public CompletableFuture<?> claimAccepted(String address, boolean hasNoTopics) {
        long now = Environment.current().nanoTime();
        links.values().removeIf(link -> now - link.claimedNanos > ABSENT_NANOS);
        Link link = links.computeIfAbsent(address, Link::new);
        link.claimedNanos = now;
        if (hasNoTopics || now - link.reportedNanos >= PERIOD_NANOS) {
            link.report();
        }
        if (!hasNoTopics || !catalog.hasOwner()) {
            return CompletableFuture.completedFuture(true);
        }
        link.held = null;
        return CatalogFailure.succeedsWithin(RESTORE_TIMEOUT_MILLIS, link.push());
    }

    /** The settings of a NameServer or of this broker group have changed: report now. Any thread. */
    public void changed() {
        execute(() -> List.copyOf(links.values()).forEach(Link::report));
    }

    /** Completes when the NameServers that answer have the present rules, or after half a second. Any thread. */
    public CompletableFuture<?> flush() {
        return CatalogFailure.succeedsWithin(
                FLUSH_MILLIS,
                CompletableFuture.allOf()
                        .thenComposeAsync(
                                none -> CompletableFuture.allOf(
                                        links.values().stream().map(Link::push).toArray(CompletableFuture<?>[]::new)),
                                timer));
    }

    /**
     * Returns the route rules from this node's copy of the catalog. Returns null unless the node registers under that
     * catalog's cluster id. It does not if its broker group was renamed, or may still join another cluster.
     */
    private @Nullable Cached rules() {
        ClusterClaim own = claim.get();
        if (own == null
                || !catalog.hasOwner()
                || !own.id().equals(catalog.cluster().id())) {
            return null;
        }
        Version version = catalog.cluster().version();
        if (cached == null
                || !cached.version().equals(version)
                || !cached.rules().clusterId().equals(own.id())) {
            RouteRules rules = new CatalogPlacements(catalog).routeRules();
            cached = new Cached(version, rules, rules.digest());
        }
        return cached;
    }

    private void execute(Runnable work) {
        try {
            timer.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: no more reports are sent");
        }
    }

    /** One NameServer. It has one report in flight at most. */
    private final class Link {

        private final String address;
        private long claimedNanos;
        private long reportedNanos = Environment.current().nanoTime() - PERIOD_NANOS;
        private boolean busy;
        /** Whether another report was requested while one was in flight. */
        private boolean again;

        private boolean refusing;

        /** The digest of the NameServer's rules; null if unknown. */
        private @Nullable Long held;

        Link(String address) {
            this.address = address;
        }

        void report() {
            Leadership.View view = leadership.current();
            ClusterClaim own = claim.get();
            if (own == null || !view.leading() || Environment.current().nanoTime() - claimedNanos > ABSENT_NANOS) {
                return;
            }
            again = busy;
            if (busy) {
                return;
            }
            busy = true;
            reportedNanos = Environment.current().nanoTime();
            Command request = Command.request(TriadCode.GROUP_REPORT)
                    .withBody(spreading.report(view.term(), 0).toJson());
            var _ = call(rpc, address, own.addTo(request), timer)
                    .thenCompose(this::answered)
                    .whenComplete((done, failure) -> execute(() -> finished(failure)));
        }

        private CompletableFuture<Boolean> answered(Command answer) {
            spreading.advised(address, answer.fields().get(GroupReport.MOVE_TO));
            held = answer.fields().requiredLong(RouteRules.DIGEST);
            return push();
        }

        CompletableFuture<Boolean> push() {
            Cached now = rules();
            if (now == null || Objects.equals(held, now.digest())) {
                return CompletableFuture.completedFuture(true);
            }
            return call(
                            rpc,
                            address,
                            Command.request(ClusterCode.ROUTE_RULES)
                                    .withBody(now.rules().toJson()),
                            timer)
                    .thenApply(answer -> {
                        held = now.digest();
                        return true;
                    });
        }

        private void finished(@Nullable Throwable failure) {
            busy = false;
            if (failure != null && failure.getCause() instanceof Refused refusal) {
                if (!refusing) {
                    LOG.warn("NameServer {} refuses the cluster settings: {}", address, refusal.getMessage());
                }
                refusing = true;
            } else if (failure == null) {
                refusing = false;
            }
            if (again) {
                report();
            }
        }
    }
}
