package io.triadmq.broker.remoting.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.audit.AuditTable;
import io.triadmq.broker.store.entry.AuditCommand;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AuditSectionsTest {
    private StateStore store;
    private AuditTable table;
    private long millis;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = StateStore.open(directory, StoreOptions.DEFAULT);
        table = new AuditTable(store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void append(String kind, String action, boolean hasReportSection, int paddingBytes) {
        millis++;
        AuditRecord record = new AuditRecord(
                "id" + millis,
                Instant.ofEpochMilli(millis).toString(),
                kind,
                "a/n0",
                new AuditRecord.Actor("ann", true, "127.0.0.1:1", "", ""),
                action,
                List.of(),
                Map.of(),
                null,
                null,
                AuditRecord.DONE,
                "");
        String json = new String(record.toJson(), StandardCharsets.UTF_8) + " ".repeat(paddingBytes);
        int section = hasReportSection ? AuditSections.of(record) : AuditRecord.KINDS.indexOf(AuditRecord.REFUSAL);
        AuditCommand row = new AuditCommand(section, millis, json);
        store.update(batch -> table.append(row, batch));
    }

    private List<String> actionsUntil(long untilMillis, String kind) {
        Command answer = new AuditSearch(new AuditQuery(0, untilMillis, "", "", "", kind, 100).toRequest()).run(table);
        return BodyCodec.decodeList(answer.body(), AuditRecord.class).stream()
                .map(AuditRecord::action)
                .toList();
    }

    @Test
    void reportsBeyondTheirStorage_pushOutOnlyOlderReports() throws IOException {
        append(AuditRecord.MESSAGING, "offset.reset", true, 0);
        append(AuditRecord.REFUSAL, "login", true, 0);
        append(AuditRecord.MESSAGING, "reported.send", true, 0);
        for (int mebibytes = 0; mebibytes < 70; mebibytes++) {
            append(AuditRecord.MESSAGING, "reported.flood", true, 1 << 20);
            if (mebibytes % 10 == 9) {
                store.flush(() -> {});
            }
        }

        assertEquals(List.of("offset.reset", "login"), actionsUntil(3, ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reports_areFoundByTheirKind(boolean hasReportSection) {
        append(AuditRecord.MESSAGING, "reported.send", hasReportSection, 0);
        append(AuditRecord.REFUSAL, "reported.sign-in", hasReportSection, 0);
        append(AuditRecord.REFUSAL, "login", hasReportSection, 0);

        assertEquals(List.of("reported.send"), actionsUntil(3, AuditRecord.MESSAGING));
        assertEquals(List.of("reported.sign-in", "login"), actionsUntil(3, AuditRecord.REFUSAL));
        assertEquals(3, actionsUntil(3, "").size());
    }
}
