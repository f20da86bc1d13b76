package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.produce.internal.send.AttemptResult;
import io.triadmq.client.produce.internal.send.AttemptResult.Fenced;
import io.triadmq.client.produce.internal.send.AttemptResult.Gap;
import io.triadmq.client.produce.internal.send.AttemptResult.Lost;
import io.triadmq.client.produce.internal.send.AttemptResult.Moved;
import io.triadmq.client.produce.internal.send.AttemptResult.Rejected;
import io.triadmq.client.produce.internal.send.AttemptResult.Retry;
import io.triadmq.client.produce.internal.send.AttemptResult.Stored;
import io.triadmq.client.produce.internal.send.KeyRouter;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.Refusal;
import io.triadmq.protocol.command.ResponseCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends one producer's messages to one queue: in order, each stored at most once, each with an outcome.
 *
 * <p>Messages have sequence numbers per epoch, and several requests are in flight at a time. The broker stores sequence
 * n+1 only after n and detects duplicates. After a failure, the pipeline resends all unanswered requests in order, with
 * their old numbers (go-back-N).
 *
 * <p>A number is never used for two messages. If a numbered message times out or is rejected, the pipeline first fences
 * the epoch at the broker. The response says what was stored; the rest is renumbered in the next epoch.
 *
 * <p>No clock and no I/O: each event carries the time, in monotonic milliseconds. Not thread-safe.
 */
final class SendPipeline {
    private enum Mode {
        SENDING,
        /** The epoch must be fenced before any further send. */
        FENCING
    }

    /** Batches are not made smaller than this when a broker rejects one. */
    private static final int SMALLEST_REQUEST_BYTES = 4 << 10;

    private PipelineLimits limits;
    private final PipelineOutlet out;

    /** The messages that have no sequence number yet. */
    private final ArrayDeque<PendingSend> waiting = new ArrayDeque<>();

    /** The numbered requests that are not acknowledged yet. */
    private final PipelineWindow inFlight;

    private final PipelineOutcomes outcomes;

    private Mode mode = Mode.SENDING;
    private int epoch;
    private long nextSequence;

    // The last message that the broker is known to have stored; -1 if there is none.
    private int storedEpoch = -1;
    private long storedSequence = -1;

    /** The size up to which messages share a request. It shrinks when the broker rejects a batch as illegal. */
    private int maxRequestBytes;

    private int failures;
    private long retryAt;

    /** A quota refused the oldest request. The failed requests then go again one at a time, so their bytes are not sent in vain. */
    private boolean throttled;

    private int fenceEpoch;
    private int fenceAttempt;
    private boolean fenceOpen;

    /**
     * Set when a broker refuses a send because the topic is missing and may not be created. The next epoch clears it.
     */
    private @Nullable Refusal noTopic;

    /** No message expires before this time. */
    private long nextExpiry = Long.MAX_VALUE;

    SendPipeline(PipelineLimits limits, PipelineOutlet out) {
        this.limits = limits;
        this.out = out;
        this.outcomes = new PipelineOutcomes(out);
        this.inFlight = new PipelineWindow(limits);
        this.maxRequestBytes = limits.maxRequestBytes();
    }

    /**
     * Takes a message; from now on its outcome is reported to the outlet, exactly once. It leaves with the next {@link
     * #tick}, so that messages offered together can travel together.
     */
    void offer(PendingSend message, long now) {
        waiting.add(message);
        nextExpiry = Math.min(nextExpiry, message.deadline());
    }

    /** Applies to the requests that leave from now on. */
    void useLimits(PipelineLimits changed) {
        limits = changed;
        inFlight.useLimits(changed);
    }

    /** Sends, retries and expires the messages that are due. */
    void tick(long now) {
        pump(now);
    }

    /** Retries the requests in flight at once, because they may not have reached the new leader. */
    void leaderChanged(long now) {
        retryAt = now;
        failures = 0;
        if (mode == Mode.FENCING) {
            fenceOpen = false;
        } else {
            inFlight.forEach(PipelineRequest::fail);
        }
        pump(now);
    }

