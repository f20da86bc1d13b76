package io.triadmq.client.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Looks up routes at NameServers that know no topic. Only their delays advance the clock. */
final class SlowNameServerTest {
    private static final String SLOW = "slow:1";
    private static final String REFUSING = "refusing:1";
    private static final long TIMEOUT_MILLIS = 30_000;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile long delayMillis = 2_500;

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private RouteCache routesAt(String... addresses) {
        FakeRpc rpc = new FakeRpc(this::answer);
        NameServers servers = new NameServers(rpc, List.of(addresses), new Random(1));
        return new RouteCache(servers, rpc, new JsonRouteReader(), timer, now::get);
    }

    private @Nullable Command answer(String address, Command request, Duration timeout) {
        requests.incrementAndGet();
        if (address.equals(REFUSING)) {
            return null;
        }
        now.addAndGet(Math.min(delayMillis, timeout.toMillis()));
        return delayMillis > timeout.toMillis() ? null : Command.response(request, ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void slowNameServer_isHeard_alsoBesideOneThatIsDown() {
        for (RouteCache routes : List.of(routesAt(SLOW), routesAt(SLOW, REFUSING), routesAt(REFUSING, SLOW))) {
            assertNull(routes.find("orders", TIMEOUT_MILLIS));
            assertEquals(Set.of(), routes.peekGroups("orders", TIMEOUT_MILLIS));
        }
    }

    @Test
    void frozenNameServer_isAskedUntilTheCallersTimeout() {
        delayMillis = Long.MAX_VALUE;

        assertThrows(RequestFailedException.class, () -> routesAt(SLOW).find("orders", TIMEOUT_MILLIS));

        assertEquals(TIMEOUT_MILLIS, now.get());
    }

    @Test
    void wrongAddress_failsAfterOneRequest() {
        RequestFailedException failure = assertThrows(
                RequestFailedException.class, () -> routesAt(REFUSING).find("orders", TIMEOUT_MILLIS));

        assertEquals("no NameServer of [refusing:1] answers: dead", failure.getMessage());
        assertEquals(1, requests.get());
    }

    @Test
    void lookupThatTheDeadlineCutsShort_doesNotHideTheEarlierAnswer() {
        delayMillis = 400;
        TopicSearch search = new TopicSearch(routesAt(SLOW), now::get);

        RequestFailedException failure = assertThrows(
                RequestFailedException.class,
                () -> search.run(
                        () -> {
                            if (now.get() > 0) {
                                delayMillis = Long.MAX_VALUE;
                            }
                            return List.of();
                        },
                        600));

        assertTrue(String.valueOf(failure.getMessage()).startsWith("no broker has reported"), failure.getMessage());
    }

    @Test
    void pauseAfterALookup_doesNotProveThatTheTopicIsMissing() {
        FakeRpc rpc = new FakeRpc((address, request, timeout) -> Command.response(request, ResponseCode.SUCCESS));
        NameServers servers = new NameServers(rpc, List.of(SLOW), new Random(1));
        TopicSearch search =
                new TopicSearch(new RouteCache(servers, rpc, new JsonRouteReader(), timer, now::get), now::get);
        List<MessageQueue> queues = List.of(new MessageQueue("orders", "broker-a", 0));
        AtomicInteger lookups = new AtomicInteger();

        List<MessageQueue> found = search.run(
                () -> {
                    if (lookups.incrementAndGet() == 2) {
                        now.addAndGet(TopicSearch.OTHER_BROKERS_MILLIS);
                    }
                    return lookups.get() <= 2 ? List.of() : queues;
                },
                TIMEOUT_MILLIS);

        assertEquals(queues, found);
    }
}
