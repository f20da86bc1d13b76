package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.client.Message;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.spring.TriadTemplate;
import io.triadmq.spring.autoconfigure.TriadAutoConfiguration;
import java.util.List;
import java.util.Map;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import tools.jackson.databind.JsonNode;

/** The rows of {@code triad explain KEY}. The items are the messages that have been sent since the wanted one. */
final class ExplainRows {
    private static final int ITEMS = 2_000;

    private ExplainRows() {}

    private interface Send {
        void run(Trial trial, String topic, String key);
    }

    static List<Feature> all() {
        return List.of(
                new Feature(
                        "triad/explain-spring-key",
                        ITEMS,
                        trial -> explain(trial, ExplainRows::sendWithSpring),
                        Floors.START),
                new Feature(
                        "triad/explain-sharding-key",
                        ITEMS,
                        trial -> explain(trial, ExplainRows::sendWithShardingKey),
                        Floors.START));
    }

    private static void sendWithSpring(Trial trial, String topic, String key) {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            Map<String, Object> properties =
                    Map.of("spring.application.name", trial.newName(), "triadmq.name-servers", trial.nameServers());
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("bench", properties));
            context.register(TriadAutoConfiguration.class);
            context.refresh();
            context.getBean(TriadTemplate.class).send(topic, key, trial.body());
        }
    }

    private static void sendWithShardingKey(Trial trial, String topic, String key) {
        Plain.producer(trial).send(new Message(topic, trial.body()).withShardingKey(key));
    }

    /** Continues the search, as the command advises, until it has found the message. */
    private static void explain(Trial trial, Send send) throws Exception {
        String topic = trial.newTopic();
        String key = trial.newName();
        send.run(trial, topic, key);
        Plain.fillWithKeys(trial, topic);
        Tool tool = new Tool(trial);
        trial.time(() -> {
            boolean found = tool.succeeds("explain", key, "-o", "json");
            while (!found && storyOf(tool).path("continuation").isString()) {
                found = tool.succeeds(
                        "explain",
                        key,
                        "-o",
                        "json",
                        "--continue",
                        storyOf(tool).path("continuation").asString());
            }
        });
        trial.expect("explained messages", 1, storyOf(tool).path("messages").size());
    }

    private static JsonNode storyOf(Tool tool) {
        return JsonMappers.plain().readTree(tool.output());
    }
}
