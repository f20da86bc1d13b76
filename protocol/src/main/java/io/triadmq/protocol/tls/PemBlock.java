package io.triadmq.protocol.tls;

import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One BEGIN/END block of a PEM file. Text between blocks, indentation and the kind of line end do not matter. */
final class PemBlock {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final Pattern HEADERS = Pattern.compile("Proc-Type:\\s*4,ENCRYPTED\\s+DEK-Info:\\s*(\\S+)");
    private static final Pattern BLANKS = Pattern.compile("[\\s\\p{Z}\\u200B]+");

    /** Such as {@code CERTIFICATE}. */
    final String label;

    /** {@code CIPHER,IV} of a key in OpenSSL's traditional encryption; null for any other block. */
    final @Nullable String encryption;

    final byte[] bytes;

    PemBlock(String label, @Nullable String encryption, byte[] bytes) {
        this.label = label;
        this.encryption = encryption;
        this.bytes = bytes;
    }

    /** @throws IOException if a block is incomplete, as it is while another process writes the file */
    static List<PemBlock> parse(byte[] file) throws IOException {
        // A value that was copied out of JSON has its line ends as escapes.
        String text = TextFile.decodeLeniently(file).replace("\\r", "").replace("\\n", "\n");
        List<PemBlock> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int from = 0;
        while (begin.find(from)) {
            String label = begin.group(1);
            String endLine = "-----END " + label + "-----";
            from = text.indexOf(endLine, begin.end());
            if (from < 0) {
                throw new IOException("it is incomplete: the line " + endLine + " is missing");
            }
            blocks.add(block(label, text.substring(begin.end(), from), blocks.size() + 1));
            from += endLine.length();
        }
        return blocks;
    }

    private static PemBlock block(String label, String body, int number) throws IOException {
        Matcher headers = HEADERS.matcher(body);
        boolean encrypted = headers.find();
        String base64 =
                BLANKS.matcher(encrypted ? body.substring(headers.end()) : body).replaceAll("");
        try {
            return new PemBlock(
                    label,
                    encrypted ? headers.group(1) : null,
                    Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw new IOException("its block " + number + " (" + label + ") is not valid Base64", e);
        }
    }
}
