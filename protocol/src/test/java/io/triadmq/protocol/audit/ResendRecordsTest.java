package io.triadmq.protocol.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.deadletter.ResendBatch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ResendRecordsTest {
    private static final long FIRST = 1_000_000_000;

    /** Resends every second dead letter. Each position is 10 times the offset. */
    private static Command resend(int count) {
        return Command.request(RequestCode.SEND_MESSAGE)
                .with("topic", "%RETRY%billing")
                .with(AuditCode.DEAD_LETTER, "a:0")
                .with(DeadLetterCode.LETTERS, count)
                .withBody(ResendBatch.encode(LongStream.range(0, count)
                        .mapToObj(i -> new ResendBatch.Letter(
                                FIRST + 2 * i, 10 * (FIRST + 2 * i), 0, 0, 0, "UNIQ_KEY\1id" + i, new byte[3]))
                        .toList()));
    }

    @Test
    void recordOfAFullScatteredBatch_namesExactlyItsLetters() {
        Command send = resend(ResendBatch.MAX_LETTERS);
        AuditRecord record = new AuditRecord(
                "1",
                "",
                AuditRecord.MESSAGING,
                "n0",
                new AuditRecord.Actor("", false, "", "", ""),
                AuditCode.RESEND,
                ResendRecords.objectsOf(send),
                ResendRecords.parametersOf(send),
                null,
                null,
                AuditRecord.DONE,
                "");

        for (long offset = FIRST; offset < FIRST + 2 * ResendBatch.MAX_LETTERS; offset++) {
            assertEquals(offset % 2 == 0, ResendRecords.names(record, "a:0", offset, 10 * offset, "any"));
        }
        assertFalse(ResendRecords.names(record, "b:0", FIRST, 10 * FIRST, "any"));
        assertFalse(ResendRecords.names(record, "a:0", FIRST, 20 * FIRST, "any"), "the same offset after a purge");
        assertEquals(List.of("Group:billing"), record.objects());
    }

    @Test
    void smallBatch_isRecordedWithItsMessageIds() {
        assertEquals(List.of("Group:billing", "Message:id0", "Message:id1"), ResendRecords.objectsOf(resend(2)));
    }

    @Test
    void bodyOfAnotherLength_isRefused() {
        byte[] body = Objects.requireNonNull(resend(2).body());
        for (int length = 0; length < 2 * body.length; length++) {
            Command send = resend(2).withBody(Arrays.copyOf(body, length));
            if (length != body.length) {
                assertThrows(BadRequestException.class, () -> ResendBatch.decode(send));
            }
        }
    }
}
