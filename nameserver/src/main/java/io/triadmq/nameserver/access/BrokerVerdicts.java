package io.triadmq.nameserver.access;

import io.triadmq.nameserver.route.GroupView;
import io.triadmq.nameserver.route.Routes;
import io.triadmq.protocol.command.AccessQuestion;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks registered brokers whether a user may make a change. Each broker group has its own users. A change that names a
 * registered broker group is judged by that group. Any other change needs the approval of one group. Within a group,
 * the first node that answers decides, and the leader is asked first. Nothing is cached, so a revoked right ends at
 * once.
 *
 * <p>Thread-safe; never blocks.
 *
 * <p>The broker verifies the signed request without executing it. Changes of a broker group's write permission,
 * key-values and settings need Update on the cluster. For one topic's write permission or order entry, Create on the
 * topic is enough, and Delete for a deletion. If the brokers have {@code authenticationEnabled} alone, every user may
 * make changes. If no broker answers, or the brokers have no authentication, the change is refused; the node
 * credentials still work.
 */
public final class BrokerVerdicts implements AutoCloseable {
    /** Leaves time for a second node within the 5 s that mqadmin waits. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Bounds the brokers' work, because an unauthenticated client can trigger a check with a made-up access key. */
    static final int MAX_IN_FLIGHT = 32;

    static final int MAX_REQUEST_BYTES = 256 << 10;

    /** @param code the response code for the sender of a request that is not allowed */
    record Verdict(int code, String reason) {
        boolean allows() {
            return code == ResponseCode.SUCCESS;
        }
    }

    private final Supplier<Routes> routes;
    private final RpcClient rpc;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

    /** @param rpc signs with the node credentials; closed with this object */
    public BrokerVerdicts(Supplier<Routes> routes, RpcClient rpc) {
        this.routes = routes;
        this.rpc = rpc;
    }

    /** Never completes exceptionally. */
    CompletableFuture<Verdict> of(AccessQuestion question) {
        if (question.request().weight() > MAX_REQUEST_BYTES) {
            return refusal(
                    ResponseCode.NO_PERMISSION,
                    "a user's change at this NameServer has at most " + MAX_REQUEST_BYTES + " bytes");
        }
        List<GroupView> judges = judgesOf(question.request());
        if (judges.isEmpty()) {
            return refusal(
                    ResponseCode.SYSTEM_ERROR,
                    "no broker is registered that could verify the user; start one, or sign with the node credentials");
        }
        Command encoded = question.encode();
        if (!inFlight.tryAcquire()) {
            return refusal(ResponseCode.SYSTEM_BUSY, MAX_IN_FLIGHT + " changes are being verified; try again");
        }
        CompletableFuture<Verdict> result = new CompletableFuture<>();
        List<CompletableFuture<Verdict>> verdicts = judges.stream()
                .map(group -> ask(List.copyOf(group.addresses().values()), 0, encoded))
                .toList();
        for (CompletableFuture<Verdict> verdict : verdicts) {
            var unused = verdict.thenAccept(given -> {
                if (given.allows()) {
                    result.complete(given);
                }
            });
        }
        var unused = CompletableFuture.allOf(verdicts.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    inFlight.release();
                    result.complete(mostDefinite(
                            verdicts.stream().map(Environment.current()::join).toList()));
                });
        return result;
    }

    private List<GroupView> judgesOf(Command request) {
        Routes now = routes.get();
        HeaderFields fields = request.fields();
        // The handlers of all other requests ignore brokerName, and so do these two when they name a topic.
        boolean aboutGroup = (request.code() == RequestCode.WIPE_WRITE_PERM_OF_BROKER
                        || request.code() == RequestCode.ADD_WRITE_PERM_OF_BROKER)
                && fields.get("topic") == null;
        String name = aboutGroup ? fields.get("brokerName") : null;
        GroupView named = name == null ? null : now.group(name);
        return named != null ? List.of(named) : List.copyOf(now.groups().values());
    }

    private CompletableFuture<Verdict> ask(List<String> nodes, int index, Command question) {
        String node = nodes.get(index);
        return rpc.invoke(node, question, TIMEOUT)
                .handle((answer, failure) -> verdictOf(node, answer))
                .thenCompose(verdict -> verdict.code() == ResponseCode.SYSTEM_ERROR && index + 1 < nodes.size()
                        ? ask(nodes, index + 1, question)
                        : CompletableFuture.completedFuture(verdict));
    }

    private static Verdict verdictOf(String node, @Nullable Command answer) {
        if (answer != null && (answer.code() == ResponseCode.SUCCESS || answer.code() == ResponseCode.NO_PERMISSION)) {
            return new Verdict(answer.code(), Objects.requireNonNullElse(answer.remark(), ""));
        }
        String problem;
        if (answer == null) {
            problem = "does not answer the NameServer";
        } else {
            problem = "answers " + answer.remark();
        }
        return new Verdict(
                ResponseCode.SYSTEM_ERROR,
                "nothing was changed, because no broker verified the user: " + node + " " + problem);
    }

    /** An approval, or else a refusal, or else a failure. */
    private static Verdict mostDefinite(List<Verdict> verdicts) {
        return Stream.of(ResponseCode.SUCCESS, ResponseCode.NO_PERMISSION)
                .flatMap(code -> verdicts.stream().filter(verdict -> verdict.code() == code))
                .findFirst()
                .orElse(verdicts.get(0));
    }

    private static CompletableFuture<Verdict> refusal(int code, String reason) {
        return CompletableFuture.completedFuture(new Verdict(code, reason));
    }

    @Override
    public void close() {
        rpc.close();
    }
}
