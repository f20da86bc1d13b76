package io.triadmq.bench.site.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.command.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RefusalLogTest {

    @Test
    void remarksOfSeveralWriters_areReadOnce_withoutTheirNumbers(@TempDir Path directory) throws IOException {
        RefusalLog reader = new RefusalLog(directory);
        assertEquals(List.of(), reader.readNew());

        new RefusalLog(directory).add(11, new Command(2).withRemark("17 requests wait"));
        new RefusalLog(directory).add(11, new Command(2).withRemark("18 requests wait"));

        assertEquals(List.of("request 11, response 2: N requests wait"), reader.readNew());
        assertEquals(List.of(), reader.readNew());
    }
}
