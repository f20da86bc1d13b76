package io.triadmq.broker.remoting.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PooledHandlerTest {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

    private final AtomicLong now = new AtomicLong();
    private final BlockingQueue<Command> answers = new LinkedBlockingQueue<>();
    private final PullPool pool = new PullPool("test", 1, 2);
    private final PooledHandler handler = new PooledHandler(
            pool,
            (connection, request, responder) -> responder.respond(Command.response(request, ResponseCode.SUCCESS)),
            LONGEST_WAIT,
            now::get);

    @AfterEach
    void close() {
        pool.close();
    }

    private void ask() {
        handler.handle(new FakeConnection(1), Command.request(RequestCode.QUERY_MESSAGE), answers::add);
    }

    private Command answer() throws InterruptedException {
        Command answer = answers.poll(1, TimeUnit.MINUTES);
        assertTrue(answer != null, "no answer");
        return answer;
    }

    @Test
    void requestThatWaitedTooLong_isAnsweredBusy_asIsOneTooMany() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch free = new CountDownLatch(1);
        pool.execute(() -> {
            begun.countDown();
            awaitQuietly(free);
        });
        begun.await();
        ask();
        now.addAndGet(LONGEST_WAIT.toNanos());
        ask();
        ask();
        assertEquals(ResponseCode.SYSTEM_BUSY, answer().code(), "the third");

        now.incrementAndGet();
        free.countDown();

        Command late = answer();
        assertEquals(ResponseCode.SYSTEM_BUSY, late.code());
        assertTrue(String.valueOf(late.remark()).contains("waited for 5 s"), late.remark());
        assertEquals(ResponseCode.SUCCESS, answer().code());
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void largeOneWayRequests_waitOnlyUpToOneMiB() throws Exception {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Integer> served = new CompletableFuture<>();
        AtomicInteger count = new AtomicInteger();
        try (PullPool roomy = new PullPool("roomy", 1, 1_000)) {
            roomy.execute(blocked::join);
            PooledHandler counting =
                    new PooledHandler(roomy, (connection, request, responder) -> count.incrementAndGet());
            for (int i = 0; i < 100; i++) {
                counting.handle(new FakeConnection(1), Command.oneWay(1).withBody(new byte[100_000]), answer -> {});
            }
            roomy.execute(() -> served.complete(count.get()));
            blocked.complete(null);
            assertEquals(10, served.get(60, TimeUnit.SECONDS));
        }
    }
}
