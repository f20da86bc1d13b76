package io.triadmq.bench.cluster;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Configures RocketMQ's controller inside the name server, and waits until its broker group is in sync. */
final class RocketMqController {
    private static final int CONTROLLER_GET_REPLICA_INFO = 1004;
    private static final int GET_BROKER_EPOCH_CACHE = 1007;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 250;
    private static final JsonMapper JSON = JsonMappers.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
            .build();

    private final RpcClient rpc;
    private final String address;

    RocketMqController(RpcClient rpc, int port) {
        this.rpc = rpc;
        this.address = RocketMqPorts.HOST + ":" + port;
    }

    String address() {
        return address;
    }

    Map<String, String> nameServerSettings(Path store) {
        return Map.of(
                "enableControllerInNamesrv", "true",
                "controllerDLegerGroup", "controller",
                "controllerDLegerPeers", "n0-" + address,
                "controllerDLegerSelfId", "n0",
                "controllerStorePath", store.toString());
    }

    /**
     * Waits until all brokers are in the SyncStateSet, and have the same log end and the same topics.
     *
     * <p>The set alone is not enough: a member may be 15 s behind, and a slave copies the topics only periodically.
     */
    void awaitInSync(List<String> brokers, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Optional<String> lag = findLag(brokers); lag.isPresent(); lag = findLag(brokers)) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "the replicas are not in sync within " + timeout.toSeconds() + " s: " + lag.get());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Optional<String> findLag(List<String> brokers) throws InterruptedException {
        try {
            Command request = Command.request(CONTROLLER_GET_REPLICA_INFO).with("brokerName", RocketMqCluster.GROUP);
            JsonNode members = query(address, request).required("syncStateSet");
            if (members.size() < brokers.size()) {
                return Optional.of("the SyncStateSet is " + members);
            }
            Set<ReplicaContents> contents = new HashSet<>();
            for (String broker : brokers) {
                contents.add(contentsOf(broker));
            }
            return contents.size() == 1 ? Optional.empty() : Optional.of("they hold " + contents);
        } catch (ExecutionException | IOException | JacksonException e) {
            return Optional.of(e.toString());
        }
    }

    private record ReplicaContents(long logEnd, Set<String> topics) {}

    private ReplicaContents contentsOf(String broker) throws InterruptedException, ExecutionException, IOException {
        JsonNode logEnd = query(broker, Command.request(GET_BROKER_EPOCH_CACHE)).required("maxOffset");
        Set<String> topics = new HashSet<>();
        query(broker, Command.request(RequestCode.GET_ALL_TOPIC_CONFIG))
                .required("topicConfigTable")
                .propertyNames()
                .forEach(topics::add);
        return new ReplicaContents(logEnd.asLong(0), topics);
    }

    private JsonNode query(String server, Command request)
            throws InterruptedException, ExecutionException, IOException {
        Command answer = rpc.invoke(server, request, CALL_TIMEOUT).get();
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new IOException(server + " refused request " + request.code() + ": " + answer.remark());
        }
        return JSON.readTree(answer.body());
    }
}
