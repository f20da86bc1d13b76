package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.catalog.TrashParts;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists, undeletes and purges the deleted topics and consumer groups of a cluster. Each broker group keeps its part of
 * them in its trash until retention ends. Calls block and throw {@link RequestFailedException} when they fail. Thread-safe.
 */
public final class ClusterTrash {
    private final AdminCalls calls;

    ClusterTrash(AdminCalls calls) {
        this.calls = calls;
    }

    /** An undelete that has passed its checks, and has changed nothing yet. */
    public final class Undelete {
        private final DeletedItem item;
        private final String name;
        private final boolean force;
        private final long expired;

        private Undelete(DeletedItem item, String name, boolean force) {
            this.item = item;
            this.name = name;
            this.force = force;
            this.expired = withTopics(item).mapToLong(DeletedItem::expired).sum();
            send(/* dryRun= */ true);
        }

        /** Returns the deletion that {@link #run} reverses. */
        public DeletedItem item() {
            return item;
        }

        /** The name that it gets. */
        public String name() {
            return name;
        }

        /** The messages that retention has taken before they were consumed. */
        public long expired() {
            return expired;
        }

        /**
         * Restores all parts or none. The broker group that owns the {@link ClusterCatalog} repeats the checks first.
         */
        public void run() {
            Command answer = send(/* dryRun= */ false);
            calls.catalog().report(answer);
            if (item.kind() == DeletedItem.Kind.TOPIC) {
                CatalogDelivery delivery = CatalogDelivery.of(answer);
                item.brokerGroups().stream()
                        .filter(group -> delivery == null || delivery.reached().contains(group))
                        .forEach(group -> new TopicSettings(calls).awaitRoute(name, group));
                calls.runtime().routes().forget(name);
            }
        }

        private Command send(boolean dryRun) {
            return calls.catalog()
                    .askAny(
                            item.brokerGroups(),
                            () -> CatalogCalls.awaiting(request(ClusterCode.UNDELETE, item))
                                    .with("as", name)
                                    .with("force", Boolean.toString(force))
                                    .with("dryRun", Boolean.toString(dryRun)),
                            "undeleting " + item.kind().describe(item.name()))
                    .orElseThrow(ClusterCatalog::noOwner);
        }
    }

    /** @param answered the broker groups whose trash was read */
    private record Found(List<DeletedItem> items, Set<String> answered) {}

    /** The oldest deletion first. Leaves out the parts of broker groups that are down. */
    public List<DeletedItem> list() {
        return read(DeletedItem.Kind.TOPIC, null).items;
    }

    /** The deletions of one name, the oldest first. */
    public List<DeletedItem> list(DeletedItem.Kind kind, String name) {
        return read(kind, name).items;
    }

    /** Whether the brokers have a trash. Needs only the right to delete the topic. */
    boolean accepts(String topic) {
        List<String> groups = calls.catalog().registered();
        return !groups.isEmpty()
                && CatalogCalls.ifPermitted(() -> calls.catalog()
                                .askAny(
                                        groups,
                                        () -> listing(DeletedItem.Kind.TOPIC, topic),
                                        "deleting topic " + topic))
                        .isPresent();
    }

    private Command listing(DeletedItem.Kind kind, @Nullable String name) {
        return calls.listing(ClusterCode.LIST_TRASH).with("kind", kind.word()).with("name", name);
    }

    private Found read(DeletedItem.Kind kind, @Nullable String name) {
        SortedMap<String, Optional<Command>> answers =
                calls.catalog().readEach(group -> calls.catalog().ask(group, () -> listing(kind, name), "the trash"));
        if (answers.values().stream().noneMatch(Optional::isPresent)) {
            throw new RequestFailedException(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    answers.isEmpty()
                            ? "cannot read the trash: no broker group is running"
                            : "no running broker group has a trash");
        }
        List<TrashParts.Part> parts = answers.values().stream()
                .flatMap(Optional::stream)
                .flatMap(answer -> BodyCodec.decode(answer.body(), TrashParts.class).parts().stream())
                .toList();
        return new Found(DeletedItem.combine(parts), answers.keySet());
    }

    /** Brings back the last deletion of a name, under that name. */
    public void undelete(DeletedItem.Kind kind, String name) {
        planUndelete(kind, name, null, name, /* force= */ false).run();
    }

    /**
     * Checks an undelete.
     *
     * @param id of a {@link DeletedItem}; null takes the last one
     * @param newName must be free
     * @param force accept that a broker group's part is missing, so that keys can lose their order
     */
    public Undelete planUndelete(DeletedItem.Kind kind, String name, @Nullable Long id, String newName, boolean force) {
        List<DeletedItem> chosen = choose(kind, name, id);
        return new Undelete(chosen.get(chosen.size() - 1), newName, force);
    }

    private List<DeletedItem> choose(DeletedItem.Kind kind, String name, @Nullable Long id) {
        Found found = read(kind, name);
        List<DeletedItem> chosen = found.items.stream()
                .filter(item -> id == null || item.id() == id)
                .toList();
        if (chosen.isEmpty()) {
            throw new RequestFailedException(
                    ResponseCode.SYSTEM_ERROR,
                    "the trash of " + String.join(", ", found.answered) + " has no " + kind.describe(name)
                            + (id == null ? "" : " with the id " + id) + "; see triad trash list");
        }
        return chosen;
    }

    /** The item comes last, so that a repeated purge still finds it. A consumer group's retry and dead-letter topics have its id. */
    private Stream<DeletedItem> withTopics(DeletedItem item) {
        Stream<String> topics = item.kind() == DeletedItem.Kind.GROUP
                ? Stream.of(SystemTopic.retryTopic(item.name()), SystemTopic.deadLetterTopic(item.name()))
                : Stream.empty();
        return Stream.concat(
                topics.flatMap(topic -> list(DeletedItem.Kind.TOPIC, topic).stream())
                        .filter(topic -> topic.id() == item.id()),
                Stream.of(item));
    }

    /**
     * The deletions that {@link #purge} would destroy. Those of a consumer group come with those of its retry and dead-letter topics.
     *
     * @param id of a {@link DeletedItem}; null takes all deletions of the name
     */
    public List<DeletedItem> planPurge(DeletedItem.Kind kind, String name, @Nullable Long id) {
        return choose(kind, name, id).stream().flatMap(this::withTopics).toList();
    }

    /** Makes deleted data unreadable for good. If a broker group with a part is down, it purges the other parts and then fails. */
    public void purge(List<DeletedItem> items) {
        Set<String> missed = new TreeSet<>();
        for (DeletedItem item : items) {
            item.brokerGroups()
                    .forEach(group -> calls.call(
                            group,
                            () -> request(ClusterCode.PURGE_TRASH, item),
                            "purging " + item.kind().describe(item.name())));
            missed.addAll(item.missing());
        }
        if (!missed.isEmpty()) {
            missed.removeAll(read(items.get(0).kind(), items.get(0).name()).answered);
        }
        if (!missed.isEmpty()) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER,
                    "broker group " + String.join(", ", missed)
                            + " does not answer and keeps its part; repeat the purge when it is back");
        }
    }

    private static Command request(int code, DeletedItem item) {
        return Command.request(code)
                .with("kind", item.kind().word())
                .with("name", item.name())
                .with("id", item.id());
    }
}
