package io.triadmq.broker.service.messaging.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.testing.FakeConnection;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class TransactionSendersTest {
    @Test
    void forgettingAConnection_doesNotCompareItWithEveryProducer() {
        TransactionSenders senders = new TransactionSenders();
        for (int number = 1; number <= 1_000; number++) {
            senders.sent("P" + number, new FakeConnection(number));
        }
        Set<ClientSession> others = Set.copyOf(senders.of("P1"));
        AtomicInteger calls = new AtomicInteger();
        ClientSession connection = countingCalls(calls);
        senders.sent("P1", connection);
        senders.sent("own", connection);

        senders.forget(connection);

        assertTrue(calls.get() < 100, calls + " calls");
        assertEquals(others, senders.of("P1"));
        assertFalse(senders.groups().contains("own"));
    }

    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    private static ClientSession countingCalls(AtomicInteger calls) {
        ClientSession target = new FakeConnection(2_000);
        return (ClientSession) Proxy.newProxyInstance(
                ClientSession.class.getClassLoader(),
                new Class<?>[] {ClientSession.class},
                (proxy, method, arguments) -> {
                    calls.incrementAndGet();
                    return method.getName().equals("equals") ? proxy == arguments[0] : method.invoke(target, arguments);
                });
    }
}
