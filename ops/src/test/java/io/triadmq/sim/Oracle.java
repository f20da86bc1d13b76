package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges a run only by what clients saw and what the operator gave up. Times are nanoseconds of the simulation. */
final class Oracle {
    static final long NEVER = Long.MAX_VALUE;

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

        private Sent(int id, String padding, String topic, @Nullable String key, long began) {
            this.body = id + padding;
            this.id = id;
            this.sentTo = topic;
            this.topic = topic;
            this.key = key;
            this.began = began;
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

    /** A consumer group, or one broadcasting consumer, with its one topic. */
    static final class Reader {
        final String name;
        final String topic;
        final Consumers.Style style;
        final boolean startsAtEnd;

        /** It must get the messages whose sends began after this time. */
        long owedFrom;

        long firstDelivery = NEVER;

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

        boolean got(Sent message) {
            return ranks.containsKey(message.id);
        }

        /** What a deletion is about to put into the trash. */
        Saved save() {
            return new Saved(this, owedFrom, skipsBelow, losses + 1, new HashMap<>(ranks));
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
    record Saved(Reader reader, long owedFrom, int skipsBelow, int losses, Map<Integer, Integer> ranks) {
        /** False if the consumer group may also have lost offsets by something other than that deletion. */
        boolean isCurrent() {
            return reader.losses == losses;
        }

        /** An undelete has given the offsets to this consumer group. */
        void restoreIn(Reader heir) {
            heir.owedFrom = Math.min(heir.owedFrom, owedFrom);
            heir.skipsBelow = skipsBelow;
            ranks.forEach(heir.ranks::putIfAbsent);
        }
    }

    final List<Sent> messages = new ArrayList<>();
    final List<Reader> readers = new ArrayList<>();
    final List<Violation> violations = new ArrayList<>();

    /** Spaces after the id in each body. */
    String padding = "";

    private final Simulation sim;
    private final List<BiPredicate<Reader, Sent>> givenUp = new ArrayList<>();

    /** By topic: when its consumer groups may last have been lost. */
    private final Map<String, Long> resets = new HashMap<>();

    Oracle(Simulation sim) {
        this.sim = sim;
    }

    static String seconds(long nanos) {
        return nanos / 1_000_000_000 + "." + nanos / 100_000_000 % 10 + " s";
    }

    Sent send(String topic, @Nullable String key) {
        Sent message = new Sent(messages.size(), padding, topic, key, sim.nanos());

        messages.add(message);
        return message;
    }

    /** A listener has been called with the message. */
    void arrived(Reader reader, Sent message) {
        if (!message.mayArrive) {
            report(Kind.MUST_NOT_ARRIVE, reader, message, " although it was refused or not committed");
        } else if (sim.nanos() < message.due) {
            report(Kind.EARLY, reader, message, " " + seconds(message.due - sim.nanos()) + " before its time");
        }
    }

    /** A listener has reported success. */
    void consumed(Reader reader, Sent message) {
        reader.ranks.putIfAbsent(message.id, reader.ranks.size());
        if (message.began > resets.getOrDefault(reader.topic, -1L)) {
            reader.firstDelivery = Math.min(reader.firstDelivery, sim.nanos());
        }
    }

    void acknowledged(Sent message, MessageQueue queue) {
        message.queue = queue;
        message.acknowledged = message.stored = sim.nanos();
        message.mustArrive = true;
    }

    /** Returns the text of the error. */
    String failed(Sent message, Throwable thrown) {
        Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (failure instanceof SendRefusedException) {
            message.mayArrive = false;
            readers.stream().filter(it -> it.got(message)).forEach(it -> arrived(it, message));
        } else if (!(failure instanceof SendException)) {
            sim.fail(failure);
        }
        return String.valueOf(failure.getMessage());
    }

    /** Releases the cluster from messages whose sends have begun by now. Later sends are never given up. */
    void giveUp(BiPredicate<Reader, Sent> which) {
        int count = messages.size();
        givenUp.add((reader, message) -> message.id < count && which.test(reader, message));
    }

    /** A consumer group that starts at the end may then start there again, and is owed nothing until its next start. */
    void mayHaveLostConsumerGroups(String topic) {
        resets.put(topic, sim.nanos());
        readers.stream().filter(it -> it.topic.equals(topic)).forEach(Oracle::mayHaveLostOffsets);
    }

    static void mayHaveLostOffsets(Reader reader) {
        reader.losses++;
        reader.firstDelivery = NEVER;
        reader.owedFrom = reader.startsAtEnd ? NEVER : reader.owedFrom;
    }

    private Stream<Sent> owed(Reader reader) {
        return messages.stream()
                .filter(it -> it.mustArrive && it.topic.equals(reader.topic) && it.began > reader.owedFrom)
                .filter(it -> !it.deleted && it.id >= reader.skipsBelow)
                .filter(it -> givenUp.stream().noneMatch(rule -> rule.test(reader, it)));
    }

    Stream<Sent> missing(Reader reader) {
        return owed(reader).filter(it -> !reader.ranks.containsKey(it.id));
    }

    /**
     * Reports every missing message and every change of order.
     *
     * @param auditors by topic, a new concurrent consumer group that has read everything that is stored
     * @param remedyNamed whether {@code triad status} fails and says what to do, which excuses a stall but no loss
     */
    void judge(Map<String, Reader> auditors, boolean remedyNamed) {
        for (Reader reader : readers) {
            Reader auditor = auditors.get(reader.topic);
            missing(reader).forEach(message -> {
                if (!auditor.ranks.containsKey(message.id)) {
                    report(Kind.LOST, reader, message, "");
                } else if (!remedyNamed) {
                    report(Kind.NOT_DELIVERED, reader, message, "");
                }
            });
            if (reader.style == Consumers.Style.ORDERLY) {
                judgeOrder(reader);
            }
        }
    }

    /** One producer at a time sends a key, so the ids of its acknowledged messages give their order. */
    private void judgeOrder(Reader reader) {
        Map<String, Sent> previous = new HashMap<>();
        owed(reader)
                .filter(it -> it.key != null && it.acknowledged != NEVER && reader.ranks.containsKey(it.id))
                .forEach(next -> Optional.ofNullable(previous.put(next.key, next))
                        .filter(first -> reader.ranks.get(next.id) < reader.ranks.get(first.id))
                        .ifPresent(first -> violations.add(new Violation(
                                Kind.REORDERED,
                                reader + " got " + next + " before " + first,
                                first.began,
                                next.acknowledged,
                                reader,
                                first,
                                next))));
    }

    void report(Kind kind, Reader reader, Sent message, String detail) {
        String text = reader
                + (reader.got(message) || kind == Kind.EARLY || kind == Kind.MUST_NOT_ARRIVE
                        ? " got "
                        : " did not get ")
                + message
                + detail;
        violations.add(new Violation(kind, text, message.began, sim.nanos(), reader, message, null));
    }

    void report(Kind kind, String text, long from) {
        violations.add(new Violation(kind, text + " at " + seconds(sim.nanos()), from, sim.nanos(), null, null, null));
    }
}
