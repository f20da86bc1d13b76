package io.triadmq.chaos.upgrade;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Runs an {@link ApplicationProcess} with the client of one version, and records what it has sent and consumed. Thread-safe. */
final class Application implements AutoCloseable {
    private final String name;
    private final LineProcess process;
    private final List<String> acknowledged = new ArrayList<>();

    /** The bodies by consumer, such as {@code released orderly}. */
    private final Map<String, Set<String>> consumed = new TreeMap<>();

    /** Each has a consumer's kind, a queue, an offset and a body. */
    private final Set<String> deliveries = new HashSet<>();

    private final List<String> redeliveries = new ArrayList<>();
    private boolean stopped;

    static Application current(String nameServers, String topic, Path directory) throws Exception {
        return new Application(null, nameServers, topic, directory);
    }

    /** @param release whose client the application uses; null for this build's */
    Application(Release release, String nameServers, String topic, Path directory) throws Exception {
        name = release == null ? "current" : "released";
        Stream.of(ApplicationProcess.CONCURRENT, ApplicationProcess.ORDERLY, ApplicationProcess.BROADCASTING)
                .forEach(kind -> consumed.put(name + " " + kind, new HashSet<>()));
        String offsetFile = directory.resolve(name + ".offsets").toString();
        List<String> java = OwnProgram.command(ApplicationProcess.class, name, nameServers, topic, offsetFile);
        if (release != null) {
            Path tests = Path.of(Application.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            java.set(java.indexOf("-cp") + 1, release.classPath() + File.pathSeparator + tests);
        }
        process = LineProcess.start(java, directory.resolve(name + ".log"), this::record);
    }

    private synchronized void record(String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case ApplicationProcess.GOT -> {
                consumed.computeIfAbsent(name + " " + words[1], unused -> new HashSet<>())
                        .add(words[3]);
                if (!deliveries.add(line)) {
                    redeliveries.add(name + " " + line);
                }
            }
            case ApplicationProcess.ACKNOWLEDGED -> acknowledged.add(words[1]);
            case ApplicationProcess.STOPPED -> stopped = true;
            default -> {
                if (!line.equals(LineProcess.ENDED)) {
                    System.out.println(name + ": " + line);
                }
            }
        }
    }

    long pid() {
        return process.pid();
    }

    /** Starts sending about 10 messages a second. */
    void startSending() {
        process.say(ApplicationProcess.SEND);
    }

    void stopSending() {
        process.say(ApplicationProcess.STOP);
    }

    /** Whether the producer has stopped, and all of its sends were acknowledged. */
    synchronized boolean hasStoppedSending() {
        return stopped;
    }

    synchronized List<String> acknowledged() {
        return List.copyOf(acknowledged);
    }

    /** Returns how many of the bodies each consumer has got. */
    synchronized Map<String, Long> countConsumed(Collection<String> bodies) {
        Map<String, Long> counts = new TreeMap<>();
        consumed.forEach((consumer, got) ->
                counts.put(consumer, bodies.stream().filter(got::contains).count()));
        return counts;
    }

    boolean hasConsumed(Collection<String> bodies) {
        return countConsumed(bodies).values().stream().allMatch(count -> count == bodies.size());
    }

    /** Describes each delivery of a stored message that its consumer had got before. */
    synchronized List<String> redeliveries() {
        return List.copyOf(redeliveries);
    }

    @Override
    public void close() {
        process.close();
    }
}
