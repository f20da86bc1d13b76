package io.triadmq.broker.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.fixture.AccessFixture;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.FakeLeadership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettingForwarderTest {
    private static final AccessConfig.Login NODE = new AccessConfig.Login("node", "hidden");

    private final List<Integer> answers = new ArrayList<>();

    private void receive(AccessConfig access, Command change) {
        GroupMembership membership = new GroupMembership(
                System::nanoTime,
                new FakeLeadership(),
                new ClientRegistry(Clock.systemUTC(), System::nanoTime),
                new GroupDirectory(),
                List.of());
        NodeIdentity identity =
                new NodeIdentity("c", "b", "n0", List.of(new Peer("n0", "h", 1)), "", true, /* joins= */ false);
        RequestHandler settings =
                (connection, request, responder) -> responder.respond(Command.response(request, ResponseCode.SUCCESS));
        new SettingForwarder(new LiveRoster(identity), membership, access, NODE::secret)
                .receiver(settings)
                .handle(new FakeConnection(1), change, answer -> answers.add(answer.code()));
    }

    @Test
    void settingsFromANameServer_areNotTaken_whereRequestsAreSigned() {
        AccessConfig signed = AccessFixture.of(true, true, NODE);
        Command change = Command.request(RequestCode.UPDATE_BROKER_CONFIG).withBody(new byte[1]);
        receive(signed, change);
        receive(signed, RequestSignature.sign(change, "node", "guessed"));
        receive(signed, RequestSignature.sign(change, "node", "hidden"));
        receive(AccessConfig.OPEN, change);
        assertEquals(
                List.of(
                        ResponseCode.NO_PERMISSION,
                        ResponseCode.NO_PERMISSION,
                        ResponseCode.SUCCESS,
                        ResponseCode.SUCCESS),
                answers);
    }
}
