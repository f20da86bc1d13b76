package io.triadmq.client.consume.internal.assignment;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the start of a consumer whose lane does not exist. It runs before the first heartbeat, which would create an ordinary consumer
 * group. One check is enough, because the brokers never let a consumer create a consumer group that has been a lane.
 */
public final class LaneCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private LaneCheck() {}

    /**
     * Closes the runtime if it throws.
     *
     * @param lane null if the application has stated none
     * @throws TriadClientException unless a broker group confirms the lane
     */
    public static void require(ClientRuntime runtime, String group, @Nullable String lane) {
        try {
            if (lane != null) {
                ask(runtime, group, lane);
            }
        } catch (RuntimeException e) {
            runtime.close();
            throw e;
        }
    }

    private static List<BrokerGroup> brokerGroups(ClientRuntime runtime) {
        Command answer = RetryingCalls.await(
                runtime.nameServers().ask(() -> Command.request(RequestCode.GET_BROKER_CLUSTER_INFO), TIMEOUT),
                TIMEOUT.multipliedBy(2));
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new RequestFailedException(
                    answer.code(), "cannot list the broker groups, to check the lane: " + answer.remark());
        }
        List<BrokerGroup> found = new ArrayList<>();
        for (BrokerData each : BodyCodec.decode(answer.body(), ClusterInfo.class)
                .brokerAddrTable()
                .values()) {
            runtime.routes().learn(each.brokerName(), each.brokerAddrs());
            found.add(runtime.routes().group(each.brokerName()));
        }
        return found;
    }

    private static void ask(ClientRuntime runtime, String group, String lane) {
        String problem = "the NameServers know no broker group";
        for (BrokerGroup brokers : brokerGroups(runtime)) {
            Command answer;
            try {
                answer = runtime.calls()
                        .callAndWait(
                                brokers,
                                () -> Command.request(TriadCode.CHECK_LANE)
                                        .with("group", runtime.namespace().onWire(group))
                                        .with("lane", lane),
                                TIMEOUT);
            } catch (RequestFailedException e) {
                problem = e.getMessage();
                continue;
            }
            if (answer.code() == ResponseCode.SUCCESS) {
                return;
            }
            problem = answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                    ? "broker group " + brokers.name() + " does not support lanes"
                    : answer.remark();
            break;
        }
        throw new TriadClientException("the consumer cannot start in lane " + lane + ": " + problem);
    }
}
