package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.metrics.Metric;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the tables of metrics from the {@link Metric} constants of the servers' classes. */
final class MetricsPageTest {
    private static final List<String> MODULES = List.of("broker", "nameserver", "protocol/metrics", "ops");
    private static final String HEADER = GeneratedTables.header("metric", "type", "labels", "meaning");

    @Test
    void page_matchesTheDeclaredMetrics() throws IOException, ReflectiveOperationException {
        Map<String, String> tables = new TreeMap<>();
        Set<String> names = new HashSet<>();
        for (Metric metric : declaredMetrics()) {
            assertTrue(names.add(metric.name()), metric.name() + " is declared twice");
            tables.merge(metric.area().name(), row(metric), String::concat);
        }
        tables.replaceAll((area, rows) -> HEADER + rows);
        GeneratedTables.check("docs/reference/metrics.md", tables);
    }

    private static String row(Metric metric) {
        return GeneratedTables.row(
                "`" + metric.name() + "`",
                metric.type().name().toLowerCase(Locale.ROOT),
                metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", ")),
                metric.help());
    }

    private static List<Metric> declaredMetrics() throws IOException, ReflectiveOperationException {
        List<Metric> metrics = new ArrayList<>();
        for (String module : MODULES) {
            Path root = Path.of("../..", module, "src/main/java");
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    if (Files.readString(file).contains("static final Metric ")) {
                        String name = root.relativize(file)
                                .toString()
                                .replace(".java", "")
                                .replaceAll("[/\\\\]", ".");
                        addConstants(Class.forName(name), metrics);
                    }
                }
            }
        }
        metrics.sort(Comparator.comparing(Metric::name));
        return metrics;
    }

    private static void addConstants(Class<?> type, List<Metric> metrics) throws IllegalAccessException {
        for (Field field : type.getDeclaredFields()) {
            if (field.getType() == Metric.class && Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                metrics.add((Metric) field.get(null));
            }
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            addConstants(nested, metrics);
        }
    }
}
