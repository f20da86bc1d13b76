package io.triadmq.testing.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/** Tracks the changes of one file that no fsync has covered. The real file plays the page cache. Not thread-safe. */
final class FileInode implements Inode, Closeable {
    private static final int SECTOR = 512;

    /** Writes bytes at an offset, and leaves the file with the given length. A resize has no bytes. */
    private record Change(int offset, ByteBuffer bytes, int length) {
        byte[] applyTo(byte[] content) {
            byte[] changed = content.length == length ? content : Arrays.copyOf(content, length);
            bytes.get(0, changed, offset, bytes.limit());
            return changed;
        }
    }

    /** Stays open, because a power cut can bring a deleted file back. */
    private final RandomAccessFile real;

    private final Deque<Change> unsynced = new ArrayDeque<>();
    /** The content before the first unsynced change; unused while there is none. */
    private byte[] synced = {};

    private long syncedChanges;

    FileInode(Path path) throws IOException {
        real = new RandomAccessFile(path.toFile(), "r");
    }

    /** Call before the real file changes. */
    void beforeChange() throws IOException {
        if (unsynced.isEmpty()) {
            synced = read(0, length());
        }
        noteAllocation();
    }

    void wrote(long offset, long count) throws IOException {
        unsynced.add(new Change((int) offset, ByteBuffer.wrap(read(offset, (int) count)), length()));
    }

    void resized() throws IOException {
        wrote(0, 0);
    }

    /** The log extends its segments with a native call, which shows only in the length. */
    private void noteAllocation() throws IOException {
        if (!unsynced.isEmpty() && unsynced.getLast().length() != length()) {
            resized();
        }
    }

    /** Returns the end of the fsync, which covers only the changes up to now. */
    Runnable beginFsync() throws IOException {
        noteAllocation();
        long covered = syncedChanges + unsynced.size();
        return () -> {
            for (; syncedChanges < covered; syncedChanges++) {
                synced = unsynced.remove().applyTo(synced);
            }
        };
    }

    /** Each sector, and the length, is as it was at some moment since the last fsync. */
    byte[] afterPowerCut(Survival survival) throws IOException {
        if (unsynced.isEmpty()) {
            return read(0, length());
        }
        noteAllocation();
        byte[] cache = synced.clone();
        byte[] disk = synced.clone();
        for (Change change : unsynced) {
            cache = change.applyTo(cache);
            if (disk.length != cache.length && survival.keepsNext()) {
                disk = Arrays.copyOf(disk, cache.length);
            }
            int end = Math.min(disk.length, change.offset() + change.bytes().limit());
            for (int at = change.offset() / SECTOR * SECTOR; at < end; at += SECTOR) {
                if (survival.keepsNext()) {
                    System.arraycopy(cache, at, disk, at, Math.min(SECTOR, Math.min(cache.length, disk.length) - at));
                }
            }
        }
        return disk;
    }

    int length() throws IOException {
        return Math.toIntExact(real.length());
    }

    private byte[] read(long offset, int count) throws IOException {
        byte[] bytes = new byte[count];
        real.seek(offset);
        real.readFully(bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        real.close();
    }
}
