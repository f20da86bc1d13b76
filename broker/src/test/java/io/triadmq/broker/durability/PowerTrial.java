package io.triadmq.broker.durability;

import io.triadmq.broker.testing.TempDirectory;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.segment.file.SegmentNames;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** One seed of a scenario. It owns the disks and the random choices, and causes the outages. Used by one thread. */
final class PowerTrial implements AutoCloseable {
    static final int SEGMENT_BYTES = 64 << 10;
    private static final int REPORTED_STEPS = 12;

    interface Action {
        void run() throws Exception;
    }

    final int seed;
    final Random random;
    final FlushMode flushMode;
    private final OperationCounts counts;
    private final TempDirectory directory = TempDirectory.inMemory();
    private final List<ForgetfulDisk> disks = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private int maxStallMillis;
    private int powerCuts;

    PowerTrial(int seed, OperationCounts counts) throws IOException {
        this.seed = seed;
        this.counts = counts;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.flushMode = seed % 2 == 0 ? FlushMode.SYNC : FlushMode.ASYNC;
    }

    ForgetfulDisk newDisk() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk(directory.path().resolve("machine-" + disks.size()), random.nextLong());
        disks.add(disk);
        return disk;
    }

    /** Lets the failing operation hang first. A thread that should wait for the operation then has the time to overtake it. */
    void stallBeforeOutages(Duration longest) {
        maxStallMillis = (int) longest.toMillis();
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /**
     * Runs an activity, and cuts the power of all victims at a random operation of the first victim, or else at the activity's end.
     *
     * @return whether the activity ended before the outage
     */
    boolean cutDuring(String activity, List<ForgetfulDisk> victims, Action action) throws Exception {
        powerCuts++;
        note("power cut of the machines " + victims.stream().map(disks::indexOf).toList() + " in: " + activity);
        return interrupt(activity, victims.get(0), action, () -> victims.forEach(ForgetfulDisk::cutPower));
    }

    /** As {@link #cutDuring}, but sometimes only the process dies. Its successor must not take what it reads for durable. */
    boolean cutOrKillDuring(String activity, ForgetfulDisk victim, Action action) throws Exception {
        if (!oneIn(4)) {
            return cutDuring(activity, List.of(victim), action);
        }
        note("kill on machine " + disks.indexOf(victim) + " in: " + activity);
        return interrupt(activity, victim, action, victim::killProcess);
    }

    private boolean interrupt(String activity, ForgetfulDisk disk, Action action, Runnable strike) throws Exception {
        int failing = counts.choose(activity, random);
        long stallNanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(maxStallMillis + 1));
        FutureTask<Void> outage = new FutureTask<>(strike, null);
        AtomicInteger operations = new AtomicInteger();
        disk.beforeOperation(() -> {
            if (operations.getAndIncrement() == failing) {
                LockSupport.parkNanos(stallNanos);
                outage.run();
            }
        });
        try {
            action.run();
        } catch (Exception e) {
            if (disk.isOn()) {
                throw e;
            }
        }
        boolean completed = disk.isOn();
        outage.run();
        outage.get();
        disk.beforeOperation(() -> {});
        if (completed) {
            counts.completed(activity, operations.get());
        } else {
            counts.interrupted(activity, failing);
        }
        note(completed ? "  after its end" : "  at operation " + failing);
        return completed;
    }

    void note(String step) {
        steps.add(step);
    }

    int powerCuts() {
        return powerCuts;
    }

    String report() {
        List<String> lines = new ArrayList<>(List.of("flush mode " + flushMode + ", last steps:"));
        lines.addAll(steps.subList(Math.max(0, steps.size() - REPORTED_STEPS), steps.size()));
        disks.forEach(disk -> lines.add(disk.trace()));
        return String.join("\n", lines);
    }

    /** Flips one stored byte of a log. */
    static void corrupt(Path logDirectory, long position) throws IOException {
        long offset = position % SEGMENT_BYTES;
        try (RandomAccessFile file = new RandomAccessFile(
                SegmentNames.segment(logDirectory, position - offset).toFile(), "rw")) {
            file.seek(offset);
            int stored = file.read();
            file.seek(offset);
            file.write(~stored);
        }
    }

    @Override
    public void close() throws IOException {
        for (ForgetfulDisk disk : disks) {
            disk.close();
        }
        directory.close();
    }
}
