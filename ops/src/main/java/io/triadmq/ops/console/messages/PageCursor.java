package io.triadmq.ops.console.messages;

import io.triadmq.ops.console.web.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says where the next page of a merged list begins: one number for each queue of each broker group. Unlike a page number, a cursor stays
 * valid while messages arrive. Its text, for a link, is {@code broker-a:17.20..3,broker-b:5}, with the numbers in the order of the queue ids.
 */
final class PageCursor {
    private static final Pattern BROKER_GROUP = Pattern.compile("(.+):([\\d.]*)");
    private static final Pattern NUMBER = Pattern.compile("\\d{0,18}");

    /** An empty text stands for a queue without a number. */
    private final SortedMap<String, List<String>> byBrokerGroup = new TreeMap<>();

    /** @param text empty for the first page */
    static PageCursor parse(String text) {
        PageCursor cursor = new PageCursor();
        for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            Matcher group = BROKER_GROUP.matcher(part);
            if (!group.matches()) {
                throw Problem.badInput("noCursor");
            }
            List<String> numbers = new ArrayList<>(List.of(group.group(2).split("\\.", -1)));
            if (!numbers.stream().allMatch(NUMBER.asMatchPredicate())) {
                throw Problem.badInput("noCursor");
            }
            cursor.byBrokerGroup.put(group.group(1), numbers);
        }
        return cursor;
    }

    @Nullable
    Long get(String brokerGroup, int queueId) {
        List<String> numbers = byBrokerGroup.getOrDefault(brokerGroup, List.of());
        return queueId >= numbers.size() || numbers.get(queueId).isEmpty() ? null : Long.valueOf(numbers.get(queueId));
    }

    void put(String brokerGroup, int queueId, long number) {
        List<String> numbers = byBrokerGroup.computeIfAbsent(brokerGroup, _ -> new ArrayList<>());
        while (numbers.size() <= queueId) {
            numbers.add("");
        }
        numbers.set(queueId, Long.toString(number));
    }

    /** For a list that has one number for each broker group, which it keeps as queue 0. */
    Map<String, Long> byBrokerGroup() {
        Map<String, Long> first = new TreeMap<>();
        for (String group : byBrokerGroup.keySet()) {
            Long number = get(group, 0);
            if (number != null) {
                first.put(group, number);
            }
        }
        return first;
    }

    String text() {
        return byBrokerGroup.entrySet().stream()
                .map(group -> group.getKey() + ":" + String.join(".", group.getValue()))
                .collect(Collectors.joining(","));
    }
}
