package io.triadmq.raftlog.jraft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class FrameTest {
    private static byte[] bytes(ByteBuf frame) {
        try {
            return ByteBufUtil.getBytes(frame);
        } finally {
            frame.release();
        }
    }

    private static String hex(ByteBuf frame) {
        return HexFormat.of().formatHex(bytes(frame));
    }

    private static ByteBuf entries(int dataBytes) {
        return Unpooled.wrappedBuffer(bytes(FrameEncoder.request(7, 2000, Wire.entries(1, dataBytes))));
    }

    /** Older nodes read these frames with SOFABolt. */
    @Test
    void fixedFields_neverChange() {
        assertEquals("0101000001" + "00000000" + "01" + "ffffffff" + "0000000000000000", hex(FrameEncoder.ping()));
        assertEquals("0100000001" + "00000009" + "01" + "0000" + "0000000000000000", hex(FrameEncoder.pong(9)));
        assertEquals(
                "0100000201" + "00000009" + "01" + "0004" + "0000000000000000",
                hex(FrameEncoder.refusal(9, Frame.BUSY)));
        String request = hex(FrameEncoder.request(9, 2000, Wire.heartbeat()));
        assertEquals("0101000101" + "00000009" + "01" + "000007d0" + "003a" + "0013", request.substring(0, 36));
    }

    @Test
    void responseOfANodeWithoutChecksums_isRead() throws IOException {
        Message response =
                TimeoutNowResponse.newBuilder().setTerm(3).setSuccess(true).build();
        byte[] type = "com.alipay.sofa.jraft.rpc.RpcRequests$TimeoutNowResponse".getBytes(StandardCharsets.US_ASCII);
        byte[] head = HexFormat.of().parseHex("0100000201" + "00000009" + "01" + "0000" + "0038" + "0000" + "00000004");

        Frame frame = new FrameDecoder(Frame.RESPONSE, new ByteBudget(0))
                .next(Unpooled.wrappedBuffer(head, type, response.toByteArray()));

        assertEquals(9, frame.id);
        assertEquals(response.getClass().getName(), frame.typeName());
        assertEquals(response, frame.decode(response));
    }

    @Test
    void frame_mayBeSplitAnywhere() throws IOException {
        FrameDecoder decoder = new FrameDecoder(Frame.REQUEST, new ByteBudget(0));
        for (int split = 0; split < entries(40).readableBytes(); split++) {
            ByteBuf in = entries(40);

            assertNull(decoder.next(in.readSlice(split)));
            Frame frame = decoder.next(in);

            assertEquals(Wire.entries(1, 40), frame.decode(AppendEntriesRequest.getDefaultInstance()));
            assertEquals(2000, frame.timeoutOrStatus);
        }
    }

    @Test
    void lengthAboveTheLimit_isRefusedBeforeItsBodyArrives() {
        for (int length : new int[] {Frame.MAX_BODY_BYTES, Integer.MAX_VALUE, -1}) {
            ByteBuf head = entries(1).setInt(18, length).slice(0, Frame.REQUEST_HEAD_BYTES);
            FrameDecoder decoder = new FrameDecoder(Frame.REQUEST, new ByteBudget(Long.MAX_VALUE));

            String message = assertThrows(ProtocolException.class, () -> decoder.next(head))
                    .getMessage();

            assertTrue(message.contains("the limit is 33554432"), message);
        }
    }

    @Test
    void frameBeyondTheBudget_isSkipped_untilAnUnfinishedOneIsGivenUp() throws IOException {
        ByteBudget budget = new ByteBudget(15_000);
        FrameDecoder stalled = new FrameDecoder(Frame.REQUEST, budget);
        FrameDecoder other = new FrameDecoder(Frame.REQUEST, budget);
        assertNull(stalled.next(entries(10_000).slice(0, 100)));

        assertTrue(other.next(entries(10_000)).isDropped);
        assertFalse(other.next(entries(10)).isDropped, "small frames pass");
        stalled.close();
        assertFalse(other.next(entries(10_000)).isDropped);
    }

    @Test
    void largeFrame_isReadInPlace_andKeepsItsBufferUntilItIsReleased() throws IOException {
        FrameDecoder decoder = new FrameDecoder(
                Frame.REQUEST, new ByteBudget(Long.MAX_VALUE), new BodyBuffers(BodyBuffers.DIRECT_BYTES));
        ByteBuf in = entries(30_000);
        assertNull(decoder.next(in.readSlice(100)));
        assertNull(decoder.next(decoder.restOfBody().writeBytes(in, 10_000)));
        Frame first = decoder.next(decoder.restOfBody().writeBytes(in));

        assertFalse(decoder.next(entries(20_000)).body.isDirect());
        assertEquals(Wire.entries(1, 30_000), first.decode(AppendEntriesRequest.getDefaultInstance()));

        decoder.release(first);
        assertTrue(decoder.next(entries(20_000)).body.isDirect());
        decoder.release(first);
        assertFalse(decoder.next(entries(20_000)).body.isDirect(), "a second release frees nothing");
    }
}
