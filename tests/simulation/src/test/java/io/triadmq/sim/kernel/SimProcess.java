package io.triadmq.sim.kernel;

import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.protocol.env.Environment;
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
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One process on a simulated host, and the environment of all code that runs in it. A restart is a new process. */
public final class SimProcess implements Environment, Executor, ObjectStore.Buckets {
    final Simulation simulation;
    final List<Scheduler.Carrier> blocked = new ArrayList<>();
    long pausedUntil;

    private final Map<Integer, Integer> attemptsByCode = new TreeMap<>();
    private final Map<Class<?>, Object> singletons = new HashMap<>();
    private final Scheduler scheduler;
    private final String name;
    private final String host;
    private final long pid;
    private final Random random;
    private final long nanoOrigin;
    private final List<Runnable> crashHooks = new ArrayList<>();
    private final Set<CompletableFuture<?>> actors = new LinkedHashSet<>();
    private final CompletableFuture<Boolean> cleanedUp = new CompletableFuture<>();
    private boolean alive = true;

    /** An actor without a result. */
    @FunctionalInterface
    public interface Action {
        void run() throws Exception;
    }

    SimProcess(Simulation simulation, String name, String host, long pid, Random random) {
        this.simulation = simulation;
        this.scheduler = simulation.scheduler;
        this.name = name;
        this.host = host;
        this.pid = pid;
        this.random = random;
        this.nanoOrigin = random.nextLong(1L << 40, 1L << 50);
    }

    /** The process of the calling task. */
    public static SimProcess current() {
        return Scheduler.carrier().process;
    }

    public String name() {
        return name;
    }

    /** Counts the two-way requests that this process has tried to send. A test may clear the map. */
    public Map<Integer, Integer> attemptsByCode() {
        return attemptsByCode;
    }

    public String host() {
        return host;
    }

    @Override
    public ObjectStore open(StoreUrl url) {
        return simulation.bucket().open(url);
    }

    public boolean isAlive() {
        return alive;
    }

    /** Tasks that are due at the same time start in the order of their calls. An exception fails the run. */
    @Override
    public void execute(Runnable task) {
        scheduler.after(this, 0, task);
    }

    public void after(Duration delay, Runnable task) {
        scheduler.after(this, delay.toNanos(), task);
    }

