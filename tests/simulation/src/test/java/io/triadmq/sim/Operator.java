package io.triadmq.sim;

import static io.triadmq.sim.Changes.Kind.CONTENTS;
import static io.triadmq.sim.Changes.Kind.CREATION;
import static io.triadmq.sim.Changes.Kind.QUEUES;
import static io.triadmq.sim.StepMenu.Family.DELETIONS;
import static io.triadmq.sim.StepMenu.Family.LAB;
import static io.triadmq.sim.StepMenu.Family.NEW_TOPICS;
import static io.triadmq.sim.StepMenu.Family.OWNERSHIP;
import static io.triadmq.sim.StepMenu.Family.QUEUE_CHANGES;
import static io.triadmq.sim.StepMenu.Family.REMOVALS;
import static io.triadmq.sim.StepMenu.Family.RESTORES;
import static io.triadmq.sim.StepMenu.Family.TRASH;
import static io.triadmq.sim.StepMenu.Family.WRITE_BANS;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Machine;
import io.triadmq.sim.Cluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Offers what an operator does to topics, broker groups and stores, and tells the {@link Oracle} what that gives up. The product
 * may refuse any command. A command that failed may still have taken effect.
 */
final class Operator implements StepMenu.Source {
    static final List<String> TOPICS = List.of("Orders", "Events");

    /** The name of a broker group in the lab that is not a copy under production's name. */
    static final String LAB_GROUP = "broker-x";

    private static final String STALE_ROUTES = ", while the producers reach no NameServer";
    private static final String LAB_NAME_SERVER = "127.1.9.1:9876";

    /** @param source a directory or a URL, which holds all that was acknowledged before {@code began} */
    record Backup(Object source, long began) {}

    /** The topics that the operator has tried to create, and not deleted since. */
    final Set<String> topics = new TreeSet<>();

    final Changes changes;

    private final Cluster cluster;
    private final Oracle oracle;
    private final Logins logins;
    private final Trash trash;
    private final Map<String, Backup> backups = new HashMap<>();
    private final Set<String> created = new TreeSet<>();
    private final Set<String> banned = new TreeSet<>();
    private final Set<String> everBanned = new TreeSet<>();
    private final Set<String> draining = new TreeSet<>();
    private final Set<String> forgotten = new TreeSet<>();

    /** The broker groups whose {@code forget} has reached only the NameServers, so the command has asked for a repetition. */
    private final Set<String> toForgetAgain = new TreeSet<>();

    private final Set<String> lostStores = new TreeSet<>();
    private final Machine labNameServer;

    /** A broker group of one node that does not belong to production. */
    private @Nullable Group lab;

    private boolean labIsRestored;

    /** A broker group that holds nothing joins as a new member, so it is no visitor. */
    private boolean labHoldsData;

    Operator(Cluster cluster, Oracle oracle, Logins logins, Trash trash) {
        this.trash = trash;
        this.changes = new Changes(cluster);
        this.cluster = cluster;
        this.oracle = oracle;
        this.logins = logins;
        this.labNameServer = cluster.new Machine("the lab's NameServer", "127.1.9.1");
    }

    @Override
    public void offer(StepMenu menu) {
        changes.look();
        for (String topic : TOPICS) {
            offerForTopic(menu, topic);
            offerTrash(menu, topic);
        }
        for (Group group : cluster.groups) {
            offerRemovals(menu, group);
            offerRestores(menu, group);
            offerOwnership(menu, group);
        }
        offerLab(menu);
    }

