package io.triadmq.ops.console.messages;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TraceStep;
import io.triadmq.ops.console.history.InternalNames;
import io.triadmq.ops.console.story.StoryLine;
import io.triadmq.ops.console.story.StoryLines;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches messages by id, key or time, and shows one message with its body, trace and delivery states.
 *
 * <p>The page Messages shows a topic's newest 100 messages, or the first 100 from a time on, in the order of their
 * store times. Next page continues without a gap, also while messages arrive. A banner names each broker group whose
 * messages are missing. The filter Tag takes one exact tag. The filter Body takes text and ignores case.
 *
 * <p>The brokers have no index of tags or bodies for this search, so the console reads the messages and filters them
 * itself. It stops after 100 matches or about 5 s, and says how many messages it has read. Next page continues the
 * search. If you also give a key, each page filters 100 of that key's messages, newest first. Live tail repeats the
 * search every 2 s, for about 0.5 s each time. It consumes nothing. On a busy topic, messages pass unseen between two
 * refreshes.
 *
 * <p>A page shows 262,144 characters of a text or JSON body, or 16 KiB of hex, and the download has all of it. A
 * message sent from the console has up to 256 KiB.
 */
public final class MessagePages implements Page {
    private static final Logger LOG = LoggerFactory.getLogger(MessagePages.class);

    private final Templates templates;

    public MessagePages(Templates templates) {
        this.templates = templates;
    }

    /**
     * @param first the link to the first page; empty on that page
     * @param next the link to the next page; empty on the last page
     */
    record Search(
            List<String> topics,
            String topic,
            String key,
            String from,
            String wantedTag,
            String wantedBody,
            boolean live,
            MessageSearch found,
            String first,
            String next) {
        boolean asked() {
            return !topic.isEmpty();
        }

        String sendLink() {
            return Links.change("send", "topic", topic);
        }
    }

    record One(
            MessageRow row,
            Instant sent,
            String sender,
            String position,
            Map<String, String> properties,
            Body body,
            List<Step> trace,
            @Nullable States states) {}

    record Body(String size, List<Templates.Place> tabs, BodyView shown, String downloadLink) {}

    /** @param sent true for a producer's trace record, false for a consumer's */
    record Step(
            boolean sent,
            String group,
            String client,
            @Nullable Instant time,
            long millis,
            boolean success) {
        static Step of(TraceStep step) {
            return new Step(
                    step.kind().equals("sent"),
                    step.group(),
                    step.client(),
                    step.timeMillis() == 0 ? null : Instant.ofEpochMilli(step.timeMillis()),
                    step.costMillis(),
                    step.success());
        }
    }

    /** @param keyLink leads to the timeline of the message's key */
    record States(List<StoryLine> lines, boolean groupsOmitted, String keyLink) {}

