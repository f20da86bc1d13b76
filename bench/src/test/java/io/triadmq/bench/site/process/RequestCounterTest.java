package io.triadmq.bench.site.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.protocol.command.RequestCode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RequestCounterTest {
    @Test
    void countersOfOneSubject_shareTheirCounts(@TempDir Path directory) {
        RequestCounter first = new RequestCounter(directory, Subject.ATTEMPTED);
        RequestCounter second = new RequestCounter(directory, Subject.ATTEMPTED);

        first.add(RequestCode.PULL_MESSAGE);
        second.add(RequestCode.PULL_MESSAGE);
        second.add(RequestCode.POP_MESSAGE);

        assertEquals(Map.of(RequestCode.PULL_MESSAGE, 2L, RequestCode.POP_MESSAGE, 1L), first.read());
        assertEquals(Map.of(), new RequestCounter(directory, Subject.REFUSED).read());
    }
}
