package io.triadmq.ops.console.web;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A review page's permission to make its change once. The ticket keeps the result of the first confirmation, so a double
 * click or a reload gets that result too. Thread-safe.
 */
public final class Ticket {
    /** Checks a reviewed change against the cluster as it is now, and returns the change to make. May block on brokers. */
    public interface Recheck {
        /** @throws Problem if the review no longer holds */
        Change current() throws InterruptedException;
    }

    /** The change that the review page showed. */
    public record Review(Change change, Recheck recheck) {}

    /**
     * The answer to a confirmation.
     *
     * @param done the notice for the next page; null unless the change was made
     * @param isFinal false if nothing was tried, so that the user may confirm again
     */
    public record Result(Reply reply, Change.@Nullable Done done, boolean isFinal) {}

    /** Null once the ticket is used, because a review can hold a password or a message body. */
    private volatile @Nullable Review review;

    /** The final result. Guarded by this. */
    private @Nullable Result first;

    Ticket(Review review) {
        this.review = review;
    }

    boolean isUsed() {
        return review == null;
    }

    /** Runs the confirmation, unless an earlier one has a final result. Waits for a confirmation that is in flight. */
    public synchronized Result confirm(Function<Review, Result> confirmation) {
        if (first != null) {
            return first;
        }
        Review open = review;
        if (open == null) {
            throw new Problem(Reply.FAILED, "outcomeUnknown");
        }
        Result result;
        try {
            result = confirmation.apply(open);
        } catch (RuntimeException e) {
            review = null; // a part of the change may have been made
            throw e;
        }
        if (result.isFinal()) {
            first = result;
            review = null;
        }
        return result;
    }
}
