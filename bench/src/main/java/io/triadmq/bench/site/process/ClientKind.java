package io.triadmq.bench.site.process;

import java.util.List;

/** The kinds of clients at a site. */
enum ClientKind {
    CONCURRENT,
    ORDERLY,
    SHARED,
    PULL,
    BROADCASTING,
    PRODUCER,
    TRANSACTION_PRODUCER;

    private static final List<List<ClientKind>> MIX = List.of(
            List.of(CONCURRENT, CONCURRENT),
            List.of(ORDERLY, ORDERLY),
            List.of(SHARED, SHARED),
            List.of(CONCURRENT, TRANSACTION_PRODUCER),
            List.of(PULL, PULL),
            List.of(CONCURRENT, CONCURRENT),
            List.of(ORDERLY, PRODUCER),
            List.of(SHARED, PRODUCER),
            List.of(CONCURRENT, CONCURRENT),
            List.of(BROADCASTING, PRODUCER));

    static ClientKind of(int service, int client) {
        return MIX.get(service % MIX.size()).get(client);
    }
}
