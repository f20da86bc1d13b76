package io.triadmq.sim;

import io.triadmq.client.admin.DeletedItem;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs the commands that create, delete, undelete and purge a topic, and tells the {@link Oracle} which messages are owed after
 * them. A command that failed may still have taken effect.
 *
 * <p>After an undelete, the messages from before the deletion are owed again, also under another name. No new consumer
 * group gets a message of a deleted topic.
 */
final class Trash {
    private static final class Deletion {
        final String topic;
        final long ended;

        /** Those that were stored before the command began, and so are certainly in this deletion. */
        final List<Sent> messages;

        final List<Oracle.Saved> consumerGroups;

        /** The broker groups that confirmed it, and have kept their store. While there is one, the messages stay deleted. */
        final List<Group> holders;

        /** The names under which it may be back, although the command failed. */
        final Set<String> failedUndeletes = new HashSet<>();

        long undeleted = -1;

        Deletion(String topic, long ended, List<Sent> messages, List<Oracle.Saved> saved, List<Group> holders) {
            this.topic = topic;
            this.ended = ended;
            this.messages = messages;
            this.consumerGroups = saved;
            this.holders = holders;
        }
    }

    /** While the messages with these ids were sent, a broker group may have served a topic that was deleted elsewhere. */
    private static final class CutOff {
        final String topic;
        final Group group;
        final int from;
        int to = Integer.MAX_VALUE;

        CutOff(String topic, Group group, int from) {
            this.topic = topic;
            this.group = group;
            this.from = from;
        }

        boolean covers(Sent message) {
            return message.id >= from && message.id < to && message.sentTo.equals(topic) && message.isOn(group.name);
        }
    }

    /** The other names under which the operator has tried to undelete topics. */
    final Set<String> otherNames = new TreeSet<>();

    private final Cluster cluster;
    private final Oracle oracle;
    private final List<Deletion> deletions = new ArrayList<>();
    private final List<CutOff> cutOffs = new ArrayList<>();

    /** By topic: what the next undeletes will bring back, as far as that is certain. */
    private final Map<String, Deque<Deletion>> next = new HashMap<>();

    /** By topic: how many deletions the operator believes to be in the trash. */
    private final Map<String, Integer> believed = new HashMap<>();

    private int undeletes;

    Trash(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.oracle = oracle;
    }

    boolean mayHold(String topic) {
        return believed.getOrDefault(topic, 0) > 0;
    }

    String freeName(String topic) {
        return topic + "-" + (undeletes + 1);
    }

    private Deque<Deletion> next(String topic) {
        return next.computeIfAbsent(topic, unused -> new ArrayDeque<>());
    }

    /** Returns whether the command succeeded. A broker group that has confirmed the new topic no longer serves a deleted one. */
    boolean create(String command, String topic) {
        List<Group> reached = cluster.reachable();
        Cluster.Result result = cluster.triad(command);
        for (CutOff it : cutOffs) {
            if (it.topic.equals(topic)
                    && reached.contains(it.group)
                    && result.isInForceAt(it.group)
                    && result.output().contains(" in " + it.group)) {
                it.to = Math.min(it.to, oracle.messages.size());
            }
        }
        return result.ok();
    }

    /** Returns whether the topic is gone. */
    boolean delete(String command, String topic) {
        long began = cluster.sim.nanos();
        List<Group> holders = new ArrayList<>(cluster.reachable());
        Cluster.Result result = oracle.disrupt(queue -> queue.topic().equals(topic), () -> cluster.triad(command));
        if (result.output().contains("there is no topic")) {
            return true;
        }
        if (result.wasRefused()) {
            return false;
        }
        holders.removeIf(group -> !result.isInForceAt(group));
        cluster.groups.stream()
                .filter(group -> !holders.contains(group))
                .forEach(group -> cutOffs.add(new CutOff(topic, group, oracle.messages.size())));
        List<Sent> live = oracle.messages.stream()
                .filter(it -> it.topic.equals(topic) && !it.deleted)
                .toList();
        Deletion deletion = new Deletion(
                topic,
                cluster.sim.nanos(),
                live.stream().filter(it -> it.stored < began).toList(),
                oracle.readers.stream()
                        .filter(it -> it.topic.equals(topic) && it.hadOffsetsAt(began))
                        .map(Reader::save)
                        .toList(),
                holders);
        live.forEach(it -> it.deleted = true);
        oracle.mayHaveLostConsumerGroups(topic);
        deletions.add(deletion);
        believed.merge(topic, 1, Integer::sum);
        if (!result.ok() || next(topic).stream().anyMatch(it -> !it.failedUndeletes.isEmpty())) {
            next(topic).clear();
        }
        if (result.ok()) {
            next(topic).push(deletion);
        }
        return result.ok();
    }

