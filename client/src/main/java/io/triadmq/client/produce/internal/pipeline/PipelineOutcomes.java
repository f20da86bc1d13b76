package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.produce.internal.send.AttemptResult;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.Refusal;

/**
 * Reports each message of a {@link SendPipeline} as stored, refused or unknown. Only its first outcome counts.
 *
 * <p>An attempt without a response is decided by a <i>fence</i>: a request that makes the broker refuse the old
 * producer epoch from now on, and report the last sequence number that it stored.
 */
final class PipelineOutcomes {
    private final PipelineOutlet out;

    /** The error of the last failed attempt; empty after a success. */
    private String lastProblem = "";

    private int lastCode = SendRefusedException.NO_CODE;

    PipelineOutcomes(PipelineOutlet out) {
        this.out = out;
    }

    /** An attempt failed; another one may follow. */
    void attemptFailed(int code, String why) {
        lastCode = code;
        lastProblem = why;
    }

    /** @param index number of the message in the request that {@code answer} is about */
    void stored(PendingSend message, AttemptResult.Stored answer, int index) {
        lastProblem = "";
        if (message.settle()) {
            out.stored(message, answer, index);
        }
    }

    void refused(PendingSend message, Refusal refusal) {
        if (message.settle()) {
            out.refused(message, refusal);
        }
    }

    void unknown(PendingSend message, String why) {
        if (message.settle()) {
            out.unknown(message, why);
        }
    }

    /** Fails a request's messages: as unknown if an attempt may have stored them, and otherwise as refused. */
    void givenUp(PipelineRequest request, Refusal refusal, String why) {
        for (PendingSend message : request.messages()) {
            if (request.mayBeStored()) {
                unknown(message, why);
            } else {
                refused(message, refusal);
            }
        }
    }

    /** Reports a message as unknown whose deadline has passed, and that an attempt may have stored. */
    void undecided(PendingSend message, int attempts) {
        String cause = lastProblem.isEmpty() ? "" : "; the last one failed: " + lastProblem;
        unknown(message, "no answer before the deadline, after " + attempts + " attempt(s)" + cause);
    }

    /** Refuses a message whose deadline has passed, and that no attempt has stored. */
    void timedOut(PendingSend message) {
        refused(
                message,
                lastProblem.isEmpty()
                        ? new Refusal(
                                Reason.TIMED_OUT,
                                SendRefusedException.NO_CODE,
                                "the deadline passed before it could be sent")
                        : new Refusal(
                                Reason.TIMED_OUT,
                                lastCode,
                                "no attempt could store it before the deadline; the last one failed: " + lastProblem));
    }

    /**
     * Decides a message's outcome from the response to a fence.
     *
     * @return whether to resend the message with a new sequence number
     */
    boolean resolve(PipelineRequest request, int index, FenceAnswer.Done done) {
        PendingSend message = request.messages().get(index);
        if (message.isSettled()) {
            return false;
        }
        Refusal verdict = message.verdict();
        if (done.lastEpoch() == request.epoch() && request.firstSequence() + index <= done.lastSequence()) {
            // Look up each offset separately, because the request's messages need not be adjacent in the queue.
            long queueOffset = done.queueOffsetOf(request.firstSequence() + index);
            stored(message, new AttemptResult.Stored(queueOffset, "", /* duplicate= */ true, 0), 0);
        } else if (done.lastEpoch() > request.epoch() && request.mayBeStored()) {
            unknown(
                    message,
                    "epoch " + request.epoch() + " was fenced by another request before its outcome was known");
        } else if (verdict != null) {
            refused(message, verdict);
        } else {
            return true;
        }
        return false;
    }
}
