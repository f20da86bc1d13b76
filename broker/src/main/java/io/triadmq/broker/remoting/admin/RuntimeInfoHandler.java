package io.triadmq.broker.remoting.admin;

import io.triadmq.broker.cluster.messaging.forward.RequestForwarder;
import io.triadmq.broker.remoting.base.ListHandler;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.group.SubscriptionWatch;
import io.triadmq.broker.service.messaging.pull.PullWaiters;
import io.triadmq.broker.service.messaging.query.OldestMessage;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.service.upkeep.retention.DiskSpace;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.threads.WorkerPools;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.LogStatus;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Handles GET_BROKER_RUNTIME_INFO: returns statistics under the keys that mqadmin and the dashboard read, plus
 * TriadMQ's own.
 *
 * <p>{@code sendThreadPoolQueueSize} and {@code sendThreadPoolQueueCapacity} are the requests that wait for a leader,
 * and their limit. {@code getMissTps}, the keys that end in {@code HeadWaitTimeMills}, {@code pageCacheLockTimeMills}
 * and {@code dispatchBehindBytes} are always 0.
 */
public final class RuntimeInfoHandler implements ListHandler {
    private static final String VERSION = "V5_5_0";
    private static final double GIB = 1L << 30;
    private static final int MAX_FILTERED_GROUPS = 100;

    /** A consumer group's name follows this prefix. */
    private static final String FILTERED_OUT = "messagesFilteredOut_";

    /** Caps the count of timers, which scans rows. A scan of this many rows takes tens of milliseconds. */
    private static final int MAX_TIMERS = 100_000;

    /** The sources of the request queue lengths. */
    public record WaitingRequests(
            IntSupplier pullsQueued,
            IntSupplier queriesWaiting,
            PullWaiters waiters,
            RequestForwarder requestForwarder) {}

    private final CommitLog<?> log;
    private final Leadership leadership;
    private final TrafficMeter traffic;
    private final IntSupplier pullsQueued;
    private final IntSupplier queriesWaiting;
    private final PullWaiters waiters;
    private final RequestForwarder requestForwarder;
    private final LongSupplier producers;
    private final Timers timers;
    private final SubscriptionWatch subscriptions;
    private final OldestMessage oldest;
    private final long bootMillis;

    public RuntimeInfoHandler(
            CommitLog<?> log,
            Leadership leadership,
            TrafficMeter traffic,
            WaitingRequests waiting,
            LongSupplier producers,
            Timers timers,
            SubscriptionWatch subscriptions,
            OldestMessage oldest,
            long bootMillis) {
        this.log = log;
        this.leadership = leadership;
        this.traffic = traffic;
        this.pullsQueued = waiting.pullsQueued();
        this.queriesWaiting = waiting.queriesWaiting();
        this.waiters = waiting.waiters();
        this.requestForwarder = waiting.requestForwarder();
        this.producers = producers;
        this.timers = timers;
        this.subscriptions = subscriptions;
        this.oldest = oldest;
        this.bootMillis = bootMillis;
    }

