package io.triadmq.testkit;

import io.triadmq.client.jdbc.internal.outbox.LocalRelay;
import io.triadmq.client.route.DaemonThreads;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until this JVM's producers in outbox mode have sent their committed rows to a cluster. */
final class OutboxRelays {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxRelays.class);

    private OutboxRelays() {}

    /** A relay that cannot send causes only a warning, because it may belong to an earlier test. */
    static void await(int nameServerPort, Duration timeout) throws InterruptedException {
        for (LocalRelay relay : LocalRelay.usingNameServerPort(nameServerPort)) {
            // The test's thread may have a tenant or a transaction, which would choose the connection.
            Thread waiting = DaemonThreads.named("triad-testkit-outbox").newThread(() -> await(relay, timeout));
            waiting.start();
            waiting.join(timeout.multipliedBy(2).toMillis());
        }
    }

    private static void await(LocalRelay relay, Duration timeout) {
        try {
            String problem = relay.awaitCommittedRows(timeout);
            if (problem != null) {
                LOG.warn("advanceTime does not cover all messages, because {}", problem);
            }
        } catch (SQLException | RuntimeException e) {
            LOG.warn("advanceTime may not cover all messages, because it cannot read an outbox table", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
