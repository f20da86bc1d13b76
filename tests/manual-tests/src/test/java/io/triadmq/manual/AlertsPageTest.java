package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Generates the table of alerts on the monitoring page from the shipped Prometheus rules. */
final class AlertsPageTest {
    private static final Path RULES = Path.of("../../ops/deploy/monitoring/alerts.yml");
    private static final Pattern ACTION = Pattern.compile("\\{\\{ (.*?) }}");
    private static final Pattern LABEL = Pattern.compile("\\$labels\\.(\\w+)");

    @Test
    void page_matchesTheShippedRules() throws IOException {
        StringBuilder table = new StringBuilder(GeneratedTables.header("alert", "severity", "after", "summary"));
        for (JsonNode group : new YAMLMapper().readTree(Files.readString(RULES)).required("groups")) {
            for (JsonNode rule : group.required("rules")) {
                table.append(GeneratedTables.row(
                        "`" + rule.required("alert").asString() + "`",
                        rule.requiredAt("/labels/severity").asString(),
                        rule.path("for").asString("0s"),
                        withPlaceholders(rule.requiredAt("/annotations/summary").asString())));
            }
        }
        GeneratedTables.check("docs/operate/monitoring.md", Map.of("alerts", table.toString()));
    }

    @Test
    void templates_becomePlaceholders() {
        assertEquals(
                "CONSUMER_GROUP has N letters",
                withPlaceholders(
                        "{{ or $labels.consumer_group `it` }} has {{ $value }} letter{{ if ne $value 1.0 }}s{{ end }}"));
        assertEquals(
                "N% full for TIME",
                withPlaceholders("{{ $value | humanizePercentage }} full for {{ $value | humanizeDuration }}"));
    }

    private static String withPlaceholders(String summary) {
        return ACTION.matcher(summary).replaceAll(action -> placeholder(action.group(1)));
    }

    private static String placeholder(String action) {
        if (action.startsWith("if ") || action.equals("end")) {
            return "";
        }
        Matcher label = LABEL.matcher(action);
        if (label.find()) {
            return label.group(1).toUpperCase(Locale.ROOT);
        }
        return switch (action) {
            case "$value" -> "N";
            case "$value | humanizePercentage" -> "N%";
            case "$value | humanizeDuration" -> "TIME";
            default -> throw new AssertionError("no placeholder for {{ " + action + " }}");
        };
    }
}
