package io.triadmq.broker.wiring;

import io.triadmq.broker.grpc.consume.ConsumeCalls;
import java.util.concurrent.TimeUnit;

/** Connects the gRPC calls of consumers to the services. */
final class GrpcConsumeAssembly {
    private GrpcConsumeAssembly() {}

    static void register(GrpcLayer.Parts parts) {
        ConsumerServices consuming = parts.services().consuming;
        ConsumeCalls calls = new ConsumeCalls(
                consuming.popServices.pops,
                parts.services().consumers.membership(),
                consuming.deadLetterService,
                parts.forwarder(),
                parts.sessions(),
                parts.routes(),
                parts.services().conditions);
        calls.addTo(parts.table());
        parts.sessions().onClose(calls::closed);
        parts.onDrain(calls::drain);
        long period = ConsumeCalls.SWEEP_MILLIS;
        var unused = parts.node()
                .threads()
                .timer()
                .scheduleWithFixedDelay(calls::sweep, period, period, TimeUnit.MILLISECONDS);
    }
}
