package io.triadmq.manual;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds references to missing files and headings, in a checkout or an unpacked release. */
public final class DocLinks {
    /** Besides build output, the frozen programs of a release are skipped, because they name the pages of its manual. */
    private static final Pattern SKIPPED =
            Pattern.compile("target|chaos-runs|node_modules|data|logs|licenses|programs-[\\d.]+|\\.(?!ci$|github$).*");
    /** Larger files are libraries or test data. */
    private static final long MAX_SOURCE_BYTES = 1 << 20;

    /** A page in the manual's directory, or one that lies beside the sources. */
    private static final Pattern NAMED_PAGE = Pattern.compile(
            "(?<![\\w/-])(docs/[\\w/.-]+|(protocol|raft-log|broker|tests|chaos-tests|ops/release)/[A-Z-]+)\\.md(#[\\w-]+)?");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`\\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)[^)]*\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");

    private DocLinks() {}

    /** Returns {@code FILE: REFERENCE} for each broken Markdown link, and each broken manual path in any file. */
    public static List<String> broken(Path root) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files(root)) {
            Set<String> references = new LinkedHashSet<>();
            if (isMarkdown(file)) {
                references.addAll(brokenLinks(file));
            }
            if (Files.size(file) <= MAX_SOURCE_BYTES) {
                references.addAll(brokenPaths(root, file));
            }
            references.forEach(reference -> broken.add(root.relativize(file) + ": " + reference));
        }
        return broken;
    }

    private static List<String> brokenPaths(Path root, Path file) throws IOException {
        List<String> broken = new ArrayList<>();
        // Latin-1 decodes any file, and the paths are ASCII.
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        for (MatchResult path : NAMED_PAGE.matcher(text).results().toList()) {
            if (!resolves(root.resolve("README.md"), URI.create(path.group()))) {
                broken.add(path.group());
            }
        }
        return broken;
    }

    static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        String text = CODE_SPAN.matcher(withoutCodeBlocks(page)).replaceAll("");
        for (MatchResult link : LINK.matcher(text).results().toList()) {
            URI uri = URI.create(link.group(1));
            if (!uri.isAbsolute() && !resolves(page, uri)) {
                broken.add(link.group(1));
            }
        }
        return broken;
    }

    private static boolean resolves(Path page, URI link) throws IOException {
        Path target = link.getPath().isEmpty() ? page : page.resolveSibling(link.getPath());
        if (!Files.exists(target)) {
            return false;
        }
        return link.getFragment() == null
                || !isMarkdown(target)
                || anchors(target).contains(link.getFragment());
    }

    /** GitHub's rule: lower case, no punctuation, hyphens for spaces, and a number after a repeated heading. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (MatchResult heading :
                HEADING.matcher(withoutCodeBlocks(page)).results().toList()) {
            String name = heading.group(1)
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            String anchor = name;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = name + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String withoutCodeBlocks(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /** Returns all files below a directory, without build output. */
    static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.sorted().toList()) {
                if (Files.isRegularFile(child)) {
                    files.add(child);
                } else if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
                        && !SKIPPED.matcher(child.getFileName().toString()).matches()) {
                    files.addAll(files(child));
                }
            }
        }
        return files;
    }

    private static boolean isMarkdown(Path file) {
        return file.toString().endsWith(".md");
    }
}
