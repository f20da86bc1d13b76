package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses logins while this node may still know a password that the cluster has revoked. Clients retry the refusal.
 *
 * <p>Users are part of the catalog, the cluster-wide metadata whose changes one broker group, the owner, decides. A
 * broker group is <i>forgotten</i> if an operator has declared it lost, and <i>drained</i> if it was emptied for
 * removal.
 *
 * <p>The owner confirms a revocation only when every node has applied it. So only a node whose state may have gone back
 * needs the guard: after a restart, a restore, a recovery or a wipe. The guard also covers forgotten and drained broker
 * groups, for which no revocation waits. Thread-safe; never blocks.
 *
 * <p>A restarted node first updates its catalog from any member that it can reach. If the node reaches no member, it
 * checks logins against its old copy, and refuses changes of users. With {@code loginsWaitForCatalog=true}, the node
 * instead refuses all users until it has reached the owner. A drained broker group always waits for the owner, because
 * it misses changes while it is switched off. A forgotten broker group refuses all users.
 */
public final class LoginGuard {

    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

    private final Catalog catalog;
    private final MembershipState membershipState;
    private final CatchUp catchUp;
    private final BooleanSupplier hasOwnChanges;
    private final BooleanSupplier awaitsFirstUser;
    private final boolean waitsForOwner;
    private final Supplier<CompletableFuture<?>> reachOwner;
    private final AtomicLong askedNanos = new AtomicLong(Environment.current().nanoTime() - RETRY_NANOS);

    /**
     * The {@link CatchUp#sinceNanos} of the last absence after which this node has reached the owner; null if it never
     * has.
     */
    private volatile @Nullable Long reachedAfter;

    /**
     * @param hasOwnChanges whether this node has again applied every entry that it had applied before its restart or
     *     the loss of its disk
     * @param awaitsFirstUser whether the configuration names a first user, and the store has no user yet
     * @param waitsForOwner whether logins must wait for the owner after each absence
     */
    public LoginGuard(
            Catalog catalog,
            MembershipState membershipState,
            CatchUp catchUp,
            BooleanSupplier hasOwnChanges,
            BooleanSupplier awaitsFirstUser,
            boolean waitsForOwner,
            Supplier<CompletableFuture<?>> reachOwner) {
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.catchUp = catchUp;
        this.hasOwnChanges = hasOwnChanges;
        this.awaitsFirstUser = awaitsFirstUser;
        this.waitsForOwner = waitsForOwner;
        this.reachOwner = reachOwner;
    }

    /** Returns why users cannot log in now; null if they can. */
    public @Nullable String refusal() {
        if (!hasOwnChanges.getAsBoolean()) {
            return "this node has just started, and checks no password before it has caught up with its leader";
        }
        if (membershipState.hasState(membershipState.group(), Member.State.FORGOTTEN)) {
            return "the cluster has forgotten broker group " + membershipState.group()
                    + ", which therefore gets no change of a user; stop it, or run triad broker add "
                    + membershipState.group();
        }
        if (catalog.hasOwner() && !membershipState.hasAllRevocations()) {
            return "broker group " + membershipState.group()
                    + " is new, restored or recovered, and checks no password before it has reached another member;"
                    + " if none is left, run triad broker forget with the node credentials";
        }
        if (awaitsFirstUser.getAsBoolean()) {
            return "the cluster has no user yet; the catalog's owner creates the one of its initAuthenticationUser";
        }
        Long absence = catchUp.sinceNanos();
        // A revocation does not wait for a drained broker group that is switched off.
        boolean drained = membershipState.hasState(membershipState.group(), Member.State.DRAINED);
        if (!(waitsForOwner || drained) || !catalog.hasOwner() || absence.equals(reachedAfter)) {
            return null;
        }
        long asked = askedNanos.get();
        long now = Environment.current().nanoTime();
        if (now - asked >= RETRY_NANOS && askedNanos.compareAndSet(asked, now)) {
            var unused = reachOwner.get().thenRun(() -> reachedAfter = absence);
        }
        return "this node checks no password before it has reached "
                + catalog.cluster().owner() + ", which owns the catalog ("
                + (drained ? membershipState.group() + " is drained" : "loginsWaitForCatalog=true") + ")";
    }
}
