package io.triadmq.ops.console.messages;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.Transactions;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Lists pending transactional messages, and plans their commit, rollback or recheck. */
public final class TransactionPages implements Page {
    private static final int MAX_ROWS = 100;
    private static final String LINK = "/transactions";

    private final Templates templates;

    public TransactionPages(Templates templates) {
        this.templates = templates;
    }

    record View(String id, List<Line> lines, List<String> failures, String first, String next) {}

    /** @param content null if the user may not read the topic, or the message could not be read */
    record Line(PendingMessage message, @Nullable MessageRow content, String state, Instant stored, String waitsFor) {
        String query() {
            return "id=" + Links.encoded(message.transactionId()) + "&group=" + Links.encoded(message.producerGroup());
        }

        String messageLink() {
            return Links.message(message.messageId(), message.topic());
        }

        String waitsForLink() {
            return LINK + "?id=" + Links.encoded(waitsFor);
        }

        boolean unresolved() {
            return !message.state().equals(PendingMessage.WAITING);
        }
    }

    @Override
    public Reply answer(ConsoleRequest request) {
        PageCursor cursor = PageCursor.parse(request.field("cursor"));
        TransactionFilter filter = new TransactionFilter(request.optional("id"), null, request.optional("group"), null);
        Transactions.Page page = request.admin().transactions().list(filter, cursor.byBrokerGroup(), MAX_ROWS);
        Map<PendingMessage, MessageRow> contents = contentsOf(page.messages(), request.admin());
        List<Line> lines = page.messages().stream()
                .map(each -> new Line(
                        each,
                        contents.get(each),
                        request.say("transaction." + each.state()),
                        Instant.ofEpochMilli(each.storeTime()),
                        Objects.requireNonNullElse(each.waitsFor(), "")))
                .toList();
        List<String> failures = page.failures().values().stream()
                .map(failure -> String.valueOf(failure.getMessage()))
                .toList();
        page.messages().forEach(each -> cursor.put(each.brokerGroup(), /* queueId= */ 0, each.position()));
        String first = request.has("cursor") ? request.with("cursor", "") : "";
        String next = page.more() ? request.with("cursor", cursor.text()) : "";
        return templates.page(request, "transactions", new View(request.field("id"), lines, failures, first, next));
    }

    /** Reads each message by itself, because the right to list transactions does not include their keys and bodies. */
    private static Map<PendingMessage, MessageRow> contentsOf(List<PendingMessage> messages, Admin admin) {
        List<String> topics =
                messages.stream().map(PendingMessage::topic).distinct().toList();
        Set<String> readable = new HashSet<>();
        if (!topics.isEmpty()) {
            ClusterClient.ifAvailable(() -> admin.permissions().topicsWithGet(topics))
                    .ifPresent(readable::addAll);
        }
        Map<PendingMessage, MessageRow> contents = new HashMap<>();
        // Each further request to a broker group that has failed could wait for its timeout.
        Set<String> failed = new HashSet<>();
        for (PendingMessage message : messages) {
            if (readable.contains(message.topic()) && !failed.contains(message.brokerGroup())) {
                ClusterClient.ifAvailable(() -> admin.transactions().contentOf(message))
                        .ifPresentOrElse(
                                found -> found.ifPresent(
                                        content -> contents.put(message, MessageRow.of(content.queue(), content))),
                                () -> failed.add(message.brokerGroup()));
            }
        }
        return contents;
    }

    public static Change commit(ConsoleRequest request) {
        return plan(request, "commitTransaction", find(request), true, Transactions::commit);
    }

    public static Change rollback(ConsoleRequest request) {
        List<PendingMessage> messages = find(request);
        Transactions.requireNoneCommitted(messages);
        return plan(request, "rollbackTransaction", messages, true, Transactions::rollback);
    }

    public static Change recheck(ConsoleRequest request) {
        return plan(request, "recheckTransaction", find(request), false, Transactions::recheck);
    }

    private static List<PendingMessage> find(ConsoleRequest request) {
        List<PendingMessage> messages =
                request.admin().transactions().find(request.field("id"), request.optional("group"), null);
        if (messages.isEmpty()) {
            throw Problem.notFound("noSuchTransaction", request.field("id"));
        }
        return messages;
    }

    private static Change plan(
            ConsoleRequest request,
            String title,
            List<PendingMessage> messages,
            boolean isFinal,
            BiConsumer<Transactions, List<PendingMessage>> work) {
        String id = messages.get(0).transactionId();
        return new Change.Builder(request, title, id, LINK)
                .fact("producerGroup", messages.get(0).producerGroup())
                .preview(
                        List.of("id", "topic", "broker"),
                        messages.stream()
                                .map(each ->
                                        new Change.Row(List.of(each.messageId(), each.topic(), each.brokerGroup())))
                                .toList())
                .dependsOn(messages.size(), "messages")
                .warnIf(isFinal, "resolutionIsFinal")
                .mustType(isFinal ? id : "")
                .doing(() -> {
                    work.accept(request.admin().transactions(), messages);
                    return new Change.Done(request.say(title + ".done", id), LINK);
                });
    }
}
