package io.triadmq.client.admin;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.Resolutions;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.protocol.transaction.TransactionPage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Lists and resolves transactional messages that are open, parked, or wait for an earlier one. Every call blocks,
 * throws {@link RequestFailedException} when it fails, and may be repeated. Thread-safe.
 *
 * <p>A <i>parked</i> message has run out of transaction checks and waits for an operator.
 *
 * <p>The broker parks a message only if {@code transactionCheckMax} is set. It never parks a message of a {@code
 * JdbcProducer}, or one that keeps the order of its sharding key. A parked message also appears in the topic {@code
 * TRANS_CHECK_MAX_TIME_TOPIC}, and RocketMQ's {@code resumeCheckHalfMessage} has it checked again. The broker refuses a
 * producer group's new transactions while it has too many messages that 15 checks have left open.
 *
 * <p>A commit makes a message wait if an earlier message of its key is still open. A message without a transaction can
 * wait too; it is listed under its message id and without a producer group, and no call here drops it. A committed
 * delayed message leaves the list, and is delivered when it is due. While a broker group is down, {@code triad
 * transaction list} shows the rest and exits with 1.
 */
public final class Transactions {
    private final AdminCalls calls;

    Transactions(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * The result of {@link #list}.
     *
     * @param messages oldest first
     * @param more whether the limit has cut the list
     * @param failures the error of each broker group whose messages are missing
     */
    public record Page(
            List<PendingMessage> messages, boolean more, SortedMap<String, RequestFailedException> failures) {}

    /**
     * Lists the oldest matching messages of all broker groups that answer.
     *
     * @throws IllegalArgumentException if the limit is below 1
     */
    public Page list(TransactionFilter filter, int limit) {
        return list(filter, Map.of(), limit);
    }

    /**
     * As {@link #list(TransactionFilter, int)}, for a later page.
     *
     * @param after by broker group, the {@linkplain PendingMessage#position position} of its last message on the earlier pages
     */
    public Page list(TransactionFilter filter, Map<String, Long> after, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be 1 or more, got " + limit);
        }
        Set<String> groups = new TreeSet<>(new BrokerGroups(calls).expected().keySet());
        calls.groups().forEach(group -> groups.add(group.brokerName()));
        if (groups.isEmpty()) {
            throw new RequestFailedException(RequestFailedException.NO_ANSWER, "the NameServers know no broker group");
        }
        // Merged by their heads, so that a page has no gap in a broker group's positions even after its clock was set
        // back.
        PriorityQueue<Deque<PendingMessage>> unlisted = new PriorityQueue<>(
                Comparator.comparingLong(messages -> messages.getFirst().storeTime()));
        SortedMap<String, RequestFailedException> failures = new TreeMap<>();
        for (String group : groups) {
            try {
                List<PendingMessage> found = read(group, filter, after.getOrDefault(group, -1L) + 1, limit);
                if (!found.isEmpty()) {
                    unlisted.add(new ArrayDeque<>(found));
                }
            } catch (RequestFailedException e) {
                failures.put(group, e);
            }
        }
        List<PendingMessage> listed = new ArrayList<>();
        while (listed.size() < limit && !unlisted.isEmpty()) {
            Deque<PendingMessage> oldest = unlisted.remove();
            listed.add(oldest.removeFirst());
            if (!oldest.isEmpty()) {
                unlisted.add(oldest);
            }
        }
        return new Page(List.copyOf(listed), !unlisted.isEmpty(), failures);
    }

    /** Reads a pending message with its keys and body; empty if it is gone. Needs Get on its topic. */
    public Optional<ReceivedMessage> contentOf(PendingMessage message) {
        return new Messages(calls)
                .atPosition(message.brokerGroup(), message.position(), "message " + message.messageId()).stream()
                        .findFirst();
    }

    /** Whether a topic has a pending message in these broker groups. Skips those that cannot list transactions for this user. */
    public boolean anyPendingIn(String topic, Collection<String> brokerGroups) {
        calls.requireKnown(brokerGroups);
        for (String group : brokerGroups) {
            try {
                if (calls.answersUnknownRequests()
                        && !read(group, new TransactionFilter(null, topic, null, null), 0, 0)
                                .isEmpty()) {
                    return true;
                }
            } catch (RequestFailedException e) {
                if (e.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED && e.code() != ResponseCode.NO_PERMISSION) {
                    throw e;
                }
            }
        }
        return false;
    }

    private List<PendingMessage> read(String group, TransactionFilter filter, long fromPosition, int limit) {
        calls.requireKnown(List.of(group));
        List<PendingMessage> found = new ArrayList<>();
        for (long next = fromPosition; next >= 0 && found.size() <= limit; ) {
            long from = next;
            Command answer = calls.ask(
                    group,
                    () -> calls.listing(TriadCode.LIST_TRANSACTIONS)
                            .with("fromPosition", from)
                            .with("id", filter.id())
                            .with("topic", filter.topic())
                            .with("producerGroup", filter.producerGroup())
                            .with("state", filter.state()));
            TransactionPage page = BodyCodec.decode(
                    AdminCalls.require(answer, "the transactions of broker group " + group)
                            .body(),
                    TransactionPage.class);
            found.addAll(page.messages());
            next = page.nextPosition();
        }
        return found;
    }

    /**
     * All pending messages of one transaction. Fails unless every broker group answers.
     *
     * @param id of the transaction, or of any of its pending messages
     * @throws IllegalArgumentException if the id is null or blank
     */
    public List<PendingMessage> find(String id) {
        return find(id, null, null);
    }

    /**
     * As {@link #find(String)}.
     *
     * @param producerGroup needed only if several have sent a message with this id
     * @param brokerGroup asks only this one, for example while another is down; null for all
     */
    public List<PendingMessage> find(String id, @Nullable String producerGroup, @Nullable String brokerGroup) {
        if (id == null || id.isBlank()) {
            throw new IllegalArgumentException("the transaction id is empty");
        }
        List<PendingMessage> found = readAll(new TransactionFilter(id, null, producerGroup, null), brokerGroup);
        List<String> producers =
                found.stream().map(PendingMessage::producerGroup).distinct().toList();
        if (producers.size() > 1) {
            throw refusal(
                    "the producer groups " + producers + " have transactions with the id " + id + "; name one of them");
        }
        return found.isEmpty() || found.get(0).transactionId().equals(id)
                ? found
                : readAll(
                        new TransactionFilter(found.get(0).transactionId(), null, producers.get(0), null), brokerGroup);
    }

    private List<PendingMessage> readAll(TransactionFilter filter, @Nullable String brokerGroup) {
        if (brokerGroup != null) {
            return read(brokerGroup, filter, 0, Integer.MAX_VALUE);
        }
        Page page = list(filter, Integer.MAX_VALUE);
        if (!page.failures().isEmpty()) {
            throw page.failures().values().iterator().next();
        }
        return page.messages();
    }

    /**
     * Commits messages that {@link #find} returned, in order. After the first one, up to 100 share a request. Stops at the request with a
     * message that was rolled back meanwhile.
     */
    public void commit(List<PendingMessage> messages) {
        changeAll(messages, "commit", message -> resolve(message, "commit", SysFlag.TRANSACTION_COMMIT, "rolled back"));
    }

    /** Rolls back messages that {@link #find} returned, as {@link #commit} commits them. Refuses at once if one is committed. */
    public void rollback(List<PendingMessage> messages) {
        requireNoneCommitted(messages);
        changeAll(
                messages,
                "rollback",
                message -> resolve(message, "rollback", SysFlag.TRANSACTION_ROLLBACK, "committed"));
    }

    /** The check with which {@link #rollback} starts, for a dry run. */
    public static void requireNoneCommitted(List<PendingMessage> messages) {
        for (PendingMessage message : messages) {
            if (message.state().equals(PendingMessage.WAITING)) {
                throw refusal("transaction " + message.transactionId() + " cannot be rolled back: its message "
                        + message.messageId() + " is committed");
            }
        }
    }

    /** Starts the checks of these messages again. A message keeps the time of its first check. */
    public void recheck(List<PendingMessage> messages) {
        changeAll(messages, "recheck", message -> call(message, "recheck"));
    }

    /**
     * The first message goes alone, so that no other changes if the producer has just resolved the transaction the other way. After a
     * refusal, single requests name the message; they also serve older brokers.
     */
    private void changeAll(List<PendingMessage> messages, String action, Consumer<PendingMessage> alone) {
        messages.stream().limit(1).forEach(alone);
        Map<String, List<PendingMessage>> byBrokerGroup = messages.stream()
                .skip(1)
                .collect(Collectors.groupingBy(PendingMessage::brokerGroup, TreeMap::new, Collectors.toList()));
        byBrokerGroup.forEach((group, ofGroup) -> ofGroup.stream()
                .gather(Gatherers.windowFixed(Resolutions.MAX_MESSAGES))
                .forEach(part -> {
                    if (part.size() == 1 || !changeTogether(group, part, action)) {
                        part.forEach(alone);
                    }
                }));
    }

    private boolean changeTogether(String group, List<PendingMessage> part, String action) {
        Resolutions body = new Resolutions(part.stream()
                .map(message -> new Resolutions.Item(message.position(), message.messageId()))
                .toList());
        Command request = Command.request(TriadCode.RESOLVE_TRANSACTIONS)
                .with("action", action)
                .withBody(body.toJson());
        return CatalogCalls.isAccepted(
                () -> calls.call(group, request::copy, action + " of messages"),
                "messages " + part.getFirst().messageId() + " to "
                        + part.getLast().messageId());
    }

    private void resolve(PendingMessage message, String action, int expected, String otherwise) {
        if (call(message, action).fields().requiredInt("commitOrRollback") != expected) {
            throw refusal("message " + message.messageId() + " of transaction " + message.transactionId() + " was "
                    + otherwise + " before");
        }
    }

    private Command call(PendingMessage message, String action) {
        return calls.call(
                message.brokerGroup(),
                () -> Command.request(TriadCode.RESOLVE_TRANSACTION)
                        .with("position", message.position())
                        .with("msgId", message.messageId())
                        .with("action", action),
                action + " of message " + message.messageId());
    }

    private static RequestFailedException refusal(String why) {
        return new RequestFailedException(ResponseCode.ILLEGAL_OPERATION, why);
    }
}
