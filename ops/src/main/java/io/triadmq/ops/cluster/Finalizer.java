package io.triadmq.ops.cluster;

import io.triadmq.broker.service.upkeep.upgrade.MemberLevels;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finalizes an upgrade by asking a broker group's leader to raise the feature level. The leader checks that all members
 * support the level. This class makes the same check, for dry runs and for leaders whose release does not know the
 * request.
 *
 * <p>The feature level says which formats the broker group may write to its log. Once it is raised, the nodes cannot go
 * back to the older release.
 *
 * <p>Every member must answer, because one that is down might run the old release. The results {@code raised}, {@code
 * unchanged} and, in a dry run, {@code ready} exit with 0, while {@code refused} and {@code unknown} exit with 1. With
 * authentication on, the caller must be a super user or have the right Update on the cluster, even when authorization
 * is off. In {@code triad status -o json}, a node's {@code level} is the broker group's level as far as the node has
 * applied the log, and {@code knownLevel} is the highest that its release supports, or 1 if it does not report one.
 */
public final class Finalizer {
    /** Long enough for the leader to query its followers, plus one leader election. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Answers that prove that the leader proposed nothing. */
    private static final Set<Integer> REFUSALS = Set.of(
            ResponseCode.SYSTEM_ERROR,
            ResponseCode.SYSTEM_BUSY,
            ResponseCode.NO_PERMISSION,
            ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
            TriadCode.NOT_LEADER);

    private Finalizer() {}

    public enum Outcome {
        RAISED,
        /** The broker group had the level already. */
        UNCHANGED,
        /** Of a dry run: the level would be raised. */
        READY,
        REFUSED,
        UNKNOWN;

        public String words() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param before the level that the group had; null when no member answers
     * @param level the level that it has now, or would have after a dry run; null when unknown
     * @param problem null unless refused or unknown
     */
    public record Result(
            Outcome outcome,
            @Nullable Integer before,
            @Nullable Integer level,
            @Nullable String problem) {}

    /** @param members of one broker group */
    public static Result run(RpcClient rpc, List<Member> members, boolean dryRun) {
        List<NodeStatus> answers = members.stream()
                .flatMap(member -> Stream.ofNullable(member.answer().value()))
                .toList();
        if (answers.isEmpty()) {
            return new Result(Outcome.REFUSED, null, null, "no member answers");
        }
        int before = answers.stream().map(NodeStatus::featureLevel).reduce(FeatureLevel.FIRST, Math::max);
        int target = answers.stream().map(NodeStatus::knownLevel).reduce(FeatureLevel.KNOWN, Math::max);
        if (before >= target) {
            return new Result(Outcome.UNCHANGED, before, before, null);
        }
        NodeStatus witness = StopSafety.leaderAmong(answers).orElse(answers.get(0));
        List<String> obstacles =
                MemberLevels.of(witness.peers().keySet(), answers).obstacles(target);
        if (!obstacles.isEmpty()) {
            return refused(before, String.join("; ", obstacles));
        }
        Member leader = members.stream().filter(Member::leads).findFirst().orElse(null);
        if (leader == null) {
            return refused(before, "it has no leader");
        }
        Optional<String> backlogs = dryRun && before < Feature.UNFINISHED_WORK_KEPT.level()
                ? BacklogQuery.obstacleToFinalize(rpc, Objects.requireNonNull(leader.address()))
                : Optional.empty();
        if (backlogs.isPresent()) {
            return refused(before, backlogs.get());
        }
        return dryRun
                ? new Result(Outcome.READY, before, target, null)
                : raise(rpc, Objects.requireNonNull(leader.address()), before);
    }

    private static Result raise(RpcClient rpc, String leader, int before) {
        Answer<Command> asked = Environment.current()
                .join(Answer.to(rpc, leader, Command.request(TriadCode.FINALIZE_UPGRADE), TIMEOUT));
        Command answer = asked.value();
        if (answer == null) {
            return unknown(before, leader + ": " + asked.problem());
        }
        if (answer.code() == ResponseCode.SUCCESS) {
            return new Result(Outcome.RAISED, before, answer.fields().requiredInt("level"), null);
        }
        String remark = Objects.requireNonNullElse(answer.remark(), "response code " + answer.code());
        return REFUSALS.contains(answer.code()) || answer.fields().booleanOr(SendField.NOT_EXECUTED, false)
                ? refused(before, remark)
                : unknown(before, remark);
    }

    private static Result refused(int level, String reason) {
        return new Result(Outcome.REFUSED, level, level, "the feature level stays " + level + ": " + reason);
    }

    private static Result unknown(int before, String reason) {
        return new Result(
                Outcome.UNKNOWN,
                before,
                null,
                "the feature level may or may not have been raised (" + reason + "); run this command again");
    }
}
