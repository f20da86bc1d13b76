package io.triadmq.broker.remoting.audit;

import io.triadmq.protocol.audit.AuditRecord;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Assigns audit records to the sections of the audit table, each of which has its own storage budget. A kind's section is its index in
 * {@link AuditRecord#KINDS}. The events that clients report have one more section, whatever their kind.
 */
final class AuditSections {
    /** Part of the stored format. */
    private static final int REPORTS = 4;

    private static final int REFUSALS = AuditRecord.KINDS.indexOf(AuditRecord.REFUSAL);

    private AuditSections() {}

    static int of(AuditRecord record) {
        return record.comesFromClient() ? REPORTS : AuditRecord.KINDS.indexOf(record.kind());
    }

    /** The sections that can hold records of a kind, or of any kind if it is empty. Older stores have reports among the refusals. */
    static List<Integer> holding(String kind) {
        return switch (kind) {
            case "" -> IntStream.rangeClosed(0, REPORTS).boxed().toList();
            case AuditRecord.MESSAGING -> List.of(AuditRecord.KINDS.indexOf(kind), REFUSALS, REPORTS);
            case AuditRecord.REFUSAL -> List.of(REFUSALS, REPORTS);
            default -> List.of(AuditRecord.KINDS.indexOf(kind));
        };
    }
}