    private void offerForTopic(StepMenu menu, String topic) {
        if (!created.contains(topic)) {
            StepMenu.Action create = changes.of(topics.contains(topic) ? QUEUES : CREATION, text -> {
                if (trash.create(text, topic)) {
                    created.add(topic);
                }
                topics.add(topic);
            });
            List<String> options = new ArrayList<>(List.of("", " --ordered"));
            cluster.groups.forEach(group -> options.add(" -g " + group));
            for (StepMenu.Family family : List.of(NEW_TOPICS, DELETIONS)) {
                options.forEach(it -> menu.offer(family, create, "triad topic create %s --queues 2%s", topic, it));
                // Without options, the command changes nothing where the topic still exists.
                String usual = trash.mayHold(topic) ? "" : " --queues 2";
                menu.offer(family, create, "triad topic create %s%s", topic, usual);
            }
            if (trash.mayHold(topic)) {
                menu.offer(TRASH, create, "triad topic create %s --queues 2", topic);
            }
        }
        if (!topics.contains(topic)) {
            return;
        }
        StepMenu.Action delete = changes.of(CONTENTS, text -> {
            if (trash.delete(text, topic)) {
                topics.remove(topic);
                created.remove(topic);
            }
        });
        menu.offer(DELETIONS, delete, "triad topic delete %s", topic);
        menu.offer(TRASH, delete, "triad topic delete %s", topic);
        StepMenu.Action resize = changes.of(QUEUES, text -> resize(topic, text));
        StepMenu.Action unnoticed = changes.of(QUEUES, text -> withStaleRoutes(topic, text.replace(STALE_ROUTES, "")));
        menu.offer(QUEUE_CHANGES, resize, "triad topic create %s --existing -q 1 --read-queues 5", topic);
        for (int queues : List.of(3, 5)) {
            menu.offer(QUEUE_CHANGES, resize, "triad topic expand %s -q %s", topic, queues);
            cluster.groups.forEach(group ->
                    menu.offer(QUEUE_CHANGES, resize, "triad topic expand %s -q %s -g %s", topic, queues, group));
            menu.offer(QUEUE_CHANGES, unnoticed, "triad topic expand %s -q %s%s", topic, queues, STALE_ROUTES);
            cluster.groups.forEach(group -> menu.offer(
                    QUEUE_CHANGES,
                    unnoticed,
                    "triad topic expand %s -q %s -g %s%s",
                    topic,
                    queues,
                    group,
                    STALE_ROUTES));
        }
    }

    /** Members that divide the topic's queues among themselves rebalance when the queues change. */
    private void resize(String topic, String command) {
        Map<Oracle.Reader, Long> before = new LinkedHashMap<>();
        for (Oracle.Reader reader : oracle.readers) {
            boolean dividesQueues =
                    reader.style == Consumers.Style.CONCURRENT || reader.style == Consumers.Style.ORDERLY;
            if (reader.topic.equals(topic) && dividesQueues && reader.members > 1) {
                before.put(reader, reader.queuesChanged);
                reader.queuesChanged = Oracle.NEVER;
            }
        }
        boolean refused = cluster.triad(command).wasRefused();
        before.forEach((reader, changed) -> reader.queuesChanged = refused ? changed : cluster.sim.nanos());
    }

    /** NameServers announce a new route within milliseconds, so hardly any send would otherwise use the old one. */
    private void withStaleRoutes(String topic, String command) {
        cluster.nameServers.forEach(it -> cluster.sim.network().cut(it.host, Cluster.PRODUCER_HOST));
        resize(topic, command);
        cluster.sim.sleep(Duration.ofSeconds(4));
        cluster.nameServers.forEach(it -> cluster.sim.network().heal(it.host, Cluster.PRODUCER_HOST));
    }

    private void offerTrash(StepMenu menu, String topic) {
        if (!trash.mayHold(topic)) {
            return;
        }
        if (!created.contains(topic)) {
            StepMenu.Action undelete = changes.of(CONTENTS, text -> {
                if (trash.undelete(text, topic, topic)) {
                    created.add(topic);
                }
                topics.add(topic);
            });
            menu.offer(TRASH, undelete, "triad topic undelete %s", topic);
        }
        String other = trash.freeName(topic);
        menu.offer(TRASH, text -> trash.undelete(text, topic, other), "triad topic undelete %s --as %s", topic, other);
        menu.offer(TRASH, text -> trash.purge(text, topic), "triad topic purge %s", topic);
    }

