package io.triadmq.ops.console.web;

import org.jspecify.annotations.Nullable;

/** The view model of {@code team.html}: a team's name, which links to that team's problems. */
public record TeamLink(String name) {
    /** Returns null for the empty name, which means no team. */
    public static @Nullable TeamLink of(String name) {
        return name.isEmpty() ? null : new TeamLink(name);
    }

    String link() {
        return "/?team=" + Links.encoded(name);
    }
}
