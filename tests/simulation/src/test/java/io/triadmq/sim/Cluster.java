package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.client.Credentials;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.Triad;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.kernel.SimBucket;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import io.triadmq.sim.log.SimLogs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.io.output.TeeWriter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import picocli.CommandLine;

/** Starts and stops the real servers of one run, and runs the real {@code triad} command against them. */
public final class Cluster {
    static final Credentials ROOT = new Credentials("root", "simulated-root");
    public static final String OPERATOR_HOST = "127.1.6.1";
    static final String PRODUCER_HOST = "127.1.7.1";
    static final String CONSUMER_HOST = "127.1.7.2";

    static final int SEGMENT_BYTES = 65_536;

    /** The errors by which a command says that it has certainly changed nothing. */
    private static final Pattern REFUSAL = Pattern.compile(String.join(
            "|",
            "[Nn]othing (was|is) (changed|deleted)",
            "so no topic, user or consumer group can be changed",
            "this change needs broker group \\S+ which owns the catalog",
            "triad: there is no (topic|consumer group) ",
            "triad: cannot look up topic ",
            "triad: no broker group \\S+ is reported as gone",
            "triad: the list of broker groups: this NameServer has just started",
            "triad: the NameServers know no broker group"));

    /** By first word. Building a parser takes longer than most commands, and one command runs at a time. */
    private static final Map<String, CommandLine> PARSERS = new HashMap<>();

    /**
     * What a command returned and printed.
     *
     * @param output both streams, with paths relative to the simulation's directory
     */
    public record Result(int exitCode, String output, String standardOutput) {
        public boolean ok() {
            return exitCode == 0;
        }

        boolean wasRefused() {
            return !ok() && REFUSAL.matcher(output).find();
        }

        boolean isInForceAt(Group group) {
            return ok() && !output.contains(group + " has yet to get");
        }
    }

    public final Simulation sim;
    public final SimLogs logs;
    final History.Setup setup;
    final List<Group> groups = new ArrayList<>();
    final List<Machine> nameServers = new ArrayList<>();

    /** Settings that a test adds to every broker's. */
    final Map<String, String> moreSettings = new TreeMap<>();

    /** What the commands of the current step have printed. */
    final StringBuilder output = new StringBuilder();

    int failedCommands;

    boolean hadWrongClocks;

    /** Until when the network was not whole; {@link Long#MAX_VALUE} while it is not. */
    long networkFaultUntil = -1;

    /** The end of the last step that let requests fail for some seconds. */
    long requestFaultUntil = Long.MIN_VALUE;

    Cluster(Simulation sim, History.Setup setup) {
        this.sim = sim;
        this.setup = setup;
        this.logs = new SimLogs(sim);
        for (int i = 1; i <= setup.nameServers(); i++) {
            nameServers.add(new Machine("NameServer " + i, "127.1.0." + i));
        }
        for (int size : setup.sizes()) {
            addGroup("broker-" + (char) ('a' + groups.size()), size);
        }
    }

    /** The zone of each broker group's node with this number. */
    static String zone(int node) {
        return "z" + node;
    }

    /** Does not start the broker group. */
    public Group addGroup(String name, int size) {
        Group group = new Group(name, groups.size() + 1, size, addresses());
        groups.add(group);
        return group;
    }

    /** Starts the NameServers and then the nodes, unless they run. Does not wait for them. */
    public void start() {
        nameServers.forEach(Machine::start);
        groups.forEach(Group::start);
    }

    /** Crashes all NameServers before it starts one. */
    public void restartNameServers() {
        nameServers.forEach(Machine::crash);
        nameServers.forEach(Machine::start);
    }

    /** Production's NameServers. */
    public String addresses() {
        return String.join(";", nameServerAddresses());
    }

    public List<String> nameServerAddresses() {
        return nameServers.stream().map(it -> it.host + ":9876").toList();
    }

    public List<Node> nodes() {
        return groups.stream().flatMap(group -> group.nodes.stream()).toList();
    }

    public Optional<Group> group(String name) {
        return groups.stream().filter(group -> group.name.equals(name)).findFirst();
    }

    /** Ends a node's isolation and starts all nodes. Returns whether they soon vote, and each broker group has a leader. */
    boolean heal() {
        sim.network().healAll();
        networkFaultUntil = Math.min(networkFaultUntil, sim.nanos());
        groups.forEach(Group::start);
        return sim.await(
                Duration.ofSeconds(30),
                () -> reachable().size() == groups.size()
                        && nodes().stream()
                                .allMatch(node ->
                                        node.since <= sim.nanos() && node.broker.isDone() && logs.votes(node.host)));
    }

    boolean isNetworkWhole() {
        return networkFaultUntil != Long.MAX_VALUE;
    }

    /** Whether a consumer that is behind has to wait for the bucket. */
    boolean lacksOlderMessages() {
        return setup.archive() == History.Archive.SMALL_DISKS && sim.bucket().fault != SimBucket.Fault.NONE;
    }

