package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every relative Markdown link, and every manual path in source, leads to an existing file and heading. */
final class MarkdownLinksTest {
    private static final Path ROOT = Path.of("../..");

    @Test
    void everyLinkAndManualPath_resolves() throws IOException {
        assertEquals("", String.join("\n", DocLinks.broken(ROOT)));
    }

    @Test
    void index_listsEveryPage() throws IOException {
        Path manual = ROOT.resolve("docs");
        String index = Files.readString(manual.resolve("README.md"));
        try (Stream<Path> files = Files.walk(manual)) {
            List<String> unlisted = files.map(file -> manual.relativize(file).toString())
                    .filter(page -> page.endsWith(".md") && !index.contains("](" + page + ")"))
                    .toList();
            assertEquals(List.of("README.md"), unlisted);
        }
    }

    @Test
    void stalePathsInSource_areFound(@TempDir Path root) throws IOException {
        String manual = "docs/";
        Files.writeString(Files.createDirectory(root.resolve(manual)).resolve("a.md"), "# Top\n[bad](c.md)");
        Files.writeString(root.resolve("run"), "# See @a.md#top, @a.md#end and @b.md.".replace("@", manual));
        assertEquals(
                List.of(manual + "a.md: c.md", "run: " + manual + "a.md#end", "run: " + manual + "b.md"),
                DocLinks.broken(root));
    }

    @Test
    void stalePathsOfPagesBesideTheSources_areFound(@TempDir Path root) throws IOException {
        String module = "raft-log/";
        Files.writeString(Files.createDirectory(root.resolve(module)).resolve("FORMAT.md"), "# Top");
        Files.writeString(root.resolve("run"), "# See @FORMAT.md#top and @FORMAT.md#end.".replace("@", module));
        assertEquals(List.of("run: " + module + "FORMAT.md#end"), DocLinks.broken(root));
    }

    @Test
    void missingFilesAndHeadings_areFound(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("other page.md"), "# Options of `run`, 5.5\n## 快速开始\n## Twice\n## Twice\n");
        Path page = Files.writeString(directory.resolve("page.md"), """
                # Top
                [good](#top) [`good`](other%20page.md#options-of-run-55) [good](other%20page.md#快速开始)
                [good](other%20page.md#twice-1) [external](https://example.org/none) `[code](none.md)`
                ```sh
                # comment
                [code](none.md)
                ```
                [bad](none.md) ![bad](none.png "title") [bad](#comment) [bad](other%20page.md#twice-2)
                """);
        assertEquals(List.of("none.md", "none.png", "#comment", "other%20page.md#twice-2"), DocLinks.brokenLinks(page));
    }
}