    @Override
    public Reply answer(ConsoleRequest request) {
        Admin admin = request.admin();
        String topic = request.field("topic");
        String id = request.pathSegment(1).isEmpty() ? request.field("id") : request.pathSegment(1);
        if (!topic.isEmpty() && id.isEmpty() && !request.has("key")) {
            request.cluster().requireGetOnTopic(topic);
        } else if (!topic.isEmpty()) {
            request.cluster().requireSearch(topic);
        }
        if (!id.isEmpty()) {
            Optional<ReceivedMessage> found = admin.messages().byId(id, topic.isEmpty() ? null : topic);
            if (found.isEmpty() && !topic.isEmpty()) {
                MessageSearch.requireTopic(admin, topic);
            }
            ReceivedMessage message = found.orElseThrow(() -> Problem.notFound("noSuchMessage", id));
            return request.has("download")
                    ? new Reply(
                            Reply.OK,
                            "application/octet-stream",
                            bodyOf(message),
                            Map.of("Content-Disposition", "attachment; filename=\"body.bin\""))
                    : templates.page(request, "message", one(message, request));
        }
        String key = request.field("key");
        String from = request.field("from");
        Long millis = from.isEmpty() ? null : Formats.millis(from);
        String tag = request.field("tag");
        String text = request.field("body").toLowerCase(Locale.ROOT);
        Predicate<ReceivedMessage> filter = message -> (tag.isEmpty() || tag.equals(message.tag()))
                && (text.isEmpty()
                        || new String(bodyOf(message), StandardCharsets.UTF_8)
                                .toLowerCase(Locale.ROOT)
                                .contains(text));
        boolean live = request.has("live");
        MessageSearch found = MessageSearch.NONE;
        if (!topic.isEmpty()) {
            found = key.isEmpty()
                    ? MessageSearch.byTime(request, topic, millis, filter)
                    : MessageSearch.byKey(request, topic, key, millis == null ? 0 : millis, filter);
        }
        String first = request.has("cursor") ? request.with("cursor", "") : "";
        String next = found.next().isEmpty() ? "" : request.with("cursor", found.next());
        List<String> topics = request.visitor().polls() ? List.of() : List.copyOf(InternalNames.userTopics(admin));
        return templates.page(
                request,
                "messages",
                new Search(topics, topic, key, from, tag, request.field("body"), live, found, first, next));
    }

    private static One one(ReceivedMessage message, ConsoleRequest request) {
        return new One(
                MessageRow.of(message.queue(), message),
                Instant.ofEpochMilli(message.bornTimestamp()),
                message.bornHost().toString().substring(1),
                message.offsetMsgId(),
                readableProperties(message),
                body(message, request),
                steps(request.admin(), message.msgId()),
                states(message, request));
    }

    private static Map<String, String> readableProperties(ReceivedMessage message) {
        TreeMap<String, String> properties = new TreeMap<>(message.properties());
        ExpiryStamp expiry = ExpiryStamp.parse(properties.get(PropertyName.EXPIRY));
        if (expiry != null) {
            properties.put(
                    PropertyName.EXPIRY,
                    Instant.ofEpochMilli(expiry.expiresAt()).toString());
        }
        return properties;
    }

    private static Body body(ReceivedMessage message, ConsoleRequest request) {
        byte[] bytes = bodyOf(message);
        BodyView shown = BodyView.of(bytes, BodyText.text(message).orElse(null), request.field("view"));
        List<Templates.Place> tabs = shown.views().stream()
                .map(view -> new Templates.Place(
                        request.with("view", view), request.say("view." + view), view.equals(shown.view())))
                .toList();
        return new Body(Formats.size(bytes.length), tabs, shown, request.with("download", "on"));
    }

    /** The stored bytes if the body cannot be decompressed. */
    private static byte[] bodyOf(ReceivedMessage message) {
        try {
            return message.body();
        } catch (TriadClientException e) {
            return message.storedBody();
        }
    }

    /**
     * The message's trace; empty if the query fails. The trace topic needs its own permission, and the page works
     * without it.
     */
    private static List<Step> steps(Admin admin, String msgId) {
        try {
            if (admin.permissions().cannotSearch(SystemTopic.TRACE)) {
                return List.of();
            }
            return admin.messages().trace(msgId).stream().map(Step::of).toList();
        } catch (RequestFailedException e) {
            LOG.info("message {} is shown without its trace: {}", msgId, e.getMessage());
            return List.of();
        }
    }

    /** Null if the brokers cannot tell, as for a dead letter whose original has expired. */
    private static @Nullable States states(ReceivedMessage message, ConsoleRequest request) {
        return ClusterClient.ifAvailable(() -> request.admin().stories().of(message))
                .flatMap(Function.identity())
                .map(story -> new States(
                        new StoryLines(story, request.words()).all(),
                        story.groupsOmitted(),
                        Links.explain(
                                StoryLines.keyOf(story.message()),
                                story.message().topic())))
                .orElse(null);
    }
}
