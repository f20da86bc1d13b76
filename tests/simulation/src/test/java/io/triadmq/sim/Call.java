package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.kernel.SimProcess;
import org.jspecify.annotations.Nullable;

/** One message in a listener's hands. */
final class Call {
    enum Outcome {
        RUNNING,
        DONE,
        /** The listener has failed, and the message has retries left. */
        FAILED,
        /** The listener has failed on the last attempt. */
        EXHAUSTED,
        /** The listener has asked for a dead letter. */
        REJECTED
    }

    /**
     * The lock under which a consumer has passed one or more messages to an orderly listener, and when it did so.
     *
     * @param firstOffset the offset of the first of those messages. Several listener calls can begin at the same virtual time
     */
    record Grant(long fencingToken, long at, long firstOffset) {
        static final Grant NONE = new Grant(0, 0, 0);
    }

    final Reader reader;
    final SimProcess member;
    final Sent message;
    final ReceivedMessage received;

    final Grant grant;

    final long began;
    long ended = Oracle.NEVER;
    Outcome outcome = Outcome.RUNNING;

    /** When a concurrent listener has returned the result of this message and of the others in its batch. */
    long batchEnded = Oracle.NEVER;

    Call(Reader reader, Sent message, ReceivedMessage received, Grant grant, long began) {
        this.reader = reader;
        this.member = SimProcess.current();
        this.message = message;
        this.received = received;
        this.grant = grant;
        this.began = began;
    }

    MessageQueue queue() {
        return received.queue();
    }

    /** Null if the message came through the retry topic. */
    @Nullable
    Position position() {
        return queue().topic().equals(reader.topic) ? new Position(queue(), received.queueOffset()) : null;
    }

    /** Whether the listener has returned anything but success. */
    boolean hasFailed() {
        return outcome != Outcome.RUNNING && outcome != Outcome.DONE;
    }

    @Override
    public String toString() {
        return "the call of process " + member.pid() + " at " + Oracle.seconds(began) + " (offset "
                + received.queueOffset() + " of " + queue().describe() + ", retry " + received.reconsumeTimes()
                + (grant.equals(Grant.NONE) ? "" : ", token " + grant.fencingToken()) + ", " + outcome + ")";
    }
}
