package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ClusterDescription;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Names in each send and fence the only cluster that may execute it, and counts the responses from other clusters. An address can
 * lead to another cluster at any time, so no check before the send could replace this. Thread-safe.
 */
public final class RequiredCluster {
    private final AtomicLong foreignResponses = new AtomicLong();
    private volatile @Nullable String id;

    /** @param clusterId null to accept any cluster */
    public void set(@Nullable String clusterId) {
        id = clusterId;
    }

    public long foreignResponses() {
        return foreignResponses.get();
    }

    /** Returns the id that it has added, for {@link #checkResponse}. */
    @Nullable
    String addTo(Command request) {
        String required = id;
        if (required != null) {
            request.with(ClusterDescription.ID, required);
        }
        return required;
    }

    /** A success without an id is from RocketMQ's broker, which has ignored the requirement. */
    void checkResponse(@Nullable String required, @Nullable Command response) {
        if (required == null || response == null) {
            return;
        }
        String found = response.fields().get(ClusterDescription.ID);
        if (found == null ? response.code() == ResponseCode.SUCCESS : !found.equals(required)) {
            foreignResponses.incrementAndGet();
        }
    }
}