    @Override
    public void list(Command request, Viewer viewer, Responder responder) {
        Map<String, String> table = new TreeMap<>();
        addFilteredByGroup(table, viewer);
        if (viewer.seesAll()) {
            addNode(table);
            addLog(table);
            addTraffic(table);
            addFiltered(table);
            addQueues(table);
            addTimers(table);
            ExporterKeys.add(traffic.sendTimes(), log.status(), table);
        }
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(new KVTable(table).toJson()));
    }

    private void addNode(Map<String, String> table) {
        Leadership.View view = leadership.current();
        table.put("brokerVersion", "513");
        table.put("brokerVersionDesc", VERSION);
        table.put("brokerActive", "true");
        table.put("bootTimestamp", Long.toString(bootMillis));
        Duration up = Duration.ofMillis(Environment.current().currentTimeMillis() - bootMillis);
        table.put(
                "runtime",
                String.format(
                        Locale.ROOT,
                        "[ %d days, %d hours, %d minutes, %d seconds ]",
                        up.toDays(),
                        up.toHoursPart(),
                        up.toMinutesPart(),
                        up.toSecondsPart()));
        table.put("raftRole", view.leading() ? "LEADER" : "FOLLOWER");
        table.put("raftTerm", Long.toString(view.term()));
        table.put("raftLeader", view.leaderId() == null ? "" : view.leaderId());
    }

    private void addLog(Map<String, String> table) {
        LogStatus status = log.status();
        table.put("commitLogMinOffset", Long.toString(status.minPosition()));
        table.put("commitLogMaxOffset", Long.toString(status.endPosition()));
        table.put("commitLogFsyncsTotal", Long.toString(log.fsyncs()));
        table.put("dispatchBehindBytes", "0");
        table.put("raftCommittedIndex", Long.toString(status.committedIndex()));
        table.put("raftAppliedIndex", Long.toString(status.appliedIndex()));
        table.put("earliestMessageTimeStamp", Long.toString(oldest.storeTime()));
        try {
            FileStore store = Files.getFileStore(log.directory());
            long total = store.getTotalSpace();
            long free = store.getUsableSpace();
            String ratio =
                    String.format(Locale.ROOT, "%.4f", DiskSpace.of(store).usedRatio());
            table.put("commitLogDiskRatio", ratio);
            table.put("commitLogDiskRatio_" + log.directory(), ratio);
            table.put("consumeQueueDiskRatio", ratio);
            table.put(
                    "commitLogDirCapacity",
                    String.format(Locale.ROOT, "Total : %.1f GiB, Free : %.1f GiB.", total / GIB, free / GIB));
        } catch (IOException e) {
            table.put("commitLogDiskRatio", "-1");
        }
    }

    private void addTraffic(Map<String, String> table) {
        table.put("putTps", traffic.rateIn());
        table.put("getFoundTps", traffic.rateOut());
        table.put("getTotalTps", traffic.rateOut());
        table.put("getMissTps", "0.0 0.0 0.0");
        // Tools of 4.x read the name with one r.
        table.put("getTransferedTps", traffic.rateOut());
        table.put("getTransferredTps", traffic.rateOut());
        table.put("putMessageTimesTotal", Long.toString(traffic.messagesIn()));
        table.put(
                "putRequestsTotal",
                Long.toString(Arrays.stream(traffic.sendTimes().counts()).sum()));
        table.put("putMessageSizeTotal", Long.toString(traffic.bytesIn()));
        table.put(
                "putMessageAverageSize",
                Double.toString(traffic.bytesIn() / (double) Math.max(1, traffic.messagesIn())));
        table.put("msgPutTotalTodayNow", Long.toString(traffic.messagesIn()));
        table.put("msgGetTotalTodayNow", Long.toString(traffic.messagesOut()));
        table.put("getMessageSizeTotal", Long.toString(traffic.bytesOut()));
        addMornings("Put", traffic.morningsIn(), table);
        addMornings("Get", traffic.morningsOut(), table);
    }

    private static void addMornings(String what, TrafficMeter.Mornings totals, Map<String, String> table) {
        table.put("msg" + what + "TotalYesterdayMorning", Long.toString(totals.yesterday()));
        table.put("msg" + what + "TotalTodayMorning", Long.toString(totals.today()));
    }

    private void addFiltered(Map<String, String> table) {
        long sum = traffic.filteredByGroup().values().stream()
                .mapToLong(Long::longValue)
                .sum();
        table.put("messagesFilteredOut", Long.toString(sum));
        table.put("filterCpuSeconds", String.format(Locale.ROOT, "%.3f", traffic.filterSeconds()));
    }

    /** Adds the number of filtered-out messages of the viewer's consumer groups with the most. */
    private void addFilteredByGroup(Map<String, String> table, Viewer viewer) {
        traffic.filteredByGroup().entrySet().stream()
                .filter(group -> viewer.meets(Resources.group(group.getKey(), Need.Action.GET)))
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_FILTERED_GROUPS)
                .forEach(group -> table.put(
                        FILTERED_OUT + group.getKey(), group.getValue().toString()));
    }

    private void addQueues(Map<String, String> table) {
        table.put("sendThreadPoolQueueSize", Integer.toString(requestForwarder.heldCount()));
        table.put("pullThreadPoolQueueSize", Integer.toString(pullsQueued.getAsInt()));
        table.put("queryThreadPoolQueueSize", Integer.toString(queriesWaiting.getAsInt()));
        table.put("sendThreadPoolQueueCapacity", Integer.toString(requestForwarder.heldLimit()));
        table.put("pullThreadPoolQueueCapacity", Integer.toString(WorkerPools.MAX_QUEUED));
        table.put("queryThreadPoolQueueCapacity", Integer.toString(WorkerPools.MAX_QUEUED + WorkerPools.MAX_SEARCHES));
        table.put("ackThreadPoolQueueSize", "0");
        table.put("idempotentProducers", Long.toString(producers.getAsLong()));
        table.put("groupsWithDifferentSubscriptions", String.join(",", subscriptions.groups()));
        table.put("pullsWaiting", Integer.toString(waiters.size()));
        for (String name : List.of(
                "sendThreadPoolQueueHeadWaitTimeMills",
                "pullThreadPoolQueueHeadWaitTimeMills",
                "queryThreadPoolQueueHeadWaitTimeMills",
                "ackThreadPoolQueueHeadWaitTimeMills",
                "pageCacheLockTimeMills")) {
            table.put(name, "0");
        }
    }

    /** Delayed and retried messages: how many wait, and by how many seconds the first of them is late. */
    private void addTimers(Map<String, String> table) {
        long now = Environment.current().currentTimeMillis();
        long late = timers.due(now, 1).stream()
                .filter(timer -> timer.due() != OldRecords.LONG_PAST)
                .mapToLong(timer -> TimeUnit.MILLISECONDS.toSeconds(now - timer.due()))
                .sum();
        table.put("timerCongestNum", Integer.toString(timers.count(MAX_TIMERS)));
        table.put("timerReadBehind", Long.toString(late));
        // 1 while a due message has not entered its queue.
        table.put("triadTimerDue", Integer.toString(timers.due(now, 1).size()));
        // Always 0: a timer is scheduled when its message is stored.
        table.put("timerOffsetBehind", "0");
        // Not measured, and tools fail without them.
        table.put("timerEnqueueTps", "0.0");
        table.put("timerDequeueTps", "0.0");
    }
}
