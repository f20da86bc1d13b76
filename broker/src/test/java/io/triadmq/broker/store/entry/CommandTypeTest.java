package io.triadmq.broker.store.entry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.QueueId;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CommandTypeTest {
    private static final QueueId QUEUE = new QueueId(3, 1);
    private static final GroupCommand COMMIT = new ProducerCommand.ResolveHalf(100, true, "g");
    private static final GroupCommand ROLLBACK = new ProducerCommand.ResolveHalf(100, false, "g");

    private final CommandCodec codec = new CommandCodec();

    @Test
    void everyCommand_namesItsOwnDeclaration() throws ReflectiveOperationException {
        Class<?>[] records = CommandRecords.all();
        for (Class<?> record : records) {
            assertEquals(record, blank(record).type().codec().type());
        }
        assertEquals(records.length, CommandType.values().length);
    }

    @Test
    void sends_overtakeOnlyTheCommandsThatTheyDoNotDependOn() throws ReflectiveOperationException {
        Set<CommandType> overtaken = EnumSet.noneOf(CommandType.class);
        for (Class<?> record : CommandRecords.all()) {
            if (record != GroupCommand.Together.class && blank(record).letsSendsPass()) {
                overtaken.add(blank(record).type());
            }
        }

        assertEquals(
                EnumSet.of(
                        CommandType.SAVE_OFFSETS,
                        CommandType.SAVE_PROGRESS,
                        CommandType.APPEND_AUDIT,
                        CommandType.ADD_ARCHIVED_SEGMENT,
                        CommandType.DROP_ARCHIVED_SEGMENTS,
                        CommandType.COPY_RECORD,
                        CommandType.RESUME_AFTER_LOSS,
                        CommandType.MARK_BROADCASTER,
                        CommandType.MARK_DEAD_LETTERS,
                        CommandType.NOTE_READ,
                        CommandType.NOTE_FAILURE,
                        CommandType.COUNT_FAILURE,
                        CommandType.NOTE_REREAD,
                        CommandType.NOTE_EXPIRED,
                        CommandType.DROP_SUBSCRIPTION,
                        CommandType.RECORD_START,
                        CommandType.BACKDATE_CREATION,
                        CommandType.CHECK_HALVES,
                        CommandType.FIRE_TIMER,
                        CommandType.RECALL_TIMER,
                        CommandType.SEND_BACK,
                        CommandType.TAKE_MESSAGES,
                        CommandType.FINISH_MESSAGES,
                        CommandType.POSTPONE_MESSAGE,
                        CommandType.KEEP_MESSAGE),
                overtaken);
        assertTrue(new GroupCommand.Together(List.of(COMMIT, COMMIT)).letsSendsPass());
        assertFalse(new GroupCommand.Together(List.of(COMMIT, ROLLBACK)).letsSendsPass());
    }

    @Test
    void move_namesItsQueue_orThatOfAnEarlierRecord() throws IOException {
        assertEquals(QUEUE, move(new ProducerCommand.GiveUpHalf(100, QUEUE)).destination(200, at -> null));
        assertEquals(QUEUE, move(COMMIT).destination(200, at -> at == 100 ? QUEUE : null));
        assertNull(move(COMMIT).destination(100, at -> QUEUE));
        assertNull(move(new MetadataCommand.DeleteTopic("t")));
    }

    @Test
    void numberZero_isCorruptionAndNeverSkipped() {
        byte[] payload = CommandCodec.payload(List.of(new byte[] {0, 0, 0}), 1);

        assertThrows(UnreadableEntryException.class, () -> codec.decode(payload, EntryFormat.PREFIX_BYTES, at -> {}));
    }

    private MessageMove move(GroupCommand command) {
        byte[] bytes = codec.encode(command);
        return codec.decodeMove(bytes, bytes.length);
    }

    /** A command whose fields are all 0, false or null. */
    private static GroupCommand blank(Class<?> record) throws ReflectiveOperationException {
        Class<?>[] types = Arrays.stream(record.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        Constructor<?> canonical = record.getDeclaredConstructor(types);
        return (GroupCommand) canonical.newInstance(Arrays.stream(types)
                .map(type -> Array.get(Array.newInstance(type, 1), 0))
                .toArray());
    }
}
