package io.triadmq.sim;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyStory;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks {@code explain} about random messages, at random moments and at the end of the run. An answer may be unsure, but never wrong.
 * {@link MessageTruth} and {@link GroupTruth} compare each answer with what the clients really did between the question and the answer.
 *
 * <p>The judge asks about every 6 s, and 5 times at the end: by id, and one time in 12 by key or name. It favors the
 * messages that are new, undelivered, failed, given up or delivered to two members. An answer is a violation if it does
 * one of these things:
 *
 * <ul>
 *   <li>{@code FALSE_DONE}: says {@code DONE}, and no listener of the consumer group has finished the message.
 *   <li>{@code FALSE_LEFT_OUT}: says that a filter, a start, a reset or a rollout has left out a message that a
 *       listener got, without {@code mayBeProcessed}.
 *   <li>{@code FALSE_GIVEN_UP}: says that a message was given up that never was, or that a listener has handled since,
 *       without {@code mayBeProcessed}.
 *   <li>{@code UNSAFE_ADVICE}: advises a resend or a rewind of a handled message, without {@code mayRepeatEffects}.
 *   <li>{@code FALSE_STATE}: names a cause that does not exist, or a state of the message that its producer or a
 *       delivery contradicts.
 *   <li>{@code NOT_FOUND}: misses a stored message, and names no gap in the search.
 * </ul>
 *
 * <p>For {@code BLOCKED}, the consumer group must keep an order, and the blocker must come earlier in the same queue.
 * With order per key, it must have the same key. A listener must be working on the blocker or its batch, or must have
 * failed on it.
 *
 * <p>The judge does not check the numbers and times in an answer, or the states {@code WAITING}, {@code NO_MEMBER},
 * {@code UNREADABLE}, {@code ROLLOUT}, {@code BARRIER} and {@code IN_PROGRESS}. {@code PASSED} and {@code UNKNOWN}
 * claim nothing, and count as unsure. The judge takes a consumer group that is created after a deletion for a new one.
 * An answer about a push or shared consumer counts as unsure if its state is unknown, or if it has {@code
 * mayBeProcessed}.
 */
final class ExplainJudge implements Judge {
    private static final String HOST = "127.1.6.3";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONG_CALL = Duration.ofSeconds(10);
    private static final int LONGEST_PAUSE_MILLIS = 12_000;
    private static final int LAST_QUESTIONS = 5;

    /** A search for a key explains up to 20 messages in each broker group, so only one question in so many names a key. */
    private static final int BY_KEY_EVERY = 12;

    /** The newest messages are the ones that move while the broker explains them. */
    private static final int NEWEST = 8;

    /** Counts the answers about TriadMQ's push and shared consumers. */
    static final class Answers {
        long all;
        long unsure;
    }

    /** The time between a question and its answer. A state is right if the message had it at any moment of that time. */
    record Span(long began, long ended) {}

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Leaders leaders;
    private final Answers answers;
    private final Random random;
    private final SimProcess process;

    /** The answers that a message will never be delivered. */
    private final Map<Sent, String> ruledOut = new HashMap<>();

    private @Nullable Admin admin;