    /** Returns whether the command succeeded. */
    boolean undelete(String command, String topic, String name) {
        boolean ok = cluster.triad(command).ok();
        boolean sameName = name.equals(topic);
        Deletion last = next(topic).peek();
        if (ok) {
            undeletes++;
            believed.merge(topic, -1, Integer::sum);
        }
        if (sameName) { // a cut-off broker group's messages that were expected under another name may be here
            oracle.giveUp((reader, it) -> it.sentTo.equals(topic) && otherNames.contains(it.topic) && wasCutOff(it));
        } else {
            otherNames.add(name);
        }
        if (ok && last != null && Set.of(name).containsAll(last.failedUndeletes)) {
            bringBack(next(topic).pop(), name);
            return true;
        }
        if (ok) {
            next(topic).clear();
        } else if (last != null) {
            last.failedUndeletes.add(name);
        }
        deletions.stream().filter(it -> sameName && it.topic.equals(topic)).forEach(it -> it.holders.clear());
        return ok;
    }

    private void bringBack(Deletion deletion, String name) {
        deletion.undeleted = cluster.sim.nanos();
        deletion.holders.clear();
        for (Sent message : deletion.messages) {
            message.deleted = false;
            message.topic = name;
        }
        deletion.consumerGroups.stream()
                .filter(saved -> name.equals(deletion.topic) && saved.isCurrent())
                .forEach(saved -> saved.restoreIn(saved.reader()));
    }

    /** Gives up what cut-off broker groups have acknowledged so far, but nothing that they acknowledge later. */
    void purge(String command, String topic) {
        Cluster.Result result = cluster.triad(command);
        if (result.wasRefused()) {
            return;
        }
        if (result.ok()) {
            believed.remove(topic);
        }
        next(topic).clear();
        oracle.giveUp((reader, it) -> it.sentTo.equals(topic) && wasCutOff(it));
    }

    /** The broker group has gone back to {@code keptUntil}, with its trash. That is 0 if it is wiped or has left. */
    void storeLost(Group group, long keptUntil) {
        next.clear();
        if (keptUntil == 0) {
            oracle.giveUp((reader, it) -> it.isOn(group.name) && wasCutOff(it));
        }
        for (Deletion deletion : deletions) {
            if (deletion.ended >= keptUntil) {
                deletion.holders.remove(group);
            }
            if (keptUntil > 0) {
                cutOffs.add(new CutOff(deletion.topic, group, oracle.messages.size()));
            }
            if (keptUntil > 0 && deletion.undeleted >= keptUntil) {
                Set<Sent> back = new HashSet<>(deletion.messages);
                oracle.giveUp((reader, it) -> it.isOn(group.name) && back.contains(it));
            }
        }
    }

    private boolean wasCutOff(Sent message) {
        return cutOffs.stream().anyMatch(it -> it.covers(message));
    }

    /** The messages of cut-off broker groups that no auditor has got. */
    List<Sent> unfound(Map<String, Reader> auditors) {
        return auditors.values().stream()
                .flatMap(oracle::missing)
                .filter(it -> wasCutOff(it) && auditors.values().stream().noneMatch(auditor -> auditor.got(it)))
                .toList();
    }

    /** Undeletes every deletion of each topic whose trash {@code triad status} warns of, and returns the new names. */
    List<String> followWarnings(String status) {
        List<String> names = new ArrayList<>();
        for (String topic : Operator.TOPICS) {
            if (status.lines().anyMatch(line -> line.contains("trash") && line.contains(topic))) {
                for (DeletedItem item : cluster.ask(admin -> admin.trash().list(DeletedItem.Kind.TOPIC, topic))) {
                    String name = topic + "-found-" + names.size();
                    cluster.triad("triad topic undelete %s --id %s --as %s --force".formatted(topic, item.id(), name));
                    names.add(name);
                }
            }
        }
        return names;
    }

    /** Accepts a cut-off broker group's messages that came out of the trash under another name. Reports deleted ones that are back. */
    void judge(Map<String, Reader> auditors) {
        oracle.giveUp((reader, it) -> wasCutOff(it)
                && auditors.values().stream().anyMatch(auditor -> !auditor.topic.equals(it.topic) && auditor.got(it)));
        for (Deletion deletion : deletions) {
            Reader auditor = auditors.get(deletion.topic);
            deletion.messages.stream()
                    .filter(it -> !deletion.holders.isEmpty() && auditor != null && auditor.got(it))
                    .limit(1)
                    .forEach(it -> oracle.report(
                            Violation.Kind.DELETED_ARRIVES, auditor + " got " + it + " after its deletion"));
        }
    }
}
