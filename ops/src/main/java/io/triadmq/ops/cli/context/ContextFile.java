package io.triadmq.ops.cli.context;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.protocol.internal.PrivateFiles;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.text.TextFile;
import io.triadmq.raftlog.segment.file.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the JSON file with a user's contexts.
 *
 * <p>Only a missing file means "no contexts". An empty file or an unknown key is an error, because a command that
 * overlooked the current context would go to another cluster.
 *
 * <p>A context stores where its secret is, and each command reads the secret when it starts. The file has the fields
 * {@code current} and {@code contexts}. A context's keys are the options of {@code triad context add}, and its paths
 * are absolute. If the file is corrupt, a command that needs it exits with 2 and contacts no cluster. {@code -n} and
 * {@code NAMESRV_ADDR} still work.
 */
final class ContextFile {
    private static final String VARIABLE = "TRIAD_CONTEXT_FILE";
    private static final String CURRENT = "current";
    private static final String CONTEXTS = "contexts";

    /** Null if the process has no home directory that it may enter, as is usual for a service. */
    private final @Nullable Path path;

    ContextFile(Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE, "");
        String home = environment.getOrDefault("HOME", "");
        if (!named.isEmpty()) {
            path = Path.of(named).toAbsolutePath();
        } else if (!home.isEmpty() && Files.isExecutable(Path.of(home))) {
            path = Path.of(home, ".triadmq", "contexts.json").toAbsolutePath();
        } else {
            path = null;
        }
    }

    /** Also true for a broken link, and if a directory's permissions hide the answer. */
    boolean exists() {
        return path != null && !Files.notExists(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** @throws CommandFailure if the file is unreadable or corrupt */
    Contexts read() {
        if (path == null || !exists()) {
            return Contexts.NONE;
        }
        try {
            return parse(TextFile.read(path));
        } catch (JacksonException e) {
            // The parser's own message quotes the text, and the variable may name a secret's file by mistake.
            TokenStreamLocation at = e.getLocation();
            throw unusable("invalid JSON or a duplicate key"
                    + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()));
        } catch (IOException e) {
            throw unusable(FileErrors.of(e));
        } catch (IllegalArgumentException e) {
            throw unusable(String.valueOf(e.getMessage()));
        }
    }

    private CommandFailure unusable(String problem) {
        return new CommandFailure(
                ExitCode.USAGE,
                "cannot use the contexts in " + path + ": " + problem
                        + ". Nothing was done; repair or delete the file");
    }

    /** Replaces the file atomically, and returns its new content. A lock keeps two processes from losing a change. */
    Contexts update(UnaryOperator<Contexts> change) {
        if (path == null) {
            throw new CommandFailure(ExitCode.USAGE, "HOME names no usable directory; set it, or set " + VARIABLE);
        }
        try {
            Path target = Files.exists(path) ? path.toRealPath() : path; // keeps a symbolic link intact
            Path directory = Objects.requireNonNullElse(target.getParent(), target);
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
            try (FileChannel lock =
                    FileChannel.open(Path.of(target + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                Contexts changed = change.apply(read());
                Directories.replace(target, StandardCharsets.UTF_8.encode(format(changed)));
                PrivateFiles.restrictNew(target); // it names the files with secrets, and holds none
                return changed;
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot write " + path + ": " + FileErrors.of(e));
        }
    }

    private static Contexts parse(String text) throws JacksonException {
        JsonNode root = JsonMappers.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                .build()
                .readTree(text);
        if (!root.path(CONTEXTS).isObject()) {
            throw new IllegalArgumentException("the object '" + CONTEXTS + "' is missing");
        }
        root.propertyNames().forEach(key -> {
            if (!key.equals(CURRENT) && !key.equals(CONTEXTS)) {
                throw new IllegalArgumentException("unknown key '" + key + "'");
            }
        });
        Map<String, ClusterContext> byName = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : root.path(CONTEXTS).properties()) {
            byName.put(entry.getKey(), context(entry.getKey(), entry.getValue()));
        }
        return new Contexts(byName, root.hasNonNull(CURRENT) ? string(root, CURRENT) : null);
    }

    private static ClusterContext context(String name, JsonNode object) {
        try {
            Map<ContextKey, String> settings = new EnumMap<>(ContextKey.class);
            object.propertyNames().forEach(key -> settings.put(ContextKey.named(key), string(object, key)));
            return new ClusterContext(name, settings);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("context '" + name + "': " + e.getMessage(), e);
        }
    }

    private static String string(JsonNode object, String key) {
        if (!object.path(key).isString()) {
            throw new IllegalArgumentException(key + " must be a string in quotes");
        }
        return object.path(key).asString("");
    }

    private static String format(Contexts contexts) {
        ObjectNode root = JsonNodeFactory.instance.objectNode().put(CURRENT, contexts.currentName());
        ObjectNode all = root.putObject(CONTEXTS);
        contexts.byName().forEach((name, context) -> {
            ObjectNode object = all.putObject(name);
            context.settings().forEach((key, value) -> object.put(key.toString(), value));
        });
        return root.toPrettyString() + "\n";
    }
}
