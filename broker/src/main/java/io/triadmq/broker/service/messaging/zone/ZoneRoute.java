package io.triadmq.broker.service.messaging.zone;

import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.internal.WaitCause;
import org.jspecify.annotations.Nullable;

/** Accompanies one pull of a consumer group that reads in its zone, and decides where the consumer goes next. Thread-safe; never blocks. */
public interface ZoneRoute {
    /**
     * Admits the pull at this node. False means that the consumer must send this pull to the leader.
     *
     * @param isRewound whether the consumer has sought to an offset below the saved one
     */
    boolean admit(boolean isRewound);

    /** How long the pull may wait at this node. */
    long limitWait(long millis);

    /** Records a read. A long poll reads several times if its filter leaves messages out. */
    void read(ReadSpan span);

    void refused(WaitCause cause, String detail);

    /**
     * Returns the result with the node for the next pull.
     *
     * @param needsLeader whether a follower would only forward that pull
     */
    PullResult direct(PullResult result, boolean needsLeader);

    /** Makes the route of each pull. */
    interface Source {
        /** Returns null unless the pull's consumer group reads in its zone. */
        @Nullable
        ZoneRoute routeOf(PullRequest request, @Nullable ConsumerMember member, QueueId queue);
    }
}
