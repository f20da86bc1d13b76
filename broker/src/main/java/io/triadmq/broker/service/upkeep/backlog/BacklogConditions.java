package io.triadmq.broker.service.upkeep.backlog;

import io.triadmq.broker.service.messaging.backlog.TopicBacklog;
import io.triadmq.broker.service.messaging.backlog.UnfinishedWork;
import io.triadmq.broker.service.upkeep.backlog.BacklogSurvey.Age;
import io.triadmq.broker.service.upkeep.backlog.BacklogSurvey.Finding;
import io.triadmq.broker.service.upkeep.retention.DiskUse;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.internal.ShellWords;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of each backlog that will stop sends unless somebody finishes it: one that has expired messages, and an old one
 * on a disk that is 70 % full. It also names the largest of them in the refusal of a send. A follower reports only while
 * its own disk is that full.
 *
 * <p>The retention thread calls {@link #check}; any thread calls {@link #current}.
 */
public final class BacklogConditions {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogConditions.class);

    /** Below the first watermark of the default settings, which is 75 %. */
    private static final double FILLING_RATIO = 0.70;

    private static final int MAX_NAMED_IN_REFUSAL = 3;

    private final UnfinishedWork work;
    private final BacklogSurvey survey;
    private final IdleTimes idle;
    private final Leadership leadership;
    private final DiskUse disk;
    private final BooleanSupplier refusesSends;
    private final Consumer<String> causeOfRefusal;
    private volatile List<NodeCondition> current = List.of();

    /**
     * @param refusesSends whether this node's disk or those of its followers are full
     * @param causeOfRefusal gets the backlogs that a refused send names; the empty text if there are none
     */
    public BacklogConditions(
            UnfinishedWork work,
            BacklogSurvey survey,
            IdleTimes idle,
            Leadership leadership,
            DiskUse disk,
            BooleanSupplier refusesSends,
            Consumer<String> causeOfRefusal) {
        this.work = work;
        this.survey = survey;
        this.idle = idle;
        this.leadership = leadership;
        this.disk = disk;
        this.refusesSends = refusesSends;
        this.causeOfRefusal = causeOfRefusal;
    }

    public List<NodeCondition> current() {
        return current;
    }

    /** Surveys the backlogs, and on the leader records which of them are unused. May block. */
    public void check() {
        try {
            double used = disk.ratio();
            boolean leads = leadership.current().leading() && work.isKept();
            List<TopicBacklog> backlogs =
                    leads || (used >= FILLING_RATIO && work.isKept()) ? work.backlogs() : List.of();
            if (leads) {
                idle.update(backlogs);
            } else {
                idle.pause();
            }
            List<Finding> findings = backlogs.isEmpty() ? List.of() : survey.judge(backlogs);
            current = findings.stream()
                    .filter(found -> found.age() == Age.EXPIRED || (found.age() == Age.OLD && used >= FILLING_RATIO))
                    // Dead letters have a warning of their own, which lacks only the disk.
                    .filter(found -> found.backlog().kind() != TopicBacklog.Kind.DEAD_LETTERS || used >= FILLING_RATIO)
                    .map(found -> condition(found, used))
                    .toList();
            causeOfRefusal.accept(cause(findings));
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot survey the backlogs; retrying", e);
        }
    }

    private NodeCondition condition(Finding found, double used) {
        TopicBacklog backlog = found.backlog();
        String problem = "retention keeps the " + counted(backlog)
                + (found.age() == Age.EXPIRED ? ", although the oldest have expired" : "")
                + (used >= FILLING_RATIO ? "; the disk is " + DiskUse.percent(used) + " full" : "")
                + (found.idleSince().isPresent()
                        ? "; it has had no subscriber since "
                                + Instant.ofEpochSecond(found.idleSince().getAsLong() / 1_000)
                        : "")
                + "; a full disk will refuse sends";
        String subject = backlog.group() + "/" + backlog.topic().name()
                + (backlog.kind() == TopicBacklog.Kind.PASSED_OVER ? "/passed-over" : "")
                + (backlog.kind() == TopicBacklog.Kind.UNCLAIMED ? "/unclaimed" : "");
        return ConditionKind.BACKLOG_HOLDS_LOG.of(subject, problem, advice(found));
    }

    /** The command names a time, so that a late run spares the backlogs that were abandoned after the warning. */
    private String advice(Finding found) {
        String group = ShellWords.quote(found.backlog().group());
        if (found.backlog().kind() == TopicBacklog.Kind.DEAD_LETTERS) {
            return "see triad dlq list " + group + ", then resend or discard them";
        }
        if (found.backlog().kind() == TopicBacklog.Kind.UNCLAIMED) {
            return "see the condition lane-missing";
        }
        if (found.backlog().kind() == TopicBacklog.Kind.PASSED_OVER && !found.abandoned()) {
            return "replay or dismiss them, as the condition messages-passed-over says";
        }
        if (found.idleSince().isEmpty()) {
            return "let its consumers catch up and commit; see triad group show " + group;
        }
        return "start its consumers, or delete all backlogs that have had no subscriber for the whole retention time"
                + " with triad group prune --before " + Instant.ofEpochSecond(survey.abandonedBefore() / 1_000);
    }

    /** On a disk that has filled within a minute, no backlog is old yet. */
    private String cause(List<Finding> findings) {
        boolean anyAge = refusesSends.getAsBoolean() && findings.stream().allMatch(found -> found.age() == Age.YOUNG);
        List<TopicBacklog> holding = findings.stream()
                .filter(found -> found.age() != Age.YOUNG || anyAge)
                .map(Finding::backlog)
                .filter(backlog -> backlog.messages() > 0)
                .sorted(Comparator.comparingLong(TopicBacklog::messages).reversed())
                .toList();
        if (holding.isEmpty()) {
            return "";
        }
        int more = holding.size() - MAX_NAMED_IN_REFUSAL;
        return "retention keeps the "
                + holding.stream()
                        .limit(MAX_NAMED_IN_REFUSAL)
                        .map(BacklogConditions::counted)
                        .collect(Collectors.joining(", the "))
                + (more > 0 ? ", and " + more + " more backlogs" : "") + "; see triad status";
    }

    private static String counted(TopicBacklog backlog) {
        return backlog.description() + " (" + backlog.messages() + ")";
    }
}
