package io.triadmq.broker.store.entry;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A replicated command that changes topics, consumer groups or settings.
 *
 * <p>The catalog is the copy of this metadata that a cluster's broker groups share. Its owner is the broker group that
 * decides every change.
 *
 * <p>"Apply" is the step in which every node executes a committed command. The trash keeps deleted topics and consumer
 * groups until they are undeleted or purged.
 */
public sealed interface MetadataCommand extends GroupCommand {
    /**
     * Creates a topic or changes its settings. {@code settings.id()} is ignored, because a topic's id is assigned when
     * the command is applied.
     *
     * @param onlyIfAbsent whether to leave an existing topic unchanged
     * @param awaitedBy the consumer groups that already subscribe to the topic. If the topic is new, they start at its
     *     first message, even if a member has read further in a deleted topic of that name
     */
    record PutTopic(TopicSettings settings, boolean onlyIfAbsent, List<String> awaitedBy) implements MetadataCommand {
        public PutTopic(TopicSettings settings, boolean onlyIfAbsent) {
            this(settings, onlyIfAbsent, List.of());
        }
    }

    /** @param origin identifies the cluster-wide deletion; null unless the catalog's owner decided the deletion */
    record DeleteTopic(String name, TrashEntry.@Nullable Origin origin) implements MetadataCommand {

        public DeleteTopic(String name) {
            this(name, null);
        }
    }

    record PutGroup(GroupSettings settings, boolean onlyIfAbsent) implements MetadataCommand {}

    /** @param trashId identifies the cluster-wide deletion; 0 unless the catalog's owner decided the deletion */
    record DeleteGroup(String name, boolean withOffsets, long trashId) implements MetadataCommand {

        public DeleteGroup(String name, boolean withOffsets) {
            this(name, withOffsets, 0);
        }
    }

    /** Keeps a small text under a name; an empty one deletes it. */
    record PutSetting(String name, String text) implements MetadataCommand {}

    /**
     * Enters this broker group's topics, consumer groups, users, rights and quotas in the catalog. From here on, apply records each
     * change of them there.
     *
     * @param upgraded whether the broker group has served without a catalog
     */
    record StartCatalog(String cluster, String group, boolean upgraded) implements MetadataCommand {}

    /**
     * Replaces an entry of the catalog. Apply rejects the command if the entry has changed since the leader read it.
     *
     * @param effects make this broker group agree with the entry; apply does not record them as changes
     */
    record PutCatalogEntry(CatalogEntry entry, long expectedHash, List<GroupCommand> effects)
            implements MetadataCommand {}

    /**
     * Restores the newest trash entry of the deletion {@code trashId}. Does nothing if there is no such entry, or if a
     * topic has the name.
     *
     * @param starts a topic's consumer groups. They start at the first message where they have no offset
     */
    record Undelete(boolean ofTopic, long trashId, String name, List<String> starts) implements MetadataCommand {}

    /**
     * Changes this broker group's copy of the catalog. Apply rejects the command unless the copy has this revision.
     *
     * @param rows the encoded records by key; an empty text deletes one
     * @param effects make the broker group's topics, consumer groups and settings agree with the records
     */
    record UpdateCatalog(long revision, Map<String, String> rows, Together effects) implements MetadataCommand {}

    /**
     * Destroys the data of a trash entry. A purged or undeleted entry normally remains as a "closed" marker, which
     * shows to which topic the older log records with its name belong.
     *
     * @param expired whether retention has deleted the log up to the deletion. The marker is then removed too
     */
    record PurgeTrash(long id, boolean expired) implements MetadataCommand {}
}
