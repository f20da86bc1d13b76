package io.triadmq.bench.site;

import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import java.lang.reflect.Field;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The requests and the CPU time of a site in a period.
 *
 * @param serverCpu seconds of all servers, without their JIT compilers
 */
record Usage(
        double seconds,
        Map<Subject, Map<Integer, Long>> counts,
        double serverCpu,
        double compilerCpu,
        double clientCpu) {
    private static final int TOP_CODES = 6;
    private static final Map<Integer, String> CODE_NAMES = codeNames();

    Usage since(Usage earlier) {
        Map<Subject, Map<Integer, Long>> differences = new EnumMap<>(Subject.class);
        for (Subject subject : Subject.values()) {
            Map<Integer, Long> difference = new TreeMap<>(byCode(subject));
            earlier.byCode(subject).forEach((code, count) -> difference.merge(code, -count, Long::sum));
            difference.values().removeIf(count -> count == 0);
            differences.put(subject, difference);
        }
        return new Usage(
                seconds - earlier.seconds,
                differences,
                serverCpu - earlier.serverCpu,
                compilerCpu - earlier.compilerCpu,
                clientCpu - earlier.clientCpu);
    }

    long total(Subject subject) {
        return byCode(subject).values().stream().mapToLong(Long::longValue).sum();
    }

    /** The requests that brokers and NameServers received. */
    long requests() {
        return total(Subject.RECEIVED_BY_BROKERS) + total(Subject.RECEIVED_BY_NAME_SERVERS);
    }

    /** The received requests that came from tools and other servers. Only valid while all servers run. */
    long requestsNotOfClients() {
        return Math.max(0, requests() - total(Subject.ATTEMPTED));
    }

    double attemptsPerSecond() {
        return total(Subject.ATTEMPTED) / seconds;
    }

    /** The total, and the most frequent request codes. */
    String describe(Subject subject) {
        return total(subject) + " "
                + byCode(subject).entrySet().stream()
                        .sorted(Map.Entry.<Integer, Long>comparingByValue().reversed())
                        .limit(TOP_CODES)
                        .map(count -> CODE_NAMES.getOrDefault(count.getKey(), "code " + count.getKey()) + " "
                                + count.getValue())
                        .toList();
    }

    private Map<Integer, Long> byCode(Subject subject) {
        return counts.getOrDefault(subject, Map.of());
    }

    private static Map<Integer, String> codeNames() {
        Map<Integer, String> names = new HashMap<>();
        for (Class<?> codes : List.of(RequestCode.class, TriadCode.class, ClusterCode.class)) {
            for (Field field : codes.getFields()) {
                try {
                    if (field.get(null) instanceof Integer code) {
                        names.putIfAbsent(code, field.getName());
                    }
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
        return names;
    }
}
