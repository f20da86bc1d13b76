package io.triadmq.bench.inbox;

/** The consumers that a run compares in each language. */
public enum Variant {
    RECIPE("recipe"),
    WITH_IDLE_TOPIC("recipe, also on an idle topic"),
    RELEASED_RECIPE("recipe of 0.8.0"),
    KAFKA("Kafka");

    final String title;

    Variant(String title) {
        this.title = title;
    }
}
