package io.triadmq.broker.remoting.base;

import io.triadmq.broker.cluster.messaging.forward.RequestForwarder;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.threads.WorkerPools;
import io.triadmq.protocol.audit.Audit;
import io.triadmq.protocol.audit.Auditor;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RequestRouter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** Puts handlers on the node and the thread that their {@link RequestType} declares. */
public final class Dispatcher {
    /**
     * Shorter than any client's timeout (TriadMQ's 2 s, RocketMQ's 5 s). Otherwise a long queue would never drain: clients
     * would already have retried every request that the pool executes.
     */
    private static final Duration SEND_BACK_TIMEOUT = Duration.ofSeconds(1);

    /** RocketMQ's tools give up soon after this. The rest of a flood of searches must not delay new ones for minutes. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(15);

    private final RequestForwarder requestForwarder;
    private final Leadership leadership;
    private final CoalescedCall raftRead;
    private final WorkerPools pools;
    private final BooleanSupplier survivorMode;
    private final Auditor auditor;
    private final Viewers viewers;

    /** Wraps the handler of some request codes, on the node and thread where it runs. */
    private final BiFunction<List<Integer>, RequestHandler, RequestHandler> around;

    public Dispatcher(
            RequestForwarder requestForwarder,
            Leadership leadership,
            CoalescedCall raftRead,
            WorkerPools pools,
            BooleanSupplier survivorMode,
            Auditor auditor,
            Viewers viewers,
            BiFunction<List<Integer>, RequestHandler, RequestHandler> around) {
        this.around = around;
        this.survivorMode = survivorMode;
        this.auditor = auditor;
        this.viewers = viewers;
        this.requestForwarder = requestForwarder;
        this.leadership = leadership;
        this.raftRead = raftRead;
        this.pools = pools;
    }

    /** Creates the handlers of a request family and adds them to the router. */
    public <F> void register(RequestRouter.Builder router, List<RequestType<F>> types, F family) {
        for (RequestType<F> type : types) {
            RequestHandler placed = place(
                    type.placement(), around.apply(type.codes(), type.handler().apply(family, viewers)));
            RequestHandler handler = type.before().apply(family, audited(type.audits(), placed));
            for (int code : type.codes()) {
                if (type.answerOnly()) {
                    router.onQuestion(code, handler);
                } else {
                    router.on(code, handler);
                }
            }
        }
    }

    /** The node that forwards a request records it. */
    private RequestHandler audited(List<Audit> audits, RequestHandler handler) {
        RequestHandler audited = handler;
        for (Audit audit : audits) {
            audited = auditor.around(
                    audit.when(audit.applies()
                            .and(request -> request.fields().get(TriadCode.SendField.FORWARDED_FOR) == null)),
                    audited);
        }
        return audited;
    }

    /** Handlers call this for a part of their work that runs elsewhere than their start. */
    public RequestHandler place(Placement placement, RequestHandler handler) {
        return switch (placement) {
            case EVENT_LOOP -> handler;
            case QUERY_POOL -> new PooledHandler(pools.queries(), handler);
            case SEARCH_POOL -> new UpToDateHandler(raftRead, onSearchPool(handler));
            case LINEARIZABLE_SEARCH_POOL -> orSurvivor(noLeader(), linearizable(onSearchPool(handler)));
            case LEADER -> requestForwarder.leaderOnly(handler);
            case LEADER_QUERY_POOL -> requestForwarder.leaderOnly(new PooledHandler(pools.queries(), handler));
            case LEADER_LINEARIZABLE ->
                requestForwarder.leaderOnly(linearizable(new PooledHandler(pools.clients(), handler)));
            case LEADER_SEND_BACK_POOL ->
                requestForwarder.leaderOnly(new PooledHandler(
                        pools.sendBacks(), handler, SEND_BACK_TIMEOUT, Environment.current()::nanoTime));
        };
    }

    /**
     * Answers with {@code local}, on the client pool, while the broker group has no majority, and otherwise with {@code
     * onLeader}. See {@link SurvivorHandler}.
     */
    public RequestHandler orSurvivor(RequestHandler local, RequestHandler onLeader) {
        return new SurvivorHandler(survivorMode, pools.clients(), local, onLeader);
    }

    /** Clients do not retry this code. After retries, the user would see only the timeout of a dead node. */
    private static RequestHandler noLeader() {
        return (connection, request, responder) -> responder.respond(
                Command.response(request, ResponseCode.SYSTEM_ERROR, "the broker group has no leader"));
    }

    private PooledHandler onSearchPool(RequestHandler handler) {
        return new PooledHandler(pools.searches(), handler, SEARCH_TIMEOUT, Environment.current()::nanoTime);
    }

    private RequestHandler linearizable(PooledHandler handler) {
        return new LinearizableReadHandler(
                leadership, () -> CompletableFuture.completedFuture(null), raftRead, handler);
    }
}
