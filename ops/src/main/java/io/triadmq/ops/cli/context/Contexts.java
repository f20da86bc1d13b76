package io.triadmq.ops.cli.context;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A user's contexts, sorted by name, and the choice of the current one. Immutable. */
record Contexts(
        Map<String, ClusterContext> byName, @Nullable String currentName) {
    static final Contexts NONE = new Contexts(Map.of(), null);

    Contexts {
        byName = Collections.unmodifiableMap(new TreeMap<>(byName));
        if (currentName != null && !byName.containsKey(currentName)) {
            throw new IllegalArgumentException("the current context '" + currentName + "' is not defined");
        }
    }

    Optional<ClusterContext> current() {
        return Optional.ofNullable(currentName).map(this::named);
    }

    /** @throws CommandFailure if no context has this name */
    ClusterContext named(String name) {
        ClusterContext context = byName.get(name);
        if (context == null) {
            String known = byName.isEmpty()
                    ? "see triad context add --help"
                    : "the contexts are: " + String.join(", ", byName.keySet());
            throw new CommandFailure(ExitCode.USAGE, "there is no context '" + name + "'; " + known);
        }
        return context;
    }

    Contexts with(ClusterContext context) {
        Map<String, ClusterContext> changed = new TreeMap<>(byName);
        changed.put(context.name(), context);
        return new Contexts(changed, currentName);
    }

    Contexts without(String name) {
        Map<String, ClusterContext> changed = new TreeMap<>(byName);
        changed.remove(named(name).name());
        return new Contexts(changed, name.equals(currentName) ? null : currentName);
    }

    Contexts using(@Nullable String name) {
        return new Contexts(byName, name == null ? null : named(name).name());
    }
}
