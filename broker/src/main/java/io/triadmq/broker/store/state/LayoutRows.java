package io.triadmq.broker.store.state;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the replicated settings that hold a topic's layout and barriers. They exist from feature level 4 on.
 *
 * <p>A layout is the list of queues that sharding keys are hashed over. A barrier records the queues' ends at a change
 * of the layout. Orderly consumers finish the messages before it first, and their consumer group is then released from
 * it.
 */
public final class LayoutRows {
    /** Followed by the topic. */
    public static final String STATE = "layout/";

    /** Followed by the topic, a slash and the consumer group. */
    public static final String RELEASE = "layout-release/";

    /** Followed by the topic. The text is a {@link LateQueue}. Only a change that an older release began uses it. */
    public static final String LATE = "layout-late/";

    private LayoutRows() {}

    /** With an empty consumer group, the prefix of all the topic's releases. */
    public static String release(String topic, String consumerGroup) {
        return RELEASE + topic + "/" + consumerGroup;
    }

    /** The rows that end with a topic. */
    public static List<String> ofTopic(Settings settings, String topic) {
        return Stream.concat(
                        Stream.of(STATE + topic, LATE + topic),
                        settings.startingWith(release(topic, "")).keySet().stream())
                .filter(name -> settings.get(name) != null)
                .toList();
    }

    /** The rows that end with a consumer group's offsets. A later consumer group of this name starts before the barriers. */
    public static List<String> ofConsumerGroup(Settings settings, String consumerGroup) {
        return settings.startingWith(RELEASE).keySet().stream()
                .filter(name -> name.endsWith("/" + consumerGroup))
                .toList();
    }

    public static @Nullable LateQueue lateQueue(Settings settings, String topic) {
        String text = settings.get(LATE + topic);
        return text == null ? null : LateQueue.parse(text);
    }

    /**
     * Where the half messages go that were pending at a layout change.
     *
     * @param beforePosition half messages below this log position enter the queue
     * @param start the queue's end before the first of them
     */
    public record LateQueue(long beforePosition, int number, long start) {
        static LateQueue parse(String text) {
            String[] fields = text.split(" ", -1);
            return new LateQueue(Long.parseLong(fields[0]), Integer.parseInt(fields[1]), Long.parseLong(fields[2]));
        }

        public String format() {
            return beforePosition + " " + number + " " + start;
        }
    }
}
