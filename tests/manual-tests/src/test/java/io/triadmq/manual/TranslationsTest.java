package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A translated page has the code blocks of its English page, so the tests that run those blocks cover both. */
final class TranslationsTest {
    private static final Pattern ORIGINAL = Pattern.compile("\\[English]\\(([^)]+)\\)");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");

    static List<Path> translations() throws IOException {
        try (Stream<Path> pages = Files.list(Path.of("../..", "docs", "zh-CN"))) {
            return pages.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("translations")
    void translation_hasTheCodeOfItsOriginal(Path page) throws IOException {
        String translated = Files.readString(page);
        Matcher link = ORIGINAL.matcher(translated);
        assertTrue(link.find(), page + " has no link [English](...)");
        String original = Files.readString(page.resolveSibling(link.group(1)));

        assertEquals(codeBlocks(original), codeBlocks(translated), "code blocks of " + page);
    }

    private static List<String> codeBlocks(String text) {
        return CODE_BLOCK
                .matcher(text)
                .results()
                .map(block -> block.group().stripIndent())
                .toList();
    }
}
