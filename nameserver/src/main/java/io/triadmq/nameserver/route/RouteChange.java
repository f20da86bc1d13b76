package io.triadmq.nameserver.route;

import io.triadmq.protocol.cluster.RouteRules;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the topics whose routes a change of the registry may have changed. It may name too many, but never too few.
 *
 * @param everyTopic whether any route may have changed; {@code topics} is then empty
 */
public record RouteChange(boolean everyTopic, Set<String> topics) {
    static final RouteChange EVERY_TOPIC = new RouteChange(true, Set.of());

    static RouteChange between(Routes before, List<RouteRules> rulesBefore, Routes after, List<RouteRules> rulesAfter) {
        if (rulesBefore.size() != rulesAfter.size()) {
            return EVERY_TOPIC;
        }
        Set<String> topics = new HashSet<>();
        for (int index = 0; index < rulesAfter.size(); index++) {
            RouteRules old = rulesBefore.get(index);
            RouteRules fresh = rulesAfter.get(index);
            if (!old.members().equals(fresh.members()) || !old.forgotten().equals(fresh.forgotten())) {
                return EVERY_TOPIC; // every route response lists the forgotten broker groups
            }
            if (!old.orderEntries().equals(fresh.orderEntries())) {
                differences(old.orderEntries().entrySet(), fresh.orderEntries().entrySet())
                        .forEach(entry -> topics.add(entry.getKey()));
            }
        }
        Set<String> groups = new HashSet<>(before.groups().keySet());
        groups.addAll(after.groups().keySet());
        groups.forEach(name -> addChangedTopics(before.group(name), after.group(name), topics));
        return new RouteChange(false, topics);
    }

    private static void addChangedTopics(@Nullable GroupView before, @Nullable GroupView after, Set<String> topics) {
        if (before != null && after != null && before.servesLike(after)) {
            topics.addAll(before.topics().differences(after.topics()));
            differences(before.closedTopics(), after.closedTopics()).forEach(topics::add);
            return;
        }
        if (before != null) {
            topics.addAll(before.topics().keySet());
        }
        if (after != null) {
            topics.addAll(after.topics().keySet());
        }
    }

    /** The elements that only one of the sets has. */
    static <T> Stream<T> differences(Set<T> first, Set<T> second) {
        return Stream.concat(
                first.stream().filter(each -> !second.contains(each)),
                second.stream().filter(each -> !first.contains(each)));
    }

    public boolean includes(String topic) {
        return everyTopic || topics.contains(topic);
    }
}
