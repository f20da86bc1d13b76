package io.triadmq.broker.cluster.peer;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.SecondSecret;
import io.triadmq.protocol.command.SecretProbe;
import io.triadmq.protocol.command.SecretProbe.Result;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows a rotation of the node credentials. While this node has a second secret, it asks every broker and NameServer
 * about both of its secrets, and reports how far the rotation is. Without a second secret it sends nothing.
 *
 * <p>The node credentials are the access key and secret with which servers authenticate to each other. An operator
 * rotates the secret in three rounds over all servers: add the new one as {@code nextSecretKey}; make it the {@code
 * secretKey} and keep the old one as {@code previousSecretKey}; remove the old one.
 *
 * <p>The node signs with its {@code secretKey}. If a server has missed a round and accepts only the second secret, and
 * all servers accept that one, the node signs with the second secret instead. So a skipped server fails {@code triad
 * status}, but keeps serving.
 *
 * <p>The {@code accessKey} stays the same throughout a rotation, and a server does not start with both
 * {@code nextSecretKey} and {@code previousSecretKey}. The probes run once a second, and {@code triad status} names
 * each server that is behind. A server that misses the last round still accepts the old secret, which is only a
 * warning. A drained broker group that is switched off is not asked, so it needs the final value before it starts
 * again.
 *
 * <p>Thread-safe; never blocks.
 */
public final class NodeSecretRotation {
    /** How often to call {@link #probe}. */
    public static final long PROBE_MILLIS = 1_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * What one server has last said about this node's two secrets.
     *
     * @param current false if the server has not answered the last probe
     */
    private record Answer(Result first, Result second, boolean current) {
        static final Answer NONE = new Answer(Result.UNKNOWN, Result.UNKNOWN, /* current= */ false);

        boolean needsSecond() {
            return first == Result.REFUSES && (second == Result.SIGNS || second == Result.ACCEPTS);
        }

        boolean needsFirst() {
            return second == Result.REFUSES && (first == Result.SIGNS || first == Result.ACCEPTS);
        }
    }

    private final AccessConfig access;
    private final String nodeId;
    private final RpcClient rpc;

    /** By address. */
    private final Map<String, Answer> answers = new ConcurrentSkipListMap<>();

    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String signing;

    /** @param rpc a client that does not sign its requests */
    public NodeSecretRotation(AccessConfig access, String nodeId, RpcClient rpc) {
        this.access = access;
        this.nodeId = nodeId;
        this.rpc = rpc;
        this.signing = access.nodeSecrets().stream().findFirst().orElse(null);
    }

    /** The secret with which this node signs now; null without node credentials. */
    public @Nullable String signingSecret() {
        return signing;
    }

    /** Answers another node's {@link SecretProbe}. */
    public void answer(Connection connection, Command request, Responder responder) {
        AccessConfig.Login node = access.node();
        responder.respond(SecretProbe.answer(request, node == null ? "" : node.name(), access.nodeSecrets(), signing));
    }

    /** @param servers the addresses of the cluster's brokers and NameServers */
    public void probe(Set<String> servers) {
        AccessConfig.Login node = access.node();
        SecondSecret second = access.secondNodeSecret();
        if (node == null || second == null) {
            return;
        }
        answers.keySet().retainAll(servers);
        for (String server : servers) {
            answers.putIfAbsent(server, Answer.NONE);
            if (inFlight.add(server)) {
                var unused = ask(server, node.name(), node.secret())
                        .thenAcceptBoth(ask(server, node.name(), second.value()), (ofFirst, ofSecond) -> {
                            store(server, ofFirst, ofSecond);
                            chooseSigningSecret(node.secret(), second.value());
                            inFlight.remove(server);
                        });
            }
        }
    }

    private CompletableFuture<Result> ask(String server, String accessKey, String secret) {
        SecretProbe probe = new SecretProbe(
                accessKey, secret, Environment.current().randomUuid().toString());
        return rpc.invoke(server, probe.request(), TIMEOUT).handle((answer, failure) -> probe.resultOf(answer));
    }

    /** A silent server keeps its last answer, because it may return with the same settings. */
    private void store(String server, Result first, Result second) {
        boolean answered = first != Result.UNKNOWN && second != Result.UNKNOWN;
        answers.computeIfPresent(
                server,
                (address, last) -> answered
                        ? new Answer(first, second, /* current= */ true)
                        : new Answer(last.first(), last.second(), /* current= */ false));
    }

    private synchronized void chooseSigningSecret(String first, String second) {
        boolean onlySecondWorks = !serversThat(Answer::needsSecond).isEmpty()
                && serversThat(Answer::needsFirst).isEmpty();
        signing = onlySecondWorks ? second : first;
    }

    private List<String> serversThat(Predicate<Answer> test) {
        return answers.entrySet().stream()
                .filter(server -> test.test(server.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    public List<NodeCondition> conditions() {
        SecondSecret second = access.secondNodeSecret();
        if (second == null || answers.isEmpty()) {
            return List.of();
        }
        String meanwhile = second.value().equals(signing)
                ? ", which signs with its " + second.kind().field() + " meanwhile"
                : "";
        List<NodeCondition> found = new ArrayList<>();
        for (String server : serversThat(answer -> answer.current() && answer.first() == Result.REFUSES)) {
            found.add(ConditionKind.NODE_SECRET_REFUSED.of(
                    server,
                    server + " refuses the secretKey of " + nodeId + meanwhile,
                    "one of the two has missed a round of the rotation, or has a mistyped secret; correct its"
                            + " innerClientAuthenticationCredentials before you continue"));
        }
        found.add(second.kind() == SecondSecret.Kind.NEXT ? progressOfNext() : progressOfPrevious());
        return found;
    }

    private NodeCondition progressOfNext() {
        List<String> pending = serversThat(answer -> !answer.current() || answer.second() == Result.REFUSES);
        String subject = SecondSecret.Kind.NEXT.field();
        return pending.isEmpty()
                ? ConditionKind.SECOND_NODE_SECRET.of(
                        subject,
                        "every server accepts the next node secret",
                        "make it the secretKey on every server, and keep the old secret as previousSecretKey")
                : ConditionKind.SECOND_NODE_SECRET.of(
                        subject,
                        "the next node secret is not yet confirmed by " + String.join(", ", pending),
                        "start every broker and NameServer with the same nextSecretKey before the next round");
    }

    private NodeCondition progressOfPrevious() {
        List<String> signers = serversThat(answer -> answer.current() && answer.second() == Result.SIGNS);
        List<String> silent = serversThat(answer -> !answer.current());
        String subject = SecondSecret.Kind.PREVIOUS.field();
        String valid = "the previous node secret is still valid, and ";
        if (signers.isEmpty() && silent.isEmpty()) {
            return ConditionKind.SECOND_NODE_SECRET.of(
                    subject, valid + "no server signs with it", "remove previousSecretKey on every server");
        }
        return ConditionKind.SECOND_NODE_SECRET.of(
                subject,
                valid
                        + (signers.isEmpty()
                                ? "may be used by the silent " + String.join(", ", silent)
                                : "is used by " + String.join(", ", signers)),
                "start every broker and NameServer with the new secretKey before you remove previousSecretKey");
    }
}
