package io.triadmq.ops.cli;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.replica.LogOpener;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.wiring.StoreLayer;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Consumer;

/** Creates the stores of broker groups of one node at an older feature level, as after an upgrade that is not finalized. */
public final class OldStores {
    private OldStores() {}

    public static void create(int level, List<BrokerConfig> nodes) throws Exception {
        Method open = StoreLayer.class.getDeclaredMethod(
                "start", BrokerConfig.class, boolean.class, String.class, LogOpener.class, Consumer.class);
        open.setAccessible(true);
        Consumer<Throwable> onBroken = cause -> {
            throw new AssertionError("broken", cause);
        };
        for (BrokerConfig config : nodes) {
            String address = "127.0.0.1:" + TestPorts.freePort();
            try (Replica replica =
                    (Replica) open.invoke(null, config, true, address, StoreLayer.raftLog(config.store()), onBroken)) {
                Waiter.within(Waits.TIMEOUT).everyMillis(50).until("the feature level", () -> {
                    if (replica.state().featureLevel().current() == level) {
                        return true;
                    }
                    replica.proposals().propose(new GroupCommand.RaiseFeatureLevel(level), outcome -> {});
                    return false;
                });
            }
        }
        Thread.sleep(3_100); // A node raises the level of a broker group that was founded up to 3 s before its start.
    }
}
