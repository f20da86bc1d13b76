package io.triadmq.broker.config;

import io.triadmq.protocol.text.SettingValue;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directories of a broker's store.
 *
 * <p>Earlier releases took a path literally, with its comment, quotes and variables, and ignored
 * {@code storePathDLedgerCommitLog}. A store that exists at such a place stays in use, because a node that looked
 * elsewhere would start empty.
 *
 * <p>The broker warns about such a store. An operator ends that by stopping the broker and moving the directory to the
 * path that was meant.
 */
record StorePaths(Path root, Path log, Path state) {
    private static final String ROOT = "storePathRootDir";
    private static final String LOG = "storePathCommitLog";
    private static final String DLEDGER_LOG = "storePathDLedgerCommitLog";
    private static final String STATE = "storePathConsumeQueue";

    static StorePaths of(ConfigValues values, Path defaultRoot) {
        List<String> belowRoot = new ArrayList<>();
        if (values.written(LOG) == null) {
            belowRoot.add("commitlog");
        }
        if (values.written(STATE) == null) {
            belowRoot.add("state");
        }
        Path root = path(values, ROOT, belowRoot, defaultRoot);
        Path log = path(values, LOG, List.of(""), root.resolve("commitlog"));
        if (values.text(DLEDGER_LOG) != null && !hasContent(log)) {
            log = path(values, DLEDGER_LOG, List.of(""), log);
        } else if (values.text(DLEDGER_LOG) != null && !log.toString().equals(values.text(DLEDGER_LOG))) {
            values.warn(values.name(DLEDGER_LOG) + " is not used, because a log exists in " + log);
        }
        return new StorePaths(root, log, path(values, STATE, List.of(""), root.resolve("state")));
    }

    /** @param parts the directories below the path, or "" for the path itself, whose content shows a store */
    private static Path path(ConfigValues values, String key, List<String> parts, Path otherwise) {
        String written = values.written(key);
        SettingValue value = values.value(key);
        if (written == null || value == null) {
            return otherwise;
        }
        // RocketMQ spreads its log over the directories of such a list.
        boolean isList = key.equals(LOG) && value.text().contains(",");
        String meant = isList ? value.text().split(",", -1)[0].strip() : value.text();
        if (!meant.equals(written) || value.unresolved() != null) {
            Path literal = parse(written, otherwise.getFileSystem());
            if (literal != null && parts.stream().map(literal::resolve).anyMatch(StorePaths::hasContent)) {
                values.warn(values.name(key) + " is taken literally, because a store exists in '"
                        + literal.toAbsolutePath() + "'; to change that, stop the broker and move the directory");
                return literal;
            }
        }
        if (value.unresolved() != null) {
            throw values.wrong(key, written, "a path");
        }
        if (!value.changes().isEmpty()) {
            values.warn(values.name(key) + " " + value.explanation());
        }
        if (isList) {
            values.mistake(values.name(key) + " lists several directories; the whole log goes to the first, " + meant);
        }
        Path path = meant.isEmpty() ? otherwise : parse(meant, otherwise.getFileSystem());
        if (path == null) {
            throw values.wrong(key, meant, "a path; one with characters outside ASCII needs a UTF-8 locale (LANG)");
        }
        return path;
    }

    private static @Nullable Path parse(String text, FileSystem fileSystem) {
        try {
            return fileSystem.getPath(text);
        } catch (InvalidPathException e) {
            return null;
        }
    }

    static boolean hasContent(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.anyMatch(file -> !file.endsWith("lost+found"));
        } catch (IOException e) {
            // A directory that cannot be listed may hold a store; the start then fails on it and says why.
            return Files.isDirectory(directory);
        }
    }
}
