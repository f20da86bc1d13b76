package io.triadmq.ops.imports;

import io.triadmq.protocol.text.internal.Spelling;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the errors and warnings about one file, so that a user sees all of them in one run. Not thread-safe. */
public final class Findings {
    private static final int MAX_SHOWN = 10;

    /** A file of any size can have a finding in each line. */
    private static final int MAX_KEPT = 1_000;

    private final Set<String> errors = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    private long errorsLeftOut;

    /** Records something that stops the import. */
    public void error(String where, String problem) {
        if (errors.size() < MAX_KEPT) {
            errors.add(where + ": " + problem);
        } else {
            errorsLeftOut++;
        }
    }

    /** Records something that the import leaves out or interprets. */
    public void warn(String where, String remark) {
        warnings.add(warnings.size() < MAX_KEPT ? where + ": " + remark : "further warnings are left out");
    }

    void unknownKey(String where, String key, Collection<String> known) {
        String nearest = Spelling.closest(key, known);
        String hint = nearest != null
                ? "did you mean '" + nearest + "'?"
                : "expected " + known.stream().sorted().collect(Collectors.joining(", "));
        error(where, "unknown key '" + key + "' (" + hint + ")");
    }

    public boolean hasErrors() {
        return !errors.isEmpty();
    }

    /** The errors in one line. */
    public String errors() {
        String more = errors.size() > MAX_SHOWN ? "; and " + (errors.size() - MAX_SHOWN + errorsLeftOut) + " more" : "";
        return errors.stream().limit(MAX_SHOWN).collect(Collectors.joining("; ")) + more;
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }
}
