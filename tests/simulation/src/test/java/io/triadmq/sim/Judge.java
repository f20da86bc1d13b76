package io.triadmq.sim;

import io.triadmq.sim.Oracle.Sent;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges one guarantee by what clients see. The {@link Oracle} passes every event to every judge. A judge reports violations to the
 * oracle, and also that the run has exercised its {@link Guarantee}.
 */
interface Judge {
    /** A producer has learned that the message is stored, and its position if it has one. */
    default void acknowledged(Sent message, @Nullable Position position) {}

    default void callBegan(Call call) {}

    default void callEnded(Call call) {}

    /** The operator is about to give messages up, which must not forgive what has gone wrong before. May block. */
    default void beforeGivingUp() {}

    /** The operator has reset the consumer group, as {@link Oracle.Reader#reset} says. May block. */
    default void afterReset(Oracle.Reader reader) {}

    /** Asks the cluster for its state. The run calls this repeatedly after the faults have ended. May block. */
    default void poll() {}

    /** What the cluster has yet to do. The run waits until this is empty, and reports the rest. */
    default Stream<Violation> outstanding() {
        return Stream.empty();
    }

    /** Judges the finished run. May block. */
    default void conclude() {}
}
