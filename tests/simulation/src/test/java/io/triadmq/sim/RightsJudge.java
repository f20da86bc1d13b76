package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.RIGHTS;

import io.triadmq.client.Credentials;
import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.Violation.Kind;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Offers changes of a normal user's rules, and keeps trying that user's requests at every node. No node may allow what the confirmed
 * rules deny, and after the faults every leader must allow the rest. The topics do not exist, so an allowed request changes nothing.
 */
final class RightsJudge implements StepMenu.Source, Judge {
    private static final Credentials USER = new Credentials("bob", "simulated-bob");
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final List<String> TOPICS = List.of("Payroll", "Payments");
    private static final String GROUP = "clerks";

    private record Rule(String actions, boolean allows) {}

    /** A request of the user, and the action that it needs. */
    private record Attempt(String action, String topic) {
        Command request() {
            MessageQueue queue = new MessageQueue(topic, "", 0);
            return action.equals("Sub")
                    ? Probe.pull(GROUP, queue, 0)
                    : Probe.about(queue, Command.request(RequestCode.SEND_MESSAGE))
                            .with("producerGroup", GROUP)
                            .with("defaultTopic", SystemTopic.TEMPLATE)
                            .with("defaultTopicQueueNums", 1)
                            .with("sysFlag", 0)
                            .with("bornTimestamp", 0)
                            .with("flag", 0)
                            .withBody(new byte[1]);
        }
    }

    private static final List<Attempt> ATTEMPTS = TOPICS.stream()
            .flatMap(topic -> Stream.of(new Attempt("Pub", topic), new Attempt("Sub", topic)))
            .toList();

    private final Cluster cluster;
    private final Oracle oracle;

    /** By resource. */
    private final Map<String, Rule> rules = new TreeMap<>();

    private final Set<Attempt> everAllowed = new HashSet<>();

    /** Null until the user exists. */
    private @Nullable Probe probe;

    /** Since when the brokers have certainly had {@link #rules}; NEVER during a change, and after one that failed. */
    private long certainSince = Oracle.NEVER;

    /** Whether a change has failed that may or may not be stored. */
    private boolean rulesUnknown;

    RightsJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.oracle = oracle;
    }

    @Override
    public void offer(StepMenu menu) {
        if (!cluster.setup.authentication()) {
            return;
        }
        for (String resource : List.of("Topic:Payroll", "Topic:Pay*", "Group:" + GROUP)) {
            for (String actions : resource.startsWith("Group") ? List.of("Sub") : List.of("Pub", "Sub", "Pub,Sub")) {
                StepMenu.Action allow = text -> change(text, () -> rules.put(resource, new Rule(actions, true)));
                menu.offer(RIGHTS, allow, "triad acl create bob %s %s", resource, actions);
                if (rules.containsKey("Topic:Pay*") && resource.equals("Topic:Payroll")) {
                    StepMenu.Action deny = text -> change(text, () -> rules.put(resource, new Rule(actions, false)));
                    menu.offer(RIGHTS, deny, "triad acl create bob %s %s --decision deny", resource, actions);
                }
            }
        }
        for (String resource : rules.keySet()) {
            menu.offer(RIGHTS, text -> change(text, () -> rules.remove(resource)), "triad acl delete bob %s", resource);
        }
        if (rules.size() > 1) {
            menu.offer(RIGHTS, text -> change(text, rules::clear), "triad acl delete bob");
        }
    }

    private void change(String command, Runnable effect) {
        if (probe == null) {
            if (!cluster.triad("triad user create bob --password " + USER.secretKey())
                    .ok()) {
                return;
            }
            probe = new Probe(cluster, USER);
            probe.repeat(
                    INTERVAL, () -> cluster.nodes().stream().filter(Node::runs).forEach(this::tryDenied));
            certainSince = 0;
        }
        long before = certainSince;
        certainSince = Oracle.NEVER;
        Cluster.Result result = cluster.triad(command);
        if (!result.wasRefused()) {
            effect.run();
        }
        ATTEMPTS.stream().filter(this::isAllowed).forEach(everAllowed::add);
        // A later change that all nodes confirm also confirms one that was only stored.
        rulesUnknown |= !result.ok() && !result.wasRefused() && !result.output().contains("the change is stored");
        if (result.wasRefused()) {
            certainSince = before;
        } else if (result.ok() && !rulesUnknown) {
            certainSince = cluster.sim.nanos();
            cluster.nodes().stream().filter(Node::runs).forEach(this::tryDenied);
        }
    }

    private boolean isAllowed(Attempt attempt) {
        boolean inGroup = attempt.action().equals("Pub") || allows(attempt.action(), "Group:" + GROUP);
        return inGroup && allows(attempt.action(), "Topic:" + attempt.topic(), "Topic:Pay*");
    }

    /** The most specific rule that names the action decides. */
    private boolean allows(String action, String... resources) {
        return Arrays.stream(resources)
                .map(rules::get)
                .filter(rule -> rule != null && rule.actions().contains(action))
                .findFirst()
                .map(Rule::allows)
                .orElse(false);
    }

    /** A store that is lost may have held the only copy of a change. */
    private boolean isCertainAt(long time) {
        return certainSince <= time && oracle.isIntact();
    }

    private void tryDenied(Node node) {
        long asked = cluster.sim.nanos();
        for (Attempt attempt : ATTEMPTS) {
            if (!isAllowed(attempt)) {
                probe.inBackground(probe.ask(node, attempt.request()).thenAccept(answer -> {
                    if (answer.isPresent() && isCertainAt(asked)) {
                        judgeDenied(node, attempt, answer.get());
                    }
                }));
            }
        }
    }

    private void judgeDenied(Node node, Attempt attempt, Command answer) {
        if (everAllowed.contains(attempt)) {
            oracle.exercised.add(Guarantee.REVOKED_RIGHT);
        }
        if (answer.code() == ResponseCode.TOPIC_NOT_EXIST || answer.code() == ResponseCode.SUCCESS) {
            oracle.report(Kind.WRONG_RIGHTS, node + " allowed " + attempt + " despite the rules " + rules);
        }
    }

    @Override
    public void conclude() {
        if (probe == null || oracle.allows(Allowance.UNCONFIRMED_RIGHTS, !isCertainAt(cluster.sim.nanos()))) {
            return;
        }
        for (Attempt attempt : ATTEMPTS.stream().filter(this::isAllowed).toList()) {
            for (Group group : cluster.reachable()) {
                group.leader()
                        .flatMap(leader -> cluster.sim.join(probe.ask(leader, attempt.request())))
                        .filter(answer -> answer.code() != ResponseCode.TOPIC_NOT_EXIST)
                        .ifPresent(answer -> oracle.report(
                                Kind.WRONG_RIGHTS,
                                group + " answered " + attempt + " with \"" + answer.remark() + "\" despite the rules "
                                        + rules));
            }
        }
    }
}
