package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Violation.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One member of an orderly consumer group owns a queue at a time, each new owner has a higher fencing token, and the leader refuses a
 * former owner's offset. Only a call that froze may continue beside the new owner.
 */
final class OwnershipJudge implements Judge {
    private record Lock(Reader reader, MessageQueue queue) {}

    private final Oracle oracle;
    private final Probe probe;
    private final Map<Lock, Call> newest = new HashMap<>();
    private final Map<Lock, List<Call>> running = new HashMap<>();

    OwnershipJudge(Oracle oracle, Probe probe) {
        this.oracle = oracle;
        this.probe = probe;
    }

    private boolean appliesTo(Call call) {
        return call.reader.style == Style.ORDERLY && !call.reader.wasDeleted && oracle.isIntact(call.queue());
    }

    @Override
    public void callBegan(Call call) {
        // A listener that froze goes on with the other messages of its call.
        boolean froze = call.grant.at() < call.began && call.member.wasPausedAfter(call.grant.at());
        if (!appliesTo(call)) {
            return;
        }
        Lock lock = new Lock(call.reader, call.queue());
        if (froze) {
            if (!newest.getOrDefault(lock, call).member.equals(call.member)) {
                oracle.allow(Allowance.FROZEN_OWNER);
            }
            return;
        }
        List<Call> others = running.computeIfAbsent(lock, unused -> new ArrayList<>());
        others.removeIf(other -> other.outcome != Call.Outcome.RUNNING || !other.member.isAlive());
        for (Call other : others) {
            if (!other.member.equals(call.member)
                    && !oracle.allows(Allowance.FROZEN_OWNER, other.member.wasPausedAfter(other.began))) {
                oracle.report(Kind.TWO_OWNERS, call, "during " + other);
            } else if (other.member.equals(call.member) && hasSameKey(call, other)) {
                oracle.report(Kind.TWO_OWNERS, call, "during " + other + " with the same key");
            }
        }
        others.add(call);

        Call previous = newest.put(lock, call);
        if (previous == null) {
            return;
        }
        boolean moved = !previous.member.equals(call.member);
        if (call.grant.fencingToken() < previous.grant.fencingToken()
                || (moved && call.grant.fencingToken() == previous.grant.fencingToken())) {
            oracle.report(Kind.TWO_OWNERS, call, "without a higher token than " + previous);
        } else if (moved) {
            oracle.exercised.add(Guarantee.ONE_OWNER);
            commitLate(previous);
        }
    }

    private static boolean hasSameKey(Call call, Call other) {
        String key = call.received.shardingKey();
        return key != null && key.equals(other.received.shardingKey());
    }

    /** Sends the commit that the network could have held back. Offset 0 does no harm if the leader accepts it. */
    private void commitLate(Call former) {
        Command commit = Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .with("consumerGroup", former.reader.name)
                .with("commitOffset", 0)
                .with(OffsetField.LAST_RESET, 0)
                .with(OffsetField.LOCK_EPOCH, former.grant.fencingToken());
        probe.inBackground(probe.askLeader(former.queue(), commit).thenAccept(answer -> {
            if (answer.isPresent() && appliesTo(former)) {
                oracle.exercised.add(Guarantee.FORMER_OWNER_FENCED);
                if (answer.get().code() == ResponseCode.SUCCESS) {
                    oracle.report(
                            Kind.FORMER_OWNER_SAVES,
                            former,
                            "and its token still saves offsets after the queue has moved");
                }
            }
        }));
    }
}
