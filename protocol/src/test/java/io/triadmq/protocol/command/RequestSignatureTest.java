package io.triadmq.protocol.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RequestSignatureTest {
    /** The secret of the clients whose signed requests were captured. */
    private static final String SECRET = "SK67890";

    @Test
    void signaturesOfStockClients_areTheirs() throws MalformedFrameException {
        List<Command> signed = new ArrayList<>();
        for (CapturedFrame captured : CapturedFrame.all()) {
            Command frame = CommandCodec.decode(ByteBuffer.wrap(captured.frame()));
            if (frame.fields().get(RequestSignature.SIGNATURE) != null) {
                signed.add(frame);
            }
        }
        assertTrue(signed.size() >= 3, signed.size() + " signed requests");
        for (Command request : signed) {
            assertTrue(RequestSignature.isSignedWith(request, SECRET), request.toString());
            assertFalse(RequestSignature.isSignedWith(request, "another"), request.toString());
        }
    }

    @Test
    void ownSignature_replacesAnother_andCoversFieldsAndBody() {
        Command request = Command.request(1).with("topic", "orders").withBody("x".getBytes(StandardCharsets.UTF_8));
        Command first = RequestSignature.sign(request, "alice", "secret");
        assertTrue(RequestSignature.isSignedWith(first, "secret"));
        assertEquals(null, request.fields().get(RequestSignature.ACCESS_KEY));

        Command second = RequestSignature.sign(first, "node", "other");
        assertEquals("node", second.fields().get(RequestSignature.ACCESS_KEY));
        assertTrue(RequestSignature.isSignedWith(second, "other"));
        assertFalse(RequestSignature.isSignedWith(second.copy().with("topic", "invoices"), "other"));
        assertFalse(RequestSignature.isSignedWith(second.copy().withBody(new byte[] {1}), "other"));
        assertFalse(RequestSignature.isSignedWith(request, "secret"));
    }

    /** Handlers go by the first of two fields with one name, so that is the one which has to be signed. */
    @Test
    void fieldPutBeforeTheSignedOne_isNotSigned() throws MalformedFrameException {
        Command signed = RequestSignature.sign(Command.request(1).with("topic", "orders"), "alice", "secret");
        HeaderFields fields = new HeaderFields();
        fields.append("topic", "invoices");
        signed.fields().forEach(fields::append);
        FrameBuffer frame = new FrameBuffer();
        CommandCodec.encode(signed.copy().withFields(fields), frame);

        Command forged = CommandCodec.decode(ByteBuffer.wrap(frame.toByteArray()));

        assertEquals("invoices", forged.fields().get("topic"));
        assertFalse(RequestSignature.isSignedWith(forged, "secret"));
        assertTrue(RequestSignature.isSignedWith(signed, "secret"));
    }

    /** RocketMQ's Java client runs its zone hook after its signing hook. */
    @Test
    void zoneAddedAfterSigning_isAccepted_andAllElseStaysSigned() {
        Command signed = RequestSignature.sign(Command.request(1).with("topic", "orders"), "alice", "secret");
        Command withZone = signed.copy().with("__ZONE_NAME", "b").with("__ZONE_MODE", "true");

        assertTrue(RequestSignature.isSignedWith(withZone, "secret"));
        assertTrue(RequestSignature.isSignedWith(signed.copy().with("__ZONE_NAME", "b"), "secret"));
        assertFalse(RequestSignature.isSignedWith(withZone, "other"));
        assertFalse(RequestSignature.isSignedWith(withZone.copy().with("topic", "invoices"), "secret"));
        assertFalse(RequestSignature.isSignedWith(withZone.copy().with("__ZONE_OTHER", "x"), "secret"));
        assertFalse(RequestSignature.isSignedWith(withZone.copy().withBody(new byte[] {1}), "secret"));
    }

    @Test
    void zoneThatWasSigned_cannotBeChangedOrRemoved() {
        Command signed = RequestSignature.sign(Command.request(1).with("__ZONE_NAME", "b"), "alice", "secret");

        assertTrue(RequestSignature.isSignedWith(signed, "secret"));
        assertFalse(RequestSignature.isSignedWith(signed.copy().with("__ZONE_NAME", "c"), "secret"));
        assertFalse(RequestSignature.isSignedWith(signed.copy().with("__ZONE_NAME", ""), "secret"));
    }

    @Test
    void manyFields_areSignedInTimeThatGrowsWithTheirNumberOnly() {
        HeaderFields fields = new HeaderFields();
        for (int i = 0; i < 300_000; i++) {
            fields.append(Integer.toString(i), "x");
        }
        Command request = Command.request(1).withFields(fields);

        Command signed = assertTimeoutPreemptively(
                Duration.ofSeconds(20), () -> RequestSignature.sign(request, "alice", "secret"));

        assertTrue(RequestSignature.isSignedWith(signed, "secret"));
    }
}
