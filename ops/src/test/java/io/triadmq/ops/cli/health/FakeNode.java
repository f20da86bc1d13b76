package io.triadmq.ops.cli.health;

import io.triadmq.broker.fixture.NodeStatusFixture;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A fake node of a 3-node broker group. It answers status requests, and refuses all others. */
final class FakeNode implements AutoCloseable {
    private final RpcServer server;

    /** Starts node n0. */
    FakeNode(boolean leads) throws IOException {
        this(status("n0", leads, null, null));
    }

    FakeNode(NodeStatus status) throws IOException {
        server = NettyRpcServer.start(
                RpcServerConfig.of("127.0.0.1", List.of(0)),
                RequestRouter.builder()
                        .on(
                                TriadCode.NODE_STATUS,
                                (connection, request, responder) ->
                                        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                                                .withBody(status.toJson())))
                        .build(),
                ConnectionListener.NONE);
    }

    String address() {
        return "127.0.0.1:" + server.ports().get(0);
    }

    @Override
    public void close() {
        server.close();
    }

    /** Registers a node at a NameServer. The registration ends when the client closes. */
    static void claim(RpcClient client, String nameServer, int number, String address) throws Exception {
        Command claim = Command.request(TriadCode.CLAIM)
                .with(ClaimField.CLUSTER, "c")
                .with(ClaimField.GROUP, "broker-a")
                .with(ClaimField.NODE, "n" + (number - 1))
                .with(ClaimField.NUMBER, number)
                .with(ClaimField.ADDRESS, address)
                .with(ClaimField.ROLE, number == 1 ? "L" : "F")
                .with(ClaimField.TERM, 1);
        client.invoke(nameServer, claim, Duration.ofSeconds(20)).get(30, TimeUnit.SECONDS);
    }

    static NodeStatus status(String nodeId, boolean serving, @Nullable List<String> awaited, @Nullable String refuses) {
        return status(nodeId, serving ? "LEADER" : "FOLLOWER", awaited, refuses);
    }

    static NodeStatus status(String nodeId, String role, @Nullable List<String> awaited, @Nullable String refuses) {
        boolean serving = role.equals("LEADER");
        Map<String, String> peers = new LinkedHashMap<>();
        for (int node = 0; node < 3; node++) {
            peers.put("n" + node, "10.0.0." + node + ":10912");
        }
        return NodeStatusFixture.of(nodeId, role)
                .with("group", "broker-a")
                .with("address", "127.0.0.1:1")
                .with("serving", serving)
                .with("leaderId", serving ? nodeId : null)
                .with("peers", peers)
                .with("awaited", awaited)
                .with("refuses", refuses)
                .with("flush", "ASYNC")
                .build();
    }
}
