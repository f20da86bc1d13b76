package io.triadmq.broker.cluster.peer;

import io.triadmq.broker.service.messaging.zone.ZoneFollower;
import io.triadmq.broker.service.messaging.zone.ZoneReport;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a follower's {@link ZoneReport}s to the leader. One report is in flight at a time, so they arrive in order. Thread-safe. */
public final class ZoneReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ZoneReporter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A leader of an older release refuses every report. */
    private static final long UNSUPPORTED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ZoneFollower follower;
    private final Leadership leadership;
    private final RpcClient rpc;
    private final LongSupplier nanoClock;

    private volatile boolean inFlight;
    private volatile long pausedUntilNanos;

    public ZoneReporter(ZoneFollower follower, Leadership leadership, RpcClient rpc, LongSupplier nanoClock) {
        this.follower = follower;
        this.leadership = leadership;
        this.rpc = rpc;
        this.nanoClock = nanoClock;
        this.pausedUntilNanos = nanoClock.getAsLong();
    }

    /** Call it every {@link ZoneFollower#REPORT_MILLIS}, on one thread. */
    public void tick() {
        follower.check();
        String leader = leadership.current().leaderAddress();
        long now = nanoClock.getAsLong();
        if (leader == null || inFlight || now - pausedUntilNanos < 0 || !follower.reports()) {
            return;
        }
        Command request = Command.request(TriadCode.ZONE_REPORT)
                .withBody(follower.takeReport().toJson());
        inFlight = true;
        var _ = rpc.invoke(leader, request, TIMEOUT).whenComplete((response, failure) -> {
            inFlight = false;
            if (response != null && response.code() == ResponseCode.SUCCESS) {
                follower.confirmed(response.fields().requiredLong(ZoneReport.APPLIED_INDEX), now);
            } else if (response != null && response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                pausedUntilNanos = now + UNSUPPORTED_PAUSE_NANOS;
            } else {
                LOG.debug("zone report not accepted: {}", response == null ? failure : response.remark());
            }
        });
    }
}
