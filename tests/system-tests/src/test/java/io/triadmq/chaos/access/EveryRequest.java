package io.triadmq.chaos.access;

import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** One request for each code that the protocol declares. All name a real topic, group, user and message, so they would take effect. */
final class EveryRequest {
    static final String TOPIC = "Payments";
    static final String GROUP = "ledger";
    static final String USER = "alice";

    static final List<String> RAFT_TYPES =
            List.of("Ping", "AppendEntries", "RequestVote", "ReadIndex", "GetFile", "InstallSnapshot", "TimeoutNow");

    private static final String BODY = """
            {"username":"alice","password":"changed","userType":"Super","subject":"User:alice","groupName":"ledger",
             "consumerGroup":"ledger","topic":"Payments","clientID":"c","kind":"topic","name":"Payments","sendBytes":1}
            """;

    private EveryRequest() {}

    static List<Command> of(String brokerName, long position) throws IllegalAccessException {
        Set<Integer> codes = new TreeSet<>();
        for (Class<?> declarations : List.of(RequestCode.class, TriadCode.class, ClusterCode.class)) {
            for (Field field : declarations.getFields()) {
                codes.add(field.getInt(null));
            }
        }
        return codes.stream().map(code -> request(code, brokerName, position)).toList();
    }

    static Command request(int code, String brokerName, long position) {
        Command request = Command.request(code)
                .with("topic", TOPIC)
                .with("consumerGroup", GROUP)
                .with("groupName", GROUP)
                .with("group", GROUP)
                .with("username", USER)
                .with("subject", "User:" + USER)
                .with("brokerName", brokerName)
                .with("cluster", "DefaultCluster")
                .with("namespace", "locked")
                .with("key", "k")
                .with("value", "changed")
                .with("offset", position)
                .with("queueId", 0)
                .with("queueOffset", 0)
                .with("commitOffset", 1)
                .with("maxMsgNums", 1)
                .with("sysFlag", 4)
                .with("subscription", "*")
                .with("rev", "")
                .with("waitMillis", 1)
                .withBody(BODY.getBytes(StandardCharsets.UTF_8));
        if (code == RequestCode.SEND_MESSAGE_V2 || code == RequestCode.SEND_BATCH_MESSAGE) {
            request.with("a", "p").with("b", TOPIC).with("c", "TBW102").with("d", 1);
            List.of("e", "f", "g", "h").forEach(field -> request.with(field, 0));
        } else if (code >= TriadCode.CLAIM) {
            // A claim of a new broker group.
            request.with("c", "DefaultCluster")
                    .with("b", "uninvited")
                    .with("n", "n0")
                    .with("a", "uninvited.invalid:1");
            request.with("r", "L").with("i", 1).with("t", 1).with("v", 1);
        }
        return request;
    }

    /**
     * A request without content, in the frame that the package comment of {@code io.triadmq.raftlog.jraft.transport} describes. A member
     * gets at least an error for it.
     */
    static byte[] raftRequest(String type) {
        byte[] name = ("com.alipay.sofa.jraft.rpc.RpcRequests$" + type + "Request").getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(22 + name.length)
                .put(new byte[] {1, 1, 0, 1, 1})
                .putInt(1)
                .put((byte) 1)
                .putInt(30_000)
                .putShort((short) name.length)
                .putShort((short) 0)
                .putInt(0)
                .put(name)
                .array();
    }
}
