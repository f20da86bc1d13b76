package io.triadmq.ops.console.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ConfigKey;
import io.triadmq.client.admin.KeyStory;
import io.triadmq.ops.cluster.HealthVerdict;
import io.triadmq.ops.console.brokers.BrokerChanges;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.raftlog.ElectionJournal;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UiTextsTest {
    private static Set<String> names(String file) throws IOException {
        Properties texts = new Properties();
        try (InputStream stream = UiTexts.class.getResourceAsStream(file)) {
            texts.load(stream);
        }
        return texts.stringPropertyNames();
    }

    @Test
    void everyText_isThereInBothLanguages() throws IOException {
        assertEquals(names("words.properties"), names("words_zh.properties"));
    }

    @Test
    void everyText_hasTheSameArgumentsInBothLanguages() {
        Function<String, Set<String>> arguments = text -> Pattern.compile("\\{\\d}")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
        UiTexts.in("en")
                .texts()
                .forEach((name, text) -> assertEquals(
                        arguments.apply(text),
                        arguments.apply(UiTexts.in("zh").texts().get(name)),
                        name));
    }

    @Test
    void argument_isInsertedAsItIs() {
        assertEquals("$1 {1}: \\", UiTexts.in("en").say("titleOf", "$1 {1}", "\\"));
    }

    @Test
    void noun_agreesWithItsNumber() {
        UiTexts words = UiTexts.in("en");
        assertEquals("Searched 0 of 1 message.", words.say("searchedMessages", 0, 1L));
        assertEquals("Searched 0 of 0 messages.", words.say("searchedMessages", 0, 0));
        assertEquals("Searched 1 of 1,001 messages.", words.say("searchedMessages", 1, 1_001));
        words.texts().forEach((name, text) -> assertFalse(text.matches(".*\\w\\(s\\).*"), name));
    }

    @Test
    void everyStepStateAndSection_hasAText() {
        Stream.of(
                        Stream.of(ElectionJournal.Kind.values()).map(kind -> "step." + kind),
                        Stream.of(HealthVerdict.State.values()).map(state -> "verdict." + state),
                        Stream.of(ConfigKey.Section.values()).map(section -> "section." + section),
                        Stream.of(KeyStory.Gap.values()).map(gap -> "gap." + gap),
                        Stream.of(KeyStory.Gap.values())
                                .filter(gap -> gap != KeyStory.Gap.UNAVAILABLE)
                                .map(gap -> "miss." + gap),
                        Stream.of(GroupState.values())
                                .map(state -> "delivery." + state)
                                .flatMap(key -> Stream.of(key, key + ".says")),
                        Stream.of(MessageState.values())
                                .map(state -> "message." + state)
                                .flatMap(key -> Stream.of(key, key + ".says", key + ".hint")))
                .flatMap(Function.identity())
                .forEach(name -> assertTrue(UiTexts.in("en").texts().containsKey(name), name));
    }

    @Test
    void everyLiveSetting_hasADescription() {
        BrokerChanges.LIVE_SETTINGS.forEach(
                key -> assertTrue(UiTexts.in("en").texts().containsKey("setting." + key), key));
    }

    @Test
    void language_isTheOneAskedFor_thenTheLastOne_thenTheBrowsers() {
        assertEquals("zh", UiTexts.of("zh", "lang=en", "en").language());
        assertEquals("zh", UiTexts.of("xx", "a=b; lang=zh", "en").language());
        assertEquals(
                "zh", UiTexts.of(null, "lang=xx", "fr, zh-CN;q=0.9, en;q=0.8").language());
        assertEquals("en", UiTexts.of(null, null, "fr").language());
        assertEquals("en", UiTexts.of(null, null, null).language());
        assertEquals("集群", UiTexts.in("zh").say("cluster"));
    }
}