    /** Whether the operator wants the broker group to take sends. */
    boolean isOpen(Group group) {
        return !group.removed
                && !forgotten.contains(group.name)
                && !banned.contains(group.name)
                && !draining.contains(group.name);
    }

    /** A drain that the command has not seen end may still move keys. */
    boolean mayChangeQueues() {
        return changes.isUnsettled(QUEUES)
                || cluster.groups.stream().anyMatch(group -> !group.removed && draining.contains(group.name));
    }

    private void offerRemovals(StepMenu menu, Group group) {
        if (banned.contains(group.name)) {
            menu.offer(
                    WRITE_BANS,
                    changes.of(QUEUES, text -> undo(text, banned, group.name)),
                    "triad broker writes %s on",
                    group);
        } else {
            StepMenu.Action ban = changes.of(QUEUES, text -> {
                banned.add(group.name);
                everBanned.add(group.name);
                cluster.triad(text);
            });
            menu.offer(WRITE_BANS, ban, "triad broker writes %s off", group);
        }
        if (group.removed || cluster.groups.stream().allMatch(other -> other == group || other.removed)) {
            return;
        }
        menu.offer(REMOVALS, changes.of(QUEUES, text -> drain(group)), "drain %s, and stop it if that succeeds", group);
        if (draining.contains(group.name)) {
            menu.offer(
                    REMOVALS,
                    changes.of(QUEUES, text -> undo(text, draining, group.name)),
                    "triad broker drain %s --undo",
                    group);
        }
        if (group.isDown()) {
            menu.offer(REMOVALS, changes.of(QUEUES, text -> forget(group)), "triad broker forget %s", group);
        } else {
            menu.offer(REMOVALS, text -> group.nodes.forEach(Node::crash), "crash %s", group);
        }
    }

    private void offerOwnership(StepMenu menu, Group group) {
        if (group.isDown() || cluster.groups.size() == 1) {
            return;
        }
        menu.offer(OWNERSHIP, cluster::triad, "triad catalog own %s", group);
        menu.offer(OWNERSHIP, cluster::triad, "triad catalog own %s --force", group);
        if (forgotten.contains(group.name)) {
            menu.offer(
                    REMOVALS,
                    changes.of(CONTENTS, text -> undo(text, forgotten, group.name)),
                    "triad broker add %s",
                    group);
        }
    }

    private void undo(String command, Set<String> changed, String group) {
        if (cluster.triad(command).ok()) {
            changed.remove(group);
        }
    }

    /** A drain waits for the consumer groups that have offsets. Stopping the broker group gives its messages up for all others. */
    private void drain(Group group) {
        long began = cluster.sim.nanos();
        draining.add(group.name);
        if (cluster.triad("triad broker drain " + group + " --grace 3 --wait 15")
                .ok()) {
            oracle.beforeGivingUp();
            group.stop();
            group.removed = true;
            oracle.disrupt(group.name);
            oracle.giveUp((reader, message) -> message.isOn(group.name) && !reader.hadOffsetsAt(began));
            logins.storeLost(group, 0);
            trash.storeLost(group, 0);
        }
    }

    /** Gives up what an earlier drain or {@code forget} has put at risk, if the last step has made that risk real. */
    void afterStep() {
        long now = cluster.sim.nanos();
        for (Group group : cluster.groups) {
            // A drain may end after its command. No barrier waits for a drained broker group that has stopped.
            if (!group.removed && isDrained(group) && group.nodes.stream().allMatch(this::seemsStopped)) {
                oracle.giveUpOrder((reader, message) -> message.isOn(group.name) && !reader.hadOffsetsAt(now));
            }
            // A forgotten broker group acknowledges sends until another one tells it.
            boolean alone = cluster.groups.stream().allMatch(other -> other == group || other.isDown());
            if (forgotten.contains(group.name) && !group.isDown() && alone) {
                oracle.giveUpForGood(message -> message.isOn(group.name));
            }
        }
    }

