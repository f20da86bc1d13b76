package io.triadmq.broker.archive;

import io.triadmq.broker.archive.Manifest.LogPiece;
import io.triadmq.broker.archive.Manifest.StoredFile;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.archived.ArchivedSegments;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the places where a log file of this broker group can be. A file's name holds its SHA-256, so any copy will do: that in the
 * current timeline, in an earlier one, or in the archive from which the broker group was restored. Thread-safe; the methods block.
 */
final class ArchiveLocations {
    /** Reads from one place. It throws a {@link BackupException} or a {@link NoSuchFileException} if that has no intact copy. */
    interface Attempt<T> {
        T in(ObjectStore store) throws IOException;
    }

    private final StoreUrl url;
    private final String group;
    private final ArchivedSegments archived;
    private final Map<StoreUrl, ObjectStore> opened = new ConcurrentHashMap<>();
    private volatile @Nullable ObjectStore lastUsed;

    ArchiveLocations(StoreUrl url, String group, ArchivedSegments archived) {
        this.url = url;
        this.group = group;
        this.archived = archived;
    }

    ObjectStore root() throws IOException {
        return open(url);
    }

    private synchronized ObjectStore open(StoreUrl location) throws IOException {
        ObjectStore store = opened.get(location);
        if (store == null) {
            store = location.open();
            opened.put(location, store);
        }
        return store;
    }

    /** The timelines at this node's URL, newest first. */
    List<ObjectStore> timelines() throws IOException {
        List<ObjectStore> found = new ArrayList<>();
        for (ObjectStore.Item item : BackupDirectory.items(root(), group)) {
            if (item.directory()) {
                found.add(0, root().child(group).child(item.name()));
            }
        }
        return found;
    }

    /** @throws BackupException no place has an intact copy */
    <T> T find(StoredFile file, Attempt<T> attempt) throws IOException {
        ObjectStore usual = lastUsed;
        if (usual != null) {
            try {
                return attempt.in(usual);
            } catch (BackupException | IOException elsewhere) {
                lastUsed = null;
            }
        }
        List<ObjectStore> own = timelines();
        String parent = archived.parent();
        String problem = file.path() + " is missing";
        for (int i = 0; i < own.size() + (parent == null ? 0 : 1); i++) {
            ObjectStore store = i < own.size() ? own.get(i) : open(StoreUrl.parse(Objects.requireNonNull(parent)));
            try {
                T result = attempt.in(store);
                lastUsed = store;
                return result;
            } catch (NoSuchFileException missing) {
                // The next place may have it.
            } catch (BackupException e) {
                problem = e.getCause() instanceof NoSuchFileException ? problem : String.valueOf(e.getMessage());
            }
        }
        throw new BackupException(problem);
    }

    /** The end of the segments from {@code from} on whose files are all at this node's URL; {@code from} if there is none. */
    long storedUpTo(long from, Consumer<String> missing) throws IOException {
        List<ArchivedSegment> segments = List.copyOf(archived.between(from, Long.MAX_VALUE));
        Set<LogPiece> listed = new HashSet<>();
        for (ObjectStore timeline : segments.isEmpty() ? List.<ObjectStore>of() : timelines()) {
            listed.addAll(BackupDirectory.piecesFrom(timeline, from));
        }
        long end = from;
        for (ArchivedSegment segment : segments) {
            for (LogPiece piece : LogPiece.of(segment)) {
                if (!listed.contains(piece)) {
                    missing.accept(piece.path());
                    return end;
                }
            }
            end = segment.end();
        }
        return end;
    }

    /** Whether the URL, or the archive of a restore, has any file of the last segment before a position or of a later one. */
    boolean continuesArchiveBefore(long position) throws IOException {
        long last = archived.between(0, position).stream()
                .mapToLong(ArchivedSegment::base)
                .max()
                .orElse(-1);
        if (last < 0) {
            return true;
        }
        List<ObjectStore> places = timelines();
        String parent = archived.parent();
        if (parent != null) {
            places.add(open(StoreUrl.parse(parent)));
        }
        for (ObjectStore place : places) {
            if (!BackupDirectory.piecesFrom(place, last).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    void close() {
        opened.values().forEach(ObjectStore::close);
    }
}
