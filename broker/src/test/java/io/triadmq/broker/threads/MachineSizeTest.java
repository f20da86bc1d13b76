package io.triadmq.broker.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.kv.StoreOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MachineSizeTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            1,   128,   1,  1,  2, 32
            2,   512,   2,  1,  2, 32
            8,   4096,  4,  4,  4, 256
            24,  4096,  12, 12, 8, 256
            64,  128,   4,  4,  8, 32
            128, 65536, 16, 16, 8, 1024
            """)
    void loopsJobsAndCache_growWithTheMachine_withinBounds(
            int processors, long heapMiB, int remoting, int grpc, int jobs, long cacheMiB) {
        EventLoopCounts loops = new EventLoopCounts(processors, heapMiB << 20);
        StoreOptions store = StoreOptions.forMachine(heapMiB << 20, processors);

        assertEquals(remoting, loops.remoting());
        assertEquals(grpc, loops.grpc());
        assertEquals(jobs, store.backgroundJobs());
        assertEquals(cacheMiB << 20, store.cacheBytes());
    }
}
