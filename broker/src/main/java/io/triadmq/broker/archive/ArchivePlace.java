package io.triadmq.broker.archive;

import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.catalog.setting.AgreedSettings;
import io.triadmq.broker.service.catalog.setting.SharedSettings;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.broker.store.entry.MetadataCommand.PutSetting;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from writing the archive to a second place, which would split it. The node's URL must be the one that
 * the broker group has agreed on. A directory must also hold the restore point that the log records, because an
 * unmounted directory has the right name. Used by the tail thread; {@link #condition} is for any thread.
 *
 * <p>To detect such a directory, the leader writes a {@link Mark} into the replicated log once it has stored a restore
 * point. Every node then expects to find that restore point, or a later one, in its own directory.
 */
public final class ArchivePlace {
    private static final String ROW = "agreed/archive";

    /** Says that {@code node} has seen a restore point that reaches {@code position} in the directory {@code timeline} at {@code url}. */
    public record Mark(long founded, String url, String timeline, long position, String node) {}

    private final StoreUrl url;
    private final NodeIdentity identity;
    private final Proposals proposals;
    private final TermHistory terms;
    private final Settings settings;
    private final AgreedSettings agreed;

    /** The mark and the number of the restore point that last passed the check, which saves reading that manifest again. */
    private @Nullable Mark checkedMark;

    private int checkedPoint;
    private volatile @Nullable NodeCondition missing;

    public ArchivePlace(
            StoreUrl url,
            NodeIdentity identity,
            Proposals proposals,
            TermHistory terms,
            Settings settings,
            AgreedSettings agreed) {
        this.url = url;
        this.identity = identity;
        this.proposals = proposals;
        this.terms = terms;
        this.settings = settings;
        this.agreed = agreed;
    }

    /**
     * The URL of the broker group's archive, or empty while this leader cannot tell. The log has no agreed URL in a broker group's first
     * seconds, and while the archive is being turned on. A new leader must then compare its settings first.
     */
    Optional<String> groupUrl() {
        return agreed.archive(SharedSettings.archive(url));
    }

    /**
     * @param groupUrl the result of {@link #groupUrl}
     * @throws BackupException this leader must not write at its URL
     */
    void requireWritable(ObjectStore root, String groupUrl) throws IOException {
        if (!groupUrl.equals(SharedSettings.archive(url))) {
            throw new BackupException(
                    "the broker group's archive is " + groupUrl + " until all nodes have another archiveUrl");
        }
        Mark mark = mark();
        if (mark != null && isGivenUp(root)) {
            store("");
        }
        look(root);
        if (missing != null) {
            throw new BackupException("it lacks the files that the broker group has stored there");
        }
    }

    /** Updates the {@link #condition}. */
    void look(ObjectStore root) throws IOException {
        Mark mark = mark();
        missing = mark == null || holds(root, mark) || isGivenUp(root)
                ? null
                : ConditionKind.ARCHIVE_MISSING.of(
                        identity.nodeId(),
                        identity.nodeId() + " does not find the archive that " + mark.node() + " has written to " + url
                                + ", so it writes nothing there",
                        "mount the same file system on all nodes. If the archive is lost for good, create "
                                + root.child(identity.group()) + " as an empty directory");
    }

    private boolean holds(ObjectStore root, Mark mark) throws IOException {
        BackupDirectory timeline =
                BackupDirectory.forReading(root.child(identity.group()).child(mark.timeline()));
        List<Integer> points = timeline.points();
        if (points.isEmpty()) {
            return false;
        }
        int newest = points.get(points.size() - 1);
        if (!mark.equals(checkedMark) || newest != checkedPoint) {
            Manifest manifest = timeline.readableManifest(newest);
            // The next checkpoint replaces a corrupt manifest.
            if (manifest != null && manifest.endPosition() < mark.position()) {
                return false;
            }
            checkedMark = mark;
            checkedPoint = newest;
        }
        return true;
    }

    /**
     * Whether an operator has declared the archive lost, by creating the broker group's directory and leaving it empty.
     */
    private boolean isGivenUp(ObjectStore root) throws IOException {
        Path directory = root.child(identity.group()).localDirectory();
        return directory != null
                && Files.isDirectory(directory)
                && BackupDirectory.items(root, identity.group()).isEmpty();
    }

    /** On the leader: records the first restore point of each timeline in a directory. */
    void record(BackupDirectory timeline) throws IOException {
        Path directory = timeline.store().localDirectory();
        if (directory == null) {
            return;
        }
        String name = String.valueOf(directory.getFileName());
        Mark mark = mark();
        RestorePoint newest = mark != null && mark.timeline().equals(name) ? null : RestorePoint.newest(timeline);
        if (newest != null) {
            store(CatalogCodec.encode(new Mark(
                    terms.founded(), url.toString(), name, newest.manifest().endPosition(), identity.nodeId())));
        }
    }

    /** Null unless this broker group has written to this node's URL. */
    private @Nullable Mark mark() {
        String text = settings.get(ROW);
        Mark mark = text == null ? null : CatalogCodec.decode(text, Mark.class);
        return mark != null && mark.founded() == terms.founded() && mark.url().equals(url.toString()) ? mark : null;
    }

    private void store(String text) throws IOException {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        proposals.propose(new PutSetting(ROW, text), outcome -> ended.complete(true));
        Environment.current().join(ended);
        if (!text.equals(Objects.requireNonNullElse(settings.get(ROW), ""))) {
            throw new IOException("the archive's location is not committed to the log yet");
        }
    }

    /** Null if this node has found the archive, or none was written yet. */
    @Nullable
    NodeCondition condition() {
        return missing;
    }
}
