package io.triadmq.broker.config.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.protocol.text.PropertiesText;
import io.triadmq.protocol.text.PropertiesText.Entry;
import io.triadmq.protocol.text.TextFile;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads and edits a configuration file in properties format, without interpreting the values.
 *
 * <p>The file is UTF-8, but its comments may stay in GBK or Latin-1, and an edit keeps their bytes.
 */
public final class PropertiesFile {
    private static final String BYTE_ORDER_MARK = asBytes("\uFEFF");

    /** A pipe gives its text once. A second reader would find it empty, and take the defaults. */
    private static final Map<Path, String> PIPES = new ConcurrentHashMap<>();

    private PropertiesFile() {}

    /**
     * Of several values for one key, the last.
     *
     * @throws IOException if the file cannot be read, or is not text
     * @throws IllegalArgumentException if it has a broken escape sequence
     */
    public static Map<String, String> read(Path file) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        for (Entry entry : PropertiesText.entries(text(file))) {
            if (entry.key() != null) {
                entries.put(entry.key(), entry.value());
            }
        }
        return entries;
    }

    public static String text(Path file) throws IOException {
        if (Files.isRegularFile(file)) {
            return PropertiesText.read(file);
        }
        String text = PIPES.get(file);
        if (text == null) {
            text = PropertiesText.read(file);
            PIPES.put(file, text);
        }
        return text;
    }

    /**
     * Replaces a key's line, or appends one, and keeps the bytes of the other lines. The change is atomic, for
     * concurrent readers and across a crash.
     */
    public static void change(Path file, String key, String value) throws IOException {
        Path target = file.toRealPath(); // keeps a symbolic link intact
        ByteBuffer bytes = ByteBuffer.wrap(changed(TextFile.bytes(target, PropertiesText.MAX_BYTES), key, value));
        Path fresh = target.resolveSibling(target.getFileName() + ".tmp");
        // Copy the permissions too, because the file may hold secrets.
        Files.copy(target, fresh, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
        try (FileChannel channel =
                FileChannel.open(fresh, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DirectoryTrees.forceParent(target);
    }

    /** Copies lines as ISO 8859-1, which maps each byte to one character, because a comment may have any encoding. */
    private static byte[] changed(byte[] before, String key, String value) throws IOException {
        String raw = new String(before, ISO_8859_1);
        String mark = raw.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : "";
        String lineEnd = raw.contains("\r\n") ? "\r\n" : "\n";
        List<String> lines = raw.substring(mark.length()).lines().toList();
        String escaped = value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
        String line = asBytes(key + "=" + escaped);
        List<String> changed = new ArrayList<>();
        boolean found = false;
        boolean open = false;
        for (Entry entry : PropertiesText.entries(TextFile.decodeLeniently(before))) {
            boolean meant = key.equalsIgnoreCase(entry.key());
            int first = entry.line() - 1;
            int count = entry.source().split("\n", -1).length;
            changed.addAll(meant ? List.of(line) : lines.subList(first, first + count));
            found |= meant;
            open = PropertiesText.continues(entry.source());
        }
        if (!found) {
            // A backslash at the end of the file would make the new line a part of the last value.
            changed.add(open ? lineEnd + line : line);
        }
        return (mark + String.join(lineEnd, changed) + lineEnd).getBytes(ISO_8859_1);
    }

    /** One character for each byte of the text in UTF-8. */
    private static String asBytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
}
