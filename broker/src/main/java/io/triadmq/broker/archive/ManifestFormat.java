package io.triadmq.broker.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.protocol.json.JsonMappers;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Encodes a manifest: the line {@code triadmq-backup VERSION SHA256}, and then the JSON that has this SHA-256. */
public final class ManifestFormat {
    private static final int VERSION = 2;
    private static final int MAX_FIRST_LINE_BYTES = 100;
    private static final Pattern VERSION_FIELD = Pattern.compile("triadmq-backup (\\d{1,9})\\s");
    private static final Pattern FIRST_LINE = Pattern.compile("triadmq-backup [12] (" + Sha256.PATTERN + ")\n");

    private static final JsonMapper MAPPER = JsonMappers.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    private ManifestFormat() {}

    public static byte[] encode(Manifest manifest) {
        try {
            String json = MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(manifest) + "\n";
            return ("triadmq-backup " + VERSION + " " + Sha256.of(json.getBytes(UTF_8)) + "\n" + json).getBytes(UTF_8);
        } catch (JacksonException e) {
            throw new IllegalStateException("a manifest is plain data", e);
        }
    }

    /** Whether a later release wrote these bytes. */
    static boolean isNewer(byte[] bytes) {
        Matcher version = VERSION_FIELD.matcher(head(bytes));
        return version.lookingAt() && Integer.parseInt(version.group(1)) > VERSION;
    }

    /** @throws BackupException the message continues a sentence whose subject is the manifest */
    public static Manifest decode(byte[] bytes) {
        if (isNewer(bytes)) {
            throw new BackupException("has a newer format than " + VERSION
                    + "; use the release of TriadMQ that wrote it, or a later one");
        }
        Matcher line = FIRST_LINE.matcher(head(bytes));
        if (!line.lookingAt()) {
            throw new BackupException("is corrupt: its first line is not a manifest header");
        }
        byte[] json = Arrays.copyOfRange(bytes, line.end(), bytes.length);
        if (!Sha256.of(json).equals(line.group(1))) {
            throw new BackupException("is corrupt: it fails its checksum");
        }
        try {
            if (!(MAPPER.readTree(json) instanceof ObjectNode fields)) {
                throw new BackupException("is invalid: it is empty");
            }
            // Release 0.2.0 wrote neither.
            fields.putIfAbsent("groupId", fields.stringNode(""));
            fields.putIfAbsent("addresses", fields.arrayNode());
            // Format 1 has no archives and no compression.
            fields.putIfAbsent("continuous", fields.booleanNode(false));
            fields.putIfAbsent("connectedFrom", fields.numberNode(0));
            for (JsonNode piece : fields.path("log")) {
                if (piece instanceof ObjectNode object) {
                    object.putIfAbsent("compressed", fields.booleanNode(false));
                }
            }
            return MAPPER.treeToValue(fields, Manifest.class);
        } catch (JacksonException e) {
            String reason = e.getCause() instanceof IllegalArgumentException broken
                    ? String.valueOf(broken.getMessage())
                    : "its JSON is not a manifest";
            throw new BackupException("is invalid: " + reason, e);
        }
    }

    private static String head(byte[] bytes) {
        return new String(bytes, 0, Math.min(bytes.length, MAX_FIRST_LINE_BYTES), ISO_8859_1);
    }
}
