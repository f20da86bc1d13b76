package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.QueueId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A change to the replicated state other than a send. The records are plain values. {@link CommandType} declares
 * how each is written to the log. The commands about the log itself are here; each other subject has a subinterface.
 */
public sealed interface GroupCommand
        permits MetadataCommand,
                ConsumerCommand,
                ProducerCommand,
                DelayCommand,
                LeaseCommand,
                TimeCommand,
                AuditCommand,
                ArchiveCommand,
                GroupCommand.StartTerm,
                GroupCommand.Refound,
                GroupCommand.Together,
                GroupCommand.CopyRecord,
                GroupCommand.RaiseFeatureLevel {
    CommandType type();

    <R> R accept(Visitor<R> visitor);

    /** What the broker group's feature level must allow before this command, with these field values, is proposed. */
    default Feature needs() {
        return type().featureOf(this);
    }

    /**
     * Whether sends that were called after this command may enter the log before it. Nothing that they mean depends on
     * such a command, and entries are larger when they need not keep its place.
     */
    default boolean letsSendsPass() {
        return type().letsSendsPass(this);
    }

    /** One method per command, so that an implementation that misses a command does not compile. */
    interface Visitor<R> {
        R visit(StartTerm command);

        R visit(Refound command);

        R visit(ArchiveCommand.AddSegment command);

        R visit(ArchiveCommand.DropSegments command);

        R visit(TimeCommand.StepTime command);

        R visit(TimeCommand.ShiftTimers command);

        R visit(MetadataCommand.PutTopic command);

        R visit(MetadataCommand.DeleteTopic command);

        R visit(MetadataCommand.PutGroup command);

        R visit(MetadataCommand.DeleteGroup command);

        R visit(MetadataCommand.Undelete command);

        R visit(MetadataCommand.UpdateCatalog command);

        R visit(MetadataCommand.PurgeTrash command);

        R visit(MetadataCommand.StartCatalog command);

        R visit(MetadataCommand.PutCatalogEntry command);

        R visit(ConsumerCommand.SaveOffsets command);

        R visit(ConsumerCommand.LockQueues command);

        R visit(ConsumerCommand.UnlockQueues command);

        R visit(ConsumerCommand.ReleaseLocks command);

        R visit(ConsumerCommand.ForgetFormerOwner command);

        R visit(ConsumerCommand.ResumeAfterLoss command);

        R visit(ConsumerCommand.MarkBroadcaster command);

        R visit(ConsumerCommand.RecordWipe command);

        R visit(ConsumerCommand.SaveProgress command);

        R visit(ProducerCommand.FenceProducer command);

        R visit(ProducerCommand.ExpireProducers command);

        R visit(ProducerCommand.ResolveHalf command);

        R visit(ProducerCommand.BeginTransaction command);

        R visit(ProducerCommand.CheckHalves command);

        R visit(ProducerCommand.GiveUpHalf command);

        R visit(ProducerCommand.RecheckHalf command);

        R visit(ProducerCommand.ExpireParked command);

        R visit(ProducerCommand.ForgetResolutions command);

        R visit(MetadataCommand.PutSetting command);

        R visit(DelayCommand.FireTimer command);

        R visit(DelayCommand.RecallTimer command);

        R visit(DelayCommand.SendBack command);

        R visit(LeaseCommand.TakeMessages command);

        R visit(LeaseCommand.FinishMessages command);

        R visit(LeaseCommand.PostponeMessage command);

        R visit(LeaseCommand.KeepMessage command);

        R visit(DelayCommand.PutDelayLevels command);

        R visit(AuditCommand command);

        R visit(Together command);

        R visit(CopyRecord command);

        R visit(RaiseFeatureLevel command);
    }

    /**
     * First entry of every term: tells all replicas where the leader's clients go. Comes again within a term when the leader's
     * clock was set forward: what lies between this entry and the one before has not passed for anybody.
     *
     * @param address {@code host:port} for clients
     * @param segmentBytes the group's segment size; a replica with another one stops
     */
    record StartTerm(long term, String nodeId, String address, long segmentBytes) implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.START_TERM;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visit(this);
        }
    }

    /**
     * Ends the history of the broker group that a backup was taken from: its terms, its leaders' addresses and its founding
     * time. The next term founds the restored broker group. Only a restore writes this command, into a stopped store.
     *
     * @param groupId of the restored broker group; makes the entries of different restores differ
     */
    record Refound(String groupId) implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.REFOUND;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visit(this);
        }
    }

    /**
     * Some commands that are proposed as one, so that many of them cost little. Each has a place of its own in the log.
     * Those behind a {@link LeaseCommand.FinishMessages} that finishes nothing are left out.
     *
     * @param starts where each of them begins, in bytes from where this one does; empty while it is not in the log
     */
    record Together(List<GroupCommand> commands, List<Integer> starts) implements GroupCommand {
        public Together(List<GroupCommand> commands) {
            this(commands, List.of());
        }

        @Override
        public CommandType type() {
            return CommandType.TOGETHER;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visit(this);
        }
    }

    /**
     * Allows the commands and formats of a feature level from here on; never falls. To be proposed only when every
     * member runs a version that knows the level: one that does not stops at this entry.
     */
    record RaiseFeatureLevel(int level) implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.RAISE_FEATURE_LEVEL;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visit(this);
        }
    }

    /**
     * Appends a record again, so that retention can delete its segment. The message keeps its position, and readers find the copy.
     *
     * @param position where the record was appended first
     * @param visibleAt the position of the command that moved the message into {@code queue}; {@code position} if none did
     * @param record its bytes as they are stored
     * @param recordAt where they begin, in bytes from the start of this command; 0 while that is not in the log
     */
    record CopyRecord(long position, long visibleAt, QueueId queue, ByteBuffer record, int recordAt)
            implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.COPY_RECORD;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visit(this);
        }

        byte[] encode() {
            return new ByteSink(record.remaining() + 32)
                    .putVarint(position)
                    .putVarint(visibleAt)
                    .putVarint(queue.packed())
                    .putBytes(record.array(), record.arrayOffset() + record.position(), record.remaining())
                    .toArray();
        }

        static CopyRecord decode(byte[] fields, int fieldsAt) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new CopyRecord(
                    cursor.getVarint(),
                    cursor.getVarint(),
                    QueueId.unpack(cursor.getVarint()),
                    ByteBuffer.wrap(fields, cursor.position(), cursor.remaining()),
                    fieldsAt + cursor.position());
        }
    }
}
