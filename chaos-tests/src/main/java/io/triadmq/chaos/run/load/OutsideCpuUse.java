package io.triadmq.chaos.run.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the share of the CPU that other processes and the hypervisor take from a run on Linux.
 *
 * <p>The run's own time is that of this process, of its living and dead descendants, and of the kernel's threads, which
 * do the run's disk I/O. So neither a broker that spins nor an injected fault counts as outside load. The other
 * processes' time is the rest of the used time, because a container does not see the host's processes.
 *
 * <p>Other processes count as far as their time exceeds the idle time or the unused CPU quota, and so does a virtual
 * machine's steal time. A database on the same machine is another process. Disk and memory use are not measured.
 * Without {@code /proc}, the report says "not measured", and every missed limit fails the run. A stored run without
 * {@code outside-load.csv} is judged by the load that its history notes at each recovery.
 */
public final class OutsideCpuUse implements LoadProbe {
    // The columns of a processor's line in /proc/stat. Interrupts count as idle time, because the run may cause them.
    private static final int USER = 1;
    private static final int SYSTEM = 3;
    private static final int STEAL = 8;

    // The columns of /proc/PID/stat, counted from the first one after the process's name.
    private static final int PARENT = 1;
    private static final int FLAGS = 6;
    private static final int USER_TIME = 11;
    private static final int CHILDREN_SYSTEM_TIME = 14;

    /** {@code PF_KTHREAD}. */
    private static final long KERNEL_THREAD = 0x0020_0000;

    private static final String ALLOWED_PROCESSORS = "Cpus_allowed_list:";

    /** @param limits the processors and each CPU quota, by the place where they were read */
    private record Reading(Map<Path, CpuTime> limits, long own) {}

    /** @param ticks includes the children that have exited */
    private record ProcessTime(long pid, long ticks) {}

    private final Path proc;
    private final Path controlGroups;
    private final long pid;
    private final LongSupplier clock;
    private @Nullable Reading last;

    public OutsideCpuUse() {
        this(
                Path.of("/proc"),
                Path.of("/sys/fs/cgroup"),
                ProcessHandle.current().pid(),
                System::nanoTime);
    }

    OutsideCpuUse(Path proc, Path controlGroups, long pid, LongSupplier clock) {
        this.proc = proc;
        this.controlGroups = controlGroups;
        this.pid = pid;
        this.clock = clock;
        this.last = read();
    }

    @Override
    public OptionalInt measure() throws InterruptedException {
        TimeUnit.SECONDS.sleep(1);
        return sample();
    }

    /** The largest share of the processors or of a quota that the run has lost since the previous call. */
    OptionalInt sample() {
        Reading before = last;
        Reading now = read();
        last = now;
        // The own time falls if a child exits between the readings of its parent and of itself.
        if (before == null || now == null || now.own() < before.own()) {
            return OptionalInt.empty();
        }
        int most = 0;
        for (Map.Entry<Path, CpuTime> limit : now.limits().entrySet()) {
            CpuTime earlier = before.limits().getOrDefault(limit.getKey(), limit.getValue());
            most = Math.max(most, limit.getValue().percentLostSince(earlier, now.own() - before.own()));
        }
        return OptionalInt.of(most);
    }

    /** Null on a system whose files are missing or have another format. */
    private @Nullable Reading read() {
        try {
            Map<Path, CpuTime> limits =
                    new HashMap<>(CpuQuotas.read(proc, controlGroups, clock.getAsLong() / CpuTime.NANOS_PER_TICK));
            CpuTime processors = processors();
            limits.put(proc, processors);
            return processors.capacity() == 0 ? null : new Reading(limits, ownTicks());
        } catch (IOException | DirectoryIteratorException | NumberFormatException | IndexOutOfBoundsException e) {
            return null;
        }
    }

    /** Adds up the processors on which this process may run. */
    private CpuTime processors() throws IOException {
        Map<String, String[]> lines = new HashMap<>();
        for (String line : Files.readAllLines(proc.resolve("stat"))) {
            if (line.matches("cpu\\d+ .*")) {
                String[] columns = line.split(" +", -1);
                lines.put(columns[0], columns);
            }
        }
        Set<String> allowed = allowedProcessors();
        // LXCFS lists only the container's processors, and numbers them from 0.
        if (!allowed.isEmpty() && lines.keySet().containsAll(allowed)) {
            lines.keySet().retainAll(allowed);
        }
        long capacity = 0;
        long used = 0;
        long stolen = 0;
        for (String[] columns : lines.values()) {
            capacity += sum(columns, USER, STEAL);
            used += sum(columns, USER, SYSTEM);
            stolen += Long.parseLong(columns[STEAL]);
        }
        return new CpuTime(capacity, used, stolen);
    }

    private Set<String> allowedProcessors() throws IOException {
        Set<String> allowed = new HashSet<>();
        for (String line : Files.readAllLines(proc.resolve("self/status"), StandardCharsets.ISO_8859_1)) {
            if (line.startsWith(ALLOWED_PROCESSORS)) {
                String list = line.substring(ALLOWED_PROCESSORS.length()).strip();
                for (String range : list.split(",", -1)) {
                    String[] ends = range.split("-", -1);
                    for (int i = Integer.parseInt(ends[0]); i <= Integer.parseInt(ends[ends.length - 1]); i++) {
                        allowed.add("cpu" + i);
                    }
                }
            }
        }
        return allowed;
    }

    private long ownTicks() throws IOException {
        Map<Long, List<ProcessTime>> byParent = new HashMap<>();
        Deque<ProcessTime> own = new ArrayDeque<>();
        long ticks = 0;
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            for (Path directory : processes) {
                String stat = readStat(directory);
                if (stat.isEmpty()) {
                    continue;
                }
                String[] columns = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                ProcessTime process = new ProcessTime(
                        Long.parseLong(stat.substring(0, stat.indexOf(' '))),
                        sum(columns, USER_TIME, CHILDREN_SYSTEM_TIME));
                if (process.pid() == pid) {
                    own.add(process);
                } else if ((Long.parseLong(columns[FLAGS]) & KERNEL_THREAD) != 0) {
                    ticks += process.ticks();
                } else {
                    byParent.computeIfAbsent(Long.parseLong(columns[PARENT]), parent -> new ArrayList<>())
                            .add(process);
                }
            }
        }
        if (own.isEmpty()) {
            throw new IOException(proc + " does not list process " + pid);
        }
        while (!own.isEmpty()) {
            ProcessTime process = own.remove();
            ticks += process.ticks();
            own.addAll(byParent.getOrDefault(process.pid(), List.of()));
        }
        return ticks;
    }

    /** Empty if the process has exited, or belongs to a user whose processes are hidden. */
    private static String readStat(Path process) {
        try {
            return Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    private static long sum(String[] columns, int first, int last) {
        long sum = 0;
        for (int i = first; i <= last; i++) {
            sum += Long.parseLong(columns[i]);
        }
        return sum;
    }
}
