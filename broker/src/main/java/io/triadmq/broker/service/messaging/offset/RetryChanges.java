package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.catalog.topic.TopicMaker;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.FailureKind;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Drops and copies {@link WaitingRetries} for an operator. A change can take several log entries. Each entry is safe by itself, so a
 * failure loses no retry that must stay, and the same change completes the work. Runs on the leader. Thread-safe; never blocks.
 */
public final class RetryChanges {
    /** About 50 KiB. The number is even, so a recall and its note share an entry. */
    private static final int COMMANDS_PER_ENTRY = 1_000;

    /** Finds the commands of one step. Reads from disk. */
    private interface Step {
        List<GroupCommand> commands() throws IOException;
    }

    private final WaitingRetries retries;
    private final TopicMaker topics;
    private final GroupDirectory directory;
    private final FeatureLevel level;
    private final CommandProposer proposer;
    private final Predicate<Runnable> pool;

    /** @param pool runs a task that reads from disk, or returns false */
    public RetryChanges(
            WaitingRetries retries,
            TopicMaker topics,
            GroupDirectory directory,
            FeatureLevel level,
            CommandProposer proposer,
            Predicate<Runnable> pool) {
        this.retries = retries;
        this.topics = topics;
        this.directory = directory;
        this.level = level;
        this.proposer = proposer;
        this.pool = pool;
    }

    /** Drops all waiting retries of one topic. */
    public void dropTopic(String group, String topic, Consumer<Outcome<?>> done) {
        drop(group, original -> original.topic().equals(topic), done);
    }

    /** The timers come first, so that the second step finds a timer that has fired meanwhile. */
    void drop(String group, Predicate<WaitingRetries.Original> dropped, Consumer<Outcome<?>> done) {
        dropScheduled(group, dropped, then(() -> run(() -> passing(group, dropped), done), done));
    }

    void dropScheduled(String group, Predicate<WaitingRetries.Original> dropped, Consumer<Outcome<?>> done) {
        run(() -> recalling(group, dropped), done);
    }

    private List<GroupCommand> recalling(String group, Predicate<WaitingRetries.Original> dropped) throws IOException {
        // Without a note, explain would take the message for done.
        FailureKind kind = level.allows(Feature.DROPPED_RETRIES) ? FailureKind.RESET : FailureKind.UNWANTED;
        List<GroupCommand> commands = new ArrayList<>();
        for (WaitingRetries.Waiting retry : retries.scheduled(group)) {
            if (dropped.test(retry.original())) {
                Retry attempts = retry.attempts();
                commands.add(new DelayCommand.RecallTimer(
                        retry.timer().due(), retry.timer().id()));
                commands.add(new ConsumerCommand.NoteFailure(
                        group, attempts.origin(), attempts.reconsumeTimes(), "", kind, 0));
            }
        }
        return commands;
    }

    /** A retry queue has one offset for all topics. So the retries that stay are appended again, and the offset then passes all old rows. */
    private List<GroupCommand> passing(String group, Predicate<WaitingRetries.Original> dropped) throws IOException {
        List<GroupCommand> commands = new ArrayList<>();
        for (WaitingRetries.Queued queued : retries.queued(group)) {
            List<WaitingRetries.Waiting> kept = queued.retries().stream()
                    .filter(retry -> !dropped.test(retry.original()))
                    .toList();
            if (kept.size() < queued.retries().size()) {
                kept.forEach(retry -> commands.add(appending(retry, queued.queue())));
                SaveOffsets.Offset end =
                        OffsetBuffer.numbered(new SaveOffsets.Offset(group, queued.queue(), queued.end()));
                boolean whileConsumed = !directory.members(group).isEmpty();
                commands.add(new SaveOffsets(List.of(end), /* reset= */ true, whileConsumed));
            }
        }
        return commands;
    }

    /** Apply must not take the command for a duplicate of the consumer's own send-back. */
    private static GroupCommand appending(WaitingRetries.Waiting retry, QueueId queue) {
        Timer old = retry.timer();
        Timer timer = new Timer(
                old.due(),
                Timer.NONE,
                queue,
                old.position(),
                old.size(),
                old.tagHash(),
                retry.attempts(),
                Timer.NONE,
                null,
                old.timeToLive());
        return new DelayCommand.SendBack(timer, /* once= */ false);
    }

    /** Gives a consumer group the retries of another one, with their times and counts. */
    void add(String group, List<WaitingRetries.Waiting> copied, Consumer<Outcome<?>> done) {
        String name = SystemTopic.retryTopic(group);
        Runnable append = () -> {
            TopicSettings topic = topics.find(name);
            if (topic == null) {
                done.accept(Outcome.refused(Cause.NOT_READY, name + " has just been deleted"));
            } else {
                QueueId queue = new QueueId(topic.id(), 0);
                propose(copied.stream().map(retry -> appending(retry, queue)).toList(), done);
            }
        };
        if (copied.isEmpty()) {
            done.accept(Outcome.done(group));
        } else if (topics.find(name) != null) {
            append.run();
        } else {
            topics.create(
                    TopicMaker.retryTopic(name, 1),
                    created -> then(append, done).accept(proposer.outcomes().of(created)));
        }
    }

    /** Runs {@code next} after a success, and passes a failure to {@code done}. */
    static Consumer<Outcome<?>> then(Runnable next, Consumer<Outcome<?>> done) {
        return outcome -> {
            if (outcome instanceof Outcome.Done<?>) {
                next.run();
            } else {
                done.accept(outcome);
            }
        };
    }

    static <T> Outcome<T> unreadable(IOException cause) {
        return Outcome.refused(Cause.READ_FAILED, "cannot read the waiting retries: " + cause.getMessage());
    }

    private void run(Step step, Consumer<Outcome<?>> done) {
        boolean accepted = pool.test(() -> {
            try {
                propose(step.commands(), done);
            } catch (IOException e) {
                done.accept(unreadable(e));
            } catch (UncheckedIOException e) {
                done.accept(unreadable(Objects.requireNonNull(e.getCause())));
            }
        });
        if (!accepted) {
            done.accept(Outcome.refused(Cause.OVERLOADED, "the broker is too busy to change the waiting retries"));
        }
    }

    /** Proposes one entry at a time, in the order of the commands. */
    private void propose(List<GroupCommand> commands, Consumer<Outcome<?>> done) {
        if (commands.isEmpty()) {
            done.accept(Outcome.done(0));
            return;
        }
        int count = Math.min(commands.size(), COMMANDS_PER_ENTRY);
        proposer.propose(
                new GroupCommand.Together(List.copyOf(commands.subList(0, count))),
                then(() -> propose(commands.subList(count, commands.size()), done), done));
    }
}
