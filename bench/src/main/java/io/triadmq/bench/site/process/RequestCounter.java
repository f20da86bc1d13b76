package io.triadmq.bench.site.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts by request code in a mapped file, which several processes share. Reading the counts costs those processes nothing, and the
 * counts survive a kill. Thread-safe.
 */
public final class RequestCounter {
    /** The system property that tells a process the directory of the files. */
    public static final String DIRECTORY = "triad.bench.counters";

    private static final int CODES = 1 << 18;
    private static final VarHandle COUNTS = MethodHandles.byteBufferViewVarHandle(int[].class, ByteOrder.nativeOrder());

    public enum Subject {
        RECEIVED_BY_BROKERS,
        RECEIVED_BY_NAME_SERVERS,
        /** Requests of the site's clients, also those that found no connection. */
        ATTEMPTED,
        /** The part of the attempts that went to a NameServer. */
        ATTEMPTED_AT_NAME_SERVERS,
        /** The part of the attempts that a server refused. */
        REFUSED
    }

    private final ByteBuffer counts;

    public RequestCounter(Path directory, Subject subject) {
        try (FileChannel file = FileChannel.open(
                directory.resolve(subject + ".counts"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            counts = file.map(FileChannel.MapMode.READ_WRITE, 0, (long) CODES * Integer.BYTES)
                    .order(ByteOrder.nativeOrder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RequestCounter of(Subject subject) {
        return new RequestCounter(Path.of(System.getProperty(DIRECTORY)), subject);
    }

    void add(int code) {
        int unused = (int) COUNTS.getAndAdd(counts, Math.floorMod(code, CODES) * Integer.BYTES, 1);
    }

    /** The counts above 0, by request code. */
    public Map<Integer, Long> read() {
        Map<Integer, Long> byCode = new TreeMap<>();
        for (int code = 0; code < CODES; code++) {
            long count = counts.getInt(code * Integer.BYTES);
            if (count > 0) {
                byCode.put(code, count);
            }
        }
        return byCode;
    }
}
