package io.triadmq.broker.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.SdkTrait;
import io.triadmq.broker.grpc.message.ReceiveLimit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Refuses a half message whose transaction check could never reach a producer. Runs on the leader; never blocks. */
public final class HalfMessageGate {
    private static final long POLL_MILLIS = 50;

    /** A new leader learns of the producers on other nodes within these 2 s. */
    private static final int MAX_POLLS = 40;

    /** For the fields that the broker adds to the message in a check. */
    private static final int CHECK_EXTRA_BYTES = 2048;

    private final Predicate<String> canAsk;
    private final ScheduledExecutorService timer;

    /** @param canAsk whether a check for a topic has a producer to go to */
    public HalfMessageGate(Predicate<String> canAsk, ScheduledExecutorService timer) {
        this.canAsk = canAsk;
        this.timer = timer;
    }

    /** Completes when the message may be stored, or fails with a {@link CallRefusal}. */
    CompletableFuture<Boolean> admit(Call call, Message half) {
        CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        if (!ReceiveLimit.allows(half.getSerializedSize() + CHECK_EXTRA_BYTES, call.sdk())) {
            admitted.completeExceptionally(new CallRefusal(
                    Code.MESSAGE_BODY_TOO_LARGE,
                    "the transaction check for this message would exceed the 4 MiB that the SDK can receive"));
        } else if (call.sdk().has(SdkTrait.NEVER_REOPENS_STREAM)) {
            awaitProducer(call, half.getTopic().getName(), MAX_POLLS, admitted);
        } else {
            admitted.complete(true);
        }
        return admitted;
    }

    private void awaitProducer(Call call, String topic, int pollsLeft, CompletableFuture<Boolean> admitted) {
        if (canAsk.test(topic)) {
            admitted.complete(true);
        } else if (pollsLeft == 0 || call.isCancelled() || call.remainingMillis() < 5 * POLL_MILLIS) {
            admitted.completeExceptionally(new CallRefusal(
                    Code.PRECONDITION_FAILED,
                    "no producer of topic " + topic + " can get transaction checks, and this SDK never reopens its"
                            + " Telemetry stream. Start a new producer that names the topic in its options"));
        } else {
            var unused = timer.schedule(
                    () -> awaitProducer(call, topic, pollsLeft - 1, admitted), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
