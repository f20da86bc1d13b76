package io.triadmq.testing.disk;

import io.triadmq.testing.disk.UnsyncedNames.Name;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors a real directory tree from one boot to the next power cut. Takes real paths. Not thread-safe.
 *
 * <p>A change that the tree was not told of comes from RocksDB or from the test, and counts as durable.
 */
final class InodeTree implements Closeable {
    /** The directories and files that a power cut has left. */
    record Image(List<Path> directories, Map<Path, byte[]> files) {}

    private final Path root;
    private final Inode.Directory top = new Inode.Directory();
    private final UnsyncedNames names = new UnsyncedNames();
    /** By the operating system's file key, so that hard links share their content. */
    private final Map<Object, FileInode> files = new HashMap<>();

    InodeTree(Path root) {
        this.root = root;
    }

    /** Returns null if the path does not exist. */
    @Nullable
    Inode find(Path path) throws IOException {
        return path.equals(root) ? top : refresh(nameOf(path), path);
    }

    Inode get(Path path) throws IOException {
        Inode inode = find(path);
        if (inode == null) {
            throw new NoSuchFileException(path.toString());
        }
        return inode;
    }

    private Name nameOf(Path path) throws IOException {
        if (!path.startsWith(root)) {
            throw new IllegalArgumentException(path + " is not on the disk " + root);
        }
        return new Name(
                (Inode.Directory) get(Objects.requireNonNull(path.getParent())),
                path.getFileName().toString());
    }

    private @Nullable Inode refresh(Name name, Path path) throws IOException {
        Inode known = name.directory().visible.get(name.text());
        try {
            Inode found = load(path, known);
            if (!found.equals(known)) {
                names.addSynced(found, null, name);
            }
            return found;
        } catch (NoSuchFileException | FileNotFoundException absent) {
            if (known != null) {
                names.addSynced(known, name, null);
            }
            return null;
        }
    }

    private Inode load(Path path, @Nullable Inode known) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        if (attributes.isDirectory()) {
            return known instanceof Inode.Directory ? known : new Inode.Directory();
        }
        FileInode file = files.get(attributes.fileKey());
        if (file == null) {
            file = new FileInode(path);
            if (!attributes.fileKey().equals(Files.getAttribute(path, "fileKey"))) {
                file.close(); // RocksDB has replaced the file meanwhile.
                return load(path, known);
            }
            files.put(attributes.fileKey(), file);
        }
        return file;
    }

    Inode created(Path path) throws IOException {
        Inode inode = load(path, null);
        names.add(inode, null, nameOf(path));
        return inode;
    }

    void moved(Inode inode, Path source, Path target) throws IOException {
        names.add(inode, nameOf(source), nameOf(target));
    }

    void deleted(Inode inode, Path path) throws IOException {
        names.add(inode, nameOf(path), null);
    }

    /** Returns the end of the fsync. */
    Runnable beginFsync(Inode inode) throws IOException {
        return inode instanceof FileInode file ? file.beginFsync() : names.beginFsync(inode);
    }

    /** RocksDB's threads cannot be stopped, so this reads the tree again until they have changed nothing meanwhile. */
    Image afterPowerCut(Supplier<Survival> survival) throws IOException {
        while (true) {
            Map<Path, Integer> before = scan(top, root);
            Image image = new Image(new ArrayList<>(), new HashMap<>());
            collect(top, root, names.afterPowerCut(survival.get()), survival, image);
            if (before.equals(scan(top, root))) {
                return image;
            }
        }
    }

    /** Refreshes everything below a directory, and returns the lengths of the files. */
    private Map<Path, Integer> scan(Inode.Directory directory, Path path) throws IOException {
        Set<String> entries = new TreeSet<>(directory.visible.keySet());
        Collections.addAll(entries, Objects.requireNonNullElse(path.toFile().list(), new String[0]));
        Map<Path, Integer> lengths = new HashMap<>();
        for (String entry : entries) {
            Inode inode = refresh(new Name(directory, entry), path.resolve(entry));
            if (inode instanceof FileInode file) {
                lengths.put(path.resolve(entry), file.length());
            } else if (inode instanceof Inode.Directory child) {
                lengths.putAll(scan(child, path.resolve(entry)));
            }
        }
        return lengths;
    }

    private static void collect(
            Inode inode,
            Path path,
            Function<Inode.Directory, Map<String, Inode>> entries,
            Supplier<Survival> survival,
            Image image)
            throws IOException {
        if (inode instanceof FileInode file) {
            image.files().put(path, file.afterPowerCut(survival.get()));
            return;
        }
        image.directories().add(path);
        for (Map.Entry<String, Inode> entry :
                entries.apply((Inode.Directory) inode).entrySet()) {
            collect(entry.getValue(), path.resolve(entry.getKey()), entries, survival, image);
        }
    }

    @Override
    public void close() throws IOException {
        for (FileInode file : files.values()) {
            file.close();
        }
    }
}