    /** The broker groups that a command can reach now. */
    List<Group> reachable() {
        return groups.stream()
                .filter(group -> isNetworkWhole() && !group.removed)
                .filter(group -> group.servingLeader().isPresent())
                .toList();
    }

    boolean isWhole() {
        return nameServers.stream().allMatch(Machine::runs)
                && reachable().size()
                        == groups.stream().filter(group -> !group.removed).count();
    }

    /** Asks production through an {@link Admin} on the operator's host. */
    <T> T ask(Function<Admin, T> question) {
        SimProcess process = sim.newProcess("admin", OPERATOR_HOST);
        T answer = process.call(() -> {
            try (Admin admin = new Admin(addresses(), Duration.ofSeconds(10))) {
                return question.apply(admin);
            }
        });
        process.crash();
        return answer;
    }

    /** Runs a command line such as {@code triad topic delete Orders} against production. */
    Result triad(String line) {
        return triad(OPERATOR_HOST, line + " -n " + addresses());
    }

    Result triad(String host, String line) {
        String[] arguments = line.substring("triad ".length()).split(" ");
        StringWriter printed = new StringWriter();
        StringWriter standardOutput = new StringWriter();
        PrintWriter out = new PrintWriter(new TeeWriter(printed, standardOutput));
        PrintWriter err = new PrintWriter(printed);
        SimProcess process = sim.newProcess("triad", host);
        CommandLine parser = PARSERS.computeIfAbsent(arguments[0], Triad::commandLineFor);
        int exitCode = process.call(() -> Triad.run(parser.setOut(out).setErr(err), arguments));
        process.crash();
        failedCommands += exitCode == 0 ? 0 : 1;
        String text = printed.toString().replace(sim.directory().toString(), "").strip();
        if (text.contains("\tat ")) {
            throw new AssertionError(line + " crashed: " + text);
        }
        output.append(exitCode == 0 ? "" : "exit code " + exitCode + ": ")
                .append(text)
                .append('\n');
        return new Result(exitCode, text, standardOutput.toString());
    }

    /** A host that runs one server at a time; a NameServer unless it is a {@link Node}. */
    public class Machine {
        final String name;
        public final String host;

        @Nullable
        SimProcess process;

        /** When the process was started, or last frozen. */
        long since;

        public Machine(String name, String host) {
            this.name = name;
            this.host = host;
        }

        public boolean runs() {
            return process != null && process.isAlive();
        }

        public void start() {
            if (!runs()) {
                SimProcess started = sim.newProcess(name, host);
                process = started;
                since = sim.nanos();
                var unused = boot(started).whenComplete((server, failure) -> {
                    if (failure != null && started.isAlive()) {
                        sim.fail(failure);
                    }
                });
            }
        }

        CompletableFuture<?> boot(SimProcess started) {
            return Servers.startNameServer(started);
        }

        public void crash() {
            if (runs()) {
                process.crash();
            }
        }

