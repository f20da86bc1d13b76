package io.triadmq.client.admin;

import io.triadmq.protocol.env.Ordered;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A connected member of a consumer group. Immutable.
 *
 * @param address the {@code ip:port} that it is connected from
 * @param language the language of its client library
 * @param model CLUSTERING if it shares the messages with the others; BROADCASTING if it gets all of them
 * @param subscriptions the filter expression by topic, for example {@code *} or {@code TagA || TagB}; equal filters have
 *     the same text
 * @param pops whether it leases single messages and owns no queue, as gRPC consumers and {@code SharedConsumer} do
 */
public record GroupMember(
        String clientId,
        String address,
        String language,
        String model,
        Map<String, String> subscriptions,
        boolean pops) {
    /** Copies the subscriptions. */
    public GroupMember {
        subscriptions = Ordered.copyOf(subscriptions);
    }

    /**
     * Whether these members of one consumer group have the same subscriptions and message model. If not, the consumer group
     * has idle members or misses messages. A member may leave out a topic whose subscribers all {@linkplain #pops pop}.
     */
    public static boolean agree(Collection<GroupMember> members) {
        Map<String, String> filters = new HashMap<>();
        Set<String> divided = new HashSet<>();
        for (GroupMember member : members) {
            filters.putAll(member.subscriptions);
            if (!member.pops()) {
                divided.addAll(member.subscriptions.keySet());
            }
        }
        return members.stream()
                        .allMatch(member -> member.subscriptions.keySet().containsAll(divided)
                                && filters.entrySet().containsAll(member.subscriptions.entrySet()))
                && members.stream().map(GroupMember::model).distinct().count() <= 1;
    }
}
