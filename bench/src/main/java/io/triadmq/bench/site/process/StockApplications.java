package io.triadmq.bench.site.process;

import io.triadmq.bench.site.process.RequestCounter.Subject;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;

/** Starts RocketMQ's clients. Shared and pull consumers become concurrent ones, and no producer sends transactions. */
final class StockApplications implements Applications {
    private final String nameServer;
    private final Receipts receipts;
    private final RPCHook counting;

    /** A client instance has too many threads for one machine to run 1,000 of them. So a site has at most 100. */
    private final int servicesPerInstance;

    StockApplications(String nameServer, SiteSize size, Receipts receipts) {
        this.nameServer = nameServer;
        this.receipts = receipts;
        this.servicesPerInstance = Math.max(1, size.services() / SiteSize.SMALL.services());
        RequestCounter attempts = RequestCounter.of(Subject.ATTEMPTED);
        this.counting = new RPCHook() {
            @Override
            public void doBeforeRequest(String address, RemotingCommand request) {
                attempts.add(request.getCode());
            }

            @Override
            public void doAfterResponse(String address, RemotingCommand request, RemotingCommand response) {}
        };
    }

    @Override
    public ThreadFactory threads() {
        return Executors.defaultThreadFactory();
    }

    @Override
    public AutoCloseable start(int service, int client) throws Exception {
        String instance = ProcessHandle.current().pid() + "-" + service / servicesPerInstance + "-" + client;
        ClientKind kind = ClientKind.of(service, client);
        return kind == ClientKind.PRODUCER || kind == ClientKind.TRANSACTION_PRODUCER
                ? producer(
                        SiteSize.groupOf(service) + "-producer",
                        instance,
                        SiteSize.topicsOf(service),
                        Receipts.UNCHECKED)
                : consumer(service, instance, kind);
    }

    /** Starts a producer, which sends one message of the round to each topic. */
    AutoCloseable producer(String group, String instance, List<String> topics, int round) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer(group, counting);
        producer.setNamesrvAddr(nameServer);
        producer.setInstanceName(instance);
        // A cold RocketMQ broker on a busy machine refuses sends that have waited for 200 ms.
        producer.setRetryTimesWhenSendFailed(20);
        producer.setSendMsgTimeout(60_000);
        producer.setMqClientApiTimeout(60_000);
        producer.start();
        for (String topic : topics) {
            producer.send(new Message(topic, Receipts.body(round, 0)));
        }
        return producer::shutdown;
    }

    private AutoCloseable consumer(int service, String instance, ClientKind kind) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(SiteSize.groupOf(service), counting);
        consumer.setNamesrvAddr(nameServer);
        consumer.setInstanceName(instance);
        consumer.setMqClientApiTimeout(60_000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.setMessageModel(kind == ClientKind.BROADCASTING ? MessageModel.BROADCASTING : MessageModel.CLUSTERING);
        for (String topic : SiteSize.topicsOf(service)) {
            consumer.subscribe(topic, "*");
        }
        if (kind == ClientKind.ORDERLY) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                messages.forEach(this::received);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                messages.forEach(this::received);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        consumer.start();
        return consumer::shutdown;
    }

    private void received(Message message) {
        receipts.add(message.getTopic(), message.getBody());
    }
}
