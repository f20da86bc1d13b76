package io.triadmq.testing.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/**
 * Decides what the operations of a {@link DiskMount} do. A method gets real paths, and the step that changes the real files. The model
 * may delay the step, record it, or fail without running it. Any thread may call.
 */
interface DiskModel {
    interface Step {
        void run() throws IOException;
    }

    interface Call<T> {
        T run() throws IOException;
    }

    /** Decides what the operations of one {@link DiskChannel} do. Offsets and counts are in bytes. */
    interface OpenFile {
        void beforeRead(long offset, long count) throws IOException;

        /** Returns the result of {@code write}: the number of bytes written, at most {@code count}. */
        long write(long offset, long count, Call<Long> write) throws IOException;

        void truncate(long size, Step truncate) throws IOException;

        /** @param fsync the real fsync, which a model that tracks durability itself need not run */
        void fsync(Step fsync) throws IOException;
    }

    FileChannel open(Path file, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException;

    /** Creates a directory or a hard link. The verb names the step in a trace. */
    void create(String verb, Path path, Step create) throws IOException;

    void delete(Path path, Step delete) throws IOException;

    void rename(Path source, Path target, Step rename) throws IOException;

    /** The path that a process gets when it makes a path from text, such as a setting. */
    Path parse(Path real);
}
