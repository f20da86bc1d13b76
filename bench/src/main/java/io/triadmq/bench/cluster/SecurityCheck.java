package io.triadmq.bench.cluster;

import io.triadmq.client.Credentials;
import io.triadmq.client.Tls;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Checks that a cluster of the bench enforces TLS and authentication, so that its figures include their cost. */
final class SecurityCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int NO_ANSWER = -1;

    private SecurityCheck() {}

    /** @throws IllegalStateException unless the broker serves the administrator, and only with both */
    static void run(String broker, ClientAccess access) throws InterruptedException {
        int complete = responseCode(broker, access.credentials(), access.tls());
        int unsigned = responseCode(broker, null, access.tls());
        int plain = responseCode(broker, access.credentials(), Tls.off());
        if (complete != ResponseCode.SUCCESS
                || unsigned != ResponseCode.NO_PERMISSION
                || plain == ResponseCode.SUCCESS) {
            throw new IllegalStateException(broker + " must serve only clients with TLS and credentials. It answered "
                    + complete + " with both, " + unsigned + " without credentials and " + plain
                    + " without TLS (-1: no answer)");
        }
    }

    private static int responseCode(String broker, @Nullable Credentials user, Tls tls) throws InterruptedException {
        Command request = Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                .withBody(
                        SubscriptionGroupConfig.defaults("bench-security-check").toJson());
        try (RpcClient rpc = RpcClients.create(user, tls)) {
            return rpc.invoke(broker, request, TIMEOUT).get().code();
        } catch (ExecutionException e) {
            return NO_ANSWER;
        }
    }
}
