package io.triadmq.ops.console.messages;

import io.triadmq.client.admin.Transactions;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Lists pending transactional messages, and plans their commit, rollback or recheck. */
public final class TransactionPages implements Page {
    private static final int MAX_ROWS = 200;
    private static final String LINK = "/transactions";

    private final Templates templates;

    public TransactionPages(Templates templates) {
        this.templates = templates;
    }

    record View(String id, List<Line> lines, boolean more, List<String> failures) {}

    record Line(PendingMessage message, String state, Instant stored, String waitsFor) {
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
        Transactions.Page page = request.admin()
                .transactions()
                .list(new TransactionFilter(request.optional("id"), null, request.optional("group"), null), MAX_ROWS);
        List<Line> lines = page.messages().stream()
                .map(each -> new Line(
                        each,
                        request.say("transaction." + each.state()),
                        Instant.ofEpochMilli(each.storeTime()),
                        Objects.requireNonNullElse(each.waitsFor(), "")))
                .toList();
        List<String> failures = page.failures().values().stream()
                .map(failure -> String.valueOf(failure.getMessage()))
                .toList();
        return templates.page(request, "transactions", new View(request.field("id"), lines, page.more(), failures));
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
