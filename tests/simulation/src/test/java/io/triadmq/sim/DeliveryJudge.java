package io.triadmq.sim;

import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import java.util.stream.Stream;

/** Every consumer group gets every message that it is owed, no message early, and none that was refused or rolled back. */
final class DeliveryJudge implements Judge {
    private final Oracle oracle;

    DeliveryJudge(Oracle oracle) {
        this.oracle = oracle;
    }

    @Override
    public void callBegan(Call call) {
        Sent message = call.message;
        oracle.exercised.add(message.due == 0 ? Guarantee.DELIVERY : Guarantee.DELAY);
        if (!message.mayArrive) {
            oracle.report(Kind.MUST_NOT_ARRIVE, call, "although it was refused or not committed");
        } else if (call.began < message.due) {
            oracle.report(Kind.EARLY, call, Oracle.seconds(message.due - call.began) + " before its time");
        }
    }

    @Override
    public Stream<Violation> outstanding() {
        return oracle.readers.stream().flatMap(reader -> oracle.missing(reader).map(message -> {
            Reader auditor = oracle.auditors.get(reader.topic);
            Kind kind = auditor.got(message) ? Kind.NOT_DELIVERED : Kind.LOST;
            return oracle.violation(kind, reader + " did not get " + message);
        }));
    }

    @Override
    public void conclude() {
        for (Sent message : oracle.messages) {
            if (message.mustArrive && oracle.auditors.values().stream().noneMatch(it -> it.got(message))) {
                oracle.allow(Allowance.GIVEN_UP); // Otherwise the message is outstanding, and the run fails.
            }
            if (message.refused && !message.calls.isEmpty()) {
                oracle.report(Kind.MUST_NOT_ARRIVE, message.calls.get(0), "although it was refused");
            } else if (message.transaction != null && message.stored != Oracle.NEVER && !message.mayArrive) {
                oracle.exercised.add(Guarantee.ROLLBACK);
            }
        }
    }
}
