package io.triadmq.protocol.env;

import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.tls.ServerEngines;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives brokers, NameServers and clients their clocks, random numbers, threads, waits and transport, so that a simulation can
 * replace them. A method without a comment does what the JDK's method of that name does. Thread-safe. Not for applications.
 */
public interface Environment {
    /** The system's environment, or the simulated process whose task the calling thread runs. Costs one type check. */
    static Environment current() {
        return Thread.currentThread() instanceof BoundThread bound ? bound.environment() : SystemEnvironment.INSTANCE;
    }

    /** A thread of a simulation. It is a class, because a failing check for an interface is slow. */
    abstract class BoundThread extends Thread {
        protected abstract Environment environment();
    }

    long nanoTime();

    long currentTimeMillis();

    /** The wall clock, in UTC. */
    Clock clock();

    /** Identifies this machine until it reboots; 0 if the system does not tell. */
    long bootId();

    /** The time since the machine booted, which no change of the wall clock moves. Meaningless without a boot id. May block. */
    long uptimeMillis();

    /** Fast and predictable. The caller must not keep it or pass it to another thread. */
    Random random();

    /** A new generator, for ids that must not collide with those of other processes. */
    Random secureRandom();

    UUID randomUuid();

    long pid();

    InetAddress localHost() throws UnknownHostException;

    int availableProcessors();

    /** The limits from which a server derives its budgets. */
    default long maxHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** The entries of a table whose keys clients choose: at most {@code most}, and about 1/64 of the heap or 1 MiB. */
    default int tableSize(int most, int entryBytes) {
        return (int) Math.min(most, Math.max(1 << 20, maxHeapBytes() / 64) / entryBytes);
    }

    /** The process's only instance of a class. The first call creates it. A static field would be shared by all simulated processes. */
    default <T> T singleton(Class<T> type, Supplier<T> factory) {
        return SystemEnvironment.INSTANCE.singleton(type, factory);
    }

    default long maxOpenFiles() {
        return Budget.openFilesOfThisProcess();
    }

    /**
     * Guards work that no simulation can replay, such as reading the machine's load and the work of RocksDB's own threads.
     */
    boolean isSimulated();

    /** A daemon thread that is not started yet. Wait for its end with a future, not with {@link Thread#join}. */
    Thread newThread(String name, Runnable task);

    /** One daemon thread for timed work. A task with a fixed delay runs again after it has thrown anything. */
    ScheduledThreadPoolExecutor newScheduler(String threadName);

    /** Up to {@code threads} daemon threads, named {@code name-1} and so on, behind an unbounded queue. */
    ExecutorService newPool(String name, int threads);

    /** A pool whose threads end after an idle minute. It rejects a task when {@code maxWaiting} tasks wait, which may be 0. */
    ExecutorService newElasticPool(ThreadFactory factory, int threads, int maxWaiting);

    /** Returns {@code future}. */
    <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, long timeout, TimeUnit unit);

    void sleep(long millis) throws InterruptedException;

    <T extends @Nullable Object> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException;

    <T extends @Nullable Object> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException;

    <T extends @Nullable Object> T join(CompletableFuture<T> future);

    /** As {@link Object#wait(long)}. Only {@link #notifyAll(Object)} is sure to end the wait early. */
    void waitOn(Object monitor, long millis) throws InterruptedException;

    void notifyAll(Object monitor);

    /** Parks the calling thread for at most {@code nanos}; 0: without a limit. */
    void park(long nanos);

    void unpark(Thread thread);

    /**
     * A client with one event loop.
     *
     * @param handler receives the requests that servers send to this client
     * @param tls null: connections are plain
     */
    RpcClient newRpcClient(
            Duration connectTimeout,
            RequestHandler handler,
            RpcClient.DisconnectListener listener,
            @Nullable ClientEngines tls);

    /** @throws IOException when a port cannot be bound */
    RpcServer startRpcServer(
            RpcServerConfig config, ServerEngines tls, RequestHandler handler, ConnectionListener listener)
            throws IOException;
}