    /** A NameServer cannot tell a stopped node from one that is frozen or cut off. */
    private boolean seemsStopped(Node node) {
        return !node.runs()
                || node.since > cluster.sim.nanos()
                || cluster.nameServers.stream()
                        .anyMatch(it -> !cluster.sim.network().reaches(node.host, it.host));
    }

    /** Whether the drain has ended, by any node's copy of the catalog. */
    private boolean isDrained(Group group) {
        return draining.contains(group.name)
                && cluster.logs
                        .machines()
                        .map(machine -> ((Applier) machine).state().catalog())
                        .anyMatch(catalog ->
                                catalog.hasOwner() && catalog.cluster().isDrained(group.name));
    }

    private void forget(Group group) {
        Cluster.Result result = oracle.disrupt(
                queue -> queue.brokerName().equals(group.name), () -> cluster.triad("triad broker forget " + group));
        if (result.wasRefused()) {
            return;
        }
        group.removed = result.ok();
        forgotten.add(group.name);
        if (asksForRepetition(result)) {
            toForgetAgain.add(group.name);
        }
        storeLost(group, 0);
    }

    private void forgetAgain(Group group) {
        Cluster.Result result = cluster.triad("triad broker forget " + group);
        if (result.ok() && !asksForRepetition(result)) {
            toForgetAgain.remove(group.name);
        }
    }

    private static boolean asksForRepetition(Cluster.Result result) {
        return result.output().contains("repeat the command when one does");
    }

    /** Gives up what the broker group has stored since {@code keptUntil}. */
    private void storeLost(Group group, long keptUntil) {
        oracle.giveUp((reader, message) -> message.isOn(group.name) && message.acknowledged >= keptUntil);

        lostStores.add(group.name);
        oracle.disrupt(group.name);
        oracle.mayHaveLostConsumerGroupsIn(group.name);
        logins.storeLost(group, keptUntil);
        trash.storeLost(group, keptUntil);
    }

    private void offerRestores(StepMenu menu, Group group) {
        Backup backup = backups.get(group.name);
        if (!group.isDown()) {
            menu.offer(RESTORES, text -> backUp(group), "back up %s", group);
            if (backups.isEmpty()) {
                menu.offer(LAB, text -> backUp(group), "back up %s", group);
            }
        }
        StepMenu.Action wipe = text -> {
            oracle.beforeGivingUp();
            for (Node node : group.nodes) {
                node.crash();
                node.wipe();
            }
            storeLost(group, 0);
            group.wiped = true;
            group.archives++;
            group.start();
        };
        menu.offer(RESTORES, changes.of(CONTENTS, wipe), "wipe %s and start it empty", group);
        if (backup != null) {
            for (String options : List.of("", " --replace")) {
                StepMenu.Action restore = changes.of(CONTENTS, text -> restore(group, backup, options));
                menu.offer(RESTORES, restore, "stop %s and restore it%s", group, options);
            }
        }
    }

    private void backUp(Group group) {
        long began = cluster.sim.nanos();
        Path directory = cluster.sim.directory().resolve("backup-" + began);
        if (cluster.triad("triad backup create " + group + " --rate 0 --to " + directory)
                .ok()) {
            backups.put(group.name, new Backup(directory, began));
        }
    }

    /** The first node's restore may be refused. Once it has succeeded, the operator repeats the others' until they do too. */
    boolean restore(Group group, Backup backup, String options) throws IOException {
        oracle.beforeGivingUp();
        group.stop();
        group.archives++;
        boolean restored = group.nodes.get(0).restore(backup.source(), options);
        if (restored) {
            storeLost(group, backup.began());
            for (Node node : group.nodes.subList(1, group.nodes.size())) {
                if (!node.restore(backup.source(), options)) {
                    node.wipe();
                }
            }
        } else {
            group.archives--;
        }
        group.start();
        return restored;
    }

