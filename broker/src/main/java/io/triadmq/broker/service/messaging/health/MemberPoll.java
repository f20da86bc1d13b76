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

    private List<CompletableFuture<Optional<Work>>> answers = List.of();

    MemberPoll(MemberCalls calls, String group) {
        this.calls = calls;
        this.group = group;
    }

    /** Replaces the earlier answers. A pull consumer has no listener, so a consumer group that has one is not asked. */
    void ask(List<ConsumerMember> members) {
        boolean answerable = members.size() <= MAX_MEMBERS
                && members.stream().noneMatch(member -> member.consumeType() == ConsumeType.CONSUME_ACTIVELY);
        answers = !answerable
                ? List.of()
                : members.stream()
                        .map(member -> calls.work(group, member.clientId()).exceptionally(failure -> Optional.empty()))
                        .toList();
    }

    void forget() {
        answers = List.of();
    }

    /** The sum of all answers; null unless every member has given one. */
    @Nullable
    Work answer() {
        List<Work> given = answers.stream()
                .flatMap(answer -> answer.getNow(Optional.empty()).stream())
                .toList();
        return given.size() < answers.size()
                ? null
                : given.stream().reduce(MemberPoll::sum).orElse(null);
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
