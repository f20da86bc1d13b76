package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.internal.SendStamps;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ClientConnection;
import io.triadmq.protocol.body.ConsumerConnection;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.deadletter.DeadLetterStates;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Administers dead letters: messages that a consumer group failed to consume after all retries. They stay until the log is
 * deleted or they are purged. Every call blocks and throws {@link RequestFailedException} when it fails. Thread-safe.
 */
public final class DeadLetters {
    /** How far a broker's clock may be ahead of this client's. */
    private static final long CLOCK_SLACK_MILLIS = 3_600_000;

    private final Admin admin;
    private final AdminCalls calls;
    private final SendStamps stamps = new SendStamps();

    DeadLetters(Admin admin, AdminCalls calls) {
        this.admin = admin;
        this.calls = calls;
    }

    /** The number of dead letters of each consumer group that has or had any. */
    public Map<String, Long> counts() {
        Map<String, Long> counts = new TreeMap<>();
        List<String> topics =
                admin.topics().stream().filter(SystemTopic::isDeadLetter).toList();
        for (String topic : calls.listsOnlyPermitted() ? admin.permissions().topicsWithGet(topics) : topics) {
            long count = admin.content(topic).stream()
                    .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                    .sum();
            counts.put(topic.substring(SystemTopic.DLQ_PREFIX.length()), count);
        }
        return counts;
    }

    /** The queues that hold a consumer group's dead letters, with their states. Empty if there never were any. */
    public List<DeadLetterQueue> queues(String group) {
        String topic = SystemTopic.deadLetterTopic(group);
        return calls.route(topic).isEmpty()
                ? List.of()
                : admin.content(topic).stream().map(this::withStates).toList();
    }

    private DeadLetterQueue withStates(QueueContent content) {
        Optional<DeadLetterStates> states = statesOf(content.queue());
        return new DeadLetterQueue(content, states.orElse(DeadLetterStates.ALL_OPEN), states.isPresent());
    }

    /** Whether the queue's broker group takes several dead letters in one request, and closes each as it stores the message. */
    boolean takesBatches(MessageQueue queue) {
        return askStates(queue).fields().booleanOr(DeadLetterCode.TAKES_BATCHES, false);
    }

    private Command askStates(MessageQueue queue) {
        return calls.ask(
                queue.brokerName(),
                () -> Command.request(DeadLetterCode.GET_DEAD_LETTER_STATES)
                        .with("topic", queue.topic())
                        .with("queueId", queue.queueId()));
    }

