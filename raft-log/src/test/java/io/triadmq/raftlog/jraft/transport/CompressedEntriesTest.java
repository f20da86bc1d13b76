package io.triadmq.raftlog.jraft.transport;

import static io.triadmq.raftlog.jraft.transport.CompressedEntries.MAX_BYTES;
import static io.triadmq.raftlog.jraft.transport.CompressedEntries.MIN_BYTES;
import static io.triadmq.raftlog.jraft.transport.Wire.addressOf;
import static io.triadmq.raftlog.jraft.transport.Wire.ask;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.triadmq.raftlog.PeerCompression;
import io.triadmq.raftlog.PeerSecurity;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CompressedEntriesTest {
    private final Wire wire = new Wire();
    private final CountingDeflate leader = new CountingDeflate();
    private final CountingDeflate follower = new CountingDeflate();
    private final PeerClient client =
            wire.client(new PeerNetwork(name -> name, name -> false, PeerSecurity.NONE, leader));

    @AfterEach
    void close() throws Exception {
        wire.close();
    }

    /** The answer to a first request follows the answer to the offer. */
    private Endpoint negotiatedWith(@Nullable PeerCompression compression) throws Exception {
        Endpoint address = addressOf(wire.server(PeerSecurity.NONE, compression));
        ask(client, address, Wire.entries(0, 0));
        return address;
    }

    private static byte[] filled(int bytes, int value) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) value);
        return payload;
    }

    private static AppendEntriesRequest request(long term, long previousIndex, byte[]... payloads) {
        AppendEntriesRequest.Builder request =
                Wire.heartbeat().toBuilder().setTerm(term).setPrevLogIndex(previousIndex);
        for (byte[] payload : payloads) {
            request.addEntries(EntryMeta.newBuilder()
                            .setTerm(term)
                            .setType(EntryType.ENTRY_TYPE_DATA)
                            .setDataLen(payload.length))
                    .setData(request.getData().concat(ByteString.copyFrom(payload)));
        }
        return request.build();
    }

    private void assertArrives(Endpoint to, AppendEntriesRequest request) throws Exception {
        ask(client, to, request);
        assertArrayEquals(request.getData().toByteArray(), wire.lastData);
    }

    private void assertRefused(Endpoint to, Message request) {
        ExecutionException refusal = assertThrows(ExecutionException.class, () -> ask(client, to, request));
        assertEquals(to + " found the request corrupt", refusal.getCause().getMessage());
    }

    @Test
    void entriesOfEveryKind_arriveWhole_andOnlyThoseThatShrinkAreExpanded() throws Exception {
        byte[] noise = new byte[MIN_BYTES];
        new Random(1).nextBytes(noise);
        AppendEntriesRequest request = request(
                1, 0, filled(MIN_BYTES - 1, 1), filled(MIN_BYTES, 2), new byte[0], noise, filled(MAX_BYTES + 1, 3));

        assertArrives(negotiatedWith(follower), request);

        assertEquals(2, leader.compressedOn.size());
        assertEquals(1, follower.expanded.get());
    }

    @Test
    void entry_isCompressedOnceForAllFollowers_andAgainInAnotherTerm() throws Exception {
        Endpoint first = negotiatedWith(follower);
        Endpoint second = negotiatedWith(follower);

        assertArrives(first, request(1, 0, filled(MIN_BYTES, 1), filled(MIN_BYTES, 2)));
        assertArrives(second, request(1, 1, filled(MIN_BYTES, 2)));
        assertEquals(2, leader.compressedOn.size());

        assertArrives(second, request(2, 1, filled(MIN_BYTES, 3)));
        assertEquals(4, follower.expanded.get());
    }

    @Test
    void nodeWithoutCompression_getsPlainEntries_andRefusesOthers() throws Exception {
        Endpoint plain = negotiatedWith(null);
        AppendEntriesRequest request = request(1, 0, filled(MIN_BYTES, 1));

        assertArrives(plain, request);
        assertEquals(List.of(), leader.compressedOn);
        assertRefused(plain, new CompressedEntries(leader).compress(request));
    }

    @Test
    void entriesThatExpandToOtherBytes_areRefused_andReturnTheirBudget() throws Exception {
        Endpoint wrong = negotiatedWith(new CountingDeflate() {
            @Override
            public byte[] expand(byte[] compressed, int maxBytes) {
                return filled(maxBytes, 1);
            }
        });
        for (long bytes = 0; bytes <= InboundConnections.BUDGET_BYTES; bytes += MAX_BYTES) {
            assertRefused(wrong, request(1, 0, filled(MAX_BYTES, 2)));
            assertArrives(wrong, request(1, 1, filled(MAX_BYTES, 1)));
        }
    }

    @Test
    void entryThatFailsToCompress_isSentAsItIs() throws Exception {
        CompressedEntries failing = new CompressedEntries(new CountingDeflate() {
            @Override
            public byte[] compress(byte[] payload) {
                throw new IllegalStateException("no native memory");
            }
        });
        AppendEntriesRequest request = request(1, 0, filled(MIN_BYTES, 1));

        assertEquals(request, CompressedEntries.expand((AppendEntriesRequest) failing.compress(request), follower));
    }

    @Test
    void sizesAboveTheLimits_areRefusedBeforeAnythingExpands() {
        AppendEntriesRequest sent =
                (AppendEntriesRequest) new CompressedEntries(leader).compress(request(1, 0, filled(MIN_BYTES, 1)));
        assertTrue(sent.getSerializedSize() < MIN_BYTES / 8);

        for (long size : new long[] {-1, MAX_BYTES + 1, Long.MAX_VALUE}) {
            AppendEntriesRequest claim = sent.toBuilder()
                    .setEntries(0, sent.getEntries(0).toBuilder().setDataLen(size))
                    .build();
            assertThrows(IOException.class, () -> {
                CompressedEntries.expandedBytes(claim);
                CompressedEntries.expand(claim, follower);
            });
        }
        assertEquals(0, follower.expanded.get());
    }
}
