package io.triadmq.protocol.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A value of a settings file without what users carry over from shell scripts and YAML: a trailing comment, quotes
 * around it, and variables in it. The properties format has none of these, so a caller reports each change.
 *
 * <p>{@code listenPort=10911 # comment} and {@code listenPort=10911 // comment} both mean 10911. In a path or in {@code
 * zone}, {@code #} starts a comment only after a space. Quotes or a backslash keep a {@code #} in the value. A variable
 * {@code ${NAME:-default}} is the system property of that name, else the environment variable, else the default. Only
 * paths understand {@code ~/store} and {@code $HOME/store}; there, a variable without a value stops the start.
 *
 * @param text the value that was meant
 * @param changes what was done to the written value, each a phrase such as "the quotes are dropped"
 * @param unresolved a variable that has no value and stays in {@code text}; null when there is none
 */
public record SettingValue(
        String text, List<String> changes, @Nullable String unresolved) {
    private static final String BLANK = "[\\s\\p{Z}\\u200B\\uFEFF]";
    private static final Pattern EDGES = Pattern.compile("^" + BLANK + "+|(?<!" + BLANK + ")" + BLANK + "+$");
    private static final Pattern QUOTED =
            Pattern.compile("(?:\"([^\"]*)\"|'([^']*)'|“([^”]*)”)" + BLANK + "*+((?:#|//).*)?", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile("#|" + BLANK + "//");
    private static final Pattern SPACED_COMMENT = Pattern.compile("^#" + BLANK + "|" + BLANK + "(?:#|//)");
    private static final String BRACED = "\\$\\{([^}:]+)(?::-?([^}]*))?}";
    private static final Pattern VARIABLE = Pattern.compile(BRACED);
    private static final Pattern PATH_VARIABLE = Pattern.compile(BRACED + "|\\$([A-Za-z_]\\w*)|^~[^/]*");

    /** Says where a comment can start and which variables there are. */
    public enum Kind {
        /** A number, a name or an address. It cannot contain '#', so each one starts a comment. */
        WORD,
        /** Free text. A '#' starts a comment only after a space. */
        TEXT,
        /** As {@link #TEXT}, and {@code $NAME} and a leading {@code ~} are variables too. */
        PATH
    }

    public SettingValue {
        changes = List.copyOf(changes);
    }

    /**
     * @param keepHash no '#' starts a comment, because the user escaped it
     * @param environment where a variable is looked up if no system property has its name
     */
    public static SettingValue of(String written, Kind kind, boolean keepHash, Map<String, String> environment) {
        List<String> changes = new ArrayList<>();
        String text = strip(written);
        Matcher quoted = QUOTED.matcher(text);
        Matcher comment = (kind == Kind.WORD ? COMMENT : SPACED_COMMENT).matcher(text);
        if (quoted.matches()) {
            text = quoted.group(quoted.group(1) != null ? 1 : quoted.group(2) != null ? 2 : 3);
            changes.add(quoted.group(4) == null ? "the quotes are dropped" : "the quotes and the comment are dropped");
        } else if (!keepHash && comment.find()) {
            text = strip(text.substring(0, comment.start()));
            changes.add("the comment after the value is dropped");
        }
        String unresolved = null;
        StringBuilder expanded = new StringBuilder();
        Matcher variable = (kind == Kind.PATH ? PATH_VARIABLE : VARIABLE).matcher(text);
        while (variable.find()) {
            String value = valueOf(variable, environment);
            if (value == null) {
                unresolved = variable.group();
            } else {
                changes.add(variable.group() + " is expanded");
            }
            variable.appendReplacement(expanded, Matcher.quoteReplacement(value == null ? variable.group() : value));
        }
        return new SettingValue(variable.appendTail(expanded).toString(), changes, unresolved);
    }

    /** One sentence about {@link #changes}, to follow the name of the key. */
    public String explanation() {
        return "is read as '" + text + "': " + String.join(", ", changes);
    }

    /** An empty variable counts as unset: {@code $DATA/store} must not become {@code /store}. */
    private static @Nullable String valueOf(Matcher variable, Map<String, String> environment) {
        if (variable.group().startsWith("~")) {
            return variable.group().equals("~") ? System.getProperty("user.home") : null;
        }
        String name = variable.group(1) != null ? variable.group(1) : variable.group(3);
        String value = System.getProperty(name, environment.getOrDefault(name, ""));
        return value.isEmpty() ? variable.group(2) : value;
    }

    /** Removes spaces of every script, and invisible characters, from both ends. */
    static String strip(String text) {
        return EDGES.matcher(text.trim()).replaceAll("");
    }
}
