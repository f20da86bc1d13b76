package io.triadmq.ops.cli.message;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeadLetterQueue;
import io.triadmq.client.admin.QueueSpan;
import io.triadmq.client.admin.ResendRun;
import io.triadmq.ops.cli.input.StopSignal;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.message.SystemTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Selects the dead letters of {@code triad dlq resend}, and resends them in batches. The queues' ends are fixed before the first
 * resend, so a message that fails again meanwhile stays open. Ctrl-C stops the work between two requests, so the count is exact.
 *
 * <p>Each selection returns why it has not resent all its dead letters, or null. Not thread-safe.
 *
 * <p>A long resend prints its progress to standard error. A resend is refused if the consumer group has running members
 * and none of them reads its retry topic. If another consumer group reads the dead-letter topic, {@code triad status}
 * and the resend name it, because it may have handled the messages already.
 */
final class LetterResend {
    private static final String INTERRUPTED = "then: interrupted";

    private final CommandSpec command;
    private final Admin admin;
    private final String group;
    private final ResendRun run;
    private final boolean again;
    private final StopSignal stop;
    private long finished;

    LetterResend(CommandSpec command, Admin admin, String group, ResendRun run, boolean again, StopSignal stop) {
        this.command = command;
        this.admin = admin;
        this.group = group;
        this.run = run;
        this.again = again;
        this.stop = stop;
    }

    @Nullable
    String open() {
        List<DeadLetterQueue> queues = DeadLetterCommand.trackedQueues(admin, group);
        ResendRun.Batch batch = counting(queues.stream()
                .mapToLong(queue -> queue.count(DeadLetterState.OPEN))
                .sum());
        for (DeadLetterQueue queue : queues) {
            admin.messages().browse(queue.queue(), queue.firstOpenOffset(), queue.endOffset(), letter -> {
                if (queue.stateAt(letter.queueOffset()) == DeadLetterState.OPEN) {
                    batch.add(letter);
                }
                return !stop.hasArrived();
            });
        }
        return finish(batch);
    }

    @Nullable
    String since(long fromMillis) {
        List<QueueSpan> spans = spansSince(fromMillis);
        ResendRun.Batch batch = counting(lettersIn(spans));
        browse(spans, batch::add);
        return finish(batch);
    }

    /**
     * Reads to the end, because the later dead letters of a resent message count as resent too. A message that was resent earlier
     * is no failure, so that a script can retry the command.
     *
     * @param left the wanted ids; keeps those whose messages are not resent
     */
    @Nullable
    String byId(Set<String> left) {
        Set<String> wanted = Set.copyOf(left);
        Set<String> found = new HashSet<>();
        ResendRun.Batch batch = run.batch(again, letter -> {
                    if (run.hasSent(letter) || run.stateOf(letter) != DeadLetterState.DISCARDED) {
                        left.remove(letter.msgId());
                    } else if (wanted.contains(letter.msgId())) {
                        left.add(letter.msgId()); // an earlier dead letter of the message may be resent
                    }
                })
                .until(stop::hasArrived);
        List<QueueSpan> spans = spansSince(0);
        CountProgress progress = new CountProgress(command, "searching", lettersIn(spans));
        browse(spans, letter -> {
            progress.update(finished++);
            if (wanted.contains(letter.msgId()) || batch.covers(letter)) {
                found.add(letter.msgId());
                batch.add(letter);
            }
        });
        String trouble = finish(batch);
        if (trouble != null || left.isEmpty()) {
            return trouble;
        }
        List<String> unknown = left.stream().filter(id -> !found.contains(id)).toList();
        return unknown.isEmpty()
                ? "but not the discarded " + String.join(", ", left)
                : "which has no dead letter " + String.join(", ", unknown);
    }

    private ResendRun.Batch counting(long total) {
        CountProgress progress = new CountProgress(command, "resending", total);
        return run.batch(again, _ -> progress.update(++finished)).until(stop::hasArrived);
    }

    private List<QueueSpan> spansSince(long fromMillis) {
        String topic = SystemTopic.deadLetterTopic(group);
        return admin.route(topic).isEmpty() ? List.of() : admin.messages().spans(topic, fromMillis, Long.MAX_VALUE);
    }

    private static long lettersIn(List<QueueSpan> spans) {
        return spans.stream()
                .mapToLong(span -> span.endOffset() - span.beginOffset())
                .sum();
    }

    private void browse(List<QueueSpan> spans, Consumer<ReceivedMessage> visitor) {
        for (QueueSpan span : spans) {
            admin.messages().browse(span.queue(), span.beginOffset(), span.endOffset(), letter -> {
                if (stop.hasArrived()) {
                    return false;
                }
                visitor.accept(letter);
                return true;
            });
        }
    }

    private @Nullable String finish(ResendRun.Batch batch) {
        batch.flush();
        return stop.hasArrived() ? INTERRUPTED : null;
    }
}
