package io.triadmq.ops.console.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StoryLinesTest {
    @Test
    void fetchedMessageBehindAnUncommittedOne_isNotCalledUnfinished() {
        String text = lines(
                        MessageState.IN_QUEUE,
                        GroupStory.of("billing", GroupState.IN_PROGRESS).withAhead(1))
                .toString();

        assertTrue(text.contains("may be processed already"), text);
        assertFalse(text.contains("not finished"), text);
    }

    @Test
    void messageOfADeletedTopic_hasItsOwnLineAndThatOfItsRetry() {
        List<StoryLine> lines = lines(MessageState.TOPIC_DELETED, GroupStory.of("billing", GroupState.RETRYING));

        assertEquals(
                List.of("", "billing"), lines.stream().map(StoryLine::group).toList());
    }

    private static List<StoryLine> lines(MessageState state, GroupStory group) {
        MessageRef message = new MessageRef("Orders", "broker-a", 0, 1, 100, "id", null, null, null, null);
        MessageStory story = new MessageStory(
                message, state, 1, 1, 0, null, 0, false, List.of(group), false, /* fromOutbox= */ false);
        return new StoryLines(story, UiTexts.in("en")).all();
    }
}
