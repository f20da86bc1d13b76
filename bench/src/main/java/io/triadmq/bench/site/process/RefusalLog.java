package io.triadmq.bench.site.process;

import io.triadmq.protocol.command.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Collects the remarks of refused requests in a file, which several processes share. Thread-safe. */
public final class RefusalLog {

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final Path file;
    private final Map<String, Long> lastWrittenSecond = new ConcurrentHashMap<>();
    private int linesRead;

    public RefusalLog(Path directory) {
        this.file = directory.resolve("refusals.log");
    }

    /** Writes each remark at most once per second. Remarks that differ only in numbers count as one. */
    void add(int requestCode, Command response) {
        String line = "request " + requestCode + ", response " + response.code() + ": "
                + NUMBER.matcher(String.valueOf(response.remark())).replaceAll("N");
        Long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (!second.equals(lastWrittenSecond.put(line, second))) {
            try {
                Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                System.err.println("cannot record the refusal of " + line + ": " + e);
            }
        }
    }

    /** The distinct refusals since the previous call. */
    public synchronized List<String> readNew() throws IOException {
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        List<String> added = lines.stream().skip(linesRead).distinct().sorted().toList();
        linesRead = lines.size();
        return added;
    }
}
