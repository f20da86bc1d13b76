package io.triadmq.chaos.cluster.host;

import com.sun.security.auth.module.UnixSystem;
import io.triadmq.ops.cluster.ClusterException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Records the host resources of a chaos run, such as namespaces, mounts and processes, so that they can always be
 * cleaned up. Each resource is written to a file before it is created. {@link #close} removes the resources in reverse
 * order, and {@link #cleanAbandoned} does so after a crash. A live run locks its file, so that a cleanup skips it.
 *
 * <p>Thread-safe.
 *
 * <p>Only the same user can clean, because an inventory decides what is killed and unmounted with the cleaning user's
 * rights.
 */
public final class Inventory implements AutoCloseable {
    static final String SUFFIX = ".things";
    /** The name prefix of each user's {@link #home}. */
    static final String HOMES = "triadmq-chaos-";

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> WRITABLE_FOR_OTHERS =
            Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

    private final Path file;
    private final FileChannel channel;
    /** Guarded by this. */
    private final List<HostResource> resources = new ArrayList<>();

    private Inventory(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Where runs of this user leave their inventories. */
    public static Path home() {
        return Path.of(System.getProperty("java.io.tmpdir"), HOMES + System.getProperty("user.name"));
    }

    /**
     * Begins the inventory of a new run in {@code home}.
     *
     * @throws ClusterException if others could write there
     */
    public static Inventory open(Path home) throws IOException {
        if (!Files.exists(home, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectories(home, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        }
        requirePrivate(home);
        while (true) {
            Path file = home.resolve(UUID.randomUUID().toString().substring(0, 8) + SUFFIX);
            FileChannel channel = FileChannel.open(
                    file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            channel.lock();
            if (Files.exists(file)) {
                return new Inventory(file, channel);
            }
            // A concurrent cleanup deleted the file before it was locked.
            channel.close();
        }
    }

    /** The run's unique id, used in the names of its resources: 8 hexadecimal digits. */
    public String run() {
        String name = file.getFileName().toString();
        return name.substring(0, name.length() - SUFFIX.length());
    }

    /** Records a resource durably. Call this before creating the resource. */
    public synchronized void add(HostResource resource) throws IOException {
        ByteBuffer line = ByteBuffer.wrap((resource.toLine() + "\n").getBytes(StandardCharsets.UTF_8));
        while (line.hasRemaining()) {
            channel.write(line);
        }
        resources.add(resource);
    }

    /** Creates a resource. */
    interface Creation {
        void run() throws IOException, InterruptedException;
    }

    /**
     * Creates or recreates a recorded resource. {@link #close} blocks meanwhile.
     *
     * @throws IOException if the inventory is closed, because the resource would leak
     */
    synchronized void make(Creation creation) throws IOException, InterruptedException {
        if (!channel.isOpen()) {
            throw new IOException("the run is over, and its resources were removed");
        }
        creation.run();
    }

    /**
     * Removes all resources and deletes the inventory file.
     *
     * @throws IOException if a resource could not be removed; the others are removed, and the file stays for a retry
     */
    @Override
    public synchronized void close() throws IOException {
        if (!channel.isOpen()) {
            return;
        }
        Map<HostResource, String> failures = removeAll(resources);
        if (failures.isEmpty()) {
            Files.deleteIfExists(file);
        }
        channel.close();
        if (!failures.isEmpty()) {
            throw new IOException(
                    "left behind: " + String.join("; ", inWords(failures)) + "; try again with: triad chaos clean");
        }
    }

    /**
     * The result of a cleanup, with one line per resource.
     *
     * @param gone the removed resources
     * @param left the remaining resources, each with the reason; the next cleanup retries them
     */
    public record Cleaning(List<String> gone, List<String> left) {}

    /**
     * Removes the resources of dead runs, and skips live runs.
     *
     * @throws ClusterException if other users can write to {@code home}, because they could make this user remove
     *     anything
     */
    public static Cleaning cleanAbandoned(Path home) throws IOException {
        Cleaning done = new Cleaning(new ArrayList<>(), new ArrayList<>());
        if (!Files.exists(home, LinkOption.NOFOLLOW_LINKS)) {
            return done;
        }
        requirePrivate(home);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(home, "*" + SUFFIX)) {
            for (Path file : files) {
                clean(file, done);
            }
        }
        return done;
    }

    private static void requirePrivate(Path home) throws IOException {
        PosixFileAttributes found = Files.readAttributes(home, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        Object owner = Files.getAttribute(home, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        boolean ownedByUser = owner.equals((int) new UnixSystem().getUid());
        if (!found.isDirectory() || !ownedByUser || !Collections.disjoint(found.permissions(), WRITABLE_FOR_OTHERS)) {
            throw new ClusterException(home
                    + ": expected a directory to which only this user can write, because cleanup removes the"
                    + " resources listed there; found " + (found.isDirectory() ? "one" : "a link or file") + " of "
                    + found.owner().getName() + " with mode " + PosixFilePermissions.toString(found.permissions())
                    + "; inspect it, then delete it");
        }
    }

    private static void clean(Path file, Cleaning done) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (tryLock(channel).isEmpty()) {
                return;
            }
            List<HostResource> resources = new ArrayList<>();
            for (String line : Files.readAllLines(file)) {
                // A torn last line is skipped: its resource was never created.
                HostResource.parse(line).ifPresent(resources::add);
            }
            Map<HostResource, String> failures = removeAll(resources);
            resources.stream()
                    .filter(resource -> !failures.containsKey(resource))
                    .forEach(resource -> done.gone().add(resource.toString()));
            done.left().addAll(inWords(failures));
            if (failures.isEmpty()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static Optional<FileLock> tryLock(FileChannel channel) throws IOException {
        try {
            return Optional.ofNullable(channel.tryLock());
        } catch (OverlappingFileLockException e) {
            // A run in this JVM holds the lock.
            return Optional.empty();
        }
    }

    /** Returns the resources that could not be removed, with the reasons. */
    private static Map<HostResource, String> removeAll(List<HostResource> resources) {
        List<HostResource> backwards = new ArrayList<>(resources);
        Collections.reverse(backwards);
        Map<HostResource, String> failures = new LinkedHashMap<>();
        backwards.forEach(HostResource::wake);
        for (HostResource resource : backwards) {
            try {
                resource.remove();
            } catch (IOException e) {
                failures.put(resource, String.valueOf(e.getMessage()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failures.put(resource, "interrupted");
            }
        }
        return failures;
    }

    private static List<String> inWords(Map<HostResource, String> failures) {
        return failures.entrySet().stream()
                .map(failure -> failure.getKey() + ": " + failure.getValue())
                .toList();
    }
}
