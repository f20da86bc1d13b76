package io.triadmq.sim.kernel;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets requests of any code fail at their receiver, which may be a server or a client. Each code has its own rate, so one kind of
 * request fails while the traffic around it goes on.
 *
 * <p>Seeds of every kind may let requests fail for 6 s, and seeds with bad links also during the following steps. The
 * step draws a rate of 0, 20, 50 or 90 % for each request code, so a new code needs no change here. It affects clients,
 * commands, brokers and NameServers alike. A failed request is answered with {@code SYSTEM_BUSY} or {@code
 * SYSTEM_ERROR} and does not run, or it runs and its connection resets before the response. Such a step may repeat
 * deliveries, but it excuses no loss and no reordering.
 */
public final class RequestFailures {
    /** The real transport can do each of these to any request. */
    enum Kind {
        /** The receiver is overloaded, and does not run the request. */
        BUSY,
        /** The handler throws before it has changed anything. */
        ERROR,
        /** The request runs, and the connection resets in place of the response. */
        LOST_RESPONSE
    }

    private static final List<Double> RATES = List.of(0.0, 0.0, 0.2, 0.5, 0.9);
    private static final List<Kind> KINDS =
            List.of(Kind.BUSY, Kind.BUSY, Kind.ERROR, Kind.ERROR, Kind.ERROR, Kind.LOST_RESPONSE);

    private final Random random;
    private final Map<Integer, Double> ratesByCode = new HashMap<>();
    private final Set<Refused> refused = new HashSet<>();
    private Predicate<String> senders = host -> false;

    private record Refused(String host, int code) {}

    RequestFailures(Random random) {
        this.random = random;
    }

    /** Draws new rates for the requests from these hosts. */
    public void start(Predicate<String> hosts) {
        senders = hosts;
        ratesByCode.clear();
    }

    /** Refuses every request of this code from the host, until {@link #stop}. All other requests run as usual. */
    public void refuse(String host, int code) {
        refused.add(new Refused(host, code));
    }

    public void stop() {
        refused.clear();
        senders = host -> false;
    }

    boolean affects(String sender) {
        return senders.test(sender);
    }

    /** Returns null if the request runs as usual. */
    @Nullable
    Kind draw(String sender, int code) {
        if (!refused.isEmpty() && refused.contains(new Refused(sender, code))) {
            return Kind.BUSY;
        }
        if (!affects(sender)) {
            return null;
        }
        double rate = ratesByCode.computeIfAbsent(code, unused -> RATES.get(random.nextInt(RATES.size())));
        return random.nextDouble() < rate ? KINDS.get(random.nextInt(KINDS.size())) : null;
    }
}
