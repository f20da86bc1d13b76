package io.triadmq.broker.remoting.consume;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import java.util.concurrent.TimeUnit;

/**
 * Tells a consumer for how long the broker has had its request. The rest of the round trip bounds how old the response's deadlines are.
 *
 * @param arrivedNanos by the monotonic clock
 */
record HeldTime(long arrivedNanos) {

    static HeldTime start() {
        return new HeldTime(Environment.current().nanoTime());
    }

    Command addTo(Command response) {
        long millis = TimeUnit.NANOSECONDS.toMillis(Environment.current().nanoTime() - arrivedNanos);
        return millis >= PullField.MIN_HELD_MILLIS && response.code() == ResponseCode.SUCCESS
                ? response.with(PullField.HELD_MILLIS, millis)
                : response;
    }
}
