package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendResult;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records what clients saw and what the operator gave up, and passes each event to the {@link Judge}s. Times are nanoseconds of the
 * simulation.
 *
 * <p>A deletion, a reset to now, a wipe, a restore, {@code forget}, or stopping a drained broker group gives up
 * messages whose sends have begun. A command that says that it has changed nothing gives nothing up. Any other failed
 * command may have taken effect. Order and saved offsets are judged before each such step, so the step forgives no
 * earlier skip.
 *
 * <p>A drained broker group may stop and be brought back. Later consumer groups are still owed its messages, but in no
 * order. The catalog must say that it is drained, and each of its nodes must be down, frozen or cut off from a
 * NameServer. A forgotten broker group that runs while all others are down owes none of its messages.
 *
 * <p>A lost store releases consumer groups only from the messages of its own broker group. After a deletion or a loss,
 * offsets are used again. The judges that compare offsets then leave the affected queues out. A revocation or a
 * deletion ends only if the operator gives up every store that had confirmed it.
 */
final class Oracle {
    static final long NEVER = Long.MAX_VALUE;

    /** The subscription of the consumer groups that filter. It leaves one tag out. */
    static final String FILTER = "tag-1 || tag-2 || tag-3 || tag-4";

    /** One message. Its body starts with its id. */
    static final class Sent {
        final int id;
        final String body;
        final String sentTo;
        final @Nullable String key;
        final long began;

        /** Differs from {@link #sentTo} after an undelete under another name. */
        String topic;

        /** Whether the operator has deleted its topic, and has not certainly undeleted it. */
        boolean deleted;

        /** The id that its producer has given it; null until a client has seen that id. */
        @Nullable
        String messageId;

        /** The name of a named message. */
        @Nullable
        String name;

        /** Whether a cancel of its name may have been stored after it. */
        boolean mayBeCancelled;

        /** Whether another message with its name may have been stored after it. */
        boolean mayBeReplaced;

        long due;
        long acknowledged = NEVER;

        /** When its producer learned that it is stored, also as a half message. */
        long stored = NEVER;

        /** False until a transaction commits, and after a refusal. */
        boolean mayArrive = true;

        /** True from the acknowledgement on; for a transaction, from its local commit. */
        boolean mustArrive;

        @Nullable
        MessageQueue queue;

        /** The first position that a client has seen while its queue was {@linkplain Oracle#isIntact intact}. */
        @Nullable
        Position position;

        /** Whether retention may have deleted it. */
        boolean expired;

        /** Whether its send has failed with a refusal. */
        boolean refused;

        /** Whether its producer's retry has found it stored. */
        boolean retried;

        /** When a recall of it returned true. */
        long recalled = NEVER;

        /** When a recall of it returned false. */
        long recallTooLate = NEVER;

        /** The messages of its batch, in order; empty if it was sent alone. */
        List<Sent> batch = List.of();

        /** The previous message of its key, if a strict producer has sent both without resuming the key. */
        @Nullable
        Sent predecessor;

        /** Null unless it is a transaction's message. */
        @Nullable
        Transaction transaction;

        /** All calls with it, in any consumer group. */
        final List<Call> calls = new ArrayList<>();

        private Sent(int id, String padding, String topic, @Nullable String key, long began) {
            this.body = id + padding;
            this.id = id;
            this.sentTo = topic;
            this.topic = topic;
            this.key = key;
            this.began = began;
        }

        String tag() {
            return "tag-" + id % 5;
        }

        List<Call> callsOf(Reader reader) {
            return calls.stream().filter(call -> call.reader.equals(reader)).toList();
        }

        /** Also true if the producer has not learned the queue. */
        boolean isOn(String brokerGroup) {
            return queue == null || queue.brokerName().equals(brokerGroup);
        }

        @Override
        public String toString() {
            return "message " + id + " of " + topic + " (" + (key == null ? "" : "key " + key + ", ") + "sent at "
                    + seconds(began) + (queue == null ? "" : " to " + queue.brokerName() + " queue " + queue.queueId())
                    + ")";
        }
    }

