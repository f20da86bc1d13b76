package io.triadmq.ops.site;

import io.triadmq.ops.cluster.Answer;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.site.SiteCode;
import io.triadmq.protocol.internal.site.SiteState;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** Sends the requests of a takeover to several nodes at once, and remembers why a node did not answer. Thread-safe. */
final class SiteClient {
    /** Outlasts a ticket, so a node that has not answered a seal by then no longer accepts it. */
    private static final Duration STEP_TIMEOUT = SiteCode.TICKET_LIFE.plusSeconds(1);

    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 100;

    private final RpcClient rpc;

    /** The last failure of each address that has not answered since. */
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();

    /** @param rpc owned by the caller */
    SiteClient(RpcClient rpc) {
        this.rpc = rpc;
    }

    /** Completes within the timeout, which includes the connection; empty unless the server has executed the request. */
    CompletableFuture<Optional<Command>> call(String address, Command request, Duration timeout) {
        return Answer.to(rpc, address, request, timeout)
                .completeOnTimeout(
                        new Answer<>(null, "did not answer within " + timeout.toSeconds() + " s"),
                        timeout.toMillis(),
                        TimeUnit.MILLISECONDS)
                .thenApply(answer -> {
                    Command response = answer.value();
                    if (response != null && response.code() == ResponseCode.SUCCESS) {
                        failures.remove(address);
                        return Optional.of(response);
                    }
                    failures.put(address, response == null ? String.valueOf(answer.problem()) : refusal(response));
                    return Optional.empty();
                });
    }

    private static String refusal(Command response) {
        return "refuses: " + response.remark();
    }

    CompletableFuture<Optional<SiteNode>> ask(String address, Command request, Duration timeout) {
        return call(address, request, timeout)
                .thenApply(answer -> answer.map(
                        response -> new SiteNode(address, BodyCodec.decode(response.body(), SiteState.class))));
    }

    /** Returns the new states of the nodes that have executed their requests. */
    List<SiteNode> send(Collection<SiteNode> nodes, Function<SiteNode, Command> request) throws InterruptedException {
        return await(nodes.stream()
                .map(node -> ask(node.address(), request.apply(node), STEP_TIMEOUT))
                .toList());
    }

    /** Returns the present states of the nodes that still answer. */
    List<SiteNode> refresh(Collection<SiteNode> nodes) throws InterruptedException {
        return await(nodes.stream()
                .map(node -> ask(node.address(), Command.request(SiteCode.SURVEY), SURVEY_TIMEOUT))
                .toList());
    }

    /** Refreshes the nodes until their states meet the condition, or the time is up. Returns the last states. */
    List<SiteNode> poll(Collection<SiteNode> nodes, Duration timeout, Predicate<List<SiteNode>> condition)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            List<SiteNode> now = refresh(nodes);
            if (condition.test(now) || System.nanoTime() - deadline > 0) {
                return now;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    static <T> List<T> await(Collection<CompletableFuture<Optional<T>>> calls) throws InterruptedException {
        List<T> answers = new ArrayList<>();
        for (CompletableFuture<Optional<T>> call : calls) {
            Answer.await(call).ifPresent(answers::add);
        }
        return answers;
    }

    static Command follow(SiteState.Takeover takeover) {
        return Command.request(SiteCode.FOLLOW).withBody(takeover.toJson());
    }

    /** An error with this message, and the answer of each server that has failed. */
    ClusterException failure(String message) {
        Map<String, List<String>> byCause = new TreeMap<>();
        failures.forEach((address, cause) ->
                byCause.computeIfAbsent(cause, key -> new ArrayList<>()).add(address));
        StringBuilder text = new StringBuilder(message);
        byCause.forEach((cause, addresses) -> text.append(". ")
                .append(String.join(", ", addresses))
                .append(": ")
                .append(cause));
        return new ClusterException(text.toString());
    }
}
