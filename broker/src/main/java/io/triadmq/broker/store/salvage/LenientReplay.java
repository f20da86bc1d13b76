package io.triadmq.broker.store.salvage;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.EntryFormat;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MessageBatchCursor;
import io.triadmq.broker.store.entry.MessageBatchEncoder;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.RecordChecksum;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.raftlog.CommittedEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the entries after a lost part of the log, during the offline repair (salvage) of a store. The state has
 * missed the lost entries, so later topic ids, queue offsets and producer sequences cannot be trusted. Topics are
 * therefore found by the names in the records, messages get new offsets, and offset commits only show which consumer
 * groups read a topic. In doubt, a message is delivered twice rather than lost.
 *
 * <p>Each send and command is applied as an entry of its own, at a position that keeps its records where they are.
 */
final class LenientReplay {
    private final Applier applier;
    private final ReplicaState state;
    private final LongPredicate unseen;
    private final SortedMap<Long, Long> ends;
    private final CommandCodec codec = new CommandCodec();
    private final MessageBatchEncoder encoder = new MessageBatchEncoder(() -> FeatureLevel.FIRST);

    /** By the topic ids in the log. */
    private final Map<Integer, String> names = new HashMap<>();

    private final Map<Integer, Set<String>> readers = new HashMap<>();

    /** The new positions of the records that only a copy has kept. */
    private final Map<Long, Long> copies = new HashMap<>();

    private long logIndex;
    private long logTime;

    /** @param unseen whether the record at a position is lost, and unknown to the state */
    LenientReplay(Applier applier, LongPredicate unseen) {
        this.applier = applier;
        this.state = applier.state();
        this.unseen = unseen;
        this.ends = applier.index().writer().ends();
    }

    void apply(long index, long position, byte[] payload) {
        logIndex = index;
        logTime = EntryFormat.logTimeOf(payload);
        byte kind = EntryFormat.kindOf(payload);
        int commandsAt = kind == EntryFormat.COMMANDS ? EntryFormat.PREFIX_BYTES : sends(position, payload);
        if (kind != EntryFormat.MESSAGES) {
            List<Integer> starts = new ArrayList<>();
            List<@Nullable GroupCommand> commands = codec.decode(payload, commandsAt, starts::add);
            for (int i = 0; i < commands.size(); i++) {
                command(commands.get(i), position + starts.get(i));
            }
        }
    }

    private int sends(long position, byte[] payload) {
        MessageBatchCursor batch = new MessageBatchCursor();
        batch.open(payload);
        for (int left = batch.requestCount(); left > 0; left--) {
            batch.nextRequest();
            boolean replaces = batch.later() && state.timers().get(batch.dueMillis(), batch.instead()) != null;
            // A copy whose timer is unknown may be stale. Without its name, it cannot replace a later message.
            boolean keepsName = replaces || batch.instead() == Timer.NONE;
            SendRequest.Later later = batch.later()
                    ? new SendRequest.Later(
                            batch.dueMillis(),
                            replaces ? batch.instead() : Timer.NONE,
                            batch.isBeforeItsTime(logTime),
                            keepsName ? batch.named() : null)
                    : null;
            for (int i = 0; i < batch.messageCount(); i++) {
                batch.nextMessage();
                byte[] record = Arrays.copyOfRange(payload, batch.recordAt(), batch.end());
                RecordChecksum.restore(record, 0);
                String topic = MessageRecord.topic(record, 0);
                names.put(batch.topicId(), topic);
                List<Long> keys = batch.untilResolved() ? List.of(batch.orderKey()) : List.of();
                SendRequest.Half half = batch.half()
                        ? new SendRequest.Half(batch.producerGroup(), batch.firstCheckMillis(), keys)
                        : null;
                QueueId queue = queue(topic, batch.queueNumber(), position);
                List<SendRequest.Message> one =
                        List.of(new SendRequest.Message(record, batch.tagHash(), batch.timeToLive()));
                send(new SendRequest(queue, one, null, half, later, batch.keyOrder()), position + batch.recordAt());
            }
        }
        return batch.end();
    }

    /** Creates the topic, or adds queues to it, as far as the message needs that. */
    private QueueId queue(String name, int number, long position) {
        TopicSettings known = state.topics().get(name);
        if (known == null || number >= known.queueCount()) {
            TopicSettings like = Objects.requireNonNullElse(
                    known,
                    new TopicSettings(
                            0,
                            name,
                            0,
                            0,
                            TopicSettings.PERM_READ | TopicSettings.PERM_WRITE,
                            0,
                            /* order= */ false,
                            Map.of()));
            run(
                    new MetadataCommand.PutTopic(
                            new TopicSettings(
                                    0,
                                    name,
                                    number + 1,
                                    number + 1,
                                    like.perm(),
                                    like.sysFlag(),
                                    like.order(),
                                    like.attributes()),
                            /* onlyIfAbsent= */ false),
                    position);
        }
        return new QueueId(Objects.requireNonNull(state.topics().get(name)).id(), number);
    }

