package io.triadmq.broker.service.access;

import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates an ACL entry before it is stored. A mistyped entry would never match, and could silently replace one that
 * denies access.
 *
 * <p>The check refuses several names in one resource, a {@code *} that is not at the end, a character that no name can
 * have, a retry topic in place of its consumer group, another cluster's name, a malformed source address, and a policy
 * type other than {@code Custom} and {@code Default}. It also refuses a rule with only actions that no request needs:
 * Pub on a consumer group, anything but Get and Update on the cluster, and List on anything but {@code Topic:*} and
 * {@code Group:*}.
 *
 * <p>An invalid rule that is already stored stays until an operator deletes it. {@code triad acl copy} and {@code triad
 * migrate start} leave such a rule out, with a warning.
 */
public final class RuleCheck {
    private static final List<String> ACTIONS = Stream.concat(
                    Stream.of("ALL"), Arrays.stream(Need.Action.values()).map(Enum::name))
            .toList();
    private static final Map<String, Need.Kind> KINDS =
            Arrays.stream(Need.Kind.values()).collect(Collectors.toUnmodifiableMap(kind -> kind.text, kind -> kind));
    private static final List<String> DECISIONS = List.of("ALLOW", "DENY");
    private static final List<String> POLICIES = List.of("CUSTOM", "DEFAULT");

    private RuleCheck() {}

    /**
     * Describes the first error of an ACL; null if every entry can match a request.
     *
     * @param cluster this cluster's name; null to accept any
     */
    public static @Nullable String problemOf(AclInfo acl, @Nullable String cluster) {
        for (AclInfo.Policy policy : acl.policies()) {
            if (!isOneOf(POLICIES, policy.policyType())) {
                return "policy type '" + policy.policyType() + "' is neither Custom nor Default";
            }
            for (AclInfo.Entry entry : policy.entries()) {
                String problem = problemOf(entry, cluster);
                if (problem != null) {
                    return problem;
                }
            }
        }
        return null;
    }

    /** The entries of a stored ACL that a broker accepts, for a copy. {@code leftOut} gets the error of each other entry. */
    public static AclInfo usablePart(AclInfo acl, @Nullable String cluster, Consumer<String> leftOut) {
        List<AclInfo.Policy> policies = new ArrayList<>();
        for (AclInfo.Policy policy : acl.policies()) {
            List<AclInfo.Entry> usable = new ArrayList<>();
            for (AclInfo.Entry entry : policy.entries()) {
                String problem = problemOf(entry, cluster);
                if (problem == null) {
                    usable.add(entry);
                } else {
                    leftOut.accept(problem);
                }
            }
            if (!usable.isEmpty()) {
                policies.add(new AclInfo.Policy(policy.policyType(), usable));
            }
        }
        return new AclInfo(acl.subject(), policies);
    }

    private static @Nullable String problemOf(AclInfo.Entry rule, @Nullable String cluster) {
        String problem = problemOf(rule);
        String resource = String.valueOf(rule.resource());
        String own = Need.Kind.CLUSTER.text + ":" + cluster;
        if (problem == null
                && cluster != null
                && resource.startsWith(Need.Kind.CLUSTER.text + ":")
                && !Rules.matches(resource, own)) {
            return matchesNothing(resource, "this cluster is " + own);
        }
        return problem;
    }

    /** Describes the entry's first error; null if the entry is valid in some cluster. */
    public static @Nullable String problemOf(AclInfo.Entry rule) {
        String resource = rule.resource();
        int colon = resource == null ? -1 : resource.indexOf(':');
        if (resource == null
                || (!resource.equals("*") && (colon < 0 || !KINDS.containsKey(resource.substring(0, colon))))) {
            return "resource '" + resource
                    + "' must have a form such as Topic:orders, Group:billing or Cluster:DefaultCluster";
        }
        if (rule.actions().isEmpty()) {
            return "a rule must name at least one action";
        }
        for (String action : rule.actions()) {
            if (!isOneOf(ACTIONS, action)) {
                return "action '" + action + "' is not one of " + String.join(", ", ACTIONS);
            }
        }
        if (!isOneOf(DECISIONS, rule.decision())) {
            return "decision '" + rule.decision() + "' is neither Allow nor Deny";
        }
        for (String source : rule.sourceIps()) {
            if (!Networks.isNetwork(source)) {
                return "source '" + source
                        + "' is not an address such as 10.0.0.1, 10.0.0.*, 10.0.0.0/8 or fd00::1/128";
            }
        }
        if (resource.equals("*")) {
            return null;
        }
        Need.Kind kind = Objects.requireNonNull(KINDS.get(resource.substring(0, colon)));
        String name = resource.substring(colon + 1);
        String problem = nameProblem(kind, name);
        if (problem == null) {
            problem = actionsProblem(kind, name, rule.actions());
        }
        return problem == null ? null : matchesNothing(resource, problem);
    }

    private static String matchesNothing(String resource, String why) {
        return "the rule for '" + resource + "' can match nothing: " + why;
    }

    private static @Nullable String nameProblem(Need.Kind kind, String pattern) {
        if (pattern.equals("*")) {
            return null;
        }
        String name = pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern;
        if (name.contains("*")) {
            return "a * is allowed only at the end of a name";
        }
        if (name.contains(",")) {
            return "a rule has one name, so add a rule for each";
        }
        if (kind == Need.Kind.TOPIC && SystemTopic.isRetry(name)) {
            return "a retry topic has the rules of its consumer group, so write Group:"
                    + pattern.substring(SystemTopic.RETRY_PREFIX.length());
        }
        return switch (kind) {
            case TOPIC -> NameRules.topicProblem(name);
            case GROUP -> NameRules.oldGroupProblem(name);
            case CLUSTER -> name.isBlank() ? "the cluster name is empty" : null;
        };
    }

    /** One action that applies is enough, because RocketMQ's users often write {@code Pub,Sub} for a consumer group. */
    private static @Nullable String actionsProblem(Need.Kind kind, String name, List<String> actions) {
        Set<Need.Action> checked = switch (kind) {
            case TOPIC -> EnumSet.allOf(Need.Action.class);
            case GROUP -> EnumSet.complementOf(EnumSet.of(Need.Action.PUB));
            case CLUSTER -> EnumSet.of(Need.Action.UPDATE, Need.Action.GET);
        };
        if (!name.equals("*")) {
            checked.remove(Need.Action.LIST);
        }
        List<String> names = checked.stream().map(Enum::name).toList();
        return actions.stream().anyMatch(action -> action.equalsIgnoreCase("All") || isOneOf(names, action))
                ? null
                : "requests need only " + String.join(", ", names) + " on it";
    }

    private static boolean isOneOf(List<String> words, @Nullable String word) {
        return word != null && words.contains(word.toUpperCase(Locale.ROOT));
    }
}
