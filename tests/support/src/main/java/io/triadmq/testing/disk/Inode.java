package io.triadmq.testing.disk;

import java.util.Map;
import java.util.TreeMap;

/** A file or a directory, independent of its names. */
sealed interface Inode permits FileInode, Inode.Directory {
    /** The entries of a directory, by name. */
    final class Directory implements Inode {
        /** The entries that a running process sees. */
        final Map<String, Inode> visible = new TreeMap<>();
        /** The entries without the changes that still need an fsync. */
        final Map<String, Inode> synced = new TreeMap<>();
    }
}