    /** Empty if the broker group stores no states. */
    Optional<DeadLetterStates> statesOf(MessageQueue queue) {
        Command answer = askStates(queue);
        if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            return Optional.empty();
        }
        AdminCalls.require(answer, "the states of " + queue.describe());
        return answer.fields().booleanOr(DeadLetterCode.TRACKED, false)
                ? Optional.of(BodyCodec.decode(answer.body(), DeadLetterStates.class))
                : Optional.empty();
    }

    /**
     * Marks the open dead letters in a range of offsets as discarded. It deletes nothing, and resent letters stay resent.
     *
     * @param queue as {@link DeadLetterQueue#queue}
     * @param endOffset exclusive
     * @throws RequestFailedException also if the queue is not {@linkplain DeadLetterQueue#isTracked tracked}
     */
    public void discard(MessageQueue queue, long beginOffset, long endOffset) {
        discard(List.of(new Range(queue, beginOffset, endOffset)));
    }

    /**
     * Offsets of a queue of dead letters.
     *
     * @param endOffset exclusive
     */
    public record Range(MessageQueue queue, long beginOffset, long endOffset) {
        /** The range that has only this dead letter. */
        public static Range of(ReceivedMessage letter) {
            return new Range(letter.queue(), letter.queueOffset(), letter.queueOffset() + 1);
        }
    }

    /** As {@link #discard(MessageQueue, long, long)} for several ranges, which share fsyncs. After a failure, some may be discarded. */
    public void discard(List<Range> ranges) {
        mark(
                ranges,
                DeadLetterState.DISCARDED,
                (range, answer) -> AdminCalls.require(
                        answer, "discarding dead letters in " + range.queue().brokerName()));
    }

    private void mark(List<Range> ranges, DeadLetterState state, BiConsumer<Range, Command> check) {
        calls.callAll(joined(ranges).stream()
                .map(range -> new AdminCalls.Call(
                        range.queue().brokerName(),
                        () -> Command.request(DeadLetterCode.MARK_DEAD_LETTERS)
                                .with("topic", range.queue().topic())
                                .with("queueId", range.queue().queueId())
                                .with("beginOffset", range.beginOffset())
                                .with("endOffset", range.endOffset())
                                .with("state", state.name()),
                        answer -> check.accept(range, answer)))
                .toList());
    }

    /** Joins neighbours, because each range costs a request and an audit record. */
    private static List<Range> joined(List<Range> ranges) {
        List<Range> joined = new ArrayList<>();
        for (Range range : ranges.stream()
                .sorted(Comparator.comparing(Range::queue).thenComparingLong(Range::beginOffset))
                .toList()) {
            boolean continues = !joined.isEmpty()
                    && joined.getLast().queue().equals(range.queue())
                    && joined.getLast().endOffset() == range.beginOffset();
            joined.add(
                    continues ? new Range(range.queue(), joined.removeLast().beginOffset(), range.endOffset()) : range);
        }
        return joined;
    }

    /**
     * Passes a consumer group's dead letters to the visitor, oldest first, until it returns false. Passes none if there
     * never were any.
     */
    public void browse(String group, Predicate<ReceivedMessage> visitor) {
        browse(group, 0, visitor);
    }

    /**
     * As {@link #browse(String, Predicate)}, from a time on.
     *
     * @param fromMillis dead-lettered at or after, milliseconds since 1970
     */
    public void browse(String group, long fromMillis, Predicate<ReceivedMessage> visitor) {
        String topic = SystemTopic.deadLetterTopic(group);
        if (calls.route(topic).isPresent()) {
            admin.messages().browse(topic, fromMillis, visitor);
        }
    }

    /** A consumer group's dead letter with this {@link ReceivedMessage#msgId()}; the oldest if there are several. */
    public Optional<ReceivedMessage> find(String group, String id) {
        List<ReceivedMessage> found = new ArrayList<>();
        browse(group, letter -> {
            if (letter.msgId().equals(id)) {
                found.add(letter);
            }
            return found.isEmpty();
        });
        return found.stream().findFirst();
    }

    /**
     * When a message became a dead letter, in milliseconds since 1970 by the brokers' clock.
     *
     * @param letter from {@link #browse} or {@link #find}
     */
    public long givenUpAt(ReceivedMessage letter) {
        // A dead letter keeps its original timestamp. Only the queue's index has the time of dead-lettering, and it
        // maps times to offsets. So search for the latest time whose offset is not after the dead letter.
        long low = letter.storeTimestamp();
        long high = Environment.current().currentTimeMillis() + CLOCK_SLACK_MILLIS;
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            if (admin.messages().firstOffsetAt(letter.queue(), middle) <= letter.queueOffset()) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * Redelivers an open dead letter to its consumer group only, with a retry count of 0. It stays among the dead letters, as
     * resent. A dead letter that is already resent or discarded is not sent, so a failed call is safe to retry. To send such a dead
     * letter, use {@link ResendRun#resendAgain}.
     *
     * @throws RequestFailedException also when {@link #checkResend} refuses
     */
    public void resend(String group, ReceivedMessage letter) {
        startResend(group, /* dryRun= */ false).resend(letter);
    }

    /**
     * Starts to resend several dead letters.
     *
     * @param dryRun only checks and counts
     */
    public ResendRun startResend(String group, boolean dryRun) {
        return new ResendRun(this, group, dryRun);
    }

    /** RocketMQ's brokers store no states, but still take resends. */
    void markResent(List<ReceivedMessage> letters) {
        mark(letters.stream().map(Range::of).toList(), DeadLetterState.RESENT, (_, answer) -> {
            if (answer.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                String ids = letters.getFirst().msgId()
                        + (letters.size() == 1 ? "" : " to " + letters.getLast().msgId());
                AdminCalls.require(answer, ids + " was resent, but may not be marked as resent");
            }
        });
    }

    /** A caller may also send another consumer group's dead letter, or a message that is none. */
    static boolean isLetterOf(String group, ReceivedMessage letter) {
        return letter.queue().topic().equals(SystemTopic.deadLetterTopic(group));
    }

    LetterSender sender(String group, MessageQueue source, boolean onlyIfOpen) {
        return new LetterSender(calls, stamps, group, source, onlyIfOpen);
    }

    /**
     * Refuses a resend that the running members would never receive, because none of them reads the retry topic. Sends nothing.
     * The check passes if no member runs, or if the user may not list the members.
     */
    public void checkResend(String group, ReceivedMessage letter) {
        Command answer = calls.ask(
                letter.queue().brokerName(),
                () -> Command.request(RequestCode.GET_CONSUMER_CONNECTION_LIST).with("consumerGroup", group));
        if (answer.code() != ResponseCode.SUCCESS) {
            return;
        }
        String topic = SystemTopic.retryTopic(group);
        ConsumerConnection members = BodyCodec.decode(answer.body(), ConsumerConnection.class);
        if (!members.subscriptionTable().containsKey(topic)
                && members.connectionSet().stream().noneMatch(ClientConnection::pops)) {
            throw new RequestFailedException(
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "no running member of consumer group " + group + " reads " + topic
                            + ", so a resent message would not arrive. The dead letters are unchanged. Subscribe the members to "
                            + topic
                            + " (readRetries() for TriadMQ's PullConsumer), or save the messages with triad dlq export "
                            + ShellWords.quote(group));
        }
    }

    /** Deletes all dead letters of a group. */
    public void purge(String group) {
        admin.deleteTopic(SystemTopic.deadLetterTopic(group));
    }
}
