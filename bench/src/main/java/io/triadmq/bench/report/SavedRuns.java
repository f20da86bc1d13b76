package io.triadmq.bench.report;

import io.triadmq.bench.measure.Floor;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads files of {@code --json} back into one report. */
public final class SavedRuns {
    private static final JsonMapper JSON = JsonMappers.plain();
    private static final List<String> IDENTITY = List.of("system", "flush", "client", "row");

    private SavedRuns() {}

    /** A later file's result replaces that of the same system, flush mode, client and row. Differing conditions are all listed. */
    public static Report merge(List<Path> files) throws IOException {
        Map<String, Set<String>> conditions = new LinkedHashMap<>();
        Map<List<JsonNode>, Result> results = new LinkedHashMap<>();
        Map<Integer, Floor.Cost> floor = new LinkedHashMap<>();
        for (Path file : files) {
            try {
                JsonNode run = read(file);
                for (JsonNode result : run.required("results")) {
                    results.put(IDENTITY.stream().map(result::required).toList(), Result.fromJson(result, JSON));
                }
                for (Map.Entry<String, JsonNode> condition :
                        run.path("conditions").properties()) {
                    conditions
                            .computeIfAbsent(condition.getKey(), name -> new LinkedHashSet<>())
                            .add(condition.getValue().asString(""));
                }
                for (JsonNode line : run.path("floor")) {
                    Floor.Cost cost = JSON.treeToValue(line, Floor.Cost.class);
                    floor.put(cost.messagesPerTransfer(), cost);
                }
            } catch (JacksonException | IllegalArgumentException e) {
                throw new IOException(file + " is not a file of --json", e);
            }
        }
        Report report = new Report(Map.of());
        conditions.forEach((name, values) -> report.conditions().put(name, String.join(" and ", values)));
        report.add(List.copyOf(results.values()));
        floor.values().forEach(report::addFloor);
        return report;
    }

    private static JsonNode read(Path file) throws IOException {
        try {
            return JSON.readTree(file);
        } catch (JacksonException e) {
            throw new IOException("cannot read " + file + ": " + e.getOriginalMessage(), e);
        }
    }
}
