package io.triadmq.ops.cli.message;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueSpan;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.internal.ShellWords;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Reads a topic's messages from all reachable broker groups for a CLI listing. It records stale and unreadable queues,
 * so that the command can warn that the listing is incomplete.
 *
 * <p>{@code triad message list} and {@code triad dlq list}, {@code show} and {@code export} read all messages that they
 * can reach. That includes queues that are no longer among the topic's read queues. If a broker group has lost its
 * majority, the commands read from a node that still runs, and print a warning. {@code triad dlq export} then writes
 * its file, but exits with 1. If a broker group does not answer at all, or the topic has no read permission there, the
 * commands list the other messages. They then name the missing part, and fail.
 */
final class TopicScan {
    private final CommandSpec command;
    private final Admin admin;
    private final String topic;
    private final String tags;
    private final Predicate<ReceivedMessage> visitor;
    private final List<String> staleGroups = new ArrayList<>();
    private final List<String> notConsumable = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();
    private @Nullable RequestFailedException failure;
    private boolean foundQueue;
    private long count;

    /** The number of messages in the spans whose reading has started. */
    private long passed;

    private boolean wantsMore = true;

    /** @param visitor gets each message and says whether to go on */
    TopicScan(CommandSpec command, Admin admin, String topic, Predicate<ReceivedMessage> visitor) {
        this(command, admin, topic, "*", visitor);
    }

    /** @param tags the visitor gets only the messages with one of these tags */
    TopicScan(CommandSpec command, Admin admin, String topic, String tags, Predicate<ReceivedMessage> visitor) {
        this.command = command;
        this.tags = tags;
        this.admin = admin;
        this.topic = topic;
        this.visitor = visitor;
    }

    /** @param only a queue as {@code BROKER:N}; null for all */
    void run(long fromMillis, long untilMillis, @Nullable String only) {
        List<String> groups = admin
                .route(topic)
                .orElseThrow(() -> new CommandFailure(admin.catalog().whyNoRoute(topic)))
                .brokerDatas()
                .stream()
                .map(BrokerData::brokerName)
                .filter(group -> only == null || only.startsWith(group + ":"))
                .sorted()
                .toList();
        Map<String, List<QueueSpan>> spans = new LinkedHashMap<>();
        for (String group : groups) {
            try {
                spans.put(
                        group,
                        select(group, admin.messages().availableSpans(topic, group, fromMillis, untilMillis), only));
            } catch (RequestFailedException e) {
                failed("broker group " + group, e);
            }
        }
        CountProgress progress = new CountProgress(command, "reading", count);
        spans.forEach((group, ofGroup) -> {
            try {
                ofGroup.forEach(span -> read(span, progress));
            } catch (RequestFailedException e) {
                failed("broker group " + group, e);
            }
        });
        for (String group : admin.messages().unroutedGroups(topic)) {
            if (only == null) {
                unread.add("broker group " + group);
            } else if (only.startsWith(group + ":")) {
                throw new CommandFailure("broker group " + group + " is down");
            }
        }
        if (!foundQueue && failure != null) {
            throw failure;
        }
        if (!foundQueue && only != null) {
            throw new CommandFailure("topic " + topic + " has no queue " + only);
        }
    }

    /** Returns the spans to read, and counts their messages. */
    private List<QueueSpan> select(String group, List<QueueSpan> spans, @Nullable String only) {
        if (spans.stream().anyMatch(QueueSpan::stale)) {
            staleGroups.add(group);
        }
        List<QueueSpan> selected = spans.stream()
                .filter(span -> only == null || only.equals(nameOf(span)))
                .toList();
        for (QueueSpan span : selected) {
            foundQueue = true;
            count += span.endOffset() - span.beginOffset();
            if (!span.consumable() && span.beginOffset() < span.endOffset()) {
                notConsumable.add(nameOf(span));
            }
        }
        return selected;
    }

    private static String nameOf(QueueSpan span) {
        return span.queue().brokerName() + ":" + span.queue().queueId();
    }

    private void read(QueueSpan span, CountProgress progress) {
        long before = passed;
        passed += span.endOffset() - span.beginOffset();
        if (!wantsMore) {
            return;
        }
        try {
            admin.messages().browse(span.queue(), span.beginOffset(), span.endOffset(), tags, message -> {
                progress.update(before + message.queueOffset() - span.beginOffset());
                wantsMore = visitor.test(message);
                return wantsMore;
            });
        } catch (RequestFailedException e) {
            if (e.code() == RequestFailedException.NO_ANSWER) {
                throw e; // Each further queue of this broker group would wait for the timeout too.
            }
            failed("queue " + nameOf(span), e);
        }
    }

    private void failed(String part, RequestFailedException cause) {
        unread.add(part);
        failure = failure == null ? cause : failure;
    }

    /** The number of messages in the scanned range, also if the visitor has stopped early. */
    long count() {
        return count;
    }

    /** Whether a node without a leader answered. */
    boolean isStale() {
        return !staleGroups.isEmpty();
    }

    /** Call after the listing is printed. Prints the warnings, and throws the first failure. */
    void finish(PrintWriter err) {
        staleGroups.forEach(group -> err.println("warning: the node of " + group
                + " that answered reaches no leader, so newer messages may be missing"));
        if (!notConsumable.isEmpty()) {
            err.println("warning: consumers cannot read " + String.join(", ", notConsumable) + "; see triad topic show "
                    + ShellWords.quote(topic));
        }
        if (!unread.isEmpty()) {
            err.println("warning: the list lacks messages of " + String.join(", ", unread));
        }
        err.flush();
        if (failure != null) {
            throw failure;
        }
    }
}
