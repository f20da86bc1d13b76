package io.triadmq.broker.service.access.quota;

import static io.triadmq.broker.service.access.quota.Direction.CONSUME;
import static io.triadmq.broker.service.access.quota.Direction.SEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.body.Quota;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas on a real replica, with a clock that the test moves. */
final class QuotaLimiterTest {
    private TestReplica replica;
    private QuotaService quotas;
    private QuotaLimiter limiter;
    private long nanos;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        ReplicaState state = replica.state();
        quotas = new QuotaService(
                state.settings(),
                new CommandProposer(
                        replica.replica().proposals(), new ProposalOutcomes(state.leadership(), () -> false)));
        limiter = new QuotaLimiter(state.settings(), true, () -> nanos);
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private Outcome<?> tryPut(Quota quota) {
        CompletableFuture<Outcome<?>> done = new CompletableFuture<>();
        quotas.put(quota, done::complete);
        return done.join();
    }

    private void put(Quota quota) throws Exception {
        assertInstanceOf(Outcome.Done.class, tryPut(quota));
    }

    private boolean send(String user, String topic, int messages, int bytes) {
        Allowance allowance = limiter.allowance(SEND, user, topic);
        try {
            allowance.require();
        } catch (RefusedException overQuota) {
            return false;
        }
        allowance.charge(messages, bytes);
        return true;
    }

    /** How many of 1,000 single messages pass at one moment. */
    private long burst(String user, String topic) {
        return IntStream.range(0, 1000).filter(i -> send(user, topic, 1, 10)).count();
    }

    private void advance(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        limiter.sweep();
    }

    @Test
    void withoutAQuota_nothingIsMetered() {
        assertSame(Allowance.UNLIMITED, limiter.allowance(SEND, "alice", "orders"));
    }

    @Test
    void badQuotas_areRefused() throws Exception {

        for (Quota bad : List.of(
                Quota.ofTopic("orders"),
                Quota.ofTopic("orders").withSendBytes(0),
                Quota.ofTopic("orders").withConsumeBytes(-2),
                Quota.ofTopic("orders").withSendMessages(Long.MAX_VALUE),
                Quota.ofTopic("ord*").withSendBytes(1),
                Quota.ofUser("").withSendBytes(1),
                new Quota("group", "g", 1L, null, null, null))) {
            assertInstanceOf(Outcome.Refused.class, tryPut(bad), bad.toString());
        }
    }

    @Test
    void overAMinute_theRateHolds_forAnyBatchSize() throws Exception {
        put(Quota.ofTopic("orders").withSendMessages(100));
        Random random = new Random(7);
        long sent = 0;

        for (int millis = 0; millis < 60_000; millis++) {
            int batch = 1 + random.nextInt(250);
            sent += send("alice", "orders", batch, 1) ? batch : 0;
            advance(1);
        }

        assertTrue(sent >= 6_000 && sent <= 6_000 + 100 + 250, "sent " + sent);
    }

    @Test
    void idleTime_savesUpOneSecondOnly() throws Exception {
        put(Quota.ofTopic("orders").withSendBytes(500));
        assertEquals(50, burst("alice", "orders"));

        advance(3_600_000);

        assertEquals(50, burst("bob", "orders"));
        assertEquals(1000, burst("bob", "invoices"));
        assertSame(Allowance.UNLIMITED, limiter.allowance(CONSUME, "bob", "orders"));
    }

    @Test
    void requestThatOneQuotaRefuses_costsNothingOfTheOther() throws Exception {
        put(Quota.ofUser("alice").withSendMessages(30));
        put(Quota.ofTopic("orders").withSendMessages(10));

        assertEquals(10, burst("alice", "orders"));
        assertEquals(20, burst("alice", "invoices"));
        assertEquals(
                Map.of(
                        new QuotaLimiter.Refused("topic", SEND, "orders"), 990L,
                        new QuotaLimiter.Refused("user", SEND, "invoices"), 980L),
                limiter.refusals());
    }

    @Test
    void defaultQuota_givesEachUserItsOwnBucket_andYieldsLimitByLimit() throws Exception {
        put(Quota.ofUser(Quota.DEFAULT).withSendMessages(5));
        put(Quota.ofUser("carol").withConsumeMessages(1));
        put(Quota.ofUser("root").withSendMessages(Quota.UNLIMITED));

        assertEquals(5, burst("alice", "orders"));
        assertEquals(5, burst("bob", "orders"));
        assertEquals(5, burst("carol", "orders"));
        assertEquals(1000, burst("root", "orders"));
    }

    @Test
    void change_keepsTheOtherLimits_andAppliesAtOnce() throws Exception {
        put(Quota.ofTopic("orders").withSendMessages(100).withConsumeMessages(7));
        assertTrue(send("alice", "orders", 1, 1));

        put(Quota.ofTopic("orders").withSendMessages(3));

        assertEquals(3, burst("alice", "orders"));
        assertEquals(7, limiter.allowance(CONSUME, "alice", "orders").capMessages(32));
        assertSame(Allowance.UNLIMITED, limiter.browsing("alice", "orders"));
    }

    @Test
    void withoutAuthentication_userQuotasDoNotApply() throws Exception {
        put(Quota.ofUser(Quota.DEFAULT).withSendMessages(1));
        limiter = new QuotaLimiter(replica.state().settings(), false, () -> nanos);

        assertEquals(1000, burst("claimed", "orders"));
    }

    @Test
    void quotaThatStopsDelivery_isRefusedOrRaisesACondition() throws Exception {
        put(Quota.ofTopic("orders").withConsumeBytes(10));
        assertInstanceOf(Outcome.Refused.class, tryPut(Quota.ofTopic("orders").withConsumeBytes(0)));
        limiter.allowance(CONSUME, null, "orders").charge(1, 100);
        assertEquals(List.of(), limiter.conditions());

        limiter.allowance(CONSUME, null, "orders").charge(1, 10_000);
        assertEquals("topic orders", limiter.conditions().get(0).subject());

        put(Quota.ofTopic("orders").withConsumeBytes(Quota.UNLIMITED));
        assertEquals(List.of(), limiter.conditions());
    }
}
