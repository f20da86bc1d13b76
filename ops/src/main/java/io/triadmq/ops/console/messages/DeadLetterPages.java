package io.triadmq.ops.console.messages;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeadLetterQueue;
import io.triadmq.client.admin.DeadLetters;
import io.triadmq.client.admin.ResendRun;
import io.triadmq.ops.cluster.DeadLetterReaders;
import io.triadmq.ops.console.forms.ChangePages;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.audit.ResendRecords;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.LateResend;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.text.internal.Plurals;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lists the dead letters of consumer groups, and lets the user resend or discard them.
 *
 * <p>The page lists 100 dead letters of each broker group, and takes its "resent" marks from the consumer group's
 * newest resends in the audit trail. If the console has no {@code TRIAD_ACCESS_KEY}, a script can resend without a
 * session, wherever a visitor needs no sign-in: it posts {@code letter=broker-a:0:17} to {@code /dead-letters/billing},
 * without the {@code Origin} header that browsers always send. Every other change needs a session.
 */
public final class DeadLetterPages implements Page {
    private static final int PER_PAGE = 100;

    private final ChangePages changes;
    private final Templates templates;

    public DeadLetterPages(ChangePages changes, Templates templates) {
        this.changes = changes;
        this.templates = templates;
    }

    record All(List<Group> groups) {}

    /** @param resent describes the last resend; empty if the audit trail has none */
    record Letter(MessageRow row, String state, String tone, FailureLookup.Cause cause, String resent) {}

    record Group(String name, long letters, long open) {
        static Group of(String name, List<DeadLetterQueue> queues) {
            return new Group(
                    name,
                    queues.stream()
                            .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                            .sum(),
                    queues.stream()
                            .mapToLong(queue -> queue.count(DeadLetterState.OPEN))
                            .sum());
        }

        String link() {
            return Links.to("dead-letters", name);
        }
    }

    /** @param newer the link to the page of newer dead letters; empty if there is none */
    record Letters(Group group, List<Letter> letters, String newer, String older) {}

    @Override
    public Reply answer(ConsoleRequest request) {
        String group = request.pathSegment(1);
        if (group.isEmpty()) {
            return templates.page(request, "dead-letters", new All(groups(request.admin())));
        }
        if (!request.isPost()) {
            return letters(group, request);
        }
        if (request.has("discard")) {
            return changes.propose(request, request.requireCsrfToken(), planDiscard(group, request));
        }
        // Existing scripts post here without a session. A web page cannot do so, because browsers send an Origin header
        // with every form. The shortcut is off if the console has broker credentials, which an anonymous caller must
        // not use.
        if (request.visitor().origin() == null
                && request.session() == null
                && !request.cluster().signsRequests()) {
            return Reply.redirect(Links.to("dead-letters", group) + "?resent="
                    + resend(
                                    request.admin(),
                                    group,
                                    ChosenLetters.at(group, request.all("letter")),
                                    request.has("again"))
                            .sent());
        }
        return changes.propose(request, request.requireCsrfToken(), plan(group, request));
    }

