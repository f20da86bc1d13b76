package io.triadmq.bench.site;

import io.triadmq.bench.measure.Proc;
import io.triadmq.bench.site.process.RequestCounter;
import io.triadmq.bench.site.process.RequestCounter.Subject;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Adds up a site's usage over restarts of its servers. Read it before a kill, or the server's last CPU time is lost. Thread-safe. */
final class UsageMeter {
    private final Map<Subject, RequestCounter> counters = new EnumMap<>(Subject.class);
    private final Supplier<List<Long>> servers;
    private final List<Long> clients;
    private final Map<Long, Double> cpuByProcess = new HashMap<>();
    private final Map<Long, Double> cpuByCompilerThread = new HashMap<>();

    UsageMeter(Path directory, Supplier<List<Long>> servers, List<Long> clients) {
        this.servers = servers;
        this.clients = clients;
        for (Subject subject : Subject.values()) {
            counters.put(subject, new RequestCounter(directory, subject));
        }
    }

    /** Only the difference of two readings has a meaning. */
    synchronized Usage read() {
        List<Long> pids = servers.get();
        for (long pid : pids) {
            Proc.compilerSeconds(List.of(pid))
                    .forEach((thread, cpu) -> cpuByCompilerThread.merge(thread, cpu, Math::max));
            cpuByProcess.merge(pid, Proc.cpuSeconds(List.of(pid)), Math::max);
        }
        Map<Subject, Map<Integer, Long>> counts = new EnumMap<>(Subject.class);
        counters.forEach((subject, counter) -> counts.put(subject, counter.read()));
        double compilers = sum(cpuByCompilerThread);
        return new Usage(
                System.nanoTime() / 1e9, counts, sum(cpuByProcess) - compilers, compilers, Proc.cpuSeconds(clients));
    }

    /** Sleeps until some seconds after a reading. */
    static void sleepUntil(Usage reading, double seconds) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep((long) ((reading.seconds() + seconds) * 1e9) - System.nanoTime());
    }

    private static double sum(Map<Long, Double> seconds) {
        return seconds.values().stream().mapToDouble(Double::doubleValue).sum();
    }
}