    /** Starts an actor. The result fails with {@link ProcessCrashed} if this process crashes first. */
    public <T> CompletableFuture<T> spawn(Callable<T> actor) {
        if (!alive) {
            return CompletableFuture.failedFuture(new ProcessCrashed(name));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        actors.add(result);
        execute(() -> {
            try {
                result.complete(actor.call());
            } catch (Throwable e) {
                result.completeExceptionally(alive ? e : new ProcessCrashed(name));
            }
            actors.removeIf(other -> other == result);
        });
        return result;
    }

    /** Runs an actor here, and blocks the caller until it ends. */
    public <T> T call(Callable<T> actor) {
        try {
            return simulation.join(spawn(actor));
        } catch (CompletionException e) {
            throw Simulation.unchecked(e.getCause());
        }
    }

    public void run(Action action) {
        var unused = call(() -> {
            action.run();
            return true;
        });
    }

    /** Ends the process as SIGKILL does. A caller in another process waits for the crash hooks; no time passes. */
    public void crash() {
        kill();
        if (current().alive) {
            simulation.join(cleanedUp);
        }
    }

    void kill() {
        if (alive) {
            alive = false;
            pausedUntil = 0;
            blocked.forEach(carrier -> carrier.resumeAfter(0));
            simulation.kernel.execute(() -> {
                crashHooks.forEach(Runnable::run);
                List.copyOf(actors).forEach(actor -> actor.completeExceptionally(new ProcessCrashed(name)));
                cleanedUp.complete(true);
            });
        }
    }

    /** The hook runs after the blocked tasks are unwound. It must not block. */
    public void onCrash(Runnable hook) {
        crashHooks.add(hook);
    }

    /** Runs no task for so long, as under SIGSTOP. */
    public void pause(Duration time) {
        pausedUntil = alive ? scheduler.now() + time.toNanos() : 0;
    }

    public boolean wasPausedAfter(long nanos) {
        return pausedUntil > nanos;
    }

    void failed(Throwable escaped) {
        if (alive) {
            simulation.fail(escaped);
        }
    }

    void requireAlive() {
        if (!alive) {
            throw new ProcessCrashed(name);
        }
    }

    /** Blocks the calling task. Whoever makes {@code done} true must wake it. */
    boolean await(BooleanSupplier done, long nanos, boolean interruptible) {
        long start = scheduler.now();
        while (!done.getAsBoolean()) {
            long waited = scheduler.now() - start;
            if (waited >= nanos || (interruptible && Thread.currentThread().isInterrupted())) {
                return false;
            }
            scheduler.block(nanos == Scheduler.FOREVER ? nanos : nanos - waited, null);
        }
        return true;
    }

    private boolean await(CompletableFuture<?> future, long nanos, boolean interruptible) {
        if (!future.isDone()) {
            Scheduler.Carrier waiter = Scheduler.carrier();
            var unused = future.whenComplete((result, failure) -> waiter.wake());
        }
        return await(future::isDone, nanos, interruptible);
    }

    private static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    @Override
    public long nanoTime() {
        return nanoOrigin + scheduler.now();
    }

    @Override
    public long currentTimeMillis() {
        return simulation.millisOf(host);
    }

    @Override
    public Clock clock() {
        InstantSource source = () -> Instant.ofEpochMilli(currentTimeMillis());
        return source.withZone(ZoneOffset.UTC);
    }

    @Override
    public long bootId() {
        return simulation.bootOf(host).id();
    }

    @Override
    public long uptimeMillis() {
        return scheduler.now() / 1_000_000 - simulation.bootOf(host).nanos() / 1_000_000;
    }

    @Override
    public Random random() {
        return random;
    }

    @Override
    public Random secureRandom() {
        return new Random(random.nextLong());
    }

    @Override
    public UUID randomUuid() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    @Override
    public long pid() {
        return pid;
    }

    @Override
    public InetAddress localHost() throws UnknownHostException {
        return InetAddress.getByName(host);
    }

    @Override
    public int availableProcessors() {
        return 2;
    }

    @Override
    public <T> T singleton(Class<T> type, Supplier<T> factory) {
        return type.cast(singletons.computeIfAbsent(type, absent -> factory.get()));
    }

    @Override
    public long maxHeapBytes() {
        return simulation.heapBytes;
    }

    @Override
    public long maxOpenFiles() {
        return simulation.openFiles;
    }

    @Override
    public boolean isSimulated() {
        return true;
    }

    @Override
    public Thread newThread(String threadName, Runnable task) {
        return new Thread(threadName) {
            @Override
            public synchronized void start() {
                execute(task);
            }
        };
    }

    @Override
    public ScheduledThreadPoolExecutor newScheduler(String threadName) {
        return new SimExecutor(this, 1, Integer.MAX_VALUE);
    }

    @Override
    public ExecutorService newPool(String poolName, int threads) {
        return new SimExecutor(this, threads, Integer.MAX_VALUE);
    }

    @Override
    public ExecutorService newElasticPool(ThreadFactory factory, int threads, int maxWaiting) {
        return new SimExecutor(this, threads, maxWaiting);
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
        Scheduler.Event event = scheduler.after(this, unit.toNanos(timeout), () -> future.complete(value));
        var unused = future.whenComplete((result, failure) -> event.cancel());
        return future;
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
        var unused = await(() -> false, TimeUnit.MILLISECONDS.toNanos(millis), true);
        checkInterrupt();
    }

    @Override
    public <T> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!await(future, unit.toNanos(timeout), true)) {
            checkInterrupt();
            throw new TimeoutException();
        }
        return future.get();
    }

    @Override
    public <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        if (!await(future, Scheduler.FOREVER, true)) {
            checkInterrupt();
        }
        return future.get();
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        var unused = await(future, Scheduler.FOREVER, false);
        return future.join();
    }

    @Override
    public void waitOn(Object monitor, long millis) throws InterruptedException {
        checkInterrupt();
        scheduler.block(millis == 0 ? Scheduler.FOREVER : TimeUnit.MILLISECONDS.toNanos(millis), monitor);
        checkInterrupt();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void notifyAll(Object monitor) {
        for (Scheduler.Carrier carrier : blocked) {
            if (carrier.monitor == monitor) {
                carrier.wake();
            }
        }
    }

    @Override
    public void park(long nanos) {
        scheduler.block(nanos == 0 ? Scheduler.FOREVER : nanos, null);
    }

    /** Keeps no permit: no other task runs between a task's last check and its park. */
    @Override
    public void unpark(Thread thread) {
        ((Scheduler.Carrier) thread).wake();
    }

    @Override
    public RpcClient newRpcClient(
            Duration connectTimeout,
            RequestHandler handler,
            RpcClient.DisconnectListener listener,
            @Nullable ClientEngines tls) {
        return new SimRpcClient(this, connectTimeout, handler, listener);
    }

    @Override
    public RpcServer startRpcServer(
            RpcServerConfig config, ServerEngines tls, RequestHandler handler, ConnectionListener listener)
            throws IOException {
        return simulation.network().listen(this, config.ports(), handler, listener);
    }
}
