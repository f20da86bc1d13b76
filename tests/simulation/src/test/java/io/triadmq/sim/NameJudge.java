package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendResult;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionResult;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A named message never arrives after a later change of its name that was stored before it was due. The judge also decides which
 * named messages are owed, and {@link DeliveryJudge} sees to it that those arrive. A name's changes come one after the other.
 */
final class NameJudge implements Judge {
    private enum Effect {
        /** The send is in flight or has an unknown outcome. It may be stored at any later time. */
        UNKNOWN,
        /** The send was refused, or its transaction has rolled back. */
        NONE,
        CERTAIN
    }

    /** One send that sets or cancels a name. */
    final class Change {
        final int number = changes.size();
        final String name;

        /** Null for a cancel. */
        final @Nullable Sent message;

        private final List<Change> ofName;
        private Effect effect = Effect.UNKNOWN;

        /** When its producer knew that it is stored in every broker group that needs it. */
        private long stored = Oracle.NEVER;

        /** Whether it is a half message whose resolution no broker has confirmed. It then holds its name. */
        private boolean open;

        /** When a check first learned its outcome. */
        private long checked = -1;

        private @Nullable MessageQueue queue;

        private Change(String topic, String name, @Nullable Sent message, boolean transactional) {
            this.name = name;
            this.message = message;
            this.open = transactional;
            this.ofName = byName.computeIfAbsent(List.of(topic, name), unused -> new ArrayList<>());
        }

        void acknowledged(SendResult result) {
            stored = cluster.sim.nanos();
            queue = result.messageQueue();
            settle(Effect.CERTAIN);
        }

        void refused() {
            settle(Effect.NONE);
        }

        /** The local transaction runs, and commits unless a check has decided before. Returns the outcome. */
        Resolution runLocally(boolean commit) {
            stored = cluster.sim.nanos();
            return decide(commit);
        }

        /** A check rolls back a transaction that has not run yet. */
        Resolution check() {
            checked = checked < 0 ? cluster.sim.nanos() : checked;
            return decide(false);
        }

        void ended(TransactionResult result) {
            queue = result.stored().messageQueue();
            open = result.confirmed() == Resolution.UNKNOWN;
            updateOwed(ofName);
        }

        /** The send has failed, so its transaction never runs. */
        void neverRuns() {
            decide(false);
        }

        private Resolution decide(boolean commit) {
            if (effect == Effect.UNKNOWN) {
                settle(commit ? Effect.CERTAIN : Effect.NONE);
            }
            return effect == Effect.CERTAIN ? Resolution.COMMIT : Resolution.ROLLBACK;
        }

        private void settle(Effect known) {
            effect = known;
            if (message != null) {
                message.mayArrive = known == Effect.CERTAIN;
            }
            updateOwed(ofName);
        }

        private void mayFollow(Change other) {
            if (other.message != null) {
                other.message.mayBeCancelled |= message == null;
                other.message.mayBeReplaced |= message != null;
            }
        }

        private boolean mayRemove(Change set) {
            // A transaction that has not run has removed nothing, and never will after its process has crashed.
            return (effect == Effect.UNKNOWN && !open) || (effect == Effect.CERTAIN && number > set.number);
        }

        private boolean isIntact() {
            return queue == null ? oracle.isIntact() : oracle.isIntact(queue);
        }
    }

    private final Cluster cluster;
    private final Oracle oracle;
    private final List<Change> changes = new ArrayList<>();

    /** By topic and name. */
    private final Map<List<String>, List<Change>> byName = new LinkedHashMap<>();

    private boolean repaired;

    NameJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.oracle = oracle;
    }

    /** @param message null for a cancel */
    Change begin(String topic, String name, @Nullable Sent message, boolean transactional) {
        Change change = new Change(topic, name, message, transactional);
        for (Change earlier : change.ofName) {
            change.mayFollow(earlier);
            if (earlier.effect == Effect.UNKNOWN || earlier.open) {
                earlier.mayFollow(change);
            }
        }
        changes.add(change);
        change.ofName.add(change);
        if (message != null && transactional) {
            message.mayArrive = false;
        }
        updateOwed(change.ofName);
        return change;
    }

    Change change(int number) {
        return changes.get(number);
    }

    /** From now on, checks resolve every open transaction.  */
    void repair() {
        repaired = true;
        byName.values().forEach(this::updateOwed);
    }

    /** Whether a transaction may have been open at that time. */
    boolean mayBeOpenAt(long time) {
        return changes.stream().anyMatch(it -> it.open && (it.checked < 0 || it.checked >= time));
    }

    private void updateOwed(List<Change> ofName) {
        boolean held = !repaired && ofName.stream().anyMatch(it -> it.open);
        for (Change set : ofName) {
            if (set.message != null) {
                set.message.mustArrive = set.effect == Effect.CERTAIN
                        && !held
                        && ofName.stream().noneMatch(other -> other.mayRemove(set));
            }
        }
    }

    @Override
    public void beforeGivingUp() {
        conclude();
    }

    @Override
    public void conclude() {
        for (Change set : changes) {
            if (set.message != null && set.effect == Effect.CERTAIN) {
                judge(set, set.message);
            }
        }
    }

    /** A restore or a deletion may take a change back, and a wrong clock moves the due time. */
    private void judge(Change set, Sent message) {
        for (Change other : set.ofName) {
            boolean later = other.number > set.number;
            boolean inTime = later && other.effect == Effect.CERTAIN && other.stored < message.due;
            if (inTime && set.isIntact() && other.isIntact()) {
                if (!cluster.hadWrongClocks) {
                    noteRemoval(set, other, message);
                }
                if (!message.calls.isEmpty() && !oracle.allows(Allowance.WRONG_CLOCK, cluster.hadWrongClocks)) {
                    oracle.report(
                            Kind.NAME_IGNORED,
                            message.calls.get(0),
                            "although its name " + set.name + " was "
                                    + (other.message == null ? "cancelled" : "replaced") + " at "
                                    + Oracle.seconds(other.stored) + ", before its time "
                                    + Oracle.seconds(message.due));
                }
                return;
            }
            if (other.message == null && message.mustArrive && !message.calls.isEmpty()) {
                oracle.exercised.add(Guarantee.NAME_SURVIVED);
            }
        }
    }

    private void noteRemoval(Change set, Change removal, Sent message) {
        oracle.exercised.add(Guarantee.NAME_REMOVED);
        if (removal.open && removal.checked > message.due) {
            oracle.exercised.add(Guarantee.NAME_HELD);
        }
        if (set.queue != null
                && removal.queue != null
                && !set.queue.brokerName().equals(removal.queue.brokerName())) {
            oracle.exercised.add(Guarantee.NAME_MOVED);
        }
    }
}
