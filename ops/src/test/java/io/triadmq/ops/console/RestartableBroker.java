package io.triadmq.ops.console;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A NameServer and the one node of {@code broker-a}, in this process. */
final class RestartableBroker implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final TestCluster cluster;
    private final TestNode node;

    RestartableBroker(Path directory, Map<String, String> moreSettings) throws IOException {
        cluster = new TestCluster(directory);
        node = cluster.addEmpty("broker-a").addWithoutPeers("n0", "127.0.0.1", moreSettings);
        start();
    }

    private void start() throws IOException {
        node.start();
        try (Admin admin = new Admin(nameServers(), TIMEOUT)) {
            Waiter.within(TIMEOUT).until("the broker did not register", () -> isRouted(admin));
        }
        cluster.group(0).awaitFounding();
    }

    private static boolean isRouted(Admin admin) {
        try {
            return admin.route(SystemTopic.TRANSACTION_GIVEN_UP).isPresent()
                    && admin.groups().get(0).leader() != null;
        } catch (RequestFailedException stillStarting) {
            return false;
        }
    }

    void restart() throws IOException {
        node.stop();
        start();
    }

    String nameServers() {
        return cluster.nameServers();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
