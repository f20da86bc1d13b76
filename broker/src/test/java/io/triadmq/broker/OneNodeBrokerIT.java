package io.triadmq.broker;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** Tests a single broker with a real CommitLog, over real sockets. */
final class OneNodeBrokerIT {
    private static TestGroup group;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(root, 1, Map.of());
        group.leader();
        String broker = group.address(0);
        try (WireClient client = new WireClient()) {
            // The template topic is created right after the election.
            Waits.until("the template topic", () -> {
                try {
                    return client.ask(
                                            broker,
                                            Command.request(RequestCode.GET_TOPIC_CONFIG)
                                                    .with("topic", "TBW102"))
                                    .code()
                            == ResponseCode.SUCCESS;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    @Nested
    final class Messages extends OneNodeMessageCases {
        Messages() {
            super(OneNodeBrokerIT.group);
        }
    }

    @Nested
    final class ConsumerGroups extends OneNodeGroupCases {
        ConsumerGroups() {
            super(OneNodeBrokerIT.group);
        }
    }

    @Nested
    final class Retries extends OneNodeRetryCases {
        Retries() {
            super(OneNodeBrokerIT.group);
        }
    }
}
