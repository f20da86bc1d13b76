package io.triadmq.ops.console.users;

import io.triadmq.client.admin.AuditLog;
import io.triadmq.ops.console.signin.SignInPage;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.ops.text.AuditText;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The console page that searches the audit trail, the record of which user changed what. Requires a sign-in. */
public record AuditPage(Templates templates) implements Page {
    private static final int PER_PAGE = 100;

    record View(ConsoleRequest request, List<Line> lines, List<String> failures, String newer, String older) {
        Map<String, String> asked() {
            return Stream.of("user", "object", "action", "from", "to")
                    .collect(Collectors.toMap(name -> name, request::field));
        }

        List<Kind> kinds() {
            return AuditRecord.KINDS.stream()
                    .map(kind -> new Kind(kind, request.say("auditKind." + kind), kind.equals(request.field("kind"))))
                    .toList();
        }
    }

    record Kind(String value, String label, boolean selected) {}

    record Line(AuditRecord record, Instant time, String user, String objects, String tone, List<String> details) {}

    @Override
    public Reply answer(ConsoleRequest request) {
        if (request.session() == null) {
            return SignInPage.askFor(request.link());
        }
        long from = request.has("from") ? Formats.millis(request.field("from")) : 0;
        long to = request.has("to") ? Formats.millis(request.field("to")) : Long.MAX_VALUE;
        AuditLog.Page page = request.admin()
                .audit()
                .search(new AuditQuery(
                        from,
                        to,
                        request.field("user"),
                        request.field("object"),
                        request.field("action"),
                        request.field("kind"),
                        PER_PAGE));
        List<Line> lines = new ArrayList<>();
        for (AuditRecord record : page.records()) {
            String tone = switch (record.result()) {
                case AuditRecord.DONE -> "good";
                case AuditRecord.STARTED, AuditRecord.UNKNOWN -> "warn";
                default -> "bad";
            };
            Instant time = Instant.ofEpochMilli(record.timeMillis());
            lines.add(
                    0,
                    new Line(
                            record,
                            time,
                            AuditText.user(record),
                            String.join("\n", record.objects()),
                            tone,
                            AuditText.details(record)));
        }
        List<String> failures = page.failures().values().stream()
                .map(e -> String.valueOf(e.getMessage()))
                .toList();
        String older = page.more()
                ? request.with(
                        "to", Formats.text(lines.get(lines.size() - 1).time()).replace(' ', 'T'))
                : "";
        return templates.page(request, "audit", new View(request, lines, failures, "", older));
    }
}
