package io.triadmq.ops.console.web;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A validated change to the cluster that awaits the user's confirmation.
 *
 * @param summary one line for the console's log, without passwords or message bodies
 * @param preview a table of the effects; may be null
 * @param typedName the name that the user must type to confirm a destructive change; otherwise empty
 * @param back the target of the Cancel link
 * @param basis the values that must still hold when the user confirms
 */
public record Change(
        String title,
        String summary,
        List<Fact> facts,
        @Nullable Table preview,
        List<String> warnings,
        String typedName,
        String back,
        Basis basis,
        Supplier<Done> work) {
    /** @param before the value that is replaced; empty if there is none */
    record Fact(String label, String before, String value) {}

    /** Cells are text or numbers. */
    public record Table(List<String> columns, List<Row> rows) {}

    public record Row(List<Object> cells) {}

    /**
     * @param link the page to show next
     * @param detailLink leads to what was made; may be empty
     */
    public record Done(String text, String link, String detailLink) {
        public Done(String text, String link) {
            this(text, link, "");
        }
    }

    /** Builds a change and its description in the user's language. Labels and texts are keys in {@link UiTexts}. */
    public static final class Builder {
        private final UiTexts words;
        private final String title;
        private final String summary;
        private final String back;
        private final List<Fact> facts = new ArrayList<>();
        private final List<String> warnings = new ArrayList<>();
        private final Basis basis = new Basis();
        private @Nullable Table preview;
        private String typedName = "";

        /** @param subject the name of what is changed */
        public Builder(ConsoleRequest request, String title, String subject, String back) {
            this.words = request.words();
            this.title = words.say("titleOf", words.say(title), subject);
            this.summary = UiTexts.in("en").say(title) + ": " + subject;
            this.back = back;
        }

        /** An empty value is left out. */
        public Builder fact(String label, Object value) {
            if (!value.equals("")) {
                facts.add(new Fact(words.say(label), "", text(value)));
            }
            return this;
        }

        /** A field of the changed object. If the change sets it, the change is refused once {@code before} is stale. */
        public Builder changed(String label, Object before, Object after) {
            boolean same = before.equals(after);
            basis.addValue(words.say(label), text(before), /* matters= */ !same);
            if (same) {
                return fact(label, after);
            }
            facts.add(new Fact(words.say(label), text(before), text(after)));
            return this;
        }

        /**
         * Has the change refused if this value is another one when the user confirms.
         *
         * @param arguments those of the label
         */
        public Builder dependsOn(Object value, String label, Object... arguments) {
            basis.addValue(words.say(label, arguments), text(value), /* matters= */ true);
            return this;
        }

        private String text(Object value) {
            if (value instanceof Boolean yes) {
                return words.say(yes ? "yes" : "no");
            }
            return value.equals("") ? "–" : Formats.text(value);
        }

        public Builder preview(List<String> columns, List<Row> rows) {
            preview = new Table(columns.stream().map(words::say).toList(), rows);
            return this;
        }

        public Builder warnIf(boolean condition, String text, Object... arguments) {
            if (condition) {
                warnings.add(words.say(text, arguments));
                basis.addWarning(text, warnings.getLast());
            }
            return this;
        }

        /** The page from which the user came. */
        public String back() {
            return back;
        }

        public Builder mustType(String name) {
            typedName = name;
            return this;
        }

        public Change doing(Supplier<Done> work) {
            return new Change(
                    title, summary, List.copyOf(facts), preview, List.copyOf(warnings), typedName, back, basis, work);
        }
    }
}
