package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.access.quota.Allowance;
import io.triadmq.broker.service.access.quota.Direction;
import io.triadmq.broker.service.access.quota.QuotaLimiter;
import io.triadmq.broker.service.catalog.layout.SendFence;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.catalog.topic.TopicValidator;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.message.MessageFormatException;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages of producers: single, batched, delayed and half messages. It validates a send in RocketMQ's
 * order, creates a missing topic, and reports the outcome after the log has committed and applied the records.
 *
 * <p>Runs on the leader's event loops and never blocks. Callbacks run directly or on an internal thread, and must not
 * block either. The node that receives a send checks {@link SendRestrictions} first. Thread-safe.
 *
 * <p>{@link SendFence} refuses sends that would break key order while a topic's queues change. It is unrelated to
 * {@link #fence}, which shuts out a producer's older attempts.
 */
public final class ProduceService {
    private final TopicCreation topics;
    private final ClientRegistry clients;
    private final RetriedSends retries;
    private final SendRecords records;
    private final SendProposer sends;
    private final CommandProposer commands;
    private final QuotaLimiter quotas;
    private final SendFence fence;
    private final TimerDeletions deletions;
    private final ResentLetters letters;

    /** @param clients learns which sessions wait for replies, and which can answer transaction checks */
    public ProduceService(
            TopicCreation topics,
            ClientRegistry clients,
            RetriedSends retries,
            SendRecords records,
            SendProposer sends,
            CommandProposer commands,
            QuotaLimiter quotas,
            SendFence fence,
            TimerDeletions deletions,
            ResentLetters letters) {
        this.topics = topics;
        this.clients = clients;
        this.retries = retries;
        this.records = records;
        this.sends = sends;
        this.commands = commands;
        this.quotas = quotas;
        this.fence = fence;
        this.deletions = deletions;
        this.letters = letters;
    }

    /** @param done called exactly once; for a one-way send only if validation fails or the send times out */
    public void send(ProduceRequest request, Consumer<Outcome<ProduceResult>> done) {
        SendHeader header = request.header();
        try {
            TopicValidator.checkSendable(header.topic());
            SendChecks.properties(header.properties());
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        Outcome<ProduceResult> fenced =
                fence.admit(header.topic(), header.queueId(), header.choice(), () -> sendAdmitted(request, done));
        if (fenced != null) {
            done.accept(fenced);
        }
    }

    /**
     * Returns why the topic's layout (the list of queues that sharding keys are hashed over) would refuse a send now;
     * null if it would not.
     */
    public <T> @Nullable Outcome<T> layoutRefusal(SendHeader header) {
        return fence.refusalOf(header.topic(), header.queueId(), header.choice());
    }

    private void sendAdmitted(ProduceRequest request, Consumer<Outcome<ProduceResult>> caller) {
        SendHeader header = request.header();
        String name = retries.topicOf(header);
        Consumer<Outcome<ProduceResult>> done = name.equals(header.topic()) ? caller : retries.counting(header, caller);
        TopicSettings topic = topics.findForSend(name);
        if (topic != null) {
            store(request, topic, done, done);
            return;
        }
        topics.createForSend(name, header.defaultTopic(), header.defaultTopicQueues(), creation -> {
            switch (creation) {
                case Outcome.Done(TopicSettings created) -> {
                    // The topic may have got other queues than the producer has guessed.
                    Outcome<ProduceResult> fenced = fence.admit(
                            header.topic(),
                            header.queueId(),
                            header.choice(),
                            () -> store(request, created, topics.afterAnnouncement(done), done));
                    if (fenced != null) {
                        done.accept(fenced);
                    }
                }
                case Outcome.Refused<?> _, Outcome.NotLeader<?> _, Outcome.Unknown<?> _ ->
                    done.accept(creation.failure());
            }
        });
    }

    /**
     * @param done gets the outcome of a send that was proposed
     * @param refused gets the outcome of a send that failed validation
     */
    private void store(
            ProduceRequest request,
            TopicSettings topic,
            Consumer<Outcome<ProduceResult>> done,
            Consumer<Outcome<ProduceResult>> refused) {
        try {
            propose(request, topic, done);
        } catch (RefusedException refusal) {
            refused.accept(refusal.outcome());
        } catch (MessageFormatException malformed) {
            refused.accept(Outcome.refused(Cause.INVALID_REQUEST, String.valueOf(malformed.getMessage())));
        }
    }

    private void propose(ProduceRequest request, TopicSettings topic, Consumer<Outcome<ProduceResult>> done) {
        SendHeader header = request.header();
        SendProperties properties = records.propertiesOf(header, header.properties());
        int queueId = SendChecks.queueId(header, topic, properties.priority);
        records.checkSize(request.body());
        Allowance allowance = quotas.allowance(Direction.SEND, request.user(), topic.name());
        allowance.require();
        ClientSession session = request.session();
        if (properties.replyTo != null && session != null) {
            clients.waitsForReply(properties.replyTo, session);
        }
        SendRecords.Envelope envelope = new SendRecords.Envelope(header, topic, queueId, request.bornHost());
        SendRequest built = records.build(envelope, request.body(), properties);
        if (request.letter() != null) {
            built = letters.attach(built, topic.name(), request.letter());
        }
        fence.requireKeyHere(topic, header.choice(), built);
        allowance.charge(
                built.messages().size(),
                (long) request.body().length + header.properties().length());
        if (TimerDeletions.isDeletion(topic.name(), properties, built)) {
            deletions.delete(topic, properties, built, done);
            return;
        }
        SendRequest.Half half = built.half();
        if (half != null && session != null) {
            clients.sentHalf(half.producerGroup(), session);
        }
        String uniqueKey = header.batch() ? null : properties.uniqKey;
        sends.propose(request, envelope, built, uniqueKey, records.recallHandle(topic.name(), built, uniqueKey), done);
    }

    /**
     * Called on a follower for each single send that it forwards. Registers the producer of a half message, so that the leader can
     * check the transaction through this node. A RocketMQ producer may send to a former leader for 30 s and identifies itself to no
     * other node.
     */
    public void noteForwarded(String producerGroup, int sysFlag, @Nullable String properties, ClientSession session) {
        if (SysFlag.transaction(sysFlag) == SysFlag.TRANSACTION_PREPARED
                && !HalfSends.isForwarded(
                        producerGroup, MessageProperties.get(properties, PropertyName.PRODUCER_GROUP))) {
            clients.sentHalfToFollower(producerGroup, session);
        }
    }

    /** Whether the broker group's feature level allows a time to live. The same level brings lanes. Any node. */
    public boolean takesTimeToLive() {
        return records.takesTimeToLive();
    }

    /** Starts a new epoch of a producer on one queue. Calls {@code done} exactly once. */
    public void fence(FenceRequest request, Consumer<Outcome<FenceResult>> done) {
        QueueId queue;
        try {
            queue = queueOf(request);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        commands.propose(
                new ProducerCommand.FenceProducer(
                        queue, request.producerId(), request.epoch(), request.halves(), request.fromSequence()),
                outcome -> done.accept(outcome.then(ProduceService::fenced)));
    }

    private QueueId queueOf(FenceRequest request) {
        if (request.producerId() == 0 || request.epoch() < 1) {
            throw RefusedException.invalid("expected a producer id other than 0 and an epoch of 1 or more, got pid="
                    + request.producerId() + " pep=" + request.epoch());
        }
        TopicSettings topic = topics.find(request.topic());
        if (topic == null) {
            throw new RefusedException(Cause.NO_SUCH_TOPIC, "topic[" + request.topic() + "] not exist");
        }
        if (request.queueId() < 0 || request.queueId() >= topic.queueCount()) {
            throw new RefusedException(
                    Cause.INVALID_PARAMETER,
                    "queueId[" + request.queueId() + "] is illegal, topic[" + topic.name() + "] has "
                            + topic.queueCount() + " queues");
        }
        return new QueueId(topic.id(), request.queueId());
    }

    private static Outcome<FenceResult> fenced(CommandResult result) {
        if (result instanceof CommandResult.Fenced fenced) {
            return Outcome.done(new FenceResult.Started(fenced.lastEpoch(), fenced.lastSequence(), fenced.places()));
        }
        if (result instanceof CommandResult.Overtaken overtaken) {
            return Outcome.done(new FenceResult.Superseded(overtaken.currentEpoch()));
        }
        return Outcome.refused(Cause.INVALID_REQUEST, "unexpected answer of the log: " + result);
    }
}
