package io.triadmq.broker.remoting.send;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.EVENT_LOOP;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.Placement.LEADER_SEND_BACK_POOL;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.traffic;
import static io.triadmq.broker.service.access.Need.Action.PUB;
import static io.triadmq.broker.service.access.Need.Action.SUB;

import io.triadmq.broker.cluster.messaging.forward.RetrySafety;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.AccessRule.MessageSource;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.messaging.produce.ProduceService;
import io.triadmq.broker.service.messaging.produce.RecallService;
import io.triadmq.broker.service.messaging.produce.RetryService;
import io.triadmq.broker.service.messaging.produce.SendRestrictions;
import io.triadmq.broker.service.messaging.transaction.TransactionService;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.List;
import java.util.function.Supplier;

/**
 * Declares the requests for sends, replies, send-backs, recalls, transaction ends and producer fencing.
 *
 * <p>The header field {@code b} is the topic in RocketMQ's short send header.
 */
public final class SendHandlers {
    public static final List<RequestType<SendHandlers>> TYPES = List.of(
            change(Audits.RESEND, RequestCode.SEND_MESSAGE)
                    .requires(Rights.topic("topic", PUB))
                    .retry(RetrySafety.SEND)
                    .runs(LEADER)
                    .handledBy(SendHandlers::notingHalfSenders, SendHandlers::newSendHandler),
            traffic(RequestCode.SEND_MESSAGE_V2, TriadCode.SEND_HALF_MESSAGES, TriadCode.SEND_DELAYED_HALF_MESSAGE)
                    .requires(Rights.topic("b", PUB))
                    .retry(RetrySafety.SEND)
                    .runs(LEADER)
                    .handledBy(SendHandlers::notingHalfSenders, SendHandlers::newSendHandler),
            traffic(RequestCode.SEND_BATCH_MESSAGE)
                    .requires(Rights.topic("b", PUB))
                    .retry(RetrySafety.SEND)
                    .runs(LEADER)
                    .handledBy(SendHandlers::restricted, SendHandlers::newSendHandler),
            // A reply is not stored. It needs a correlation id, which only the consumers of the request see.
            traffic(RequestCode.SEND_REPLY_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2)
                    .requires(Rights.NONE)
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> it.reply),
            traffic(RequestCode.CONSUMER_SEND_MSG_BACK)
                    .requires(AccessRule.users(Rights.group("group", SUB))
                            .andOnMessage(MessageSource.OFFSET_FIELD, Rights.topic("topic", SUB)))
                    .retry(RetrySafety.SEND_BACK)
                    .runs(LEADER_SEND_BACK_POOL)
                    .handledBy(it -> new SendBackHandler(it.retries)),
            traffic(RequestCode.RECALL_MESSAGE)
                    .requires(Rights.topic("topic", PUB))
                    .retry(RetrySafety.RECALL)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> new RecallHandler(it.recalls)),
            traffic(RequestCode.END_TRANSACTION, TriadCode.END_TRANSACTIONS)
                    .requires(AccessRule.users(Rights.NONE)
                            .andOnMessage(MessageSource.HALF_MESSAGE, Rights.topic("topic", PUB)))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new EndTransactionHandler(it.transactions)),
            traffic(TriadCode.CHECK_SEND_FEATURES)
                    .requires(Rights.topic("topic", PUB))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new SendFeaturesHandler(it.produce)),
            traffic(TriadCode.FENCE_PRODUCER)
                    .requires(Rights.topic("topic", PUB))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new ClusterGate(it.clusterId, new FenceProducerHandler(it.produce))));

    private final ProduceService produce;
    private final SendRestrictions restrictions;
    private final RetryService retries;
    private final RecallService recalls;
    private final TransactionService transactions;
    private final ReplyHandler reply;
    private final Leadership leadership;
    private final Supplier<String> clusterId;

    public SendHandlers(
            ProduceService produce,
            SendRestrictions restrictions,
            RetryService retries,
            RecallService recalls,
            TransactionService transactions,
            ReplyHandler reply,
            Leadership leadership,
            Supplier<String> clusterId) {
        this.produce = produce;
        this.restrictions = restrictions;
        this.retries = retries;
        this.recalls = recalls;
        this.transactions = transactions;
        this.reply = reply;
        this.leadership = leadership;
        this.clusterId = clusterId;
    }

    RequestHandler newSendHandler() {
        return new ClusterGate(clusterId, new ResendBatchHandler(new SendHandler(produce)));
    }

    RequestHandler notingHalfSenders(RequestHandler next) {
        return restricted(new HalfSenderRecorder(leadership, produce, next));
    }

    private RequestHandler restricted(RequestHandler next) {
        return new RestrictionGate(restrictions, next);
    }
}
