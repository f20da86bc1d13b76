package io.triadmq.bench.run;

import io.triadmq.bench.report.Result;

/** A row that is warm, and is measured whenever it has its turn. In between, servers and generator rest. */
interface RowTrial {
    Result turn() throws Exception;
}
