package io.triadmq.broker.config;

import io.triadmq.protocol.budget.MemoryPlan;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.NettyRpcServer;
import java.util.function.Predicate;

/**
 * Estimates the heap that a broker needs for its largest messages, refuses settings that do not fit, and plans the rest
 * for the clients.
 *
 * <p>The estimate is the sum of three parts: 22 MiB for a broker at rest; the entries that are not applied yet; and the
 * copies of one message of {@code maxMessageSize} on its way through the broker and to each follower.
 *
 * <p>A broker runs in 512 MB with the default settings. The entries count as twice {@code maxInFlightBytes}, and as at
 * least 26 MiB unless the broker has no followers. When {@code maxMessageSize} is not set and 4 MiB does not fit, the
 * broker lowers the default instead, and {@code mqbroker -p} prints the result. {@code MAX_POSSIBLE_HEAP=128m triad
 * config check FILE} checks a file for another machine's heap. Outside the heap, RocksDB's cache takes a sixteenth of
 * the heap's size, between 32 MiB and 1 GiB, and its write buffers and the JVM take about 256 MiB.
 *
 * <p>To size the heap for idle consumers, add up their long polls and rows. A concurrent, orderly or subscribing pull
 * consumer group has one long poll of 1,200 bytes per queue, and a broadcasting one per queue and member. A shared
 * consumer group has one of 800 bytes per topic and member, and one more per member. A gRPC push consumer has one of
 * 4,300 bytes per topic and member, or per queue and member with FIFO. A rolling deployment doubles the long polls that
 * count per member.
 *
 * <p>The rows of one queue take 200 bytes for a concurrent consumer group, 600 for an orderly or pull one, 1,300 for a
 * shared or gRPC one, and nothing for a broadcasting one. Each unacknowledged message of a shared or gRPC consumer
 * takes about 200 bytes more. It counts against the budget {@code lease}, which shares its memory with the rows.
 * Topics, consumer groups and subscriptions have budgets too. A topic of 8 queues takes 2,100 bytes, a consumer group
 * 2,000 bytes, and a member with 4 subscriptions 1,800 bytes.
 *
 * <p>A heap of 512 MiB gives 61 MiB to long polls and 35 MiB to rows, and 1 GiB gives 127 and 74 MiB. {@code .ci/long
 * LargeSiteIT -Dsite.measure=true} runs 500 consumer groups with 512 MiB, and prints the budgets after each kind of
 * consumer has started.
 *
 * @param heapBytes the broker's maximum heap, as given by {@code -Xmx}
 * @param members nodes of the broker group
 */
public record HeapBudget(long heapBytes, int members) {
    private static final long MIB = 1 << 20;
    private static final long AT_REST_BYTES = 22 * MIB;

    /** A follower accepts this much before it has applied any of it, whatever its own maxInFlightBytes is. */
    private static final long FOLLOWER_BACKLOG_BYTES = 26 * MIB;

    /** The request, the record, the entry, and an entry that is being read. */
    private static final int COPIES = 4;

    /** The replication request and its serialized form. */
    private static final int COPIES_PER_FOLLOWER = 2;

    private static final int DEFAULT_MESSAGE_BYTES = 4 << 20;

    /** The default of maxMessageSize is not lowered further: such a heap is too small for a broker. */
    private static final int LEAST_DEFAULT_MESSAGE_BYTES = 128 << 10;

    private static final int CONNECTION_PERCENT = 25;

    /** A new plan for a broker in this process. A simulated process has no heap of its own, so its figure is the clients' part. */
    public static MemoryPlan plan(BrokerConfig config) {
        Environment process = Environment.current();
        return process.isSimulated()
                ? new MemoryPlan(process.maxHeapBytes(), CONNECTION_PERCENT, process.maxHeapBytes())
                : ofThisJvm(config.identity().peers().size())
                        .plan(config.store().maxInFlightBytes(), NettyRpcServer.maxDirectBytes());
    }

