package io.triadmq.protocol.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.protocol.identity.GroupIdentity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NodeStatusTest {
    private static final NodeStatus STATUS = new NodeStatus(
            "c",
            "broker-a",
            "n1",
            2,
            "127.0.0.1:10911",
            "FOLLOWER",
            false,
            7,
            null,
            null,
            Map.of("n0", "127.0.0.1:10912"),
            List.of("n0"),
            "SENDS",
            2048L,
            "ASYNC",
            1,
            20,
            19,
            18,
            17,
            0,
            4096,
            123,
            1_700_000_000_000L,
            "0.1.0",
            List.of(),
            1,
            1,
            null,
            List.of(),
            0,
            null,
            List.of(),
            null,
            0,
            0,
            null,
            null,
            0,
            null,
            false,
            "",
            false,
            false);

    @Test
    void writtenStatus_isReadBackEqual() {
        assertEquals(STATUS, NodeStatus.fromJson(STATUS.toJson()));
    }

    @Test
    void identityAndStoreId_areTopLevelFieldsOfTheJson() {
        String fields =
                "\"identity\":{\"groupId\":\"g\",\"founded\":1,\"recovered\":2,\"established\":true},\"storeId\":9}";
        String plain = new String(STATUS.toJson(), StandardCharsets.UTF_8);
        String extended = plain.replace("\"storeId\":0}", fields);

        NodeStatus read = NodeStatus.fromJson(extended.getBytes(StandardCharsets.UTF_8));

        assertEquals(new GroupIdentity("g", 1, 2, true), read.identity());
        assertEquals(9, read.withGrpc("h:1", List.of()).storeId());
        assertEquals(extended, new String(read.toJson(), StandardCharsets.UTF_8));
    }

    @Test
    void unknownField_isIgnored() {
        String text = new String(STATUS.toJson(), StandardCharsets.UTF_8);
        String newer = "{\"new\":[1]," + text.substring(1);
        assertEquals(STATUS, NodeStatus.fromJson(newer.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void nodeThatReportsNoLevels_isAtLevelOne() {
        NodeStatus old = NodeStatus.fromJson("{\"nodeId\":\"n0\"}".getBytes(StandardCharsets.UTF_8));
        assertEquals(List.of(1, 1), List.of(old.featureLevel(), old.knownLevel()));
        NodeStatus newer =
                NodeStatus.fromJson("{\"featureLevel\":2,\"knownLevel\":3}".getBytes(StandardCharsets.UTF_8));
        assertEquals(List.of(2, 3), List.of(newer.featureLevel(), newer.knownLevel()));
    }

    @Test
    void somethingElse_isABadRequest() {
        byte[] text = "hello".getBytes(StandardCharsets.UTF_8);
        assertThrows(BadRequestException.class, () -> NodeStatus.fromJson(text));
    }
}