    private Reply letters(String group, ConsoleRequest request) {
        request.cluster().requireGetOnTopic(SystemTopic.deadLetterTopic(group));
        int page = request.number("page");
        boolean more = false;
        List<AuditRecord> resends = resends(request.admin(), group);
        FailureLookup failures = new FailureLookup(request.admin(), group);
        List<Letter> rows = new ArrayList<>();
        List<DeadLetterQueue> queues = request.admin().deadLetters().queues(group);
        for (DeadLetterQueue queue : queues) {
            long end = queue.endOffset() - (long) page * PER_PAGE;
            long begin = Math.max(queue.beginOffset(), end - PER_PAGE);
            more |= begin > queue.beginOffset();
            List<Letter> ofQueue = new ArrayList<>();
            request.admin().messages().browse(queue.queue(), begin, end, letter -> {
                MessageRow row = MessageRow.of(queue.queue(), letter);
                DeadLetterState state = queue.stateAt(letter.queueOffset());
                AuditRecord resend = lastResendOf(letter, state, resends);
                String resent = resend == null
                        ? ""
                        : request.say(
                                resend.result().equals(AuditRecord.DONE) ? "resentAt" : "perhapsResentAt",
                                Formats.minute(Instant.ofEpochMilli(resend.timeMillis())));
                ofQueue.add(
                        0,
                        new Letter(
                                row,
                                request.say("letter." + state.name()),
                                state == DeadLetterState.OPEN ? "warn" : "",
                                failures.causeOf(letter),
                                resent));
                return true;
            });
            rows.addAll(ofQueue);
        }
        return templates.page(
                request,
                "letters",
                new Letters(
                        Group.of(group, queues),
                        rows,
                        page == 0 ? "" : request.with("page", Integer.toString(page - 1)),
                        more ? request.with("page", Integer.toString(page + 1)) : ""));
    }

    /** Leaves out the consumer groups that never had a dead letter. */
    private static List<Group> groups(Admin admin) {
        List<Group> groups = new ArrayList<>();
        for (String name : admin.deadLetters().counts().keySet()) {
            List<DeadLetterQueue> queues = admin.deadLetters().queues(name);
            if (!queues.isEmpty()) {
                groups.add(Group.of(name, queues));
            }
        }
        return groups;
    }

    /** A request for several dead letters can succeed for only the first ones, and the others then keep their states. */
    private static @Nullable AuditRecord lastResendOf(
            ReceivedMessage letter, DeadLetterState state, List<AuditRecord> resends) {
        String queue = letter.queue().brokerName() + ":" + letter.queue().queueId();
        return resends.reversed().stream()
                .filter(resend -> state == DeadLetterState.RESENT || !ResendRecords.isBatch(resend))
                .filter(resend -> ResendRecords.names(
                        resend, queue, letter.queueOffset(), letter.commitLogOffset(), letter.msgId()))
                .findFirst()
                .orElse(null);
    }

    /** The audit records of resends, oldest first. Empty if the user may not read the audit trail. */
    private static List<AuditRecord> resends(Admin admin, String group) {
        List<AuditRecord> found = new ArrayList<>();
        AuditQuery query = new AuditQuery(
                0, Long.MAX_VALUE, "", "Group:" + group, AuditCode.RESEND, AuditRecord.MESSAGING, AuditQuery.MAX_LIMIT);
        try {
            for (AuditRecord resend : admin.audit().search(query).records()) {
                if (!List.of(AuditRecord.FAILED, AuditRecord.DENIED).contains(resend.result())) {
                    found.add(resend);
                }
            }
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
        }
        return found;
    }

    private static List<String> places(ConsoleRequest request) {
        List<String> places = request.all("letter").stream().distinct().toList();
        if (places.isEmpty()) {
            throw Problem.badInput("noLettersChosen");
        }
        return places;
    }

    private static Change planDiscard(String group, ConsoleRequest request) {
        Admin admin = request.admin();
        List<String> places = places(request);
        ResendRun states = admin.deadLetters().startResend(group, /* dryRun= */ true);
        ChosenLetters open = new ChosenLetters();
        ChosenLetters.at(group, places).read(admin, letter -> {
            if (states.stateOf(letter) == DeadLetterState.OPEN) {
                open.add(letter);
            }
        });
        String link = Links.to("dead-letters", group);
        return new Change.Builder(request, "discardLetters", group, link)
                .fact("messages", open.size())
                .warnIf(open.size() < places.size(), "lettersLeftOut", places.size() - open.size())
                .warnIf(true, "discardDeletesNothing")
                .doing(() -> {
                    ResendRun now = admin.deadLetters().startResend(group, /* dryRun= */ true);
                    List<DeadLetters.Range> ranges = new ArrayList<>();
                    open.read(request.admin(), letter -> {
                        if (now.stateOf(letter) == DeadLetterState.OPEN) {
                            ranges.add(DeadLetters.Range.of(letter));
                        }
                    });
                    int closed = open.size() - ranges.size();
                    request.admin().deadLetters().discard(ranges);
                    String leftOut = closed == 0 ? "" : " " + request.say("lettersLeftOut", closed);
                    return new Change.Done(request.say("discardedLetters") + leftOut, link);
                });
    }