    /** Handles the result of an attempt. Each attempt has one result, and results arrive in any order. */
    void answered(PipelineRequest request, int attempt, AttemptResult answer, long now) {
        if (request.isRetired()) {
            return;
        }
        if (provesNothingStored(answer)) {
            request.clearAttempt();
        }
        switch (answer) {
            case Stored stored -> retireStored(request, stored, now);
            case Rejected rejected -> reject(request, rejected, now);
            case Retry retry -> {
                outcomes.attemptFailed(retry.code(), retry.why());
                if (failIfCurrent(request, attempt)) {
                    backOff(request, retry.busy(), isOverQuota(retry), now);
                }
            }
            case Lost(String why) -> {
                outcomes.attemptFailed(SendRefusedException.NO_CODE, why);
                if (failIfCurrent(request, attempt)) {
                    backOff(request, /* busy= */ false, /* overQuota= */ false, now);
                }
            }
            case Gap(long expected) -> {
                if (failIfCurrent(request, attempt)) {
                    if (expected < request.baseAtTransmit()) {
                        // The broker has expired this idle producer's state, so start a new epoch.
                        startFencing(epoch + 1, now);
                    } else {
                        backOff(request, /* busy= */ false, /* overQuota= */ false, now);
                    }
                }
            }
            case Fenced(int currentEpoch) -> {
                if (failIfCurrent(request, attempt)) {
                    startFencing(Math.max(epoch, currentEpoch) + 1, now);
                }
            }
            case Moved moved -> {
                KeyRouter.Dispatch keyed = request.dispatch();
                if (keyed != null) {
                    keyed.correct(moved.layout());
                }
                if (failIfCurrent(request, attempt)) {
                    // The fence tells which messages earlier attempts have stored. The others return to the router.
                    startFencing(epoch + 1, now);
                }
            }
        }
        pump(now);
    }

    /**
     * Whether this attempt certainly stored nothing. A busy response is no proof: a follower may have forwarded the
     * same attempt to an earlier leader that died. A quota's refusal is proof, because every node that supports quotas
     * reports such an attempt as unknown.
     */
    private static boolean provesNothingStored(AttemptResult answer) {
        return switch (answer) {
            case Stored _, Lost _ -> false;
            case Retry retry -> !retry.busy() || isOverQuota(retry);
            case Gap _, Fenced _, Moved _, Rejected _ -> true;
        };
    }

    private static boolean isOverQuota(Retry retry) {
        return retry.code() == ResponseCode.FLOW_CONTROL;
    }

    /** Handles the result of a fence request. */
    void fenceAnswered(int newEpoch, int attempt, FenceAnswer answer, long now) {
        if (mode != Mode.FENCING || newEpoch != fenceEpoch) {
            return;
        }
        switch (answer) {
            case FenceAnswer.Done done -> {
                detectLostState(done);
                openEpoch(done, now);
            }
            // The failure of an earlier attempt says nothing about the current one.
            case FenceAnswer _ when attempt != fenceAttempt -> {}
            case FenceAnswer.Overtaken(int currentEpoch) -> {
                fenceFailed(now);
                fenceEpoch = currentEpoch + 1;
            }
            case FenceAnswer.Rejected rejected
            when rejected.saysNoTopic() -> {
                fenceFailed(now);
                continueWithoutTopic(now);
            }
            case FenceAnswer.Rejected(int code, String why) -> {
                fenceFailed(now);
                giveUp(Refusal.rejected(code, why), why);
            }
            case FenceAnswer.Retry(String why) -> {
                fenceFailed(now);
                outcomes.attemptFailed(SendRefusedException.NO_CODE, why);
            }
        }
        pump(now);
    }

    private void fenceFailed(long now) {
        fenceOpen = false;
        failures++;
        retryAt = now + Backoff.pauseMillis(failures, /* busy= */ false);
    }

    /**
     * Detects that the broker has forgotten sends that it acknowledged, as after a lost disk, a restore or the topic's
     * deletion. Its fence response then cannot prove that an unanswered attempt never reached consumers.
     */
    private void detectLostState(FenceAnswer.Done done) {
        boolean forgotten = noTopic != null
                || done.lastEpoch() < storedEpoch
                || (done.lastEpoch() == storedEpoch && done.lastSequence() < storedSequence);
        for (PipelineRequest request : inFlight) {
            if (forgotten && request.mayBeStored()) {
                request.messages().forEach(PendingSend::markUnverifiable);
            }
        }
        storedEpoch = done.lastEpoch();
        storedSequence = done.lastSequence();
    }

