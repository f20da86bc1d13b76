package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.layout.NameHolders;
import io.triadmq.protocol.layout.QueueLayout;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Helps producers cancel a named delayed message after the topic's queues have changed. Such a message can be cancelled
 * or replaced by its name.
 *
 * <p>The name is hashed over the topic's queues (its "layout") like a sharding key, and so belongs to one broker group.
 * After a layout change the name may belong to another broker group, but the pending message stays where it was stored.
 * So a producer also cancels the name in each other broker group, until that broker group reports that it holds no such
 * "moved" name. This class builds that report. Runs on the leader. Thread-safe.
 */
public final class MovedNames {
    private static final int HALVES_AT_ONCE = 1_000;

    /** @param moved whether this broker group holds a name that belongs to another one in the layout of {@code holders} */
    public record Report(NameHolders holders, boolean moved) {}

    /** @param movedName one such name; null if there is none, which stays so for as long as the layout does */
    private record Search(String layoutId, @Nullable String movedName) {}

    private final String ownGroup;
    private final Catalog catalog;
    private final TopicTable topics;
    private final Timers timers;
    private final HalfMessages halves;
    private final LayoutStore store;
    private final SendAdmission admission;
    private final Predicate<Runnable> pool;

    /** The last search, by topic id. */
    private final Map<Integer, Search> searches = new ConcurrentHashMap<>();

    /** @param pool runs a task that reads from disk; false if the pool is full */
    public MovedNames(
            String ownGroup,
            Catalog catalog,
            TopicTable topics,
            Timers timers,
            HalfMessages halves,
            LayoutStore store,
            SendAdmission admission,
            Predicate<Runnable> pool) {
        this.ownGroup = ownGroup;
        this.catalog = catalog;
        this.topics = topics;
        this.timers = timers;
        this.halves = halves;
        this.store = store;
        this.admission = admission;
        this.pool = pool;
    }

    static boolean belongsTo(String group, Topic topic, String name) {
        return belongsTo(group, QueueLayout.parse(topic.layout()), name);
    }

    private static boolean belongsTo(String group, QueueLayout layout, String name) {
        QueueLayout.Slot slot = layout.slotOf(NameChange.withoutLane(name));
        return slot != null && slot.brokerGroup().equals(group);
    }

    /** Never blocks. A drained or forgotten broker group is left out, because it may be switched off. */
    public NameHolders holders(String topicName) {
        return holders(catalog.topic(topicName));
    }

    private NameHolders holders(@Nullable Topic topic) {
        if (topic == null || topic.move().id() == 0) {
            return NameHolders.NONE;
        }
        // The id includes the members' store ids, which a restore changes. A restore can bring moved names back, so
        // producers must then ask again.
        String stores = topic.parts().keySet().stream()
                .flatMap(group -> Stream.ofNullable(catalog.cluster().members().get(group)))
                .map(member -> member.store().toString())
                .collect(Collectors.joining());
        return new NameHolders(
                topic.id() + "." + topic.move().id() + "." + stores.hashCode(),
                topic.parts().keySet().stream()
                        .filter(group ->
                                !group.equals(ownGroup) && catalog.cluster().memberMatches(group, Member::active))
                        .toList());
    }

    /** Reads from disk. Calls {@code done} exactly once. In doubt, the report says that names have moved. */
    public void report(String topicName, Consumer<Report> done) {
        Topic topic = catalog.topic(topicName);
        TopicSettings local = topics.get(topicName);
        NameHolders holders = holders(topic);
        if (topic == null || local == null) {
            done.accept(new Report(holders, /* moved= */ true));
            return;
        }
        Search last = searches.get(local.id());
        if (last != null && last.layoutId().equals(holders.layoutId())) {
            String name = last.movedName();
            if (name == null || isPending(local.id(), name)) {
                done.accept(new Report(holders, name != null));
                return;
            }
        }
        Runnable search = () -> {
            String name = findMoved(local.id(), QueueLayout.parse(topic.layout()));
            searches.put(local.id(), new Search(holders.layoutId(), name));
            done.accept(new Report(holders, name != null));
        };
        // A send that was admitted under the former layout may not be applied yet.
        admission.awaitAdmitted();
        var unused = store.flush().whenComplete((flushed, failure) -> {
            if (!Boolean.TRUE.equals(flushed) || !pool.test(search)) {
                done.accept(new Report(holders, /* moved= */ true));
            }
        });
    }

    private boolean isPending(int topicId, String name) {
        return halves.order().sizeOfName(topicId, name) > 0 || timers.named(topicId, name) != null;
    }

    /** Half messages first, because a commit turns one into a timer. */
    private @Nullable String findMoved(int topicId, QueueLayout layout) {
        for (List<HalfMessage> page = halves.unresolved(0, HALVES_AT_ONCE);
                !page.isEmpty();
                page = halves.unresolved(page.get(page.size() - 1).position() + 1, HALVES_AT_ONCE)) {
            for (HalfMessage half : page) {
                NameChange named = half.queue().topicId() == topicId ? half.named() : null;
                if (named != null && !named.cancels() && !belongsTo(ownGroup, layout, named.name())) {
                    return named.name();
                }
            }
        }
        return timers.findName(topicId, name -> !belongsTo(ownGroup, layout, name));
    }
}
