package io.triadmq.ops.console.users;

import io.triadmq.ops.console.signin.SignInPage;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.FilteredRows;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.internal.ShellWords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Lists the rate limits of users and topics, each with the command that sets it. Requires a sign-in, because it names users. */
public record QuotaPage(Templates templates) implements Page {
    record View(FilteredRows<Line> found) {}

    /**
     * @param limits sent messages, sent bytes, consumed messages and consumed bytes
     * @param brokerGroups the broker groups that have the quota with exactly these limits
     */
    record Line(
            String kind, String name, boolean isDefault, List<String> limits, String brokerGroups, String command) {}

    @Override
    public Reply answer(ConsoleRequest request) {
        if (request.session() == null) {
            return SignInPage.askFor(request.link());
        }
        Map<Quota, List<String>> holders = new LinkedHashMap<>();
        request.admin()
                .quotas()
                .all()
                .forEach((group, quotas) -> quotas.forEach(quota ->
                        holders.computeIfAbsent(quota, _ -> new ArrayList<>()).add(group)));
        List<Line> lines = holders.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(
                        Comparator.comparing(Quota::kind).thenComparing(Quota::name)))
                .map(each -> line(each.getKey(), each.getValue(), request))
                .toList();
        return templates.page(request, "quotas", new View(FilteredRows.among(lines, Line::name, request)));
    }

    private static Line line(Quota quota, List<String> brokerGroups, ConsoleRequest request) {
        return new Line(
                request.say("quotaKind." + quota.kind()),
                quota.name(),
                quota.name().equals(Quota.DEFAULT),
                List.of(
                        limit(quota.sendMessages(), Formats::text, request),
                        limit(quota.sendBytes(), Formats::size, request),
                        limit(quota.consumeMessages(), Formats::text, request),
                        limit(quota.consumeBytes(), Formats::size, request)),
                String.join(", ", brokerGroups),
                "triad quota set " + quota.kind() + " " + ShellWords.quote(quota.name())
                        + option("--send-messages", quota.sendMessages())
                        + option("--send-bytes", quota.sendBytes())
                        + option("--consume-messages", quota.consumeMessages())
                        + option("--consume-bytes", quota.consumeBytes()));
    }

    private static String limit(@Nullable Long perSecond, LongFunction<String> format, ConsoleRequest request) {
        if (perSecond == null) {
            return "–";
        }
        return perSecond == Quota.UNLIMITED ? request.say("quotaUnlimited") : format.apply(perSecond);
    }

    private static String option(String name, @Nullable Long perSecond) {
        if (perSecond == null) {
            return "";
        }
        return " " + name + " " + (perSecond == Quota.UNLIMITED ? "unlimited" : perSecond.toString());
    }
}