    private void send(SendRequest request, long recordPosition) {
        encoder.add(request);
        byte[] payload = encoder.encode(List.of(request), List.of(), logTime);
        applier.apply(new CommittedEntry(
                logIndex, 0, recordPosition + request.messages().get(0).size() - payload.length, payload));
    }

    private void command(@Nullable GroupCommand command, long position) {
        if (command instanceof GroupCommand.Together together) {
            for (int i = 0; i < together.commands().size(); i++) {
                command(together.commands().get(i), position + together.starts().get(i));
            }
        } else if (command instanceof ConsumerCommand.SaveOffsets commits) {
            commits.offsets().forEach(commit -> noteReader(commit.group(), commit.queue()));
        } else if (command instanceof ConsumerCommand.SaveProgress progress) {
            noteReader(progress.commit().group(), progress.commit().queue());
        } else if (command instanceof LeaseCommand.TakeMessages take) {
            noteReader(take.group(), take.queue());
        } else if (command instanceof GroupCommand.CopyRecord copy) {
            if (unseen.test(copy.position())) {
                restore(
                        copy.position(),
                        copy.record(),
                        position + copy.recordAt(),
                        copy.visibleAt() == copy.position());
            } else {
                run(command, position);
            }
        } else if (command instanceof LeaseCommand.KeepMessage keep) {
            restore(keep.row().position(), keep.record(), position + keep.recordAt(), /* mayBeHalf= */ false);
        } else if (command instanceof ProducerCommand.ResolveHalf end) {
            run(
                    new ProducerCommand.ResolveHalf(
                            copies.getOrDefault(end.position(), end.position()), end.commit(), end.producerGroup()),
                    position);
        } else if (command instanceof MetadataCommand.PutCatalogEntry entry
                && !state.catalog().hasOwner()) {
            entry.effects().forEach(effect -> command(effect, position));
        } else if (command != null && holdsNoOffset(command)) {
            run(command, position);
        }
    }

    private static boolean holdsNoOffset(GroupCommand command) {
        return command instanceof MetadataCommand.PutSetting setting
                ? !setting.name().startsWith("layout")
                : command instanceof MetadataCommand
                        || command instanceof ProducerCommand.BeginTransaction
                        || command instanceof ProducerCommand.ExpireParked
                        || command instanceof DelayCommand.RecallTimer
                        || command instanceof DelayCommand.PutDelayLevels;
    }

    private void noteReader(String group, QueueId queue) {
        readers.computeIfAbsent(queue.topicId(), id -> new TreeSet<>()).add(group);
    }

    /** Stores the copy of a lost record as a new message of its first topic. */
    private void restore(long original, ByteBuffer bytes, long position, boolean mayBeHalf) {
        if (unseen.test(original) && copies.putIfAbsent(original, position) == null) {
            byte[] record = new byte[bytes.remaining()];
            bytes.duplicate().get(record);
            RecordChecksum.restore(record, 0);
            Map<String, String> properties = MessageProperties.parse(MessageRecord.properties(record, 0));
            String producers = mayBeHalf ? properties.get(PropertyName.PRODUCER_GROUP) : null;
            send(
                    new SendRequest(
                            queue(MessageRecord.topic(record, 0), MessageRecord.queueId(record, 0), position),
                            List.of(new SendRequest.Message(
                                    record, TagExpression.hash(properties.get(PropertyName.TAGS)))),
                            null,
                            producers == null ? null : new SendRequest.Half(producers, 0)),
                    position);
        }
    }

    private void run(GroupCommand command, long position) {
        StoreSalvage.apply(applier, command, logIndex, position, logTime);
    }

    /** Gives each reader without an offset the start of its queues, and records the loss that moves running consumers back. */
    void finish(long position) {
        readers.forEach((id, groups) -> {
            TopicSettings topic = state.topics().get(names.getOrDefault(id, ""));
            for (int number = 0; topic != null && number < topic.queueCount(); number++) {
                QueueId queue = new QueueId(topic.id(), number);
                run(
                        new ConsumerCommand.SaveOffsets(
                                groups.stream()
                                        .map(group -> new ConsumerCommand.SaveOffsets.Offset(group, queue, 0))
                                        .toList(),
                                /* reset= */ false),
                        position);
            }
        });
        applier.recordLoss(ends);
    }
}
