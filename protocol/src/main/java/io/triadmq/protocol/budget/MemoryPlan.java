package io.triadmq.protocol.budget;

/**
 * Divides the memory that a server leaves to its clients, so that all budgets fit at once. Thread-safe. Not for
 * applications.
 *
 * <p>Connections have a fixed part of the heap, because a tool must get one whatever else is full. The other budgets
 * are in three {@link MemoryPool}s: rows, requests, and direct buffers. Rows have their own, because a follower stores
 * them without asking.
 *
 * <p>A broker reserves 22 MiB of the heap, plus twice {@code maxInFlightBytes} (at least 26 MiB if it has followers),
 * for itself, Raft and the store. A NameServer reserves 12 MiB. Both reserve a further quarter of the heap, at most
 * half of what is left, for the collector, caches, copies of messages and tools. Of the rest, a broker gives 25 % to
 * connections, 30 % to rows and 45 % to requests, and a NameServer 40 %, 30 % and 30 %. Half of the direct memory is
 * the pool of buffers, and the other half is for Raft, the log and the allocator.
 *
 * <p>A budget's limit is half of the memory available to it, or seven eighths for long polls, and the remainder is for
 * clients that use little. With a heap of 1 GiB, a broker stops reading from its largest senders when requests take 107
 * MiB, answers them {@code SYSTEM_BUSY} from 1.5 times that, and serves small senders up to 214 MiB. At the limit of
 * responses, pulls and pops of more than 64 KiB are refused before their messages are read. A client that has already
 * read 16 MiB may exceed a response budget by 50 %, so clients that never read cannot block its large messages. A gRPC
 * budget raises the same condition as its remoting counterpart.
 *
 * <p>The sizes of rows and requests are estimates. Caches and bookkeeping tables are in no pool: they live in the
 * reserved quarter, and most are limited to 1/32 or 1/64 of the heap. Clients cannot add threads, because each pool has
 * a fixed size and a bounded queue.
 */
public final class MemoryPlan {
    /** The heap of an open gRPC call, without its request. */
    public static final int GRPC_CALL_BYTES = 4_096;

    private static final int ROWS_PERCENT = 30;

    /** The entry of a pull or a pop in its waiting list. The request itself counts in the poll memory of its port. */
    private static final int WAITER_BYTES = 128;

    private final long connectionBytes;
    private final MemoryPool rows;
    private final MemoryPool requests;
    private final MemoryPool buffers;

    /**
     * @param clientBytes see {@link #clientBytes}
     * @param connectionPercent the part of them for connections
     * @param directBytes all direct memory; half is reserved for Raft, the log and the allocator's waste
     */
    public MemoryPlan(long clientBytes, int connectionPercent, long directBytes) {
        long rowBytes = clientBytes / 100 * ROWS_PERCENT;
        this.connectionBytes = clientBytes / 100 * connectionPercent;
        this.rows = new MemoryPool(rowBytes);
        this.requests = new MemoryPool(clientBytes - connectionBytes - rowBytes);
        this.buffers = new MemoryPool(directBytes / 2);
    }

    /**
     * The heap that clients may fill. A quarter of the heap is reserved for the collector, caches and copies of messages, but at most
     * half of what the fixed part leaves.
     *
     * @param fixedBytes what the server needs without clients, and for replication
     */
    public static long clientBytes(long heapBytes, long fixedBytes) {
        long free = Math.max(0, heapBytes - fixedBytes);
        return free - Math.min(heapBytes / 4, free / 2);
    }

    public long connectionBytes() {
        return connectionBytes;
    }

    /** Puts a budget into its pools, with the estimated bytes of one unit. A name that is not listed counts bytes of the heap. */
    public void add(Budget budget) {
        switch (budget.name()) {
            case "connection", "grpc-connection" -> {}
            case "topic", "consumer-group", "offset", "access-rule", "registration" -> rows.add(budget, 1);
            case "lease", "half-message" -> rows.add(budget, 200);
            case "poll-memory", "grpc-poll-memory" -> requests.addPolls(budget, 1);
            case "long-poll", "waiting-pop" -> requests.addPolls(budget, WAITER_BYTES);
            case "grpc-call" -> requests.add(budget, GRPC_CALL_BYTES);
            case "read-buffer", "write-buffer" -> buffers.add(budget, 1);
            case "grpc-request-memory", "grpc-response-memory" -> {
                // gRPC keeps a message as objects and in its transport's buffers.
                requests.add(budget, 1);
                buffers.add(budget, 1);
            }
            default -> requests.add(budget, 1);
        }
    }
}
