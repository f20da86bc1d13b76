package embedding;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.StateMachine;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Uses the classes that the manual names for embedding. The arguments are a free port and the directory of the store. */
public final class Embedding {
    public static void main(String[] arguments) throws Exception {
        try (NameServer nameServer = NameServer.start(new NameServerConfig("127.0.0.1", 0, 60_000))) {
            String address = "127.0.0.1:" + nameServer.port();
            Map<String, String> settings = Map.of(
                    "namesrvAddr", address,
                    "bindAddress", "127.0.0.1",
                    "listenPort", arguments[0],
                    "mappedFileSizeCommitLog", "16777216");
            try (Broker broker = Broker.start(BrokerConfig.of(settings, Path.of(arguments[1])), Throwable::printStackTrace);
                    Admin admin = new Admin(address, Duration.ofSeconds(60));
                    Producer producer = Producer.builder("shop").nameServers(address).sendTimeout(Duration.ofSeconds(60)).build()) {
                while (!broker.status().serving() || admin.groups().isEmpty()) {
                    Thread.sleep(50);
                }
                admin.putTopic(TopicSpec.of("Orders", 1));
                System.out.println(producer.send(new Message("Orders", "order-1".getBytes(UTF_8))).status());
            }
        }
    }

    static String localCluster(Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterSpec.in(directory).groups(1).nodesPerGroup(3).build())) {
            cluster.awaitReady(Duration.ofMinutes(1));
            String leader = cluster.awaitLeader(cluster.groups().getFirst(), Duration.ofMinutes(1)).name();
            cluster.kill(leader);
            cluster.startNode(leader);
            return cluster.nameServerAddresses();
        }
    }

    static boolean raftLog(Path directory, StateMachine<String> machine) throws Exception {
        CommitLogConfig config = new CommitLogConfig(
                "g", "n0", List.of(new CommitLogConfig.Peer("n0", "127.0.0.1", 10_912)), directory, 1 << 20,
                CommitLogConfig.FlushMode.SYNC, Duration.ofSeconds(1), Duration.ofSeconds(1), 1 << 20, true);
        try (CommitLog<String> log = JRaftCommitLog.start(config, machine)) {
            log.append(new byte[1], log.status().term(), System.out::println);
        }
        return config.mayFound();
    }
}
