package io.triadmq.protocol.env;

import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.tls.ServerEngines;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The JDK and Netty. */
final class SystemEnvironment implements Environment {
    static final SystemEnvironment INSTANCE = new SystemEnvironment();

    /** Tests simulate a reboot with another file. */
    private final long bootId = firstWord(System.getProperty("triad.bootIdFile", "/proc/sys/kernel/random/boot_id"))
            .chars()
            .asLongStream()
            .reduce(0, (hash, character) -> 131 * hash + character);

    private final Map<Class<?>, Object> singletons = new ConcurrentHashMap<>();

    private SystemEnvironment() {}

    private static String firstWord(String file) {
        try {
            return Files.readString(Path.of(file)).strip().split(" ", 2)[0];
        } catch (IOException | SecurityException notLinux) {
            return "";
        }
    }

    @Override
    public <T> T singleton(Class<T> type, Supplier<T> factory) {
        return type.cast(singletons.computeIfAbsent(type, absent -> factory.get()));
    }

    @Override
    public long bootId() {
        return bootId;
    }

    /** On Linux, nanoTime counts from the boot but omits a suspend. /proc/uptime includes that, but lxcfs restarts it. */
    @Override
    public long uptimeMillis() {
        String seconds = firstWord("/proc/uptime");
        long listed = seconds.matches("[0-9]+[.][0-9]+") ? (long) (Double.parseDouble(seconds) * 1_000) : 0;
        return Math.max(listed, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public Clock clock() {
        return Clock.systemUTC();
    }

    @Override
    public Random random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public Random secureRandom() {
        return new SecureRandom();
    }

    @Override
    public UUID randomUuid() {
        return UUID.randomUUID();
    }

    @Override
    public long pid() {
        return ProcessHandle.current().pid();
    }

    @Override
    public InetAddress localHost() throws UnknownHostException {
        return InetAddress.getLocalHost();
    }

    @Override
    public int availableProcessors() {
        return Runtime.getRuntime().availableProcessors();
    }

    @Override
    public boolean isSimulated() {
        return false;
    }

    @Override
    public Thread newThread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public ScheduledThreadPoolExecutor newScheduler(String threadName) {
        return new LastingTimer(task -> newThread(threadName, task));
    }

    @Override
    public ExecutorService newPool(String name, int threads) {
        AtomicInteger number = new AtomicInteger();
        return Executors.newFixedThreadPool(threads, task -> newThread(name + "-" + number.incrementAndGet(), task));
    }

    @Override
    public ExecutorService newElasticPool(ThreadFactory factory, int threads, int maxWaiting) {
        if (maxWaiting == 0) {
            return new ThreadPoolExecutor(0, threads, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), factory);
        }
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(maxWaiting), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, long timeout, TimeUnit unit) {
        return future.completeOnTimeout(value, timeout, unit);
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }

    @Override
    public <T extends @Nullable Object> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(timeout, unit);
    }

    @Override
    public <T extends @Nullable Object> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException {
        return future.get();
    }

    @Override
    public <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        return future.join();
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller loops
    public void waitOn(Object monitor, long millis) throws InterruptedException {
        monitor.wait(millis);
    }

    @Override
    public void notifyAll(Object monitor) {
        monitor.notifyAll();
    }

    @Override
    public void park(long nanos) {
        if (nanos > 0) {
            LockSupport.parkNanos(nanos);
        } else {
            LockSupport.park();
        }
    }

    @Override
    public void unpark(Thread thread) {
        LockSupport.unpark(thread);
    }

    @Override
    public RpcClient newRpcClient(
            Duration connectTimeout,
            RequestHandler handler,
            RpcClient.DisconnectListener listener,
            @Nullable ClientEngines tls) {
        return new NettyRpcClient(1, connectTimeout, handler, listener, tls);
    }

    @Override
    public RpcServer startRpcServer(
            RpcServerConfig config, ServerEngines tls, RequestHandler handler, ConnectionListener listener)
            throws IOException {
        return NettyRpcServer.start(config, tls, handler, listener);
    }
}
