package io.triadmq.chaos.run.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the measurement on a fake {@code /proc} with 2 processors. Each test lets 1 s pass, or 100 ticks on each. */
final class OutsideCpuUseTest {
    private static final long HARNESS = 7;
    private static final long BROKER = 9;

    @TempDir
    Path root;

    private long nanos;

    @BeforeEach
    void idleMachine() throws IOException {
        write("proc/stat", "cpu  0 0 0 2 0 0 0 0 0 0\ncpu0 0 0 0 1 0 0 0 0 0 0\ncpu1 0 0 0 1 0 0 0 0 0 0\n");
        write("proc/self/status", "Name:\tjava\nCpus_allowed_list:\t0-1\n");
        process(HARNESS, 1, 0, 0, 0);
        process(8, HARNESS, 0, 0, 0);
        process(BROKER, 8, 0, 0, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "a broker spins,                       100, 0,  200, 0",
        "others fill the machine,              100, 0,   40, 80",
        "others use less than stays idle,       60, 0,   50, 0",
        "others leave little idle,              90, 0,   60, 50",
        "the hypervisor takes time,             30, 25,  60, 25"
    })
    void share_isWhatTheRunCouldNotHave(String situation, long usedOfEach, long stolenOfEach, long own, int percent)
            throws IOException {
        OutsideCpuUse probe = probe();
        processors(usedOfEach, usedOfEach, stolenOfEach);
        process(BROKER, 8, 0, own, 0);

        assertEquals(OptionalInt.of(percent), probe.sample(), situation);
    }

    @Test
    void killedBroker_andTheKernelsDiskThreads_belongToTheRun() throws IOException {
        process(BROKER, 8, 0, 500, 0);
        OutsideCpuUse probe = probe();
        processors(100, 100, 0);
        Files.delete(root.resolve("proc/9/stat"));
        process(8, HARNESS, 0, 0, 600);
        process(30, 2, 0x0020_8040, 60, 0);
        process(31, 1, 0, 40, 0);

        assertEquals(OptionalInt.of(20), probe.sample());
    }

    @Test
    void brokerThatExitsDuringAReading_isNoLoad() throws IOException {
        process(BROKER, 8, 0, 500, 0);
        OutsideCpuUse probe = probe();
        processors(100, 100, 0);
        Files.delete(root.resolve("proc/9/stat"));

        assertEquals(OptionalInt.empty(), probe.sample());
    }

    @ParameterizedTest
    @CsvSource({"0, 70", "1, 0"})
    void onlyTheProcessorsOfTheRun_count(String allowed, int percent) throws IOException {
        write("proc/self/status", "Cpus_allowed_list:\t" + allowed + "\n");
        OutsideCpuUse probe = probe();
        processors(100, 30, 0);
        process(BROKER, 8, 0, 30, 0);

        assertEquals(OptionalInt.of(percent), probe.sample());
    }

    /** The quota is half a processor, and is used up while the machine is mostly idle. */
    @ParameterizedTest
    @CsvSource({"1, 10, 80", "1, 50, 0", "2, 10, 80", "2, 50, 0"})
    void quota_countsOnlyAsFarAsOthersUseIt(int version, long own, int percent) throws IOException {
        write("proc/self/cgroup", version == 2 ? "0::/pod/run\n" : "2:cpu,cpuacct:/docker/abc\n0::/\n");
        write("cgroup/pod/run/cpu.max", "max 100000\n");
        write("cgroup/pod/cpu.max", "50000 100000\n");
        write("cgroup/pod/cpu.stat", "usage_usec 0\nuser_usec 0\n");
        write("cgroup/cpu/cpu.cfs_quota_us", "50000\n");
        write("cgroup/cpu/cpu.cfs_period_us", "100000\n");
        write("cgroup/cpuacct/cpuacct.usage", "0\n");
        OutsideCpuUse probe = probe();
        processors(25, 25, 0);
        process(BROKER, 8, 0, own, 0);
        write("cgroup/pod/cpu.stat", "usage_usec 500000\nuser_usec 0\n");
        write("cgroup/cpuacct/cpuacct.usage", "500000000\n");

        assertEquals(OptionalInt.of(percent), probe.sample());
    }

    @ParameterizedTest
    @CsvSource({"proc/stat, ''", "proc/stat, cpu0 1 2", "proc/stat, cpu0 0 0 0 0 0 0 0 0", "proc/7/stat, ''"})
    void unknownFormat_givesNoFigure(String file, String content) throws IOException {
        OutsideCpuUse probe = probe();
        processors(100, 100, 0);
        write(file, content);

        assertEquals(OptionalInt.empty(), probe.sample());
    }

    @Test
    void systemWithoutProc_givesNoFigure() {
        Path nothing = root.resolve("nothing");

        assertEquals(OptionalInt.empty(), new OutsideCpuUse(nothing, nothing, HARNESS, () -> nanos).sample());
    }

    private OutsideCpuUse probe() {
        return new OutsideCpuUse(root.resolve("proc"), root.resolve("cgroup"), HARNESS, () -> nanos);
    }

    private void processors(long usedOfFirst, long usedOfSecond, long stolenOfEach) throws IOException {
        nanos = 1_000_000_000L;
        write(
                "proc/stat",
                "cpu0 " + columns(usedOfFirst, stolenOfEach) + "cpu1 " + columns(usedOfSecond, stolenOfEach));
    }

    private static String columns(long used, long stolen) {
        return used + " 0 0 " + (101 - used - stolen) + " 0 0 0 " + stolen + " 0 0\n";
    }

    private void process(long pid, long parent, long flags, long ticks, long ticksOfChildren) throws IOException {
        write(
                "proc/" + pid + "/stat",
                pid + " (a (b) c) S " + parent + " 7 7 0 -1 " + flags + " 1 2 3 4 " + ticks + " 0 0 " + ticksOfChildren
                        + " 20 0 1 0\n");
    }

    private void write(String file, String content) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, content);
    }
}
