package io.triadmq.chaos.nemesis.operation;

import io.triadmq.chaos.nemesis.base.Detail;
import io.triadmq.chaos.nemesis.base.FaultContext;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.base.FaultLog;
import io.triadmq.chaos.nemesis.base.Nodes;
import io.triadmq.chaos.nemesis.base.RecordedNemesis;
import io.triadmq.chaos.nemesis.base.Replicas;
import io.triadmq.chaos.nemesis.base.Victims;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members of a broker group of five. The change runs in the background, so that a fault combined with it comes
 * in the middle. Healing completes the change, and adds every removed node again with an empty store.
 *
 * <p>The profile {@code membership} runs broker groups of five nodes. Each fault starts a change, and a kill, pause or
 * partition follows within 0.4 s. The harness repeats a change that fails, and wipes a removed node before it adds it
 * again.
 *
 * <ul>
 *   <li>With {@code remove-leader}, {@code remove-follower}, {@code remove-dead}, five members become four; the removed
 *       node keeps running, except with {@code remove-dead}.
 *   <li>With {@code remove-two}, {@code add-two}, five members become three, or three become five.
 *   <li>With {@code replace-leader}, {@code replace-follower}, an empty node replaces one of four members.
 * </ul>
 */
public final class ChangeMembers extends RecordedNemesis {
    /** The change that is in progress when {@link #inflict} returns. */
    public enum Step {
        REMOVE_LEADER,
        REMOVE_FOLLOWER,
        /** The follower is killed first. */
        REMOVE_DEAD,
        /** From five members to three. */
        REMOVE_TWO,
        /** From three members to five. */
        ADD_TWO,
        REPLACE_LEADER,
        REPLACE_FOLLOWER
    }

    private static final int MEMBERS = 5;

    /** About as long as a change takes. */
    private static final int LONGEST_HEAD_START_MILLIS = 400;

    private final Step step;
    private List<NodePlan> victims = List.of();
    private @Nullable GroupChanges changes;
    private @Nullable FutureTask<?> running;

    public ChangeMembers(Step step) {
        super(step.name().toLowerCase(Locale.ROOT).replace('_', '-'), FaultKind.WIPE);
        this.step = step;
    }

    @Override
    public Optional<String> whyNot(FaultContext context) {
        LocalCluster cluster = context.cluster().nodes();
        return cluster.groups().stream()
                        .allMatch(group -> cluster.brokersOf(group).size() >= MEMBERS)
                ? Optional.empty()
                : Optional.of("it needs broker groups of five nodes, which the profile membership has");
    }

    @Override
    protected String choose(FaultContext context) throws InterruptedException {
        List<NodePlan> followers = new ArrayList<>(Victims.someGroup(context));
        String group = followers.get(0).group();
        Replicas.awaitComplete(context, group);
        NodePlan leader = Victims.leader(context.cluster().nodes(), group).orElse(followers.get(0));
        followers.remove(leader);
        victims = switch (step) {
            case REMOVE_LEADER -> List.of(leader);
            case REMOVE_FOLLOWER, REMOVE_DEAD -> followers.subList(0, 1);
            case REMOVE_TWO, ADD_TWO, REPLACE_FOLLOWER -> followers.subList(0, 2);
            case REPLACE_LEADER -> List.of(leader, followers.get(0));
        };
        return Nodes.names(victims);
    }

    @Override
    protected boolean leavesMajority(FaultContext context) {
        return true;
    }

    @Override
    protected void inject(FaultContext context, FaultLog.Entry record) throws Exception {
        LocalCluster cluster = context.cluster().nodes();
        GroupChanges group = new GroupChanges(cluster, victims.get(0).group());
        changes = group;
        Callable<?> change = switch (step) {
            case REMOVE_LEADER, REMOVE_FOLLOWER, REMOVE_TWO -> () -> group.remove(victims);
            case REMOVE_DEAD -> {
                cluster.kill(victims.get(0).name());
                yield () -> group.remove(victims);
            }
            case ADD_TWO -> {
                group.remove(victims);
                group.emptyRemoved();
                yield group::addRemoved;
            }
            case REPLACE_LEADER, REPLACE_FOLLOWER -> {
                group.remove(victims.subList(1, 2));
                group.emptyRemoved();
                yield () -> group.replace(victims.get(0), victims.get(1));
            }
        };
        FutureTask<?> task = new FutureTask<>(change);
        running = task;
        Thread thread = new Thread(task, "chaos-" + name());
        thread.setDaemon(true);
        thread.start();
        TimeUnit.MILLISECONDS.sleep(context.random().nextInt(LONGEST_HEAD_START_MILLIS));
    }

    @Override
    protected void undo(FaultContext context, FaultLog.Entry record) throws Exception {
        GroupChanges group = changes;
        FutureTask<?> task = running;
        changes = null;
        running = null;
        if (group == null) {
            return;
        }
        try (group) {
            if (task != null) {
                task.get();
            }
            group.emptyRemoved();
            group.addRemoved();
        } finally {
            record.detail(Detail.CHANGES, Integer.toString(group.completed()));
        }
    }
}