        public void pause(Duration time) {
            process.pause(time);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** A broker node. Its store outlives its process. */
    public final class Node extends Machine {
        final Group group;
        final String id;
        public final Path store;
        private final Map<String, String> edits = new TreeMap<>();
        private CompletableFuture<Broker> broker = new CompletableFuture<>();
        private boolean stopping;

        Node(Group group, String id, String host) {
            super(group.name + "/" + id, host);
            this.group = group;
            this.id = id;
            this.store = sim.directory().resolve(host);
        }

        public String address() {
            return host + ":10911";
        }

        @Override
        CompletableFuture<?> boot(SimProcess started) {
            broker = Servers.startBroker(started, config(), logs::open, sim::fail);
            return broker;
        }

        /** Sets lines such as {@code fileReservedTime=7} for this node's next starts. They override all other settings. */
        public void edit(String... lines) {
            for (String line : lines) {
                String[] pair = line.split("=", 2);
                edits.put(pair[0], pair[1]);
            }
        }

        public BrokerConfig config() {
            return Servers.brokerConfig(host, store, settings());
        }

        /** Writes the node's settings, for the commands that read its file. */
        public Path file() throws IOException {
            return Files.write(
                    sim.directory().resolve("broker.conf"),
                    settings().entrySet().stream().map(Object::toString).toList());
        }

        /** Waits for the node's start, and runs the function in the node's process. */
        public <T> T call(Function<Broker, T> function) {
            Broker started = sim.join(broker);
            return process.call(() -> function.apply(started));
        }

        /** As {@link #call}, without a result. */
        public void run(ThrowingConsumer<Broker> action) {
            var unused = call(started -> {
                assertDoesNotThrow(() -> action.accept(started));
                return true;
            });
        }

        /** Hands leadership over and tells the NameServers, as on SIGTERM. */
        public void stop() {
            if (runs() && broker.isDone()) {
                stopping = true;
                process.run(broker.join()::close);
                stopping = false;
            }
            crash();
        }

        void freeze(Duration pause) {
            since = sim.nanos() + pause.toNanos();
            process.pause(pause);
        }

        void reloadNameServers() {
            var unused =
                    broker.thenAcceptAsync(it -> it.setNameServers(List.of(group.nameServers.split(";"))), process);
        }

        /** Null unless it has started. */
        @Nullable
        public NodeStatus status() {
            return runs() && broker.isDone() ? process.call(broker.join()::status) : null;
        }

        boolean isStopping() {
            return stopping;
        }

        void wipe() throws IOException {
            DirectoryTrees.delete(store);
        }

        /** Moves the store away and runs {@code triad backup restore}. Puts the store back if that is refused. */
        boolean restore(Object backup, String options) throws IOException {
            Path aside =
                    Files.move(Files.createDirectories(store), sim.directory().resolve("aside"));
            boolean restored = triad(host, "triad backup restore " + backup + " -c " + file() + options)
                    .ok();
            group.restored |= restored;

            DirectoryTrees.delete(restored ? aside : store);
            if (!restored) {
                Files.move(aside, store);
            }
            return restored;
        }

        private Map<String, String> settings() {
            Map<String, String> settings = new TreeMap<>(moreSettings);
            settings.put("brokerName", group.name);
            settings.put("brokerIP1", host);
            if (setup.hasZones()) {
                settings.put("zone", zone(group.nodes.indexOf(this)));
            }
            settings.put("namesrvAddr", group.nameServers);
            settings.put("storePathRootDir", store.toString());
            settings.put("mappedFileSizeCommitLog", Integer.toString(SEGMENT_BYTES));
            settings.put("autoCreateTopicEnable", "false");

            settings.put("transactionCheckInterval", setup.isEveryday() ? "2000" : "10000");
            if (setup.limits().checks() != Limits.NO_CHECK_LIMIT) {
                settings.put(
                        "transactionCheckMax", Integer.toString(setup.limits().checks()));
            }
            if (setup.limits().hours() > 0) {
                settings.put("fileReservedTime", Integer.toString(setup.limits().hours()));
                // At any hour, because the broker takes the time zone from the JVM.
                settings.put(
                        "deleteWhen",
                        IntStream.range(0, 24).mapToObj(Integer::toString).collect(Collectors.joining(";")));
            }
            if (group.nodes.size() > 1) {
                settings.put("enableDLegerCommitLog", "true");
                settings.put("dLegerSelfId", id);
                settings.put(
                        "dLegerPeers",
                        group.nodes.stream()
                                .map(node -> node.id + "-" + node.host + ":40911")
                                .collect(Collectors.joining(";")));
            }
            if (setup.archive() != History.Archive.NONE && groups.contains(group)) {
                settings.put("archiveUrl", group.archiveUrl());
                settings.putIfAbsent(
                        "archiveCheckpointInterval", Long.toString(Archives.CHECKPOINT_INTERVAL.toMillis()));
                settings.putIfAbsent("archiveScrubBytesPerDay", "1000000000000"); // every file in each round
                settings.putIfAbsent(
                        "archiveLocalBytes", setup.archive() == History.Archive.SMALL_DISKS ? "65536" : "0");
            }
            if (setup.authentication()) {
                settings.put(setup.isEveryday() ? "authorizationEnabled" : "authenticationEnabled", "true");
                settings.putIfAbsent("authorizationEnabled", "false");
                settings.put(
                        "initAuthenticationUser",
                        "{\"username\":\"%s\",\"password\":\"%s\"}".formatted(ROOT.accessKey(), ROOT.secretKey()));
                settings.put(
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"node\",\"secretKey\":\"simulated-node\"}");
            }
            settings.putAll(edits);
            return settings;
        }
    }

    /** A broker group, whose nodes have the hosts 127.1.SUBNET.1 and so on. */
    public final class Group {
        final String name;
        public final List<Node> nodes;
        String nameServers;

        /** Whether the operator has drained or forgotten it, so that it stays off when the faults end. */
        boolean removed;

        boolean restored;
        boolean wiped;

        /** A wiped or restored broker group needs a new archive. */
        int archives;

        public Group(String name, int subnet, int size, String nameServers) {
            this.name = name;
            this.nameServers = nameServers;
            this.nodes = IntStream.range(0, size)
                    .mapToObj(n -> new Node(this, "n" + n, "127.1." + subnet + "." + (n + 1)))
                    .toList();
        }

        String archiveUrl() {
            return "s3://bucket/" + name + "-" + archives;
        }

        /** Gives the running nodes other NameServers. */
        public void useNameServers(String addresses) {
            nameServers = addresses;
            nodes.forEach(Node::reloadNameServers);
        }

        boolean isDown() {
            return nodes.stream().noneMatch(Node::runs);
        }

        public Optional<Node> leader() {
            return nodes.stream().filter(node -> logs.leads(node.host)).findFirst();
        }

        /** A leader that is not frozen, and that a majority would confirm. */
        Optional<Node> servingLeader() {
            return nodes.stream()
                    .filter(node -> node.since <= sim.nanos() && logs.leadsMajority(node.host))
                    .findFirst();
        }

        public void start() {
            removed = false;
            nodes.forEach(Node::start);
        }

        public void stop() {
            nodes.forEach(Node::stop);
        }

        public void crash() {
            nodes.forEach(Node::crash);
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
