package io.triadmq.broker;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.store.replica.LogOpener;
import java.io.IOException;
import java.util.function.Consumer;

/** Gives the package {@code fixture} the package-private methods of {@link Broker}. */
public final class BrokerInternals {
    private BrokerInternals() {}

    public static Broker start(BrokerConfig config, LogOpener opener, Consumer<Throwable> onBroken) throws IOException {
        return Broker.start(config, opener, onBroken);
    }

    public static void crash(Broker broker) {
        broker.crash();
    }
}
