package io.triadmq.broker.service.access;

import io.triadmq.protocol.body.AclInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one user's ACL. Of the entries that match a request's resource, action and source address, the most
 * specific resource pattern decides, and Deny wins a tie. Custom policies take precedence over default policies. A
 * request that no entry matches is denied. Immutable.
 *
 * <p>A rule's source addresses look like {@code 10.0.0.1}, {@code 10.0.0.*} or {@code 10.0.0.0/8}. As in RocketMQ 5, a
 * user has two policies. {@code triad acl create} writes {@code Custom}, and {@code Default} holds the defaults of
 * imported accounts. {@code Update} on the cluster lets a user write its own rules, and set the password of any normal
 * user.
 */
public final class Rules {
    static final Rules NONE = new Rules(new AclInfo(null, List.of()));

    private static final String ALL = "All";

    private final List<AclInfo.Policy> policies;

    public Rules(AclInfo acl) {
        policies = acl.policies();
    }

    boolean allow(Need need, String address) {
        return Boolean.TRUE.equals(decide("", need, address));
    }

    /** Whether the need is denied explicitly, by the rules whose resource starts with a prefix. */
    boolean denyWithin(String prefix, Need need, String address) {
        return Boolean.FALSE.equals(decide(prefix, need, address));
    }

    private @Nullable Boolean decide(String prefix, Need need, String address) {
        Boolean decided = decide(AclInfo.Policy.CUSTOM, prefix, need, address);
        return decided == null ? decide(AclInfo.Policy.DEFAULT, prefix, need, address) : decided;
    }

    /** Returns null if no entry of this policy type matches. */
    private @Nullable Boolean decide(String policyType, String prefix, Need need, String address) {
        int closest = -1;
        boolean allowed = false;
        for (AclInfo.Policy policy : policies) {
            if (!policyType.equalsIgnoreCase(policy.policyType())) {
                continue;
            }
            for (AclInfo.Entry entry : policy.entries()) {
                int closeness = closeness(entry.resource(), need.resource());
                if (closeness < 0
                        || !String.valueOf(entry.resource()).startsWith(prefix)
                        || !speaksOf(entry, need, address)) {
                    continue;
                }
                boolean allows = "Allow".equalsIgnoreCase(entry.decision());
                if (closeness > closest) {
                    closest = closeness;
                    allowed = allows;
                } else if (closeness == closest) {
                    allowed &= allows;
                }
            }
        }
        return closest < 0 ? null : allowed;
    }

    private static boolean speaksOf(AclInfo.Entry entry, Need need, String address) {
        boolean action = false;
        for (String each : entry.actions()) {
            action |= each.equalsIgnoreCase(ALL)
                    || each.equalsIgnoreCase(need.action().name());
        }
        return action
                && (entry.sourceIps().isEmpty()
                        || entry.sourceIps().stream().anyMatch(source -> Networks.contains(source, address)));
    }

    static boolean matches(String pattern, String resource) {
        return closeness(pattern, resource) >= 0;
    }

    /**
     * How specific a match is: the length of a wildcard's prefix, the maximum for an exact match, or -1 for no match.
     */
    private static int closeness(@Nullable String pattern, String resource) {
        if (pattern == null) {
            return -1;
        }
        if (pattern.endsWith("*")) {
            int length = pattern.length() - 1;
            return resource.regionMatches(0, pattern, 0, length) ? length : -1;
        }
        return resource.equals(pattern) ? Integer.MAX_VALUE : -1;
    }
}
