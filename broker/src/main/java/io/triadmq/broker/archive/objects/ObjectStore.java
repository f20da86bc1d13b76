package io.triadmq.broker.archive.objects;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds objects under names such as {@code log/x}. An object appears whole or not at all. {@code toString} names the location.
 * Thread-safe; the methods block.
 */
public interface ObjectStore extends Closeable {

    /** An {@code Environment} that implements this replaces S3, as a simulation does. */
    interface Buckets {
        ObjectStore open(StoreUrl url);
    }

    /** A direct child of a directory. */
    record Item(String name, boolean directory, long modifiedMillis) {}

    /** The children whose names sort after {@code after}, in that order. Empty if there is no such directory. */
    List<Item> list(String directory, String after) throws IOException;

    /** @throws java.nio.file.NoSuchFileException there is no such object */
    InputStream get(String name) throws IOException;

    /**
     * Up to {@code length} bytes; fewer if the object ends before.
     *
     * @param offset negative: counted from the end
     */
    byte[] get(String name, long offset, int length) throws IOException;

    /** Stores a file's content, durable when this returns, in place of any object of that name. May move the file away. */
    void put(String name, Path file) throws IOException;

    /** Does nothing if there is no such object. */
    void delete(String name) throws IOException;

    /** A view of a subdirectory. It is usable until this store is closed, and needs no closing itself. */
    ObjectStore child(String name);

    /** Null for a bucket. */
    @Nullable
    Path localDirectory();

    @Override
    default void close() {}
}
