package io.triadmq.ops.console.forms;

import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.UiTexts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Describes the form of a change. A field named {@code x} has the label {@code x} and the optional hint {@code x.hint} in
 * {@link UiTexts}. After an error the fields keep what the user typed, except passwords.
 */
public final class Form {
    private static final String SEEN = "seen.";

    /** @param type of an {@code input} element, or {@code textarea}, {@code select} or {@code checkboxes} */
    record Field(String name, String type, String label, String hint, String value, List<Option> options) {
        /** Keeps a browser from filling in the password of the user who is signed in. */
        String autocomplete() {
            return type.equals("password") ? "new-password" : "off";
        }

        boolean isInput() {
            return !isTextarea() && !isSelect() && !isCheckboxes() && !isSwitch();
        }

        boolean isTime() {
            return type.equals("datetime-local");
        }

        boolean isTextarea() {
            return type.equals("textarea");
        }

        boolean isSelect() {
            return type.equals("select");
        }

        boolean isCheckboxes() {
            return type.equals("checkboxes");
        }

        boolean isSwitch() {
            return type.equals("checkbox");
        }
    }

    /** A hidden field that tells the next request which value the form began with. */
    record Seen(String name, String value) {}

    record Option(String value, String text, boolean chosen) {}

    private final ConsoleRequest request;
    private final String title;
    private final String back;
    private final List<Field> fields = new ArrayList<>();

    /** The value of each field in the cluster, as a browser would post it. */
    private final Map<String, List<String>> initials = new LinkedHashMap<>();

    /**
     * @param subject the name of what is changed; may be empty
     * @param back where Cancel leads
     */
    public Form(ConsoleRequest request, String title, String subject, String back) {
        this.request = request;
        this.title = subject.isEmpty() ? request.say(title) : request.say("titleOf", request.say(title), subject);
        this.back = back;
    }

    String title() {
        return title;
    }

    String back() {
        return back;
    }

    List<Field> fields() {
        return fields;
    }

    List<Seen> seen() {
        return initials.entrySet().stream()
                .map(field -> new Seen(SEEN + field.getKey(), text(field.getValue())))
                .toList();
    }

    /**
     * Returns this form's request as if the user had just opened the form and made the same edits. Each field that the user
     * has not edited gets its current value, so an old form undoes no later change.
     */
    ConsoleRequest refreshed() {
        Map<String, List<String>> posted = new LinkedHashMap<>(request.form());
        initials.forEach((name, now) -> {
            if (!isEdited(request, name)) {
                posted.put(name, now);
            } else if (fields.stream().anyMatch(field -> field.name().equals(name) && field.isTextarea())) {
                posted.put(name, List.of(withEditedLines(name, text(now))));
            }
            posted.put(SEEN + name, List.of(text(now)));
        });
        return request.withForm(posted);
    }

    /** Applies the lines that the user has removed and added to a text that may have changed since. */
    private String withEditedLines(String name, String now) {
        String seen = text(request.all(SEEN + name));
        if (request.all(SEEN + name).isEmpty() || seen.equals(now)) {
            return request.raw(name);
        }
        List<String> before = seen.lines().toList();
        List<String> typed = request.raw(name).lines().toList();
        Stream<String> kept = now.lines().filter(line -> typed.contains(line) || !before.contains(line));
        Stream<String> added = typed.stream().filter(line -> !before.contains(line));
        return String.join("\n", Stream.concat(kept, added).distinct().toList());
    }

    /** Whether a posted field differs from the value that its form began with. */
    public static boolean isEdited(ConsoleRequest request, String name) {
        List<String> seen = request.all(SEEN + name);
        return seen.isEmpty() || !text(seen).equals(text(request.all(name)));
    }

    /** Browsers send every line break as CR LF. */
    private static String text(List<String> values) {
        return String.join("\n", values).replace("\r\n", "\n");
    }

    public Form input(String name, String type, Object initial) {
        return add(name, type, type.equals("password") ? "" : valueOf(name, initial.toString()), List.of());
    }

    /** A text field that suggests values. */
    public Form suggest(String name, String initial, Collection<String> values) {
        return add(
                name,
                "text",
                valueOf(name, initial),
                values.stream().map(value -> new Option(value, value, false)).toList());
    }

    public Form toggle(String name, boolean initial) {
        return input(name, "checkbox", initial ? "on" : "");
    }

    /** A value {@code v} is shown as the text {@code name.v}. */
    public Form select(String name, String initial, String... values) {
        String chosen = valueOf(name, initial);
        return add(
                name,
                "select",
                "",
                Stream.of(values)
                        .map(value -> new Option(value, request.say(name + "." + value), value.equals(chosen)))
                        .toList());
    }

    public Form checkboxes(String name, Collection<String> values, Collection<String> initial) {
        initials.put(name, values.stream().filter(initial::contains).toList());
        Collection<String> chosen = request.isPost() ? request.all(name) : initial;
        return add(
                name,
                "checkboxes",
                "",
                values.stream()
                        .map(value -> new Option(value, value, chosen.contains(value)))
                        .toList());
    }

    /** Replaces the hint of the last field. */
    public Form hint(String text) {
        Field last = fields.remove(fields.size() - 1);
        fields.add(new Field(last.name(), last.type(), last.label(), request.say(text), last.value(), last.options()));
        return this;
    }

    private String valueOf(String name, String initial) {
        initials.put(name, List.of(initial));
        return request.isPost() ? request.raw(name) : initial;
    }

    private Form add(String name, String type, String value, List<Option> options) {
        fields.add(new Field(
                name,
                type,
                request.say(name),
                request.words().texts().getOrDefault(name + ".hint", ""),
                value,
                options));
        return this;
    }
}
