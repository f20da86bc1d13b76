package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.service.messaging.deadletter.MemberCalls;
import io.triadmq.broker.service.messaging.deadletter.MemberCalls.Work;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.protocol.body.ConsumeType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the members of one consumer group about their listeners, without waiting for the answers. Not thread-safe. */
final class MemberPoll {
    /** The leader judges a larger consumer group by its offsets and deliveries alone. */
    private static final int MAX_MEMBERS = 200;

    private final MemberCalls calls;
    private final String group;

    private List<Asked> asked = List.of();

    private record Asked(ConsumerMember member, CompletableFuture<Optional<Work>> answer) {}

    MemberPoll(MemberCalls calls, String group) {
        this.calls = calls;
        this.group = group;
    }

    /** Replaces the earlier answers. */
    void ask(List<ConsumerMember> members) {
        asked = members.size() > MAX_MEMBERS
                ? List.of()
                : members.stream()
                        .map(member -> new Asked(member, answerOf(member)))
                        .toList();
    }

    /** A pull consumer has no listener. */
    private CompletableFuture<Optional<Work>> answerOf(ConsumerMember member) {
        return member.consumeType() == ConsumeType.CONSUME_ACTIVELY
                ? CompletableFuture.completedFuture(Optional.empty())
                : calls.work(group, member.clientId()).exceptionally(failure -> Optional.empty());
    }

    /** The sum of the answers of a topic's members; null unless each of them has given one. */
    @Nullable
    Work of(String topic) {
        List<Optional<Work>> answers = asked.stream()
                .filter(each -> each.member().subscriptions().containsKey(topic))
                .map(each -> each.answer().getNow(Optional.empty()))
                .toList();
        return answers.contains(Optional.empty())
                ? null
                : answers.stream()
                        .flatMap(Optional::stream)
                        .reduce(MemberPoll::sum)
                        .orElse(null);
    }

    private static Work sum(Work one, Work other) {
        return new Work(
                one.unfinished() + other.unfinished(),
                one.running() + other.running(),
                one.finishing() || other.finishing(),
                one.finishMark() + other.finishMark(),
                one.hasFreeThread() || other.hasFreeThread());
    }
}
