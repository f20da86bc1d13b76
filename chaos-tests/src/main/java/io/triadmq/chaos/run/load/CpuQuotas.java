package io.triadmq.chaos.run.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the CPU quotas of this process's control group and of its ancestors, in version 1 or 2. Other processes in a
 * container can use up its quota while the machine is idle.
 */
final class CpuQuotas {
    private static final String USAGE_V2 = "usage_usec ";

    private CpuQuotas() {}

    /**
     * Returns the counters of each control group that has a quota, by its directory.
     *
     * @param mounts usually {@code /sys/fs/cgroup}
     * @param elapsedTicks the time since any fixed moment
     */
    static Map<Path, CpuTime> read(Path proc, Path mounts, long elapsedTicks) throws IOException {
        Map<Path, CpuTime> quotas = new HashMap<>();
        Path memberships = proc.resolve("self/cgroup");
        for (String line : Files.exists(memberships) ? Files.readAllLines(memberships) : List.<String>of()) {
            String[] fields = line.split(":", 3);
            boolean version2 = fields[1].isEmpty();
            if (!version2 && !List.of(fields[1].split(",", -1)).contains("cpu")) {
                continue;
            }
            // A container may see the host's name of its control group, although that group is mounted as the root.
            for (Path group = Path.of(fields[2]); group != null; group = group.getParent()) {
                String below = group.toString().substring(1);
                if (version2) {
                    readVersion2(mounts.resolve(below), elapsedTicks, quotas);
                } else {
                    Path usage = mounts.resolve("cpuacct").resolve(below).resolve("cpuacct.usage");
                    readVersion1(mounts.resolve("cpu").resolve(below), usage, elapsedTicks, quotas);
                }
            }
        }
        return quotas;
    }

    private static void readVersion2(Path group, long elapsedTicks, Map<Path, CpuTime> quotas) throws IOException {
        Path limit = group.resolve("cpu.max");
        if (!Files.exists(limit)) {
            return;
        }
        String[] quotaAndPeriod = Files.readString(limit).strip().split(" ", -1);
        if (quotaAndPeriod[0].equals("max")) {
            return;
        }
        long capacity = elapsedTicks * Long.parseLong(quotaAndPeriod[0]) / Long.parseLong(quotaAndPeriod[1]);
        for (String line : Files.readAllLines(group.resolve("cpu.stat"))) {
            if (line.startsWith(USAGE_V2)) {
                long nanos = 1_000 * Long.parseLong(line.substring(USAGE_V2.length()));
                quotas.put(group, new CpuTime(capacity, nanos / CpuTime.NANOS_PER_TICK, 0));
            }
        }
    }

    private static void readVersion1(Path group, Path usage, long elapsedTicks, Map<Path, CpuTime> quotas)
            throws IOException {
        Path limit = group.resolve("cpu.cfs_quota_us");
        long quota = Files.exists(limit) && Files.exists(usage) ? number(limit) : -1;
        if (quota > 0) {
            long capacity = elapsedTicks * quota / number(group.resolve("cpu.cfs_period_us"));
            quotas.put(group, new CpuTime(capacity, number(usage) / CpuTime.NANOS_PER_TICK, 0));
        }
    }

    private static long number(Path file) throws IOException {
        return Long.parseLong(Files.readString(file).strip());
    }
}
