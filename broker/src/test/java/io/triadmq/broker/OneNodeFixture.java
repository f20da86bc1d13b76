package io.triadmq.broker;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.command.Command;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** A connection and a topic name for each test of {@link OneNodeBrokerIT}. */
abstract class OneNodeFixture {
    static final Duration LESS_THAN_THE_LEASE = Duration.ofSeconds(40);

    final TestGroup group;
    final String broker;

    WireClient client;
    String topic;

    OneNodeFixture(TestGroup group) {
        this.group = group;
        this.broker = group.address(0);
    }

    @BeforeEach
    void connect(TestInfo test) {
        client = new WireClient();
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    static <T> T assertNotNull(T value) {
        org.junit.jupiter.api.Assertions.assertNotNull(value);
        return value;
    }

    Command answer(Command request) {
        try {
            return client.ask(broker, request);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
