package io.triadmq.ops.console.web;

import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.text.Markdown;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The console's user interface texts in one language. Immutable.
 *
 * @param language {@code en} or {@code zh}
 * @param texts the texts by key
 */
public record UiTexts(String language, Map<String, String> texts) {
    private static final Map<String, UiTexts> ALL =
            Stream.of("en", "zh").collect(Collectors.toMap(Function.identity(), UiTexts::read));
    private static final Pattern ARGUMENT = Pattern.compile("\\{(\\d)(?:\\|([^|}]*)\\|([^|}]*))?}");
    private static final Pattern COOKIE = Pattern.compile("(?:^|; *)lang=(\\w+)");

    private static UiTexts read(String language) {
        ResourceBundle bundle = ResourceBundle.getBundle(
                UiTexts.class.getPackageName() + ".words",
                Locale.forLanguageTag(language),
                ResourceBundle.Control.getNoFallbackControl(ResourceBundle.Control.FORMAT_PROPERTIES));
        Map<String, String> texts = new HashMap<>();
        bundle.keySet().forEach(name -> texts.put(name, bundle.getString(name)));
        // A declared attribute needs no entry in the files. Without one, the console shows its name and its English
        // help.
        for (Attribute<?> attribute : GroupAttributes.ALL) {
            texts.putIfAbsent(nameOf(attribute), attribute.name());
            texts.putIfAbsent(nameOf(attribute) + ".hint", Markdown.toPlainText(attribute.help()));
        }
        String topicAttributes = TopicAttributes.ALL.stream()
                .map(attribute -> attribute.name() + " (" + attribute.type().limits() + ")")
                .collect(Collectors.joining("; "));
        texts.computeIfPresent("attributes.hint", (name, hint) -> hint.replace("{attributes}", topicAttributes));
        return new UiTexts(language, texts);
    }

    /** The name of an attribute's label and form field: {@code orderPerKey} for {@code order.per.key}. */
    public static String nameOf(Attribute<?> attribute) {
        return Pattern.compile("[.](.)").matcher(attribute.name()).replaceAll(letter -> letter.group(1)
                .toUpperCase(Locale.ROOT));
    }

    /**
     * Chooses the language from the query parameter, else the cookie, else {@code Accept-Language}. The default is
     * English.
     */
    public static UiTexts of(@Nullable String asked, @Nullable String cookie, @Nullable String accepted) {
        if (asked != null && ALL.containsKey(asked)) {
            return in(asked);
        }
        Matcher before = COOKIE.matcher(cookie == null ? "" : cookie);
        if (before.find() && ALL.containsKey(before.group(1))) {
            return in(before.group(1));
        }
        String preferred =
                accepted == null ? null : Locale.lookupTag(Locale.LanguageRange.parse(accepted), ALL.keySet());
        return in(preferred == null ? "en" : preferred);
    }

    public static UiTexts in(String language) {
        UiTexts words = ALL.get(language);
        if (words == null) {
            throw new IllegalArgumentException("no translation for " + language);
        }
        return words;
    }

    /** The code of the other supported language. */
    String other() {
        return language.equals("en") ? "zh" : "en";
    }

    /**
     * A text, with {@code {0}}, {@code {1}} and so on replaced by the arguments. A choice such as {@code {0|error|errors}}
     * becomes its first form if the argument is 1, and else its second form.
     *
     * @throws IllegalArgumentException if there is no such text
     */
    public String say(String name, Object... arguments) {
        String text = texts.get(name);
        if (text == null) {
            throw new IllegalArgumentException("no text named " + name);
        }
        return ARGUMENT.matcher(text).replaceAll(found -> Matcher.quoteReplacement(replacement(found, arguments)));
    }

    /** The text for a number of things, such as {@code 2 errors}; empty if the number is 0. */
    public String count(String name, long number) {
        return number == 0 ? "" : say(name, number);
    }

    private static String replacement(MatchResult placeholder, Object[] arguments) {
        String argument = Formats.text(arguments[Integer.parseInt(placeholder.group(1))]);
        String singular = placeholder.group(2);
        if (singular == null) {
            return argument;
        }
        return argument.equals("1") ? singular : placeholder.group(3);
    }
}
