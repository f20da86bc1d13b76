package io.triadmq.ops.console.web;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The values on which the review of a {@link Change} rests. The console plans the change again when the user confirms it,
 * and compares the two bases. Filled by one thread, and not changed afterwards.
 */
public final class Basis {
    /**
     * @param now the value in the cluster, as the user reads it
     * @param matters false for a field that the change leaves as it is
     */
    private record Value(String now, boolean matters) {}

    private final Map<String, Value> values = new LinkedHashMap<>();
    private final Map<String, String> warnings = new LinkedHashMap<>();

    void addValue(String label, String now, boolean matters) {
        values.put(label, new Value(now, matters));
    }

    /** @param key identifies the warning, whose text may have numbers that change all the time */
    void addWarning(String key, String text) {
        warnings.put(key, text);
    }

    /** Describes each value that matters and differs from the review's. A value that only one of the two has is no difference. */
    public List<String> differencesFrom(Basis reviewed, UiTexts words) {
        List<String> differences = new ArrayList<>();
        values.forEach((label, value) -> {
            Value seen = reviewed.values.get(label);
            if (seen != null
                    && (seen.matters() || value.matters())
                    && !seen.now().equals(value.now())) {
                differences.add(words.say("valueChanged", label, seen.now(), value.now()));
            }
        });
        return differences;
    }

    /** The texts of the warnings that the review did not show. */
    public List<String> warningsMissingIn(Basis reviewed) {
        return warnings.entrySet().stream()
                .filter(warning -> !reviewed.warnings.containsKey(warning.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }
}