    private static Change plan(String group, ConsoleRequest request) {
        Change.Builder change = new Change.Builder(request, "resendLetters", group, Links.to("dead-letters", group));
        return planResend(change, group, places(request), request);
    }

    /** Plans the resend of one message's newest dead letter, for the button on its timeline. */
    public static Change resendOne(ConsoleRequest request) {
        Admin admin = request.admin();
        String group = Inputs.line(request, "group");
        String id = Inputs.line(request, "id");
        String topic = SystemTopic.deadLetterTopic(group);
        ReceivedMessage letter = admin.messages()
                .byId(id, topic)
                .filter(copy -> copy.queue().topic().equals(topic))
                .or(() -> admin.deadLetters().find(group, id))
                .orElseThrow(() -> Problem.notFound("noSuchMessage", id));
        MessageRow row = MessageRow.of(letter.queue(), letter);
        Change.Builder change = new Change.Builder(request, "resendLetter", group, row.explainLink())
                .fact("id", id)
                .fact("key", Objects.requireNonNullElse(row.keys(), ""))
                .fact("body", row.body());
        return planResend(change, group, List.of(row.place()), request);
    }

    private static Change planResend(Change.Builder change, String group, List<String> places, ConsoleRequest request) {
        Admin admin = request.admin();
        boolean again = request.has("again");
        ResendRun states = admin.deadLetters().startResend(group, /* dryRun= */ true);
        ChosenLetters chosen = new ChosenLetters();
        int[] closed = {0};
        boolean[] late = {false};
        ChosenLetters.at(group, places).read(admin, letter -> {
            boolean open = states.stateOf(letter) == DeadLetterState.OPEN;
            closed[0] += open ? 0 : 1;
            if (open || again) {
                chosen.add(letter);
                late[0] |= LateResend.isLate(
                        letter.bornTimestamp(), Environment.current().currentTimeMillis());
            }
        });
        List<String> readers = DeadLetterReaders.of(admin, group);
        return change.fact("messages", chosen.size())
                .warnIf(closed[0] > 0, again ? "lettersSentAgain" : "lettersLeftOut", closed[0])
                .warnIf(true, "lettersStay")
                .warnIf(late[0], "lettersAreLate", String.valueOf(LateResend.AGE.toDays()))
                .warnIf(!readers.isEmpty(), "lettersHaveReaders", String.join(", ", readers))
                .doing(() -> {
                    ResendRun run = resend(request.admin(), group, chosen, again);
                    String leftOut = run.leftOut() == 0 ? "" : ". " + request.say("lettersLeftOut", run.leftOut());
                    return new Change.Done(request.say("resent") + " " + run.sent() + leftOut, change.back());
                });
    }

    /** A failure reports how many dead letters were already sent. */
    private static ResendRun resend(Admin admin, String group, ChosenLetters letters, boolean again) {
        ResendRun run = admin.deadLetters().startResend(group, /* dryRun= */ false);
        ResendRun.Batch batch = run.batch(again, _ -> {});
        try {
            try {
                letters.read(admin, batch::add);
            } finally {
                batch.flush(); // also the dead letters before an unreadable one
            }
        } catch (TriadClientException e) {
            boolean refused = e instanceof RequestFailedException request
                    && (request.code() == ResponseCode.NO_PERMISSION
                            || request.code() == ResponseCode.ILLEGAL_OPERATION);
            if (refused && run.sent() == 0) {
                throw e;
            }
            throw new TriadClientException(
                    "resent " + Plurals.count(run.sent(), "message") + " to " + group + ", then: " + e.getMessage(), e);
        }
        return run;
    }
}
