package io.triadmq.ops.console.overview;

import io.triadmq.ops.console.history.Metric;
import io.triadmq.ops.console.history.Samples;
import io.triadmq.ops.console.history.Samples.Sample;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.protocol.json.JsonMappers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The series of a chart as JSON, for {@code charts.js}. */
public final class ChartData implements Page {
    /** More lines than this cannot be told apart. A chart keeps those with the highest peaks. */
    /** The text {@code highestSeries} names this number. */
    private static final int MAX_SERIES = 6;

    private static final JsonMapper JSON = JsonMappers.plain();

    /** @param values null where there is no sample */
    record Series(String name, List<@Nullable Double> values) {}

    /** All times are seconds since 1970. */
    record Chart(long from, long to, List<Long> times, List<Series> series) {}

    @Override
    public Reply answer(ConsoleRequest request) {
        long now = System.currentTimeMillis();
        long span = Math.min(
                Samples.KEPT.toMillis(),
                Duration.ofMinutes(Math.max(1, request.number("minutes"))).toMillis());
        List<Sample> samples = request.cluster().sampler().samples().since(now - span);
        String subject = request.pathSegment(2);
        List<Series> series = switch (request.pathSegment(1)) {
            case "rates" ->
                List.of(
                        series(samples, request.say("sent"), Metric.SENT, ""),
                        series(samples, request.say("delivered"), Metric.DELIVERED, ""));
            case "disk" -> highest(samples, Metric.DISK);
            case "lag" ->
                subject.isEmpty()
                        ? highest(samples, Metric.LAG)
                        : List.of(series(samples, subject, Metric.LAG, subject));
            case "topic" -> List.of(series(samples, subject, Metric.TOPIC_SENT, subject));
            case "group" -> List.of(series(samples, subject, Metric.GROUP_CONSUMED, subject));
            default -> throw Problem.notFound("noSuchPage", "/charts/" + request.pathSegment(1));
        };
        List<Long> times =
                samples.stream().map(sample -> sample.timeMillis() / 1000).toList();
        try {
            return new Reply(
                    Reply.OK,
                    "application/json",
                    JSON.writeValueAsBytes(new Chart((now - span) / 1000, now / 1000, times, series)),
                    Map.of());
        } catch (JacksonException e) {
            throw new IllegalStateException("a chart can always be written as JSON", e);
        }
    }

    private static Series series(List<Sample> samples, String name, Metric metric, String subject) {
        Samples.Key key = new Samples.Key(metric, subject);
        List<@Nullable Double> values = new ArrayList<>();
        samples.forEach(sample -> values.add(sample.values().get(key)));
        return new Series(name, values);
    }

    /** Sorted by name, so that a series keeps its colour from one poll to the next. */
    private static List<Series> highest(List<Sample> samples, Metric metric) {
        Map<String, Double> peaks = new TreeMap<>();
        samples.forEach(sample -> sample.values().forEach((key, value) -> {
            if (key.metric() == metric) {
                peaks.merge(key.subject(), value, Math::max);
            }
        }));
        return peaks.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(MAX_SERIES)
                .map(Map.Entry::getKey)
                .sorted()
                .map(subject -> series(samples, subject, metric, subject))
                .toList();
    }
}