    /** What the producers know about a transaction. */
    static final class Transaction {
        /** Whether it keeps the order of a key, and so is never parked. */
        final boolean ordered;

        /** Until then, the application answers UNKNOWN. */
        long inDoubtUntil;

        /** When brokers have asked for the outcome. */
        final List<Long> checks = new ArrayList<>();

        Transaction(boolean ordered) {
            this.ordered = ordered;
        }
    }

    /** A successful reset of a consumer group's offsets, and what its command printed. */
    record Reset(boolean toBegin, long began, long ended, boolean hadMembers, String output) {
        /** False if the command has warned the operator to repeat it for the queue's broker group. */
        boolean covers(MessageQueue queue) {
            return !output.contains("broker group " + queue.brokerName() + " is down and keeps its offsets");
        }
    }

    /** The start or the close of a member. */
    static final class MemberChange {
        final long began;
        long ended = NEVER;

        MemberChange(long began) {
            this.began = began;
        }
    }

    /** A consumer group, or one broadcasting consumer, with its one topic. */
    static final class Reader {
        final String name;
        final String topic;
        final Consumers.Style style;
        final boolean startsAtEnd;

        /** It must get the messages whose sends began after this time. */
        long owedFrom;

        /** By broker group: a later {@link #owedFrom}, because that broker group may have lost its offsets. */
        final Map<String, Long> owedFromIn = new HashMap<>();

        long firstDelivery = NEVER;

        /** How often a message is retried before it becomes a dead letter; -1 if its listener never fails that often. */
        int maxRetries = -1;

        /** How long its listeners ask a failed message to wait. */
        Duration retryDelay = Duration.ofSeconds(1);

        /** Whether it subscribes to {@link #FILTER}, and not to all messages. */
        boolean filters;

        /** Whether a member of it has ever subscribed to {@link #FILTER}. */
        boolean hasFiltered;

        /** Whether its member is a pull consumer, which commits whatever its application has done. */
        boolean pulls;

        /** Whether its listeners have a bug, and fail on every third message. */
        boolean hasBug;

        /** When it was last deleted and not undeleted. Earlier calls belong to another consumer group of the same name. */
        long existsSince = -1;

        /** Whether it is a shared consumer group with order per key. */
        boolean hasOrderPerKey;

        /** Until when an operator may have moved its offsets. */
        long offsetsMovedUntil = -1;

        /** When a command that moves its offsets first failed with an unknown outcome. */
        long firstFailedReset = NEVER;

        /** Null unless the operator's last change of its offsets was a successful reset. */
        @Nullable
        Reset reset;

        /** Whether the operator may have deleted it, with its locks and retries. */
        boolean wasDeleted;

        /** Until when a crashed or frozen member may have held messages. */
        long memberFaultUntil = -1;

        /** When a member has last crashed; -1 if none has. */
        long lastCrash = -1;

        /** When a member last joined or left. */
        long membersChanged = -1;

        /** Each start and close of a member. */
        final List<MemberChange> memberChanges = new ArrayList<>();

        /** The number of running members. */
        int members;

        /** When a change of the topic's queues last made several members divide them anew. */
        long queuesChanged = -1;

        /** The broker groups in which a saved offset of it has been seen. */
        final Set<String> savedIn = new HashSet<>();

        /** The ids of the messages that have been seen in its dead-letter topic. */
        final Set<Integer> deadLetters = new HashSet<>();

        /** Its listeners fail on this message until the operator has skipped it. */
        @Nullable
        Sent blockedBy;

        /** The ids of the messages that have blocked it. {@link SkipJudge} judges them. */
        final Set<Integer> skippable = new HashSet<>();

        /** The operator has made it skip the messages with lower ids. */
        int skipsBelow;

        /** How often it may have lost its offsets. */
        private int losses;

        /** By message id: how many other messages it had got before. */
        private final Map<Integer, Integer> ranks = new HashMap<>();

