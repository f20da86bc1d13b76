package io.triadmq.nameserver.handler;

import io.triadmq.nameserver.route.GroupView;
import io.triadmq.nameserver.route.Routes;
import io.triadmq.protocol.message.SystemTopic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The broker groups whose leader a NameServer does not hear at one moment. Immutable.
 *
 * @param expected the broker groups that host topics, also while they are not registered
 * @param lastSeen the latest view with a topic table, of each broker group that is expected or registered
 */
record UnheardGroups(Routes routes, Set<String> expected, Map<String, GroupView> lastSeen) {
    static UnheardGroups atStart(Routes routes) {
        return new UnheardGroups(routes, Set.of(), Map.of());
    }

    /** The next moment, which remembers the topics of the broker groups that have left the routes. */
    UnheardGroups next(Routes newRoutes, Set<String> newExpected) {
        Map<String, GroupView> seen = new HashMap<>(lastSeen);
        seen.keySet().retainAll(newExpected);
        newRoutes.groups().forEach((name, group) -> {
            if (group.topicsVersion() >= 0) {
                seen.put(name, group);
            }
        });
        return new UnheardGroups(newRoutes, Set.copyOf(newExpected), seen);
    }

    /** Whether a broker group that hosts topics has no registered node. */
    boolean lacksGroups() {
        return !routes.groups().keySet().containsAll(expected);
    }

    /**
     * Whether another NameServer may have a better route. An unknown topic may have been created at an unheard broker group.
     *
     * <p>Clients poll retry and system topics beside their own, and every broker group may host those. So only their own topics count.
     */
    boolean mayHost(String topic) {
        if (SystemTopic.isRetry(topic) || SystemTopic.isSystem(topic)) {
            return false;
        }
        return routes.groups().isEmpty()
                || names().stream().anyMatch(name -> {
                    GroupView group = lastSeen.get(name);
                    return group == null
                            || group.topics().containsKey(topic)
                            || routes.hosting(topic).isEmpty();
                });
    }

    private Set<String> names() {
        Set<String> names = new HashSet<>(expected);
        routes.groups().forEach((name, group) -> {
            if (group.leaderAddress() == null) {
                names.add(name);
            } else {
                names.remove(name);
            }
        });
        return names;
    }
}
