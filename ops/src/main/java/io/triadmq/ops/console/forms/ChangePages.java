package io.triadmq.ops.console.forms;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendException;
import io.triadmq.client.TriadClientException;
import io.triadmq.ops.console.signin.SignInPage;
import io.triadmq.ops.console.web.Basis;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Session;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.ops.console.web.Ticket;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes each {@link Action} through its form, a confirmation page with a preview, and its execution. Only {@link
 * #confirm} changes the cluster. It requires a session, that session's CSRF token, and a {@link Ticket}.
 *
 * <p>A confirmation plans the change again, and refuses it if its {@link Basis} differs from the review's. A change of
 * a topic, consumer group, user or rule then carries the values of that plan, and the catalog's owner compares them
 * once more when it decides. A password is not compared, because no page shows it: the last one holds.
 *
 * <p>Deleting a topic, a consumer group or a user, or removing queues, needs the name typed in. A form changes only the
 * edited fields, so it keeps what somebody else has changed in other fields. A confirmation is refused if the object
 * has been created or deleted since the review, if an empty topic to delete has got messages, or if such a consumer
 * group has got members. A second confirmation shows the first result, and a change of leader makes the change once. If
 * the brokers do not answer the check, nothing changes; if they stop answering during the change, the page says that
 * the outcome is unknown.
 *
 * <p>A review expires after 10 minutes. Besides the CSRF token, an {@code Origin} check keeps other sites from
 * submitting a form. Bodies, keys, properties, names and listeners' errors are always shown as text, under a content
 * security policy. The audit trail names the console's user and the browser's address, and the console also writes each
 * change to standard error.
 */
public final class ChangePages implements Page {
    /** Logging configurations select the audit log by this name, so it does not follow the package. */
    private static final Logger LOG = LoggerFactory.getLogger("io.triadmq.ops.console.ChangePages");

    /** A broker that answers with one of these codes has decided. After any other failure the outcome is unknown. */
    private static final Set<Integer> REFUSALS = Set.of(
            ResponseCode.SYSTEM_ERROR,
            ResponseCode.INVALID_PARAMETER,
            ResponseCode.ILLEGAL_OPERATION,
            ResponseCode.TOPIC_NOT_EXIST,
            ResponseCode.USER_NOT_EXIST,
            ResponseCode.POLICY_NOT_EXIST);

    private final Map<String, Action> actions;
    private final Templates templates;

    /** @param actions by the path segment after {@code /change/} */
    public ChangePages(Map<String, Action> actions, Templates templates) {
        this.actions = actions;
        this.templates = templates;
    }

    record Asking(Form form, List<Form.Seen> seen, String action, String error) {}

    record Confirming(String nameServers, Change change, String ticket, String error) {}

    record Failed(Change change, String verdict, String said) {}

    @Override
    public Reply answer(ConsoleRequest request) throws InterruptedException {
        Action action = actions.get(request.pathSegment(1));
        if (action == null) {
            throw Problem.notFound("noSuchPage", "/change/" + request.pathSegment(1));
        }
        Session session = request.isPost() ? request.requireCsrfToken() : request.session();
        if (session == null) {
            return SignInPage.askFor(request.link());
        }
        request.cluster().requireRightOnTopic(request.field("topic"));
        request.cluster().requireRightOnGroup(request.field("group"));
        Action.Step<Form> form = action.form();
        if (form == null) {
            return review(request, session, action);
        }
        if (!request.isPost()) {
            return ask(Reply.OK, request, action, form, "");
        }
        ConsoleRequest input = refreshed(request, action);
        String error;
        try {
            return review(input, session, action);
        } catch (Problem e) {
            error = e.in(request.words());
        } catch (IllegalArgumentException | TriadClientException e) {
            error = String.valueOf(e.getMessage());
        }
        return ask(Reply.BAD_REQUEST, input, action, form, error);
    }

    private Reply ask(int status, ConsoleRequest request, Action action, Action.Step<Form> step, String error)
            throws InterruptedException {
        Form form = step.of(request);
        return templates.page(
                status,
                request,
                "form",
                new Asking(form, action.edits() ? form.seen() : List.of(), request.link(), error));
    }

    private static ConsoleRequest refreshed(ConsoleRequest request, Action action) throws InterruptedException {
        Action.Step<Form> form = action.form();
        return form != null && action.edits() ? form.of(request).refreshed() : request;
    }

    private Reply review(ConsoleRequest request, Session session, Action action) throws InterruptedException {
        Change change = action.plan().of(request);
        return propose(request, session, new Ticket.Review(change, () -> recheck(request, action, change)));
    }

    /**
     * Returns the change to make. For an edit that is the new plan, which has the current values of the other fields, so it
     * must not need a warning that the user has not read. Any other action does exactly what its review showed.
     */
    private static Change recheck(ConsoleRequest request, Action action, Change reviewed) throws InterruptedException {
        Change current = action.plan().of(refreshed(request, action));
        List<String> differences = new ArrayList<>(current.basis().differencesFrom(reviewed.basis(), request.words()));
        if (action.edits() && differences.isEmpty()) {
            differences.addAll(current.basis().warningsMissingIn(reviewed.basis()));
        }
        if (!differences.isEmpty()) {
            throw new Problem(Reply.CONFLICT, "differences", String.join(" ", differences));
        }
        return action.edits() ? current : reviewed;
    }

    /** Asks the user to confirm a change whose conditions the brokers alone check. */
    public Reply propose(ConsoleRequest request, Session session, Change change) {
        return propose(request, session, new Ticket.Review(change, () -> change));
    }

    private Reply propose(ConsoleRequest request, Session session, Ticket.Review review) {
        return reviewPage(Reply.OK, request, review.change(), session.hold(review), "");
    }

    private Reply reviewPage(int status, ConsoleRequest request, Change change, String ticketId, String error) {
        return templates.page(
                status, request, "confirm", new Confirming(request.cluster().nameServers(), change, ticketId, error));
    }

    public Reply confirm(ConsoleRequest request) {
        if (!request.isPost()) {
            return Reply.redirect("/");
        }
        Session session = request.requireCsrfToken();
        Ticket.Result result = session.held(request.field("ticket"))
                .orElseThrow(() -> new Problem(Reply.CONFLICT, "ticketExpired"))
                .confirm(review -> confirm(request, session, review));
        Change.Done done = result.done();
        if (done != null) {
            session.leaveNotice(done);
        }
        return result.reply();
    }

    private Ticket.Result confirm(ConsoleRequest request, Session session, Ticket.Review review) {
        Change reviewed = review.change();
        if (!reviewed.typedName().equals(request.field("typed"))) {
            return askAgain(Reply.BAD_REQUEST, request, reviewed, request.say("typedOther", reviewed.typedName()));
        }
        Change change;
        try {
            change = review.recheck().current();
        } catch (Problem e) {
            return e.status() == Reply.BROKERS_FAILED
                    ? notChecked(request, reviewed, e.in(request.words()))
                    : failed(
                            request,
                            session,
                            reviewed,
                            e.status() == Reply.FORBIDDEN ? "lacksRight" : "reviewStale",
                            e.in(request.words()));
        } catch (IllegalArgumentException e) {
            return failed(request, session, reviewed, "reviewStale", String.valueOf(e.getMessage()));
        } catch (TriadClientException e) {
            String said = String.valueOf(e.getMessage());
            return switch (verdict(e)) {
                case "outcomeUnknown" -> notChecked(request, reviewed, said);
                case "lacksRight" -> failed(request, session, reviewed, "lacksRight", said);
                default -> failed(request, session, reviewed, "reviewStale", said);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return notChecked(request, reviewed, "the console is shutting down");
        }
        try {
            Change.Done done = request.cluster().make(change, request.words());
            log(request, session, change, "done");
            return new Ticket.Result(Reply.redirect(done.link()), done, /* isFinal= */ true);
        } catch (TriadClientException e) {
            return failed(request, session, change, verdict(e), String.valueOf(e.getMessage()));
        }
    }

    private Ticket.Result notChecked(ConsoleRequest request, Change change, String cause) {
        return askAgain(Reply.BROKERS_FAILED, request, change, request.say("notChecked", cause));
    }

    private Ticket.Result askAgain(int status, ConsoleRequest request, Change change, String error) {
        Reply page = reviewPage(status, request, change, request.field("ticket"), error);
        return new Ticket.Result(page, null, /* isFinal= */ false);
    }

    private Ticket.Result failed(ConsoleRequest request, Session session, Change change, String verdict, String said) {
        log(request, session, change, verdict);
        int status = switch (verdict) {
            case "lacksRight" -> Reply.FORBIDDEN;
            case "refused" -> Reply.BAD_REQUEST;
            case "reviewStale" -> Reply.CONFLICT;
            default -> Reply.BROKERS_FAILED;
        };
        Reply page = templates.page(status, request, "failed", new Failed(change, request.say(verdict), said));
        return new Ticket.Result(page, null, /* isFinal= */ true);
    }

    /** Classifies a failure as denied, stale, refused or unknown, and returns the matching translation key. */
    static String verdict(TriadClientException failure) {
        if (failure instanceof SendException send) {
            return send.mayBeStored() ? "outcomeUnknown" : "notStored";
        }
        if (failure instanceof RequestFailedException request && request.code() == ResponseCode.NO_PERMISSION) {
            return "lacksRight";
        }
        if (failure instanceof RequestFailedException request && request.code() == TriadCode.STALE_CHANGE) {
            return "reviewStale";
        }
        return failure instanceof RequestFailedException request && REFUSALS.contains(request.code())
                ? "refused"
                : "outcomeUnknown";
    }

    private static void log(ConsoleRequest request, Session session, Change change, String outcome) {
        String line = session.label() + " at " + request.address() + ": " + change.summary() + ": " + outcome;
        LOG.info("{}", line.replaceAll("\\p{Cntrl}", " "));
    }
}