    MemoryPlan plan(long inFlight, long directBytes) {
        return new MemoryPlan(
                MemoryPlan.clientBytes(heapBytes, AT_REST_BYTES + unappliedBytes(inFlight)),
                CONNECTION_PERCENT,
                directBytes);
    }

    /** The budget of a broker in this JVM. */
    public static HeapBudget ofThisJvm(int members) {
        return new HeapBudget(MaxHeap.bytes(), members);
    }

    /** A sixteenth of the heap, between 8 and 64 MiB: a send costs its bytes several times over until it is applied. */
    static long defaultInFlightBytes(long heapBytes) {
        return Math.max(8 * MIB, Math.min(64 * MIB, heapBytes / 16));
    }

    /** 4 MiB, or what fits in a heap that is too small for that. */
    int defaultMessageBytes() {
        long fits = largestMessage(defaultInFlightBytes(heapBytes));
        return (int) Math.max(LEAST_DEFAULT_MESSAGE_BYTES, Math.min(DEFAULT_MESSAGE_BYTES, fits));
    }

    /**
     * Checks a configuration that was loaded in this JVM, for a broker in this JVM.
     *
     * @throws ConfigException the settings do not fit; the message says which heap and which settings would
     */
    public static void require(BrokerConfig config) {
        ofThisJvm(config.identity().peers().size()).require(config, key -> true);
    }

    /**
     * Checks a configuration for a broker with this budget.
     *
     * @param isSet whether a key is set; the other keys take the defaults of this heap
     * @throws ConfigException the settings do not fit; the message says which heap and which settings would
     */
    public void require(BrokerConfig config, Predicate<String> isSet) {
        long inFlight =
                isSet.test("maxInFlightBytes") ? config.store().maxInFlightBytes() : defaultInFlightBytes(heapBytes);
        long message = isSet.test("maxMessageSize") ? config.sends().maxMessageBytes() : defaultMessageBytes();
        long needed = neededBytes(inFlight, Math.min(message, config.store().segmentBytes()));
        if (needed > heapBytes) {
            long neededMiB = (needed + MIB - 1) / MIB;
            throw new ConfigException("maxMessageSize=" + message + " and maxInFlightBytes=" + inFlight
                    + " need a heap of " + neededMiB + " MiB in a group of " + members
                    + (members == 1 ? " node" : " nodes") + ", but the broker's heap is " + heapBytes / MIB
                    + " MiB; give it more (MAX_POSSIBLE_HEAP=" + suggestedMiB(neededMiB) + "m)"
                    + alternative(inFlight, message));
        }
    }

    /**
     * Rounds up to a multiple of 64 MiB, after adding room for the default of maxInFlightBytes, which grows with the
     * heap.
     */
    private static long suggestedMiB(long neededMiB) {
        return (neededMiB * 8 / 7 + 63) / 64 * 64;
    }

    private String alternative(long inFlight, long message) {
        long room = heapBytes - AT_REST_BYTES - message * copies();
        if (inFlight > defaultInFlightBytes(heapBytes) && room >= unappliedBytes(MIB)) {
            return ", or set maxInFlightBytes to at most " + room / 2;
        }
        long fits = largestMessage(inFlight);
        return fits >= LEAST_DEFAULT_MESSAGE_BYTES ? ", or set maxMessageSize to at most " + fits : "";
    }

    private long neededBytes(long inFlight, long message) {
        return AT_REST_BYTES + unappliedBytes(inFlight) + message * copies();
    }

    private long largestMessage(long inFlight) {
        return (heapBytes - AT_REST_BYTES - unappliedBytes(inFlight)) / copies();
    }

    private long unappliedBytes(long inFlight) {
        return Math.max(2 * inFlight, members > 1 ? FOLLOWER_BACKLOG_BYTES : 0);
    }

    private int copies() {
        return COPIES + COPIES_PER_FOLLOWER * (members - 1);
    }
}
