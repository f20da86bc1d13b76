package io.triadmq.client.produce.internal.transaction;

import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.ClusterDescription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether a broker group's leader serves this client. A client that reaches only followers never sees the broker group as
 * {@linkplain BrokerGroup#isAvailable available}, but the followers forward its sends.
 */
public final class LeaderProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private LeaderProbe() {}

    /** Call this after some node has answered a request. The future never fails. */
    public static CompletableFuture<Boolean> confirm(ClientRuntime runtime, BrokerGroup group) {
        if (group.isAvailable()) {
            return CompletableFuture.completedFuture(true);
        }
        return runtime.calls()
                .callOnce(group, request(), TIMEOUT)
                .handle((answer, failure) -> answer != null && answer.code() == ResponseCode.SUCCESS);
    }

    /** Every user may send this request, and only a leader with a majority executes it. */
    private static Command request() {
        return Command.request(TriadCode.GET_OLDEST_MESSAGE_TIME)
                .with("producerGroup", "triad-probe")
                .with(ClusterDescription.ONLY, "true");
    }
}
