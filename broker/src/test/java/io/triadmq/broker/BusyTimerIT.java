package io.triadmq.broker;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.threads.BrokerThreads;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.testing.Waiter;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a broker's periodic work cannot keep the broker out of the routes. */
@Tag("system")
@Timeout(300)
final class BusyTimerIT {
    private static final Waiter WAITER = Waiter.within(Duration.ofSeconds(45)).everyMillis(100);

    @Test
    void broker_registersItsTopics_whileItsPeriodicWorkHangs(@TempDir Path directory) throws Exception {
        try (TestNameServer nameServer = new TestNameServer();
                TestGroup group = TestGroup.found(directory, 1, Map.of());
                WireClient client = new WireClient()) {
            group.settled();
            WAITER.await()
                    .ignoreExceptions()
                    .untilAsserted(() -> client.sendOk(group.address(0), "Orders", 0, "creates the topic"));
            BrokerThreads threads = (BrokerThreads) field(field(field(group.broker(0), "node"), "node"), "threads");
            List<Executor> periodic =
                    List.of(threads.timer(), threads.checks(), threads.retention(), threads.delayedDelivery());
            CountDownLatch hanging = new CountDownLatch(periodic.size());
            CompletableFuture<Boolean> release = new CompletableFuture<>();
            try {
                periodic.forEach(thread -> thread.execute(() -> {
                    hanging.countDown();
                    release.join();
                }));
                hanging.await();

                String address = nameServer.address();
                group.broker(0).setNameServers(List.of(address));

                WAITER.await().alias("the route").ignoreExceptions().until(() -> hasRoute(client, address));
            } finally {
                release.complete(true);
            }
        }
    }

    private static boolean hasRoute(WireClient client, String nameServer) throws Exception {
        Command request = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "Orders");
        return client.ask(nameServer, request).code() == ResponseCode.SUCCESS;
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
