package io.triadmq.ops.console.messages;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One page of a search in a topic, by time or by key.
 *
 * @param searched says how many messages the search has read
 * @param gaps one sentence for each broker group whose messages may be missing
 * @param next the cursor of the next page; empty after the last page
 */
record MessageSearch(List<MessageRow> rows, String searched, List<String> gaps, String next) {
    static final MessageSearch NONE = new MessageSearch(List.of(), "", List.of(), "");

    private static final Duration SEARCH_TIME = Duration.ofSeconds(5);

    /** A live page searches again every 2 s. */
    private static final Duration LIVE_SEARCH_TIME = Duration.ofMillis(500);

    /** The store time at which the previous page has ended, and how many messages of that millisecond the earlier pages have had. */
    private static final Pattern KEY_CURSOR = Pattern.compile("(\\d{1,18}):(\\d{1,6})");

    /**
     * The broker groups that hold a topic and have a node at the NameServers.
     *
     * @throws RequestFailedException if there are none; its message says whether the topic is missing or down
     */
    private static List<String> brokerGroupsOf(Admin admin, String topic) {
        return admin
                .route(topic)
                .orElseThrow(() -> new RequestFailedException(
                        ResponseCode.TOPIC_NOT_EXIST, admin.catalog().whyNoRoute(topic)))
                .brokerDatas()
                .stream()
                .map(BrokerData::brokerName)
                .sorted()
                .toList();
    }

    /** Call it after an empty result, so that a misspelt topic does not pass for a topic without matches. */
    static void requireTopic(Admin admin, String topic) {
        var _ = brokerGroupsOf(admin, topic);
    }

    /** @param fromMillis null: from the newest message backwards */
    static MessageSearch byTime(
            ConsoleRequest request, String topic, @Nullable Long fromMillis, Predicate<ReceivedMessage> filter) {
        PageCursor cursor = PageCursor.parse(request.field("cursor"));
        List<String> groups = brokerGroupsOf(request.admin(), topic);
        MessageScan.Result scan = new MessageScan(request.admin(), topic, fromMillis, filter)
                .run(groups, cursor, request.has("live") ? LIVE_SEARCH_TIME : SEARCH_TIME);
        List<String> gaps = new ArrayList<>(withoutRoute(request, topic));
        scan.failures()
                .forEach((group, failure) ->
                        gaps.add(request.say("messagesMissing", group) + " " + failure.getMessage()));
        scan.stale().forEach(group -> gaps.add(request.say("newestMayBeMissing", group)));
        String searched = request.say("searchedMessages", Formats.text(scan.read()), Formats.text(scan.total()));
        return new MessageSearch(scan.rows(), searched, gaps, scan.next());
    }

    /** Lists the newest messages first. The filter applies to each page of the key's messages. */
    static MessageSearch byKey(
            ConsoleRequest request, String topic, String key, long fromMillis, Predicate<ReceivedMessage> filter) {
        long toMillis = Long.MAX_VALUE;
        int shown = 0;
        if (request.has("cursor")) {
            Matcher cursor = KEY_CURSOR.matcher(request.field("cursor"));
            if (!cursor.matches()) {
                throw Problem.badInput("noCursor");
            }
            toMillis = Long.parseLong(cursor.group(1));
            shown = Integer.parseInt(cursor.group(2));
        }
        int end = shown + MessageScan.MAX_ROWS;
        List<ReceivedMessage> found = request.admin().messages().byKey(topic, key, fromMillis, toMillis, end + 1);
        if (found.isEmpty()) {
            requireTopic(request.admin(), topic);
        }
        List<ReceivedMessage> page = found.subList(Math.min(shown, found.size()), Math.min(end, found.size()));
        List<MessageRow> rows = page.stream()
                .filter(filter)
                .map(message -> MessageRow.of(message.queue(), message))
                .toList();
        List<String> gaps = withoutRoute(request, topic);
        return found.size() <= end
                ? new MessageSearch(rows, "", gaps, "")
                : new MessageSearch(
                        rows, request.say("moreWithKey", page.size()), gaps, cursorAfter(found.subList(0, end)));
    }

    private static String cursorAfter(List<ReceivedMessage> newestFirst) {
        long last = newestFirst.getLast().storeTimestamp();
        long sameTime = newestFirst.stream()
                .filter(message -> message.storeTimestamp() == last)
                .count();
        return last + ":" + sameTime;
    }

    /** Names the topic's broker groups that have left the route, so that no request to them has failed. */
    private static List<String> withoutRoute(ConsoleRequest request, String topic) {
        return request.admin().messages().unroutedGroups(topic).stream()
                .map(group -> request.say("messagesMissing", group))
                .toList();
    }
}