    private void offerLab(StepMenu menu) {
        Group broker = lab;
        if (broker == null) {
            for (Group group : cluster.groups) {
                Backup backup = backups.get(group.name);
                if (backup != null) {
                    menu.offer(LAB, text -> startLab(group.name, backup, ""), "lab: restore %s", group);
                    menu.offer(
                            LAB,
                            text -> startLab(LAB_GROUP, backup, " --rename"),
                            "lab: restore %s with --rename as broker-x",
                            group);
                }
            }
            if (!backups.isEmpty()) { // or most seeds would spend their steps on this shorter chain
                menu.offer(LAB, text -> startLab(LAB_GROUP, null, ""), "lab: start an empty broker-x");
            }
            return;
        }
        if (broker.nameServers.equals(LAB_NAME_SERVER)) {
            StepMenu.Action command = text -> labHoldsData |= cluster.triad(
                            "127.1.9.2", text.substring("lab: ".length()) + " -n " + LAB_NAME_SERVER)
                    .ok();
            for (String topic : topics) {
                String verb = labIsRestored ? "delete %s" : "create %s --queues 2";
                menu.offer(LAB, command, "lab: triad topic " + verb, topic);
            }
            StepMenu.Action move = text -> {
                broker.nameServers = cluster.addresses();
                if (text.contains("restart")) {
                    broker.stop();
                    broker.start();
                } else {
                    broker.nodes.get(0).reloadNameServers();
                }
            };
            for (String how : labHoldsData ? List.of("a restart", "a reload") : List.<String>of()) {
                menu.offer(LAB, move, "lab: give %s production's NameServers by %s", broker, how);
            }
        } else {
            menu.offer(LAB, text -> endLab(), "lab: stop %s for good", broker);
        }
    }

    private void startLab(String name, @Nullable Backup backup, String options) throws IOException {
        labNameServer.start();
        Group broker = cluster.new Group(name, 8, 1, LAB_NAME_SERVER);
        broker.nodes.get(0).wipe();
        if (backup == null || broker.nodes.get(0).restore(backup.source(), options)) {
            lab = broker;
            labIsRestored = backup != null;
            labHoldsData = labIsRestored;
            broker.start();
            cluster.sim.sleep(Duration.ofSeconds(3));
        }
    }

    private void endLab() {
        if (lab != null) {
            // A cluster that has lost all its stores may hold nothing, and then joins the visitor's.
            if (lostStores.size() == cluster.groups.size()) {
                oracle.giveUp((reader, message) -> message.isOn(LAB_GROUP));
            }
            lab.stop();
            lab = null;
        }
    }

    /** Stops the lab's broker, repeats a {@code forget} that has asked for it, and ends write bans and unfinished drains. */
    @Override
    public void repair() {
        endLab();
        // When every store is restored, the catalog goes back in time, and a lifted ban can return.
        if (cluster.groups.stream().allMatch(group -> group.removed || lostStores.contains(group.name))) {
            banned.addAll(everBanned);
        }
        for (int attempt = 0; attempt < 4; attempt++) {
            for (Group group : cluster.groups) {
                if (group.removed && group.isDown() && toForgetAgain.contains(group.name)) {
                    cluster.sim.sleep(Duration.ofSeconds(5));
                    forgetAgain(group);
                }
            }
            for (Group group : cluster.groups) {
                if (!group.removed && banned.contains(group.name)) {
                    cluster.sim.sleep(Duration.ofSeconds(5));
                    undo("triad broker writes " + group + " on", banned, group.name);
                }
                if (!group.removed && draining.contains(group.name)) {
                    cluster.sim.sleep(Duration.ofSeconds(5));
                    undo("triad broker drain " + group + " --undo", draining, group.name);
                }
            }
        }
    }
}
