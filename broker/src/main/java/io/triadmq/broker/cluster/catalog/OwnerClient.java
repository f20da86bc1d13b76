package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.env.Environment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Reaches the catalog's owner from any member's leader, and retries while the owner elects a leader. Thread-safe; never
 * blocks.
 *
 * <p>The catalog is the cluster-wide metadata, such as topics, consumer groups and users. One broker group, the owner,
 * decides its changes, and the other member broker groups copy them. So a member must reach the owner before it can
 * create a topic, for example.
 */
public final class OwnerClient {

    /** Longer than an election, and shorter than the 3 s for which RocketMQ's tools wait. */
    public static final long DEFAULT_MILLIS = 2_500;

    private static final long RETRY_MILLIS = 100;

    private final Catalog catalog;
    private final MembershipState membershipState;
    private final MemberClient memberClient;
    private final CatalogLeaderLoop leaderLoop;
    private final ScheduledExecutorService timer;

    public OwnerClient(
            Catalog catalog,
            MembershipState membershipState,
            MemberClient memberClient,
            CatalogLeaderLoop leaderLoop,
            ScheduledExecutorService timer) {
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.memberClient = memberClient;
        this.leaderLoop = leaderLoop;
        this.timer = timer;
    }

    /**
     * Syncs with the owner, and completes with the owner's name when this copy has all the owner's changes. Retries for
     * this time, and then fails with an error that names the cause.
     */
    public CompletableFuture<String> reach(long millis) {
        return attempt(Environment.current().nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private CompletableFuture<String> attempt(long deadline) {
        return CompletableFuture.allOf()
                .thenCompose(none -> leaderLoop.awaitChangesAllowed())
                .thenCompose(allowed -> sync())
                .exceptionallyCompose(failure -> {
                    if (Environment.current().nanoTime() - deadline >= 0) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    CompletableFuture<Boolean> pause = new CompletableFuture<>();
                    var unused = timer.schedule(() -> pause.complete(true), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    return pause.thenCompose(over -> attempt(deadline));
                });
    }

    private CompletableFuture<String> sync() {
        String owner = catalog.cluster().owner();
        String own = membershipState.group();
        return memberClient.sync(owner, PeerStatus.Depth.CURRENT).handle((synced, failure) -> {
            if (failure != null) {
                throw ownerIsDown(owner);
            }
            if (!catalog.cluster().owner().equals(owner) || (owner.equals(own) && !membershipState.isOwner())) {
                throw CatalogFailure.retryable("the catalog is getting a new owner; see triad status");
            }
            if (!catalog.cluster().hasMember(own) || !membershipState.isStoreConfirmed()) {
                throw CatalogFailure.retryable(
                        "broker group " + own + " is no member of the cluster yet; see triad status");
            }
            return owner;
        });
    }

    private static RefusedException ownerIsDown(String owner) {
        return CatalogFailure.retryable("this change needs broker group " + owner
                + ", which owns the catalog and is down or out of reach; start it, or run triad broker forget " + owner
                + " if it is gone for good");
    }

    /**
     * Asks the owner to create the topic of a first send. Completes when this broker group has copied the owner's
     * decision.
     */
    public CompletableFuture<?> create(TopicSettings wanted, int queuesElsewhere) {
        Topic known = catalog.topic(wanted.name());
        List<String> holders = known == null
                ? List.of()
                : known.parts().keySet().stream()
                        .filter(group -> catalog.cluster().memberMatches(group, Member::active))
                        .toList();
        if (!holders.isEmpty() && !holders.contains(membershipState.group())) {
            throw holders.stream().allMatch(memberClient::isUp)
                    ? new RefusedException(
                            Cause.NO_SUCH_TOPIC,
                            "topic[" + wanted.name() + "] lives on " + String.join(", ", holders) + " and not on "
                                    + membershipState.group() + "; the client's route is out of date")
                    : CatalogFailure.retryable(TopicCreation.unreachable(wanted.name(), holders));
        }
        // Fail at once if the owner is known to be down. A producer would time out on a waiting send, and could then
        // only report an unknown outcome.
        String named = catalog.cluster().owner();
        if (!memberClient.isUp(named)
                && (memberClient.last(named).failure() != null
                        || memberClient.silence(named).toMillis() > DEFAULT_MILLIS)) {
            throw ownerIsDown(named);
        }
        return reach(DEFAULT_MILLIS)
                .thenCompose(owner -> memberClient
                        .ask(owner, new PeerCall.CreateTopic(membershipState.group(), wanted, queuesElsewhere))
                        .thenCompose(decided -> memberClient.sync(owner)));
    }
}
