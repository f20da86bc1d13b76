package io.triadmq.bench.inbox;

import io.triadmq.bench.inbox.InboxPass.Figures;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Collects the figures of a run, and formats them as Markdown. Used by one thread. */
public final class InboxTable {
    private final Map<RecipeLanguage, Map<Variant, Figures>> figures = new EnumMap<>(RecipeLanguage.class);

    public void put(RecipeLanguage language, Variant variant, Figures measured) {
        figures.computeIfAbsent(language, _ -> new EnumMap<>(Variant.class)).put(variant, measured);
    }

    /** Each language must have the figures of {@link Variant#RECIPE}. */
    public String markdown() {
        StringBuilder table = new StringBuilder("""
                | language | consumer | messages per second | the recipe's rate ÷ this rate | CPU µs per message: consumer | PostgreSQL | brokers | of that, JIT |
                |---|---|---:|---:|---:|---:|---:|---:|
                """);
        figures.forEach((language, variants) -> variants.keySet()
                .forEach(variant -> table.append(row(language, variant)).append('\n')));
        return table.toString();
    }

    public String row(RecipeLanguage language, Variant variant) {
        Figures row = get(language, variant);
        return String.format(
                Locale.ROOT,
                "| %s | %s | %,.0f | %.2f | %,.0f | %,.0f | %,.0f | %,.0f |",
                language.title,
                variant == Variant.KAFKA ? variant.title + ", with " + language.kafkaClient : variant.title,
                row.perSecond(),
                get(language, Variant.RECIPE).perSecond() / row.perSecond(),
                row.consumerMicros(),
                row.databaseMicros(),
                row.serverMicros(),
                row.compilerMicros());
    }

    private Figures get(RecipeLanguage language, Variant variant) {
        return Objects.requireNonNull(figures.getOrDefault(language, Map.of()).get(variant));
    }
}
