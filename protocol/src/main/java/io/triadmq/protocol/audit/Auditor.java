package io.triadmq.protocol.audit;

import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a change on the node that receives it from the user. The node stores a {@link AuditRecord#STARTED} record and reads the
 * old values, runs the handler, reads the new values, stores the result, and then answers. So a node that dies in between leaves a
 * record too. A broker group that cannot store records must stay repairable, so the change then runs without that guarantee.
 *
 * <p>Failed changes have the limits of a {@link RefusalAuditor}. Beyond them, the node stores no started record for that sender, and
 * counts the failures instead of recording each. It still records every other result before it answers.
 *
 * <p>Handlers start on the trail's timer thread, in the order in which their requests arrived. Thread-safe; never blocks.
 */
public final class Auditor {
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);
    private static final long READ_TIMEOUT_MILLIS = 2_000;

    /** Without a leader, only the reads that this node answers itself can succeed. */
    private static final long LOCAL_READ_TIMEOUT_MILLIS = 100;

    private static final int MAX_READS = 100;
    private static final long MAX_WAITING_BYTES = 32 << 20;
    private static final int BYTES_PER_CHANGE = 4_000;
    private static final Set<Integer> ABSENT = Set.of(
            ResponseCode.TOPIC_NOT_EXIST,
            ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
            ResponseCode.USER_NOT_EXIST,
            ResponseCode.POLICY_NOT_EXIST,
            ResponseCode.QUERY_NOT_FOUND);

    /** Apart from the refused logins, so that a sender without a login cannot switch the started records off. */
    final RefusalAuditor failures;

    private final AuditTrail trail;
    private final boolean authenticates;
    private final String ownObject;
    private final RequestHandler reads;
    private final AtomicLong waitingBytes = new AtomicLong();

    /** Completes when the handler of the latest request has started. Guarded by this. */
    private CompletableFuture<?> latest = CompletableFuture.allOf();

    /**
     * @param authenticates whether an access check has verified the senders
     * @param ownObject the object of a change that names none
     * @param reads answers read requests without an access check
     */
    public Auditor(AuditTrail trail, boolean authenticates, String ownObject, RequestHandler reads) {
        this.trail = trail;
        this.failures = new RefusalAuditor(trail);
        this.authenticates = authenticates;
        this.ownObject = ownObject;
        this.reads = reads;
    }

    public RequestHandler around(Audit audit, RequestHandler next) {
        return (connection, request, responder) -> {
            if (!audit.applies().test(request)) {
                next.handle(connection, request, responder);
            } else if (waitingBytes.get() > MAX_WAITING_BYTES) {
                responder.respond(Command.response(
                        request, ResponseCode.SYSTEM_BUSY, "too many changes wait for their audit records"));
            } else {
                // A forwarded one-way request would have no result.
                new Change(
                                audit,
                                connection,
                                request.isOneWay() ? request.copy().withFlag(0) : request,
                                responder)
                        .start(next);
            }
        };
    }

    static <T> T orElse(Supplier<T> ofRequest, T ofMalformedRequest) {
        try {
            return ofRequest.get();
        } catch (RuntimeException malformed) {
            return ofMalformedRequest;
        }
    }

    private final class Change {
        private final Audit audit;
        private final Connection connection;
        private final Command request;
        private final Responder responder;
        private final AuditRecord started;
        private final boolean storesStart;

        Change(Audit audit, Connection connection, Command request, Responder responder) {
            this.audit = audit;
            this.connection = connection;
            this.request = request;
            this.responder = responder;
            List<String> objects = orElse(() -> audit.objects().apply(request), List.of());
            this.started = trail.start(
                    audit.kind(),
                    AuditRecord.Actor.of(connection, request, authenticates),
                    audit.action(),
                    objects.isEmpty() ? List.of(ownObject) : objects,
                    orElse(() -> audit.parameters().apply(request), Map.of()));
            this.storesStart = !failures.isLimited(started.actor(), audit.action());
        }

        void start(RequestHandler next) {
            CompletableFuture<Optional<Map<String, String>>> old = read();
            CompletableFuture<Optional<Map<String, String>>> ready = (storesStart
                            ? trail.append(started)
                            : CompletableFuture.completedFuture(true))
                    .thenCompose(stored -> within(stored ? READ_TIMEOUT_MILLIS : LOCAL_READ_TIMEOUT_MILLIS, old));
            waitingBytes.addAndGet((long) request.weight() + BYTES_PER_CHANGE);
            synchronized (Auditor.this) {
                latest = ready.thenAcceptBothAsync(latest, (before, previous) -> run(next, before), trail.timer());
            }
        }

        private void run(RequestHandler next, Optional<Map<String, String>> before) {
            waitingBytes.addAndGet(-(long) request.weight() - BYTES_PER_CHANGE);
            var unused = ask(next, request).thenAcceptAsync(given -> end(given, before), trail.timer());
        }

        private CompletableFuture<Command> ask(RequestHandler handler, Command asked) {
            CompletableFuture<Command> answer = new CompletableFuture<>();
            try {
                handler.handle(connection, asked, answer::complete);
            } catch (RuntimeException e) {
                if (!(e instanceof BadRequestException || e instanceof IllegalArgumentException)) {
                    LOG.error("request {} failed", asked.code(), e);
                }
                answer.complete(Command.response(asked, ResponseCode.SYSTEM_ERROR, e.getMessage()));
            }
            return answer;
        }

        private void end(Command answer, Optional<Map<String, String>> before) {
            String result = resultOf(answer);
            long timeout = result.equals(AuditRecord.DONE) ? READ_TIMEOUT_MILLIS : LOCAL_READ_TIMEOUT_MILLIS;
            var unused = within(timeout, read())
                    .thenComposeAsync(
                            after -> store(
                                    started.ended(result, detailOf(answer), before.orElse(null), after.orElse(null))),
                            trail.timer())
                    .whenComplete((stored, failure) -> responder.respond(answer));
        }

        private CompletableFuture<Boolean> store(AuditRecord ended) {
            // A change of several objects may fail after it has changed some.
            boolean changed = ended.before() != null
                    && ended.after() != null
                    && !ended.before().equals(ended.after());
            if (changed
                    || ended.result().equals(AuditRecord.DONE)
                    || ended.result().equals(AuditRecord.UNKNOWN)) {
                return trail.append(ended);
            }
            if (!failures.permits(ended.actor(), ended.action(), storesStart)) {
                return CompletableFuture.completedFuture(false);
            }
            return trail.append(storesStart ? ended : ended.asRefusal());
        }

        /** An error may quote its input, so a request with a secret keeps only the code. */
        private String detailOf(Command answer) {
            boolean quotable =
                    answer.remark() != null && !AuditValues.of(request).containsValue(AuditValues.MASK);
            return ((answer.code() == ResponseCode.SUCCESS ? "" : "code " + answer.code() + " ")
                            + (quotable ? answer.remark() + " " : "")
                            + (answer.fields().isEmpty() ? "" : answer.fields()))
                    .strip();
        }

        /** Empty if nothing is read, or if a read fails. An object that does not exist has no values. */
        private CompletableFuture<Optional<Map<String, String>>> read() {
            List<Command> requests = orElse(() -> audit.reads().apply(request), List.of());
            if (requests.isEmpty() || requests.size() > MAX_READS) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            CompletableFuture<Map<String, String>> all = CompletableFuture.completedFuture(new LinkedHashMap<>());
            for (Command read : requests) {
                String prefix = requests.size() == 1 ? "" : read.fields().value(0) + ".";
                all = all.thenCombineAsync(
                        ask(reads, read), (values, given) -> add(prefix, given, values), trail.timer());
            }
            return all.handle((values, failure) -> Optional.ofNullable(values));
        }

        private Map<String, String> add(String prefix, Command answer, Map<String, String> values) {
            if (answer.code() == ResponseCode.SUCCESS) {
                audit.values().apply(request, answer).forEach((name, value) -> values.put(prefix + name, value));
            } else if (!ABSENT.contains(answer.code())) {
                throw new IllegalStateException("the read failed with code " + answer.code());
            }
            return values;
        }
    }

    private static <T> CompletableFuture<Optional<T>> within(long millis, CompletableFuture<Optional<T>> read) {
        return Environment.current().completeOnTimeout(read, Optional.empty(), millis, TimeUnit.MILLISECONDS);
    }

    private static String resultOf(Command answer) {
        return switch (answer.code()) {
            case ResponseCode.SUCCESS -> AuditRecord.DONE;
            case ResponseCode.NO_PERMISSION -> AuditRecord.DENIED;
            case TriadCode.OUTCOME_UNKNOWN -> AuditRecord.UNKNOWN;
            case ResponseCode.SERVICE_NOT_AVAILABLE ->
                answer.fields().get(TriadCode.SendField.NOT_EXECUTED) == null
                        ? AuditRecord.UNKNOWN
                        : AuditRecord.FAILED;
            default -> AuditRecord.FAILED;
        };
    }
}
