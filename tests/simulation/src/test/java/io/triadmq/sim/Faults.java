package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.BAD_LINKS;
import static io.triadmq.sim.StepMenu.Family.CLOCKS;
import static io.triadmq.sim.StepMenu.Family.GROUP_FAULTS;
import static io.triadmq.sim.StepMenu.Family.NAME_SERVER_FAULTS;
import static io.triadmq.sim.StepMenu.Family.NODE_FAULTS;
import static io.triadmq.sim.StepMenu.Family.PARTITIONS;
import static io.triadmq.sim.StepMenu.Family.WAITS;

import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Machine;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.Network;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntPredicate;

/** Offers the faults of servers, the network and clocks. */
final class Faults implements StepMenu.Source {
    private static final Duration WITNESS_ERROR = Duration.ofMillis(2_500);

    private final Cluster cluster;
    private final Simulation sim;
    private final Network network;
    private final Random random;

    /** The sets of hosts that a partition can separate, by name. */
    private final Map<String, List<String>> sites = new LinkedHashMap<>();

    /** By how many minutes each clock is off. */
    private final Map<Node, Integer> clocks = new HashMap<>();

    /** The broker groups in which a majority of the clocks has been wrong. */
    private final Set<Group> misled = new LinkedHashSet<>();

    /** The broker groups that have had a majority of clocks ahead while another broker group had a clock ahead too. */
    private final Set<Group> withFalseWitness = new HashSet<>();

    /** The broker groups that have had a majority of clocks behind. */
    private final Set<Group> withLateClocks = new HashSet<>();

    private final Set<Group> rebooted = new HashSet<>();