    ExplainJudge(Cluster cluster, Oracle oracle, Leaders leaders, Answers answers) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.leaders = leaders;
        this.answers = answers;
        this.random = sim.random("explanations");
        this.process = sim.newProcess("explain", HOST);
        askLater();
    }

    private void askLater() {
        process.after(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)), () -> {
            ask(message -> true);
            askLater();
        });
    }

    /** Blocks. */
    void askAbout(String topic, int questions) {
        askNow(message -> message.sentTo.equals(topic), questions);
    }

    @Override
    public void conclude() {
        askNow(message -> true, LAST_QUESTIONS);
    }

    private void askNow(Predicate<Sent> which, int questions) {
        for (int left = questions; left > 0; left--) {
            process.run(() -> ask(which));
        }
    }

    private void ask(Predicate<Sent> which) {
        List<Sent> known = oracle.messages.stream()
                .filter(message -> message.messageId != null && which.test(message))
                .toList();
        if (known.isEmpty()) {
            return;
        }
        Sent message = choose(known);
        String key = keyOf(message);
        String text = key != null && random.nextInt(BY_KEY_EVERY) == 0 ? key : message.messageId;
        String topic = random.nextBoolean() ? message.topic : null;
        if (admin == null) {
            admin = new Admin(cluster.addresses(), TIMEOUT);
        }
        long began = sim.nanos();
        try {
            KeyStory answer = admin.stories().ofKey(text, topic, null);
            judge(text, topic, answer, new Span(began, sim.nanos()));
        } catch (RequestFailedException e) {
            sim.trace().add("explain " + text + " fails: " + e.getMessage());
        }
    }

    private static @Nullable String keyOf(Sent message) {
        return message.name == null ? message.key : message.name;
    }

    /** Most messages are simply done, so the choice favors the others. */
    private Sent choose(List<Sent> known) {
        List<Sent> favored = switch (random.nextInt(6)) {
            case 0 -> known.subList(Math.max(0, known.size() - NEWEST), known.size());
            case 1 -> known.stream().filter(ExplainJudge::isOutsideQueue).toList();
            case 2 -> known.stream().filter(ExplainJudge::hasFailed).toList();
            case 3 -> known.stream().filter(ExplainJudge::wasDisturbed).toList();
            case 4 -> known.stream().filter(ExplainJudge::wasGivenUp).toList();
            default -> known;
        };
        List<Sent> choices = favored.isEmpty() ? known : favored;
        return choices.get(random.nextInt(choices.size()));
    }

    private static boolean isOutsideQueue(Sent message) {
        return message.calls.isEmpty() || message.expired || message.deleted;
    }

    private static boolean hasFailed(Sent message) {
        return message.calls.stream().anyMatch(Call::hasFailed);
    }

    /** Whether a call has taken long, the message has become a dead letter, or two members have had it. */
    private static boolean wasDisturbed(Sent message) {
        return message.calls.stream()
                .anyMatch(call -> call.ended - call.began > LONG_CALL.toNanos()
                        || call.reader.deadLetters.contains(message.id)
                        || message.callsOf(call.reader).stream().anyMatch(other -> !other.member.equals(call.member)));
    }

    private static boolean wasGivenUp(Sent message) {
        return message.calls.stream().anyMatch(GroupTruth::givesUp);
    }

    private void judge(String text, @Nullable String topic, KeyStory answer, Span span) {
        for (MessageStory story : answer.messages()) {
            Sent message = oracle.byMessageId.get(story.message().id());
            if (message != null && !cancelsMovedName(message, story)) {
                judge(message, story, span);
            }
        }
        if (answer.searched().stream().allMatch(searched -> searched.gaps().isEmpty())) {
            oracle.messages.stream()
                    .filter(message -> text.equals(message.messageId) || text.equals(keyOf(message)))
                    .filter(message -> topic == null || topic.equals(message.topic))
                    .filter(message -> new MessageTruth(cluster, oracle, message, span).isStored())
                    .filter(message -> answer.messages().stream()
                            .noneMatch(story -> story.message().id().equals(message.messageId)))
                    .forEach(message -> oracle.report(
                            Kind.NOT_FOUND,
                            "explain " + text + " misses " + message + ", and has searched " + answer.searched()));
        }
    }

    /** When a name has moved, its producer also stores a cancel with the message's id in the former broker group. */
    private static boolean cancelsMovedName(Sent message, MessageStory story) {
        return message.name != null
                && !message.isOn(story.message().brokerName())
                && story.state() != MessageState.IN_QUEUE
                && story.state() != MessageState.SCHEDULED;
    }

    private void judge(Sent message, MessageStory story, Span span) {
        String said = "explain says at " + Oracle.seconds(span.began()) + " that " + message + " is ";
        MessageTruth truth = new MessageTruth(cluster, oracle, message, span);
        truth.objectionTo(story)
                .ifPresent(objection -> oracle.report(Kind.FALSE_STATE, said + story.state() + ", but " + objection));
        if (MessageTruth.NEVER_DELIVERED.contains(story.state())) {
            ruledOut.put(message, said + story.state());
        }
        for (GroupStory line : story.groups()) {
            oracle.readers.stream()
                    .filter(reader -> reader.name.equals(line.group()))
                    .findFirst()
                    .ifPresent(reader -> judge(reader, message, story.message(), line, span, said));
        }
    }

    private void judge(Reader reader, Sent message, MessageRef found, GroupStory line, Span span, String said) {
        GroupTruth truth = new GroupTruth(oracle, leaders, reader, message, span);
        truth.objectionTo(found, line)
                .ifPresent(objection -> oracle.report(
                        objection.kind(),
                        said + line.state() + " in " + reader + ", with the next step " + line.next() + ", but "
                                + objection.text() + "; its calls: " + truth.calls));
        if (truth.calls.stream().anyMatch(Call::hasFailed)) {
            oracle.exercised.add(Guarantee.EXPLAINED_FAILURE);
        }
        if (truth.wasHandledLast() && truth.calls.stream().anyMatch(GroupTruth::givesUp)) {
            oracle.exercised.add(Guarantee.EXPLAINED_SECOND_DELIVERY);
        }
        if (reader.style != Style.BROADCASTING && !reader.pulls) {
            answers.all++;
            answers.unsure += GroupTruth.isUnsure(line) ? 1 : 0;
        }
    }

    @Override
    public void callBegan(Call call) {
        String answer = ruledOut.remove(call.message);
        if (answer != null && oracle.isIntact(Objects.requireNonNullElse(call.message.queue, call.queue()))) {
            oracle.report(Kind.FALSE_STATE, call, "although " + answer);
        }
    }
}
