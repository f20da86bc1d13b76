package io.triadmq.bench.site.process;

import java.util.concurrent.ThreadFactory;

/** Starts a site's clients with one client library. Thread-safe. */
interface Applications {
    /** Makes the threads that may call {@link #start}. */
    ThreadFactory threads();

    /** Starts one client of a service. A producer sends one message to each topic of the service. */
    AutoCloseable start(int service, int client) throws Exception;
}