    Faults(Cluster cluster) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.network = sim.network();
        this.random = sim.random("faults");
        cluster.groups.forEach(group ->
                sites.put(group.name, group.nodes.stream().map(it -> it.host).toList()));
        cluster.nameServers.forEach(server -> sites.put(server.name, List.of(server.host)));
        sites.put("the producers", List.of(Cluster.PRODUCER_HOST));
        sites.put("the consumers", List.of(Cluster.CONSUMER_HOST));
    }

    @Override
    public void offer(StepMenu menu) {
        for (int seconds : List.of(2, 4, 8, 20)) {
            menu.offer(WAITS, text -> sim.sleep(Duration.ofSeconds(seconds)), "wait %s s", seconds);
        }
        menu.offer(WAITS, text -> failRequestsFor(Duration.ofSeconds(6)), "let requests fail for 6 s");
        cluster.groups.forEach(group -> offer(menu, group));
        for (Group group : misled) {
            menu.offer(CLOCKS, cluster::triad, "triad node confirm-clock %s", group);
        }
        cluster.nodes().forEach(node -> offer(menu, node));
        for (Machine server : cluster.nameServers) {
            if (server.runs()) {
                if (!cluster.setup.isEveryday() || cluster.nameServers.stream().allMatch(Machine::runs)) {
                    menu.offer(NAME_SERVER_FAULTS, text -> server.crash(), "crash the process of %s", server);
                }
            } else {
                menu.offer(NAME_SERVER_FAULTS, text -> server.start(), "start the process of %s", server);
            }
        }
        menu.offer(BAD_LINKS, disturb(() -> network.setLoss(0.02)), "lose 2 %% of the frames");
        menu.offer(
                BAD_LINKS, disturb(() -> network.setDelay(0.05, Duration.ofSeconds(4))), "delay frames by up to 4 s");
        menu.offer(BAD_LINKS, disturb(this::failRequests), "let requests fail");
        if (!cluster.isNetworkWhole()) {
            menu.offer(PARTITIONS, text -> heal(), "heal the network");
            menu.offer(BAD_LINKS, text -> heal(), "heal the network");
        }
    }

    private void offer(StepMenu menu, Group group) {
        if (group.isDown()) {
            menu.offer(GROUP_FAULTS, text -> group.start(), "start %s", group);
            for (Group other : cluster.groups) {
                if (!other.isDown()) { // The two never meet, so each may lack what the other knows.
                    StepMenu.Action swap = text -> {
                        other.stop();
                        group.start();
                        sim.sleep(Duration.ofSeconds(3));
                    };
                    menu.offer(GROUP_FAULTS, swap, "stop %s, and start %s", other, group);
                }
            }
        } else {
            StepMenu.Action crash = text -> group.nodes.forEach(Node::crash);
            menu.offer(GROUP_FAULTS, text -> group.stop(), "%s %s", "stop", group);
            menu.offer(GROUP_FAULTS, crash, "%s %s", "crash", group);
            for (int minutes : List.of(-5, 0, 480)) {
                StepMenu.Action reboot = text -> {
                    for (Node node : group.nodes) {
                        node.crash();
                        sim.reboot(node.host);
                        setClock(node, minutes);
                    }
                    rebooted.add(group);
                    sim.sleep(Duration.ofSeconds(6));
                    group.start();
                };
                menu.offer(CLOCKS, reboot, "reboot the machines of %s with clocks at %+d minutes", group, minutes);
            }
        }
        sites.forEach((name, hosts) -> {
            if (!name.equals(group.name)) {
                Runnable cut = () -> group.nodes.forEach(node -> hosts.forEach(host -> network.cut(node.host, host)));
                menu.offer(PARTITIONS, disturb(cut), "cut %s off from %s", group, name);
            }
        });
        group.leader().ifPresent(leader -> {
            menu.offer(
                    NODE_FAULTS, text -> restartLater(leader), "restart the leader of %s during the next step", group);
            menu.offer(PARTITIONS, disturb(() -> network.isolate(leader.host)), "isolate the leader of %s", group);
            for (int seconds : List.of(2, 12)) {
                Duration pause = Duration.ofSeconds(seconds);
                menu.offer(
                        NODE_FAULTS, text -> leader.freeze(pause), "freeze the leader of %s for %s s", group, seconds);
            }
            if (group.nodes.size() > 1) {
                menu.offer(NODE_FAULTS, cluster::triad, "triad broker lead %s", group);
            }
        });
    }

    private void offer(StepMenu menu, Node node) {
        if (node.runs()) {
            menu.offer(NODE_FAULTS, text -> node.crash(), "%s node %s", "crash", node);
            menu.offer(NODE_FAULTS, text -> node.stop(), "%s node %s", "stop", node);
        } else if (!node.group.removed) {
            menu.offer(NODE_FAULTS, text -> node.start(), "start node %s", node);
        }
        if (node.group.nodes.size() > 1) {
            Runnable lag = () -> cluster.logs.setLag(node.host, Duration.ofMillis(600));
            menu.offer(BAD_LINKS, disturb(lag), "let %s lag behind its leader", node);
            if (node.group.nodes.stream().allMatch(other -> other == node || cluster.logs.votes(other.host))) {
                StepMenu.Action replace = text -> {
                    node.crash();
                    node.wipe();
                    node.start();
                };
                menu.offer(NODE_FAULTS, replace, "replace the disk of %s", node);
            }
        }
        for (int minutes : List.of(-480, -5, 0, 5, 480, 525_600)) {
            StepMenu.Action set = text -> setClock(node, minutes);
            menu.offer(CLOCKS, set, "set the clock of %s to %+d minutes", node, minutes);
        }
    }

    private void failRequests() {
        network.failures().start(host -> !host.equals(Probe.HOST));
    }

    private void failRequestsFor(Duration time) {
        cluster.requestFaultUntil = sim.nanos() + time.toNanos();
        cluster.networkFaultUntil = Math.max(cluster.networkFaultUntil, cluster.requestFaultUntil);
        failRequests();
        sim.sleep(time);
        network.failures().stop();
    }

    private void setClock(Node node, int minutes) {
        sim.setClockOffset(node.host, Duration.ofMinutes(minutes));
        clocks.put(node, minutes);
        cluster.hadWrongClocks |= minutes != 0;
        for (Group group : cluster.groups) {
            if (isMajority(group, off -> off != 0)) {
                misled.add(group);
            }
            if (isMajority(group, off -> off < 0)) {
                withLateClocks.add(group);
            }
            if (isMajority(group, off -> off > 0)
                    && clocks.entrySet().stream().anyMatch(it -> it.getKey().group != group && it.getValue() > 0)) {
                withFalseWitness.add(group);
            }
        }
    }

    private boolean isMajority(Group group, IntPredicate minutes) {
        return 2
                        * group.nodes.stream()
                                .filter(node -> minutes.test(clocks.getOrDefault(node, 0)))
                                .count()
                > group.nodes.size();
    }

    /**
     * A broker group cannot tell a downtime from a wrong clock if it has lost its uptime, and at least half of its witnesses share the
     * error. The NameServers' clocks are always right here. A time that a witness has told is exact only to a round trip.
     */
    boolean excuses(Violation violation) {
        Oracle.Sent message = violation.message();
        return violation.kind() == Violation.Kind.EARLY
                && message != null
                && misled.stream()
                        .filter(group -> violation.text().contains(group.name))
                        .anyMatch(group -> message.due - violation.at() < WITNESS_ERROR.toNanos()
                                || (mayOverrateDowntime(group) && (rebooted.contains(group) || group.restored)));
    }

    /** A new broker group takes its time from clocks that are behind, and their correction later looks like a downtime. */
    private boolean mayOverrateDowntime(Group group) {
        return withFalseWitness.contains(group) || (group.wiped && withLateClocks.contains(group));
    }

    /** The next step begins after {@link Run#STEP_PAUSE}, and most commands take a few milliseconds. */
    private void restartLater(Node node) {
        sim.after(Run.STEP_PAUSE.plusNanos(random.nextInt(40_000_000)), () -> {
            if (node.runs() && !node.isStopping()) {
                node.crash();
                node.start();
            }
        });
    }

    private StepMenu.Action disturb(Runnable fault) {
        return text -> {
            cluster.networkFaultUntil = Long.MAX_VALUE;
            fault.run();
        };
    }

    private void heal() {
        network.healAll();
        cluster.nodes().forEach(node -> cluster.logs.setLag(node.host, Duration.ZERO));
        cluster.networkFaultUntil = Math.min(cluster.networkFaultUntil, sim.nanos());
    }

    @Override
    public void repair() {
        heal();
        cluster.nodes().forEach(node -> setClock(node, 0));
        cluster.nameServers.forEach(Machine::start);
        cluster.groups.stream().filter(group -> !group.removed).forEach(Group::start);
    }
}
