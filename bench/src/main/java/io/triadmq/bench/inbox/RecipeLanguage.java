package io.triadmq.bench.inbox;

import java.nio.file.Path;
import java.util.List;

/** A language that has a recipe for the gRPC SDK, and a consumer in {@code bench/inbox-consumers}. */
public enum RecipeLanguage {
    PYTHON("Python", "confluent-kafka"),
    GO("Go", "Sarama"),
    NODE("Node", "KafkaJS");

    final String title;
    final String kafkaClient;

    RecipeLanguage(String title, String kafkaClient) {
        this.title = title;
        this.kafkaClient = kafkaClient;
    }

    /** @param project the consumers with one version of the recipes, as {@code bench/inbox} has installed them */
    List<String> command(Path project) {
        return switch (this) {
            case PYTHON ->
                List.of(
                        project.resolveSibling("venv/bin/python").toString(),
                        project.resolve("python/payments.py").toString());
            case GO -> List.of(project.resolve("go/consumer").toString());
            case NODE -> List.of("node", project.resolve("node/payments.js").toString());
        };
    }
}
