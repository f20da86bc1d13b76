package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.SubscriptionWatch;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.text.internal.Plurals;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Reports members whose subscriptions differ, the messages that wait for them, and the messages that they have passed
 * over. Only the leader does. Thread-safe.
 *
 * <p>During a rolling deployment, a consumer group can have wider members, whose subscription takes more messages, and
 * narrower ones. A message that only the wider members want is reserved for them. A message is passed over if one
 * member's filter left it out, although another member of the consumer group wanted it. A condition is a problem that a
 * node reports in its status, log and metrics.
 */
public final class RolloutConditions {
    private static final int MEMBERS_NAMED = 3;

    private final GroupMembership membership;
    private final RemoteMembers remote;
    private final SubscriptionWatch watch;
    private final RolloutTracker tracker;
    private final RolloutMonitor monitor;
    private final WaitReasons waits;
    private final LongSupplier logMillis;

    public RolloutConditions(
            GroupMembership membership,
            RemoteMembers remote,
            SubscriptionWatch watch,
            RolloutTracker tracker,
            RolloutMonitor monitor,
            WaitReasons waits,
            LongSupplier logMillis) {
        this.membership = membership;
        this.remote = remote;
        this.watch = watch;
        this.tracker = tracker;
        this.monitor = monitor;
        this.waits = waits;
        this.logMillis = logMillis;
    }

    public List<NodeCondition> current() {
        List<NodeCondition> found = new ArrayList<>();
        for (String group : tracker.groups()) {
            if (watch.groups().contains(group)) {
                NodeCondition differ = differ(group);
                membership
                        .coverage(group)
                        .topics()
                        .forEach(topic -> waits.report(group, topic, WaitCause.ROLLOUT, differ.problem(), ""));
                found.add(differ);
            }
            Optional.ofNullable(monitor.stallOf(group))
                    .flatMap(stall -> stalled(group, stall))
                    .or(() -> heldForAbsentVersion(group))
                    .ifPresent(found::add);
            tracker.topicsHeldForAbsentVersion(group)
                    .forEach(topic -> waits.report(group, topic, WaitCause.ROLLOUT, WaitCause.ROLLOUT.meaning(), ""));
            tracker.of(group).forEach((topic, rollout) -> {
                if (rollout.passedOver().count() > 0) {
                    // Tools show one detail for all broker groups, so it must not have this one's count.
                    waits.report(group, topic, WaitCause.PASSED_OVER, WaitCause.PASSED_OVER.meaning(), "");
                    found.add(passedOver(group, topic, rollout));
                }
            });
        }
        return found;
    }

    /** A warning, because members differ for a while in every rolling change of a subscription. */
    private NodeCondition differ(String group) {
        String compare = "compare them with triad group members " + ShellWords.quote(group);
        Coverage members = membership.coverage(group);
        Optional<String> refusal = members.firstRefusal();
        if (refusal.isPresent()) {
            return ConditionKind.SUBSCRIPTIONS_DIFFER.of(
                    group,
                    refusal.get(),
                    "finish the deployment if that version is to replace the other members; otherwise stop "
                            + names(members.refused()) + "; " + compare);
        }
        return members.difference()
                .map(difference -> ConditionKind.SUBSCRIPTIONS_DIFFER.of(
                        group,
                        "in consumer group " + group + ", " + difference
                                + (membership.isDisplacing(group) ? " and get no queues for now" : "")
                                + olderMessages(group),
                        "finish the deployment, or stop that member if it is a stray; " + compare))
                .orElseGet(() -> ConditionKind.SUBSCRIPTIONS_DIFFER.of(
                        group,
                        "the members of consumer group " + group
                                + " differ in their subscriptions or message models, so it can miss messages",
                        compare));
    }

    /** No error, because a pull consumer that starts at the end does not want these messages. */
    private String olderMessages(String group) {
        List<String> topics = monitor.topicsWithOlderMessages(group);
        return topics.isEmpty()
                ? ""
                : "; if that member starts before the end, older messages of " + String.join(", ", topics)
                        + " wait until it gets their queues";
    }

