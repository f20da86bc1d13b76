package io.triadmq.protocol.text;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Splits text in the format of {@link Properties} into its entries, and keeps their order and line numbers. */
public final class PropertiesText {
    /** A settings file with every key of RocketMQ and a comment for each has 100 KB. */
    public static final int MAX_BYTES = 4 << 20;

    /** What a byte that is not UTF-8 is decoded to. */
    private static final String INVALID = "\uFFFD";

    private PropertiesText() {}

    /**
     * A logical line, which a backslash may continue over several lines.
     *
     * @param line number of its first line, from 1
     * @param source its text as written, without the last line end
     * @param key null for a comment or a blank line
     * @param value with escapes resolved
     */
    public record Entry(int line, String source, @Nullable String key, String value) {
        /** Whether the value is written with {@code \#}, as {@link Properties#store} writes that character. */
        public boolean escapesHash() {
            return source.contains("\\#");
        }

        /**
         * Returns the part of the value that counts, which excludes a comment behind it.
         *
         * @throws IllegalArgumentException if that part was not UTF-8
         */
        public String requireUtf8(String part) {
            if (part.contains(INVALID)) {
                throw new IllegalArgumentException(notUtf8());
            }
            return part;
        }

        private String notUtf8() {
            return "line " + line + " is not UTF-8 text; save the file as UTF-8";
        }
    }

    /**
     * Reads a settings file. RocketMQ never fails on a byte, so comments in GBK are common, and are accepted. Pass each value
     * through {@link Entry#requireUtf8} before its use.
     *
     * @throws IOException as {@link TextFile#read(Path, int)} does, but not for the encoding of a comment or a value
     * @throws IllegalArgumentException on a malformed escape sequence, naming its line
     */
    public static String read(Path file) throws IOException {
        String text = TextFile.decodeLeniently(TextFile.bytes(file, MAX_BYTES));
        for (Entry entry : entries(text)) {
            String key = entry.key();
            // The second byte of a GBK character can be a backslash, which would join the next line to this one.
            if (key != null && (key.contains(INVALID) || entry.source().contains(INVALID + "\\\n"))) {
                throw new IOException(entry.notUtf8());
            }
        }
        return text;
    }

    /**
     * @param text with {@code \n} as its line end
     * @throws IllegalArgumentException on a malformed escape sequence, naming its line
     */
    public static List<Entry> entries(String text) {
        List<Entry> entries = new ArrayList<>();
        List<String> lines = text.lines().toList();
        int next = 0;
        while (next < lines.size()) {
            int number = next + 1;
            String line = lines.get(next++);
            String start = line.stripLeading();
            boolean comment = start.startsWith("#") || start.startsWith("!");
            StringBuilder source = new StringBuilder(line);
            while (!comment && continues(line) && next < lines.size()) {
                line = lines.get(next++);
                source.append('\n').append(line);
            }
            entries.add(comment ? new Entry(number, line, null, "") : entry(number, source.toString()));
        }
        return entries;
    }

    /**
     * The entry that counts for each key, by the key in lower case. Of entries with one spelling the last counts, as in
     * RocketMQ. Of spellings that differ in case the one that sorts last counts, which prefers a lower-case first
     * letter, the only form that RocketMQ reads.
     *
     * @param warnings gets a line for each entry that another value overrides; it names no value, which may be a secret
     */
    public static Map<String, Entry> effective(String text, Consumer<String> warnings) {
        Map<String, Entry> effective = new TreeMap<>();
        for (Entry entry : entries(text)) {
            String key = entry.key();
            if (key == null) {
                continue;
            }
            String lower = key.toLowerCase(Locale.ROOT);
            Entry before = effective.get(lower);
            Entry counts = before == null || key.compareTo(String.valueOf(before.key())) >= 0 ? entry : before;
            effective.put(lower, counts);
            if (before != null && !before.value().strip().equals(entry.value().strip())) {
                warnings.accept("key '" + key + "' has different values in lines " + before.line() + " and "
                        + entry.line() + "; line " + counts.line() + " is used");
            }
        }
        return effective;
    }

    /** Whether a line ends in a backslash that is not itself escaped. */
    public static boolean continues(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    private static Entry entry(int line, String source) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(source));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "line " + line + " has \\u without four hex digits; write a backslash as \\\\", e);
        }
        String written = String.join("", properties.stringPropertyNames());
        // Lines that are pasted from web pages are indented with no-break spaces.
        String key = SettingValue.strip(written);
        boolean blank = key.isEmpty() || key.startsWith("#");
        return new Entry(line, source, blank ? null : key, properties.getProperty(written, ""));
    }
}
