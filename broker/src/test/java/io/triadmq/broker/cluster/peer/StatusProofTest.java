package io.triadmq.broker.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.AccessConfig.Login;
import io.triadmq.protocol.command.Command;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class StatusProofTest {
    private final StatusProof node = new StatusProof(new Login("node", "hidden"));

    private static Command answer(StatusProof by, Command request) {
        AtomicReference<Command> answer = new AtomicReference<>();
        by.proving(request, answer::set).respond(Command.response(request, 0).withBody(new byte[] {1}));
        return answer.get();
    }

    @Test
    void proof_holdsOnlyForItsRequestAndItsStatus() {
        Command request = node.newRequest();
        Command answer = answer(new StatusProof(new Login("node", "hidden")), request);

        assertTrue(node.isProven(request, answer));
        assertFalse(node.isProven(node.newRequest(), answer));
        assertFalse(node.isProven(request, answer.withBody(new byte[] {2})));
        assertFalse(node.isProven(request, request));
    }

    @Test
    void holderOfAnotherSecret_neitherGivesNorGetsAProof() {
        StatusProof stranger = new StatusProof(new Login("node", "guess"));
        Command request = node.newRequest();

        assertFalse(node.isProven(request, answer(stranger, request)));
        assertTrue(answer(node, stranger.newRequest()).fields().isEmpty());
    }
}