    /**
     * Handles a fence that found no topic. Brokers accept a newer epoch without a fence, so the next send can create
     * the topic. But an unanswered attempt may still create it too, and renumbering that message would store it twice.
     * Such a request is therefore retried with its old sequence number, so that the next fence finds the topic.
     */
    private void continueWithoutTopic(long now) {
        if (noTopic != null) {
            giveUp(noTopic, noTopic.why());
        }
        if (!inFlight.mayBeStored()) {
            openEpoch(FenceAnswer.Done.NOTHING, now);
            return;
        }
        PipelineRequest again = inFlight.firstToRepeat();
        if (again != null) { // otherwise wait for the remaining messages' deadlines
            transmit(again);
        }
    }

    /** Fails all messages at once: as unknown if an attempt may have stored them, and otherwise as refused. */
    void abort(String why, long now) {
        abort(new Refusal(Reason.CLOSED, SendRefusedException.NO_CODE, why), why, now);
    }

    void abort(Refusal refusal, String why, long now) {
        giveUp(refusal, why);
        if (mode == Mode.SENDING && nextSequence > 0) {
            startFencing(epoch + 1, now);
        }
    }

    /** Whether every message has an outcome, so that the pipeline needs no ticks. */
    boolean isIdle() {
        return waiting.isEmpty() && !inFlight.hasUnsettled();
    }

    /** Until another event, no {@link #tick} before this time changes anything. */
    long quietUntil() {
        boolean onlyAwaitsAnswers = mode == Mode.SENDING && waiting.isEmpty() && inFlight.areAllOpen();
        return onlyAwaitsAnswers ? nextExpiry : Long.MIN_VALUE;
    }

    /** Messages that never left need no fence before they move. Their broker group may be down, or gone for good. */
    private void withdrawOutdated(long now) {
        if (!inFlight.mayBeStored() && inFlight.hasOutdated()) {
            fenceEpoch = Math.max(fenceEpoch, epoch + 1);
            openEpoch(FenceAnswer.Done.NOTHING, now);
        }
    }

    private void pump(long now) {
        expire(now);
        withdrawOutdated(now);
        if (mode == Mode.FENCING) {
            boolean needed = nextWaiting() != null || !isIdle();
            if (!fenceOpen && now >= retryAt && needed) {
                fenceOpen = true;
                PipelineRequest oldest = inFlight.first();
                out.fence(fenceEpoch, ++fenceAttempt, oldest == null ? -1 : oldest.firstSequence());
            }
            return;
        }
        PipelineRequest head = inFlight.first();
        if (head != null && head.hasFailed() && now >= retryAt) {
            if (!throttled) {
                inFlight.forEach(this::transmit);
            } else if (now < head.settleFrom()) {
                // An attempt closer to the deadline could turn a certain refusal into an unknown outcome.
                transmit(head);
            }
        }
        while (nextWaiting() != null && inFlight.isOpen()) {
            throttled = false;
            PipelineRequest request = nextRequest();
            inFlight.add(request);
            transmit(request);
        }
    }

    /** The oldest waiting message that is not cancelled. Refuses the cancelled ones before it. */
    private @Nullable PendingSend nextWaiting() {
        for (PendingSend next = waiting.peekFirst(); next != null; next = waiting.peekFirst()) {
            Refusal cancellation = next.cancellation();
            if (cancellation == null) {
                return next;
            }
            outcomes.refused(waiting.removeFirst(), cancellation);
        }
        return null;
    }

    private PipelineRequest nextRequest() {
        List<PendingSend> messages = new ArrayList<>(Math.min(waiting.size(), limits.maxRequestMessages()));
        int bytes = 0;
        for (PendingSend next = waiting.peekFirst(); next != null; next = nextWaiting()) {
            boolean fits = messages.isEmpty()
                    || (!next.isAlone()
                            && next.mayShareRequestWith(messages.get(0))
                            && bytes + next.bytes() <= maxRequestBytes
                            && messages.size() < limits.maxRequestMessages());
            if (!fits) {
                break;
            }
            messages.add(next);
            bytes += next.bytes();
            waiting.removeFirst();
            if (next.isAlone()) {
                break;
            }
        }
        PipelineRequest request = new PipelineRequest(epoch, nextSequence, messages, bytes);
        nextSequence += request.numbers();
        return request;
    }

    private void transmit(PipelineRequest request) {
        request.startAttempt(inFlight.firstSequence());
        nextExpiry = Math.min(nextExpiry, request.settleFrom());
        out.transmit(request);
    }

