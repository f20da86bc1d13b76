package io.triadmq.testing.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One process's use of a {@link ForgetfulDisk}. Reports each change to the disk, which refuses it once the process has ended. */
final class DiskProcess implements DiskModel, Closeable {
    private final ForgetfulDisk disk;
    private final DiskMount mount = new DiskMount(this);
    /** Guarded by the disk. */
    private final List<FileChannel> channels = new ArrayList<>();

    DiskProcess(ForgetfulDisk disk) {
        this.disk = disk;
    }

    Path wrap(Path real) {
        return mount.wrap(real);
    }

    @Override
    public Path parse(Path real) {
        return disk.parse(real);
    }

    @Override
    public FileChannel open(Path file, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        if (!disk.holds(file)) {
            return FileChannel.open(file, options, attributes);
        }
        boolean truncates = options.contains(StandardOpenOption.TRUNCATE_EXISTING);
        Set<OpenOption> buffered = new HashSet<>(options);
        boolean syncsWrites = buffered.removeAll(Set.of(StandardOpenOption.SYNC, StandardOpenOption.DSYNC));
        ForgetfulDisk.Operation<FileChannel> open = tree -> {
            Inode existing = tree.find(file);
            if (truncates && existing instanceof FileInode content) {
                content.beforeChange();
            }
            FileChannel channel = FileChannel.open(file, buffered, attributes);
            channels.removeIf(earlier -> !earlier.isOpen());
            channels.add(channel);
            Inode inode = existing == null ? tree.created(file) : existing;
            if ((truncates || existing == null) && inode instanceof FileInode content) {
                content.resized();
            }
            return new DiskChannel(channel, new OpenInode(file, inode), syncsWrites);
        };
        return truncates || !Files.exists(file) ? disk.change(this, "create", file, open) : disk.access(this, open);
    }

    @Override
    public void create(String verb, Path path, Step create) throws IOException {
        disk.change(this, verb, path, tree -> {
            create.run();
            return tree.created(path);
        });
    }

    @Override
    public void delete(Path path, Step delete) throws IOException {
        disk.change(this, "delete", path, tree -> {
            Inode inode = tree.get(path);
            delete.run();
            tree.deleted(inode, path);
            return inode;
        });
    }

    @Override
    public void rename(Path source, Path target, Step rename) throws IOException {
        disk.change(this, "rename " + source.getFileName() + " to", target, tree -> {
            Inode inode = tree.get(source);
            tree.find(target); // The replaced file comes back if the rename is lost.
            rename.run();
            tree.moved(inode, source, target);
            return inode;
        });
    }

    /** Releases the files and locks of a process that has ended. */
    @Override
    public void close() throws IOException {
        for (FileChannel channel : channels) {
            channel.close();
        }
    }

    private final class OpenInode implements OpenFile {
        private final Path path;
        private final Inode inode;

        OpenInode(Path path, Inode inode) {
            this.path = path;
            this.inode = inode;
        }

        @Override
        public void beforeRead(long offset, long count) {
            // A read changes nothing that a power cut could lose.
        }

        @Override
        public long write(long offset, long count, Call<Long> write) throws IOException {
            FileInode file = (FileInode) inode;
            return disk.change(DiskProcess.this, "write", path, tree -> {
                file.beforeChange();
                long written = write.run();
                file.wrote(offset, written);
                return written;
            });
        }

        @Override
        public void truncate(long size, Step truncate) throws IOException {
            FileInode file = (FileInode) inode;
            disk.change(DiskProcess.this, "truncate", path, tree -> {
                file.beforeChange();
                truncate.run();
                file.resized();
                return file;
            });
        }

        @Override
        public void fsync(Step fsync) throws IOException {
            disk.fsync(DiskProcess.this, path, inode);
        }
    }
}