        Reader(String name, String topic, Consumers.Style style, boolean startsAtEnd) {
            this.name = name;
            this.topic = topic;
            this.style = style;
            this.startsAtEnd = startsAtEnd;
            this.owedFrom = startsAtEnd ? NEVER : -1;
        }

        String subscription() {
            return filters ? FILTER : "*";
        }

        boolean subscribesTo(Sent message) {
            return message.topic.equals(topic) && (!filters || FILTER.contains(message.tag()));
        }

        /** Whether a listener has finished the message, or the message has become a dead letter. */
        boolean got(Sent message) {
            return ranks.containsKey(message.id) || deadLetters.contains(message.id);
        }

        /** How many other messages its listeners had finished before; -1 if none has finished this one. */
        int rankOf(Sent message) {
            return ranks.getOrDefault(message.id, -1);
        }

        /** What a deletion is about to put into the trash. */
        Saved save() {
            return new Saved(this, existsSince, owedFrom, skipsBelow, losses + 1, new HashMap<>(ranks));
        }

        boolean hadOffsetsAt(long time) {
            return style != Consumers.Style.BROADCASTING && firstDelivery < time;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** What a consumer group was owed, and had got, before a deletion. */
    record Saved(
            Reader reader, long existsSince, long owedFrom, int skipsBelow, int losses, Map<Integer, Integer> ranks) {
        /** False if the consumer group may also have lost offsets by something other than that deletion. */
        boolean isCurrent() {
            return reader.losses == losses;
        }

        /** An undelete has given the offsets to this consumer group. */
        void restoreIn(Reader heir) {
            heir.owedFrom = Math.min(heir.owedFrom, owedFrom);
            heir.existsSince = existsSince;
            heir.skipsBelow = skipsBelow;
            heir.wasDeleted = true;
            ranks.forEach(heir.ranks::putIfAbsent);
        }
    }

    final List<Sent> messages = new ArrayList<>();
    final Map<String, Sent> byMessageId = new HashMap<>();
    final List<Reader> readers = new ArrayList<>();
    final List<Violation> violations = new ArrayList<>();

    final List<Judge> judges = new ArrayList<>();
    final Set<Guarantee> exercised = EnumSet.noneOf(Guarantee.class);

    /** The allowances that the run has needed. */
    final Set<Allowance> allowances = EnumSet.noneOf(Allowance.class);

    final PopResponses popResponses;

    /** By topic: a consumer group that starts after the faults, and reads everything that is stored. */
    final Map<String, Reader> auditors = new TreeMap<>();

    /** By member of a consumer group: its listener finishes no new call before this time. */
    final Map<SimProcess, Long> heldUpUntil = new HashMap<>();

    /** Spaces after the id in each body. */
    String padding = "";

    private final Simulation sim;
    private final List<BiPredicate<Reader, Sent>> givenUp = new ArrayList<>();
    private final List<BiPredicate<Reader, Sent>> unordered = new ArrayList<>();

    /** By topic: when its consumer groups may last have been lost. */
    private final Map<String, Long> resets = new HashMap<>();

    /** The queues whose offsets may have started again, or gone back. */
    private final List<Predicate<MessageQueue>> disrupted = new ArrayList<>();

    private CompletableFuture<Boolean> nextSend = new CompletableFuture<>();
    private CompletableFuture<Boolean> nextFinishedCall = new CompletableFuture<>();

    Oracle(Simulation sim) {
        this.sim = sim;
        this.popResponses = new PopResponses(sim);
    }

    static String seconds(long nanos) {
        return nanos / 1_000_000_000 + "." + nanos / 100_000_000 % 10 + " s";
    }

    Sent send(String topic, @Nullable String key) {
        Sent message = new Sent(messages.size(), padding, topic, key, sim.nanos());
        messages.add(message);
        nextSend.complete(true);
        return message;
    }

    /** Completes when a producer next sends a message. */
    CompletableFuture<Boolean> nextSend() {
        nextSend = new CompletableFuture<>();
        return nextSend;
    }

    /** Completes when a listener next returns. */
    CompletableFuture<Boolean> nextFinishedCall() {
        nextFinishedCall = new CompletableFuture<>();
        return nextFinishedCall;
    }

    /** Whether a message was acknowledged and a listener was called in the last seconds. */
    boolean hasTraffic() {
        long since = sim.nanos() - Duration.ofSeconds(3).toNanos();
        return messages.stream().anyMatch(it -> it.stored != NEVER && it.stored > since && !it.calls.isEmpty());
    }

    /** A listener, in the calling process, has been called with a message. */
    Call callBegan(Reader reader, ReceivedMessage received, Call.Grant grant) {
        Sent message = messages.get(Producers.idOf(received.body()));
        Call call = new Call(reader, message, received, grant, sim.nanos());
        locate(message, call.position());
        identify(message, received.msgId());
        judges.forEach(judge -> judge.callBegan(call));
        message.calls.add(call);
        return call;
    }

    void callEnded(Call call, Call.Outcome outcome) {
        call.ended = sim.nanos();
        call.outcome = outcome;
        Reader reader = call.reader;
        if (outcome != Call.Outcome.FAILED) {
            reader.ranks.putIfAbsent(call.message.id, reader.ranks.size());
            if (call.message.began > resets.getOrDefault(reader.topic, -1L)) {
                reader.firstDelivery = Math.min(reader.firstDelivery, sim.nanos());
            }
        }
        judges.forEach(judge -> judge.callEnded(call));
        nextFinishedCall.complete(true);
    }

    void acknowledged(Sent message, SendResult result) {
        message.acknowledged = message.stored = sim.nanos();
        message.mustArrive = true;
        // The result of a delayed message has no offset.
        storedAt(message, result, message.due == 0 ? result.queueOffset() : -1);
    }

    /** @param offset -1 if the message is not in its queue yet */
    void storedAt(Sent message, SendResult result, long offset) {
        message.queue = result.messageQueue();
        message.retried = result.duplicate();
        identify(message, result.msgId());
        Position position = offset < 0 ? null : new Position(result.messageQueue(), offset);
        locate(message, position);
        judges.forEach(judge -> judge.acknowledged(message, position));
    }

    private void identify(Sent message, String messageId) {
        message.messageId = messageId;
        byMessageId.put(messageId, message);
    }

    private void locate(Sent message, @Nullable Position position) {
        if (message.position == null && position != null && isIntact(position.queue())) {
            message.position = position;
        }
    }

    /** Returns the text of the error. */
    String failed(Sent message, Throwable thrown) {
        Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (failure instanceof SendRefusedException) {
            message.mayArrive = false;
            message.refused = true;
        } else if (!(failure instanceof SendException)) {
            sim.fail(failure);
        }
        return String.valueOf(failure.getMessage());
    }

    /** Runs a command that may delete the queues, unless it is refused. The judges have their say before it. */
    Cluster.Result disrupt(Predicate<MessageQueue> queues, Supplier<Cluster.Result> command) {
        beforeGivingUp();
        disrupted.add(queues);
        Cluster.Result result = command.get();
        if (result.wasRefused()) {
            disrupted.remove(queues);
        }
        return result;
    }

    /** The broker group has lost its store or gone back in time, or has left for good. */
    void disrupt(String brokerGroup) {
        disrupted.add(queue -> queue.brokerName().equals(brokerGroup));
    }

    void beforeGivingUp() {
        judges.forEach(Judge::beforeGivingUp);
    }

    void afterReset(Reader reader) {
        judges.forEach(judge -> judge.afterReset(reader));
    }

    /** Whether each offset of the queue has meant the same message during the whole run. */
    boolean isIntact(MessageQueue queue) {
        // A topic under another name has come out of the trash.
        boolean isOriginal =
                Operator.TOPICS.contains(queue.topic()) && !queue.brokerName().equals(Operator.LAB_GROUP);
        return isOriginal && disrupted.stream().noneMatch(queues -> queues.test(queue));
    }

    /** Whether that holds for all queues of all topics. */
    boolean isIntact() {
        return disrupted.isEmpty();
    }

    /** Releases the cluster from messages whose sends have begun by now. Later sends are never given up. */
    void giveUp(BiPredicate<Reader, Sent> which) {
        int count = messages.size();
        givenUp.add((reader, message) -> message.id < count && which.test(reader, message));
    }

    /** As {@link #giveUp}, but also for later sends. */
    void giveUpForGood(Predicate<Sent> which) {
        givenUp.add((reader, message) -> which.test(message));
    }

    /** As {@link #giveUp}, but the messages stay owed. They may only come after newer ones of their keys. */
    void giveUpOrder(BiPredicate<Reader, Sent> which) {
        int count = messages.size();
        unordered.add((reader, message) -> message.id < count && which.test(reader, message));
    }

    boolean isOwedInOrder(Reader reader, Sent message) {
        return isOwed(reader, message) && unordered.stream().noneMatch(rule -> rule.test(reader, message));
    }

    /** A consumer group that starts at the end may then start there again, and is owed nothing until its next start. */
    void mayHaveLostConsumerGroups(String topic) {
        resets.put(topic, sim.nanos());
        readers.stream().filter(it -> it.topic.equals(topic)).forEach(Oracle::mayHaveLostOffsets);
    }

    /** As {@link #mayHaveLostConsumerGroups}, but the other broker groups still owe their messages. */
    void mayHaveLostConsumerGroupsIn(String brokerGroup) {
        for (Reader reader : readers) {
            resets.put(reader.topic, sim.nanos());
            reader.losses++;
            reader.firstDelivery = NEVER;
            if (reader.startsAtEnd) {
                reader.owedFromIn.put(brokerGroup, NEVER);
            }
        }
    }

    static void mayHaveLostOffsets(Reader reader) {
        reader.losses++;
        reader.firstDelivery = NEVER;
        reader.owedFrom = reader.startsAtEnd ? NEVER : reader.owedFrom;
    }

    /** The operator has made the consumer group skip all that was sent so far. */
    void skipAll(Reader reader) {
        reader.skipsBelow = messages.size();
        reader.losses++;
    }

    boolean isOwed(Reader reader, Sent message) {
        return message.mustArrive
                && reader.subscribesTo(message)
                && message.began > reader.owedFrom
                && !message.deleted
                && message.id >= reader.skipsBelow
                && reader.owedFromIn.entrySet().stream()
                        .noneMatch(from -> message.isOn(from.getKey()) && message.began <= from.getValue())
                && givenUp.stream().noneMatch(rule -> rule.test(reader, message));
    }

    Stream<Sent> missing(Reader reader) {
        return messages.stream().filter(it -> !reader.got(it) && isOwed(reader, it));
    }

    /** Counts an allowance. A judge calls this when it accepts something that it would report without the allowance. */
    void allow(Allowance allowance) {
        allowances.add(allowance);
    }

    /** Returns whether the condition holds, and counts the allowance if it does. Call it only when a violation depends on the result. */
    boolean allows(Allowance allowance, boolean condition) {
        if (condition) {
            allow(allowance);
        }
        return condition;
    }

    /** As {@link #allows(Allowance, boolean)}, for the first of several allowances that applies. */
    boolean allows(Optional<Allowance> allowance) {
        allowance.ifPresent(this::allow);
        return allowance.isPresent();
    }

    Violation violation(Kind kind, String text) {
        return new Violation(kind, text + ", as of " + seconds(sim.nanos()), sim.nanos(), null);
    }

    void report(Kind kind, String text) {
        violations.add(violation(kind, text));
    }

    void report(Kind kind, Call call, String detail) {
        String text = call.reader + " got " + call.message + " in " + call + ", " + detail;
        violations.add(new Violation(kind, text, sim.nanos(), call.message));
    }
}
