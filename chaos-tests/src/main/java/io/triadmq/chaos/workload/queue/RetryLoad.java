package io.triadmq.chaos.workload.queue;

import io.triadmq.chaos.checker.delivery.DeadLetterOnce;
import io.triadmq.chaos.checker.delivery.TriedAgain;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.TestBody;
import io.triadmq.chaos.history.Values;
import io.triadmq.chaos.workload.base.Arrivals;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Topics;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.client.MessageSender;
import io.triadmq.chaos.workload.client.OwnSender;
import io.triadmq.chaos.workload.send.EnqueueFormat;
import io.triadmq.chaos.workload.send.SendLoop;
import io.triadmq.chaos.workload.send.SendLoops;
import io.triadmq.client.ConcurrentListener.Result;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs the producer, the failing consumer and the dead-letter reader of the {@link RetryWorkload}. */
final class RetryLoad implements Workload.Load {
    /** Attempts after the first; each comes some ten seconds after the one before. */
    static final int RETRIES = 1;

    private static final String TOPIC = "chaos-retries";
    private static final String GROUP = "chaos-rejecting-consumers";
    private static final int QUEUES_OF_EACH_GROUP = 2;

    /** Divides the run's rate, because each attempt costs a send-back request and a log entry. */
    private static final int SENDS_PER_MESSAGE = 40;

    private final HistoryWriter history;
    private final MessageSender sender;
    private final PushConsumer consumer;
    private final TopicReader deadLetters;
    private final SendLoops loops;
    private final ConcurrentLinkedQueue<ClientProcess> idle = new ConcurrentLinkedQueue<>();

    RetryLoad(Target target, LoadSpec spec, HistoryWriter history) throws InterruptedException {
        this.history = history;
        List<MessageQueue> queues = Topics.create(target, spec, TOPIC, QUEUES_OF_EACH_GROUP);
        Arrivals arrivals = new Arrivals();
        this.sender = new OwnSender(target.nameServers());
        this.consumer = PushConsumer.builder(GROUP)
                .nameServers(target.nameServers())
                .subscribe(TOPIC, "*")
                .startPosition(StartPosition.first())
                .maxReconsumeTimes(RETRIES)
                .start((List<ReceivedMessage> messages) -> {
                    messages.forEach(this::reject);
                    return Result.RETRY_LATER;
                });
        this.deadLetters = new TopicReader(
                target.nameServers(),
                "chaos-dead-letter-readers",
                SystemTopic.deadLetterTopic(GROUP),
                history,
                arrivals,
                message -> Map.of(DeadLetterOnce.STORED, message.storeTimestamp()));
        int perSecond = Math.max(1, spec.perSecond() / SENDS_PER_MESSAGE);
        this.loops = new SendLoops(
                "retries",
                List.of(new SendLoop(0, sender, queues, new EnqueueFormat(0, arrivals), spec, perSecond, history)));
    }

    /** On any thread of the consumer. */
    private void reject(ReceivedMessage message) {
        byte[] body = message.body();
        if (!TestBody.isIntact(body)) {
            return; // The reader of the dead letters will find it.
        }
        ClientProcess process = idle.poll();
        if (process == null) {
            process = history.newProcess();
        }
        process.invoke(TriedAgain.TRY, null);
        process.ok(Values.of(TestBody.writer(body), TestBody.sequence(body)), Map.of(TriedAgain.ATTEMPT, (long)
                message.reconsumeTimes()));
        idle.add(process);
    }

    @Override
    public long acknowledged() {
        return loops.acknowledged();
    }

    @Override
    public void endLoad() throws InterruptedException {
        loops.end();
    }

    @Override
    public void readBack(Duration timeout) throws InterruptedException {
        deadLetters.drain(timeout);
    }

    @Override
    public void close() {
        loops.close();
        consumer.close();
        deadLetters.close();
        sender.close();
    }
}