    /** Empty if the wider members have left since the last look. */
    private Optional<NodeCondition> stalled(String group, StallFinder.Stall stall) {
        List<ConsumerMember> wider = remote.coverage(group).widerMembers(stall.topic());
        if (wider.isEmpty()) {
            return Optional.empty();
        }
        String names = names(wider);
        String problem = "in consumer group " + group + ", " + stall.problem()
                + "; only the version with the wider subscription may take it: " + names;
        if (wider.stream().allMatch(member -> membership.member(group, member.clientId()) == null)) {
            waits.report(group, stall.topic(), WaitCause.ROLLOUT, WaitCause.ROLLOUT.meaning(), "");
            return Optional.of(ConditionKind.ROLLOUT_STALLED.of(
                    group,
                    problem
                            + "; that version is connected to another broker group, but does not reach this broker group",
                    "check the firewall rules and the network between that version's hosts and this broker group's"
                            + " nodes; or stop that version"));
        }
        String advice = stall.deadLetter()
                ? "read the dead letters with triad dlq list " + ShellWords.quote(group)
                        + "; if the messages are at fault, continue the deployment, and this error ends "
                        + StallFinder.FAILURE_KEPT.toMinutes()
                        + " minutes after the last one; if that version is sick, stop "
                        + names
                : "if that version is sick, stop " + names + "; if it is healthy, run it on more members";
        return Optional.of(ConditionKind.ROLLOUT_STALLED.of(
                group, problem, advice + "; triad group members " + ShellWords.quote(group) + " lists the versions"));
    }

    private static String names(List<ConsumerMember> members) {
        return members.stream()
                        .limit(MEMBERS_NAMED)
                        .map(member -> member.clientId() + " at " + member.address())
                        .collect(Collectors.joining(", "))
                + (members.size() > MEMBERS_NAMED ? " and " + (members.size() - MEMBERS_NAMED) + " more" : "");
    }

    private Optional<NodeCondition> heldForAbsentVersion(String group) {
        List<String> topics = tracker.topicsHeldForAbsentVersion(group);
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(ConditionKind.ROLLOUT_STALLED.of(
                group,
                "in consumer group " + group + ", messages of " + String.join(", ", topics)
                        + " wait for a version with a wider subscription, of which the leader knows no member",
                "if that version should run, check its members; otherwise wait, because a new leader gives it up"
                        + " after 60 s and subscription.restartGrace"));
    }

    /** Without a member that wants the messages, a rollback looks like a tag that was removed on purpose. A crash loop does not. */
    private NodeCondition passedOver(String group, String topic, TopicRollout rollout) {
        PassedOver passedOver = rollout.passedOver();
        Coverage members = membership.coverage(group);
        boolean wantedNow = passedOver.isWantedBy(members.filters(topic));
        boolean crashLoop = passedOver.missedBy().stream()
                .anyMatch(filter ->
                        rollout.crashLoops().contains(filter) || tracker.looksLikeCrashLoop(group, topic, filter));
        String departed = crashLoop ? "a member that kept restarting wanted" : "a departed member wanted";
        Instant before = Instant.ofEpochMilli(Math.max(logMillis.getAsLong(), passedOver.lastMillis()) + 1);
        Instant since = Instant.ofEpochMilli(passedOver.firstMillis()).truncatedTo(ChronoUnit.SECONDS);
        String target = ShellWords.quote(group) + " --topic " + ShellWords.quote(topic);
        return ConditionKind.MESSAGES_PASSED_OVER.of(
                group + "/" + topic,
                wantedNow || crashLoop ? Severity.ERROR : Severity.WARNING,
                "consumer group " + group + " has skipped " + Plurals.count(passedOver.count(), "message")
                        + " of topic " + topic
                        + " since " + since + ", which " + (wantedNow ? "a member wants" : departed)
                        + " with the filter " + passedOver.missedByText(),
                replayAdvice(members, topic, rollout, "run triad group replay " + target)
                        + "; to give them up, run triad group dismiss " + target + " --before " + before);
    }

    private static String replayAdvice(Coverage members, String topic, TopicRollout rollout, String replay) {
        PassedOver passedOver = rollout.passedOver();
        if (!passedOver.isWantedBy(members.filters(topic))) {
            return "when a member wants them again, " + replay;
        }
        if (passedOver.wouldBeMissedBy(members, topic)) {
            String finish = "finish the deployment, because the members that read now would skip them again";
            return members.refused().isEmpty()
                    ? finish
                    : "stop " + names(members.refused()) + "; if that is another service, give it a consumer group"
                            + " that starts at " + Instant.ofEpochMilli(passedOver.firstMillis())
                            + "; if that version is to replace the other members, "
                            + finish;
        }
        boolean justReturned = rollout.wanted().stream()
                .anyMatch(each -> each.filter().equals(rollout.covering()) && each.leftAt() != TopicRollout.PRESENT);
        return justReturned ? "when that member has stopped restarting, " + replay : replay;
    }
}
