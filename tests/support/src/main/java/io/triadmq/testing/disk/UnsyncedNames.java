package io.triadmq.testing.disk;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the creations, renames and deletions that no fsync of their directory has covered. Not thread-safe.
 *
 * <p>Each change survives a power cut by itself, with three exceptions. A rename is atomic. Changes of one name keep their order. A
 * directory is deleted only after its entries.
 */
final class UnsyncedNames {
    record Name(Inode.Directory directory, String text) {}

    /** A creation has no source, and a deletion has no target. */
    private record Change(
            long number,
            Inode inode,
            @Nullable Name source,
            @Nullable Name target) {
        Stream<Name> names() {
            return Stream.concat(Stream.ofNullable(source), Stream.ofNullable(target));
        }

        boolean isIn(Inode directory) {
            return names().anyMatch(name -> name.directory().equals(directory));
        }

        boolean needs(Change earlier) {
            return earlier.names().anyMatch(name -> name.equals(source) || name.equals(target))
                    || (target == null && earlier.isIn(inode));
        }

        void applyTo(Function<Inode.Directory, Map<String, Inode>> entries) {
            if (source != null) {
                entries.apply(source.directory()).remove(source.text());
            }
            if (target != null) {
                entries.apply(target.directory()).put(target.text(), inode);
            }
        }
    }

    private final List<Change> changes = new ArrayList<>();
    private long lastNumber;

    void add(Inode inode, @Nullable Name source, @Nullable Name target) {
        Change change = new Change(++lastNumber, inode, source, target);
        change.applyTo(directory -> directory.visible);
        changes.add(change);
    }

    void addSynced(Inode inode, @Nullable Name source, @Nullable Name target) {
        add(inode, source, target);
        sync(change -> change.number() == lastNumber);
    }

    /** Returns the end of the fsync, which covers only the changes up to now. */
    Runnable beginFsync(Inode directory) {
        long covered = lastNumber;
        return () -> sync(change -> change.number() <= covered && change.isIn(directory));
    }

    private void sync(Predicate<Change> covered) {
        for (Change change : withPrerequisites(covered)) {
            change.applyTo(directory -> directory.synced);
            changes.remove(change);
        }
    }

    /** Returns the entries that each directory has after a power cut. */
    Function<Inode.Directory, Map<String, Inode>> afterPowerCut(Survival survival) {
        Map<Inode.Directory, Map<String, Inode>> copies = new HashMap<>();
        Function<Inode.Directory, Map<String, Inode>> entries =
                directory -> copies.computeIfAbsent(directory, unused -> new TreeMap<>(directory.synced));
        withPrerequisites(change -> survival.keepsNext()).forEach(change -> change.applyTo(entries));
        return entries;
    }

    private Deque<Change> withPrerequisites(Predicate<Change> chosen) {
        Deque<Change> result = new ArrayDeque<>();
        for (int i = changes.size() - 1; i >= 0; i--) {
            Change change = changes.get(i);
            if (chosen.test(change) || result.stream().anyMatch(later -> later.needs(change))) {
                result.addFirst(change);
            }
        }
        return result;
    }
}
