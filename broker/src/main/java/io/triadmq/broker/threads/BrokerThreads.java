package io.triadmq.broker.threads;

import io.triadmq.broker.config.PullConfig;
import io.triadmq.protocol.env.Environment;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns all schedulers and pools above the store. Other classes borrow them and never shut them down. Each scheduler has one
 * thread, which starts with its first task. The package comment says why they are separate.
 */
public final class BrokerThreads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerThreads.class);

    private static final long STOP_TIMEOUT_SECONDS = 5;

    /** Each waits for a member or for the log, and uses little CPU. */
    private static final int OWNER_THREADS = 16;

    private static final int MAX_OWNER_CHANGES = 1_000;

    private final ScheduledExecutorService timer = Environment.current().newScheduler("timer");
    private final ScheduledExecutorService heldRequests = Environment.current().newScheduler("held-requests");
    private final ScheduledExecutorService registration = Environment.current().newScheduler("registration");
    private final ScheduledExecutorService delayedDelivery =
            Environment.current().newScheduler("timers");
    private final ScheduledExecutorService checks = Environment.current().newScheduler("checks");
    private final ScheduledExecutorService retention = Environment.current().newScheduler("retention");
    private final ScheduledExecutorService discovery = Environment.current().newScheduler("nameserver-discovery");
    private final ExecutorService catalogWriter = Environment.current().newPool("catalog-writer", 1);
    private final ExecutorService catalogRounds = Environment.current().newPool("catalog-rounds", 1);
    private final ExecutorService catalogOwner;
    private final WorkerPools pools;

    public BrokerThreads(PullConfig config) {
        Environment environment = Environment.current();
        this.catalogOwner = environment.newElasticPool(
                task -> environment.newThread("catalog-owner", task), OWNER_THREADS, MAX_OWNER_CHANGES);
        this.pools = WorkerPools.of(config);
    }

    /** For timeouts and periodic work in memory. A task must not block. */
    public ScheduledExecutorService timer() {
        return timer;
    }

    /**
     * Only for registrations and reports to the NameServers, which drop a node after 5 s of silence. A task must not block.
     */
    public ScheduledExecutorService registration() {
        return registration;
    }

    /** Only for requests that wait for a leader, because all new requests queue behind them. A task must not block. */
    public ScheduledExecutorService heldRequests() {
        return heldRequests;
    }

    /** For delayed messages only, which are due to within 20 ms. */
    public ScheduledExecutorService delayedDelivery() {
        return delayedDelivery;
    }

    /** For transaction checks and the disk space check. A task may do a bounded amount of disk I/O. */
    public ScheduledExecutorService checks() {
        return checks;
    }

    /** For deleting old data. A task may block for a minute. */
    public ScheduledExecutorService retention() {
        return retention;
    }

    /** For finding NameServers in DNS, at an address server or in the configuration file. A task may block on the network. */
    public ScheduledExecutorService discovery() {
        return discovery;
    }

    /** Stores the changes of the catalog (the cluster's shared metadata), one at a time. A task waits for the log. */
    public Executor catalogWriter() {
        return catalogWriter;
    }

    /** For the leader's rounds with the other broker groups. A task waits for them, and for {@link #catalogWriter}. */
    public Executor catalogRounds() {
        return catalogRounds;
    }

    /**
     * Makes the catalog's changes while this broker group is its owner, which decides them. A task waits for the other
     * broker groups, and for {@link #catalogWriter}.
     */
    public Executor catalogOwner() {
        return catalogOwner;
    }

    public WorkerPools pools() {
        return pools;
    }

    /**
     * Interrupts the background work, and waits for the threads that read the store. The other schedulers and the pools
     * go on.
     */
    public void stopBackgroundWork() {
        List.of(retention, discovery, delayedDelivery, checks, catalogOwner, catalogRounds, catalogWriter)
                .forEach(ExecutorService::shutdownNow);
        try {
            if (!delayedDelivery.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    || !checks.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    || !catalogWriter.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("background work did not stop within {} s", STOP_TIMEOUT_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        stopBackgroundWork();
        timer.shutdownNow();
        heldRequests.shutdownNow();
        registration.shutdownNow();
        pools.close();
    }
}
