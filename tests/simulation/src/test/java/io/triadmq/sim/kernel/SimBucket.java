package io.triadmq.sim.kernel;

import io.triadmq.broker.archive.objects.ColdObjectException;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.protocol.cluster.DrainStatus.Item;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The one bucket behind every {@code s3://} URL of a simulation. A crashed process finishes no request. */
public final class SimBucket {
    /** About as long as the SDK tries. */
    private static final int TIMEOUT_SECONDS = 120;

    public enum Fault {
        NONE,
        /** Every request fails. An upload may have been stored all the same. */
        ERRORS,
        HANG,
        /** Every download of a log file has a wrong byte. */
        CORRUPTION
    }

    /** What can happen to a stored object. */
    public enum Damage {
        VANISH,
        /** GET cannot read it, and listings show the class GLACIER. */
        FREEZE,
        /** A shorter object replaces it. */
        TRUNCATE,
        /** One byte changes, which no listing shows. */
        ROT
    }

    public enum Request {
        LIST,
        GET,
        PUT,
        DELETE
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Stored(byte[] bytes, long millis, String storageClass) {}

    private static final String GLACIER = "GLACIER";

    /** The storage class of new objects. */
    public String defaultClass = "STANDARD";

    /** Whether listings name each object's class. */
    public boolean listsClasses = true;

    /** Whether uploads and deletions fail, while reads work. */
    public boolean deniesWrites;

    public final Map<Request, Integer> requests = new EnumMap<>(Request.class);

    /** The names of the objects that were downloaded whole. */
    public final List<String> wholeReads = new ArrayList<>();

    public Fault fault = Fault.NONE;

    /** The ranges that readers of archived segments have fetched. */
    public int rangeReads;

    private final Simulation sim;
    private final Random random;
    private final NavigableMap<String, Stored> objects = new TreeMap<>();
    private final Map<String, Stored> originals = new TreeMap<>();

    SimBucket(Simulation sim) {
        this.sim = sim;
        this.random = sim.random("bucket");
    }

    ObjectStore open(StoreUrl url) {
        return new View(url + "/");
    }

    public void deleteAll(String url) {
        objects.keySet().removeIf(key -> key.startsWith(url + "/"));
    }

    /** The keys that start with a URL and have this part, oldest first. */
    public List<String> keys(String url, String part) {
        return objects.entrySet().stream()
                .filter(it -> it.getKey().startsWith(url + "/") && it.getKey().contains(part))
                .sorted(Comparator.comparingLong(it -> it.getValue().millis()))
                .map(Map.Entry::getKey)
                .toList();
    }

    public int size(String key) {
        return Objects.requireNonNull(objects.get(key)).bytes().length;
    }

    /** The time that a listing shows. */
    public long modifiedMillis(String key) {
        return Objects.requireNonNull(objects.get(key)).millis();
    }

    /** Uploads the originals of the damaged objects again, unless a process has replaced or deleted them. */
    public void undoDamage() {
        originals.forEach(
                (key, stored) -> objects.put(key, new Stored(stored.bytes(), sim.millis(), stored.storageClass())));
        originals.clear();
    }

    public void damage(String key, Damage damage) {
        objects.computeIfPresent(key, (same, stored) -> {
            originals.putIfAbsent(key, stored);
            byte[] bytes = stored.bytes().clone();
            return switch (damage) {
                case VANISH -> null;
                case FREEZE -> new Stored(bytes, stored.millis(), GLACIER);
                case TRUNCATE ->
                    new Stored(Arrays.copyOf(bytes, bytes.length / 2), sim.millis(), stored.storageClass());
                case ROT -> {
                    if (bytes.length > 0) {
                        bytes[bytes.length / 2]++;
                    }
                    yield new Stored(bytes, stored.millis(), stored.storageClass());
                }
            };
        });
    }

    public void setClass(String key, String storageClass) {
        objects.computeIfPresent(key, (same, stored) -> new Stored(stored.bytes(), stored.millis(), storageClass));
    }

    /** Copies the objects below a URL at one instant, with their classes. */
    public void copyAll(String url, String target) {
        keys(url, "").forEach(key -> objects.put(target + key.substring(url.length()), objects.get(key)));
    }

    /** State files take no time, because their number depends on RocksDB. */
    private void request(Request kind, String name) throws IOException {
        requests.merge(kind, 1, Integer::sum);
        try {
            if (!name.startsWith("state/")) {
                SimProcess.current().sleep(1 + random.nextInt(random.nextInt(20) == 0 ? 400 : 20));
            }
            for (int waited = 0; fault == Fault.HANG; waited++) {
                if (waited == TIMEOUT_SECONDS) {
                    throw new IOException("Read timed out");
                }
                SimProcess.current().sleep(1_000);
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        if (fault == Fault.ERRORS) {
            throw new IOException("the bucket answers with status 503");
        }
        if (deniesWrites && (kind == Request.PUT || kind == Request.DELETE)) {
            throw new IOException("the bucket answers with status 403");
        }
    }

    private final class View implements ObjectStore {
        private final String prefix;

        View(String prefix) {
            this.prefix = prefix;
        }

        @Override
        public List<Item> list(String directory, String after) throws IOException {
            request(Request.LIST, directory);
            String start = prefix + (directory.isEmpty() ? "" : directory + "/");
            Map<String, Item> items = new TreeMap<>();
            objects.subMap(start, start + Character.MAX_VALUE).forEach((key, stored) -> {
                int slash = key.indexOf('/', start.length());
                String name = key.substring(start.length(), slash < 0 ? key.length() : slash);
                if (name.compareTo(after) > 0) {
                    items.put(
                            name,
                            new Item(
                                    name,
                                    slash >= 0,
                                    stored.millis(),
                                    slash >= 0 ? 0 : stored.bytes().length,
                                    listsClasses ? stored.storageClass() : ""));
                }
            });
            return List.copyOf(items.values());
        }

        @Override
        public InputStream get(String name) throws IOException {
            wholeReads.add(name);
            return new ByteArrayInputStream(range(name, 0, Integer.MAX_VALUE));
        }

        @Override
        public byte[] get(String name, long offset, int length) throws IOException {
            rangeReads += offset >= 0 && length > 1 ? 1 : 0;
            return range(name, (int) offset, length);
        }

        private byte[] range(String name, int offset, int length) throws IOException {
            request(Request.GET, name);
            Stored stored = objects.get(prefix + name);
            if (stored == null) {
                throw new NoSuchFileException(name);
            }
            if (stored.storageClass().equals(GLACIER)) {
                throw new ColdObjectException(name, "403 InvalidObjectState");
            }
            int size = stored.bytes().length;
            int from = offset < 0 ? Math.max(0, size + offset) : Math.min(size, offset);
            byte[] bytes =
                    Arrays.copyOfRange(stored.bytes(), from, from + Math.min(length, stored.bytes().length - from));
            if (fault == Fault.CORRUPTION && name.startsWith("log/") && bytes.length > 0) {
                bytes[bytes.length / 2] ^= 0x10; // a frame's header has bits that nothing reads
            }
            return bytes;
        }

        @Override
        public void put(String name, Path file) throws IOException {
            Stored stored = new Stored(Files.readAllBytes(file), sim.millis(), defaultClass);
            if (fault == Fault.ERRORS && random.nextBoolean()) {
                objects.put(prefix + name, stored);
            }
            request(Request.PUT, name);
            originals.remove(prefix + name);
            objects.put(prefix + name, stored);
        }

        @Override
        public void delete(String name) throws IOException {
            request(Request.DELETE, name);
            originals.remove(prefix + name);
            objects.remove(prefix + name);
        }

        @Override
        public ObjectStore child(String name) {
            return new View(prefix + name + "/");
        }

        @Override
        public @Nullable Path localDirectory() {
            return null;
        }

        @Override
        public String toString() {
            return prefix.substring(0, prefix.length() - 1);
        }
    }
}
