package io.triadmq.bench.site;

import io.triadmq.bench.site.process.SiteSize;
import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigList;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Creates many topics in one broker group of TriadMQ or RocketMQ. */
final class SiteTopics {
    private static final int TOPICS_PER_REQUEST = 100;

    private SiteTopics() {}

    /** Returns when the NameServer has the last topic's route. */
    static void create(RpcClient rpc, String nameServer, List<String> names) throws InterruptedException {
        for (int from = 0; from < names.size(); from += TOPICS_PER_REQUEST) {
            List<TopicConfig> topics = names.stream()
                    .skip(from)
                    .limit(TOPICS_PER_REQUEST)
                    .map(name -> new TopicConfig(
                            name,
                            SiteSize.QUEUES,
                            SiteSize.QUEUES,
                            TopicSpec.READ_WRITE,
                            TopicConfig.SINGLE_TAG,
                            0,
                            false,
                            Map.of()))
                    .toList();
            call(
                    rpc,
                    leader(rpc, nameServer),
                    Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
                            .withBody(new TopicConfigList(topics).toJson()));
        }
        call(
                rpc,
                nameServer,
                Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", names.get(names.size() - 1)));
    }

    private static String leader(RpcClient rpc, String nameServer) throws InterruptedException {
        Command answer = call(rpc, nameServer, Command.request(RequestCode.GET_BROKER_CLUSTER_INFO));
        return Optional.ofNullable(BodyCodec.decode(answer.body(), ClusterInfo.class)
                        .brokerAddrTable()
                        .get(SiteServers.MAIN_GROUP))
                // During an election, any node holds the request for the next leader.
                .flatMap(group -> group.brokerAddrs().entrySet().stream().min(Map.Entry.comparingByKey()))
                .orElseThrow(() -> new IllegalStateException(SiteServers.MAIN_GROUP + " is not registered"))
                .getValue();
    }

    /** Retries until the server answers with success. */
    private static Command call(RpcClient rpc, String address, Command request) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (true) {
            Command answer = rpc.invoke(address, request, SiteServers.TIMEOUT).join();
            if (answer.code() == ResponseCode.SUCCESS) {
                return answer;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        address + " refused request " + request.code() + ": " + answer.remark());
            }
            Thread.sleep(100);
        }
    }
}