    private void retireStored(PipelineRequest request, Stored stored, long now) {
        inFlight.retire(request);
        long last = request.firstSequence() + request.numbers() - 1;
        storedSequence = request.epoch() == storedEpoch ? Math.max(storedSequence, last) : last;
        storedEpoch = request.epoch();
        List<PendingSend> messages = request.messages();
        for (int i = 0; i < messages.size(); i++) {
            outcomes.stored(messages.get(i), stored, i);
        }
        if (mode == Mode.SENDING) {
            failures = 0;
            retryAt = now; // a request behind it that failed needs no pause any more
        }
    }

    /** Marks the request as failed, and returns true, unless a later attempt or a fence has taken this attempt's place. */
    private boolean failIfCurrent(PipelineRequest request, int attempt) {
        boolean current = mode == Mode.SENDING && attempt == request.attempt();
        if (current) {
            request.fail();
        }
        return current;
    }

    /** Only the oldest request sets the pause, because the others are resent with it. */
    private void backOff(PipelineRequest request, boolean busy, boolean overQuota, long now) {
        if (request == inFlight.first()) {
            throttled = overQuota;
            failures++;
            retryAt = now + Backoff.pauseMillis(failures, busy);
        }
    }

    private void reject(PipelineRequest request, Rejected rejected, long now) {
        List<PendingSend> messages = request.messages();
        Refusal refusal = Refusal.rejected(rejected.code(), rejected.why());
        if (rejected.code() == ResponseCode.TOPIC_NOT_EXIST) {
            noTopic = refusal;
        }
        if (messages.size() > 1) {
            // Either one message is invalid or the batch is too large. Send them one by one to find out.
            messages.forEach(PendingSend::keepAlone);
            if (rejected.code() == ResponseCode.MESSAGE_ILLEGAL) { // only this code can mean "too large"
                maxRequestBytes = Math.max(SMALLEST_REQUEST_BYTES, request.bytes() / 2);
            }
        } else if (request.mayBeStored()) {
            messages.get(0).judge(refusal);
        } else {
            outcomes.refused(messages.get(0), refusal);
        }
        if (mode == Mode.SENDING) {
            startFencing(epoch + 1, now);
        }
    }

    private void startFencing(int newEpoch, long now) {
        mode = Mode.FENCING;
        fenceEpoch = newEpoch;
        fenceOpen = false;
        failures = 0;
        retryAt = now;
        nextExpiry = now;
    }

    private void openEpoch(FenceAnswer.Done done, long now) {
        List<PendingSend> again = new ArrayList<>();
        for (PipelineRequest request : inFlight.retireAll()) {
            for (int i = 0; i < request.messages().size(); i++) {
                if (outcomes.resolve(request, i, done)) {
                    again.add(request.messages().get(i));
                }
            }
        }
        again.forEach(message -> message.delaySettling(now));
        for (int i = again.size() - 1; i >= 0; i--) {
            waiting.addFirst(again.get(i));
        }
        noTopic = null;
        epoch = fenceEpoch;
        nextSequence = 0;
        mode = Mode.SENDING;
        failures = 0;
        retryAt = now;
        nextExpiry = now;
    }

    private void expire(long now) {
        if (now < nextExpiry) {
            return;
        }
        long next = Long.MAX_VALUE;
        for (Iterator<PendingSend> each = waiting.iterator(); each.hasNext(); ) {
            PendingSend message = each.next();
            if (message.deadline() <= now) {
                each.remove();
                outcomes.timedOut(message);
            } else {
                next = Math.min(next, message.deadline());
            }
        }
        if (mode == Mode.SENDING && inFlight.hasDue(now)) {
            startFencing(epoch + 1, now);
        }
        for (PipelineRequest request : inFlight) {
            next = Math.min(next, expireIn(request, now));
        }
        if (mode == Mode.FENCING) {
            inFlight.retireSettled(); // they are never sent again
        }
        nextExpiry = next;
    }

    /** Returns when the next message of it is due. */
    private long expireIn(PipelineRequest request, long now) {
        long next = Long.MAX_VALUE;
        for (PendingSend message : request.messages()) {
            if (message.isSettled()) {
                continue;
            }
            if (message.deadline() > now) {
                long due = mode == Mode.FENCING || !request.mayBeStored() ? message.deadline() : message.settleFrom();
                next = Math.min(next, due);
            } else if (request.mayBeStored()) {
                outcomes.undecided(message, request.attempt());
            } else {
                outcomes.timedOut(message);
            }
        }
        return next;
    }

    private void giveUp(Refusal refusal, String why) {
        inFlight.retireAll().forEach(request -> outcomes.givenUp(request, refusal, why));
        waiting.forEach(message -> outcomes.refused(message, refusal));
        waiting.clear();
    }
}
