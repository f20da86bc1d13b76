package stock;

import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.AllocateMessageQueueStrategy;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** One running consumer of {@link Deploying}. The harness's record {@code Member} describes the arguments. */
final class DeployedMember {
    private static final long POLL_MILLIS = 1_000;
    private static final long SHUTDOWN_MILLIS = 120_000;

    private final String nameServers;
    private final PrintStream answers;
    private final String name;
    private final String group;
    private final String health;
    private final AllocateMessageQueueStrategy allocation;
    private final List<String> subscriptions;
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final AutoCloseable running;
    private volatile boolean leaving;

    DeployedMember(String nameServers, List<String> words, PrintStream answers) throws Exception {
        this.nameServers = nameServers;
        this.answers = answers;
        this.name = words.get(0);
        this.group = words.get(1);
        String kind = words.get(2);
        this.health = words.get(3);
        this.allocation = words.get(4).equals("-") ? new AllocateMessageQueueAveragely() : new GrayRelease(words.get(4));
        this.subscriptions = words.subList(5, words.size());
        this.running = kind.equals("LITE_PULL") ? startLitePull() : startPush(kind.equals("ORDERLY"));
    }

    /**
     * A hanging call ends only after the shutdown. Client 5.5 commits the offset of a message whose call fails after the shutdown has
     * interrupted it, and sends no retry.
     */
    void leave() throws Exception {
        leaving = true;
        try {
            running.close();
        } finally {
            left.complete(null);
        }
    }

    private AutoCloseable startPush(boolean orderly) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        configure(consumer);
        consumer.setAllocateMessageQueueStrategy(allocation);
        for (int i = 0; i < subscriptions.size(); i += 2) {
            consumer.subscribe(subscriptions.get(i), subscriptions.get(i + 1));
        }
        if (orderly) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                consume(messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                consume(messages);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        if (health.equals("THROWING")) {
            // The shutdown must not interrupt a failing call. Client 4.3 lacks this setter.
            DefaultMQPushConsumer.class
                    .getMethod("setAwaitTerminationMillisWhenShutdown", long.class)
                    .invoke(consumer, SHUTDOWN_MILLIS);
        }
        consumer.start();
        return consumer::shutdown;
    }

    /** Uses reflection, because client 4.3 has no lite pull consumer. */
    private AutoCloseable startLitePull() throws ReflectiveOperationException {
        Class<?> type = Class.forName("org.apache.rocketmq.client.consumer.DefaultLitePullConsumer");
        Object consumer = type.getConstructor(String.class).newInstance(group);
        configure((ClientConfig) consumer);
        type.getMethod("setAllocateMessageQueueStrategy", AllocateMessageQueueStrategy.class)
                .invoke(consumer, allocation);
        for (int i = 0; i < subscriptions.size(); i += 2) {
            type.getMethod("subscribe", String.class, String.class)
                    .invoke(consumer, subscriptions.get(i), subscriptions.get(i + 1));
        }
        type.getMethod("start").invoke(consumer);
        FutureTask<Void> polling = new FutureTask<>(() -> {
            while (health.equals("HEALTHY") && !leaving) {
                consume((List<?>) type.getMethod("poll", long.class).invoke(consumer, POLL_MILLIS));
            }
            return null;
        });
        new Thread(polling, name).start();
        return () -> {
            polling.get();
            type.getMethod("shutdown").invoke(consumer);
        };
    }

    private void configure(ClientConfig consumer) {
        consumer.setNamesrvAddr(nameServers);
        consumer.setInstanceName(Instances.next());
        Instances.waitLongerForRoutes(consumer);
    }

    private void consume(List<?> messages) {
        if (health.equals("HANGING")) {
            left.join();
        }
        if (!health.equals("HEALTHY")) {
            throw new IllegalStateException("this version of the listener is broken");
        }
        for (Object message : messages) {
            Loading.say(answers, "GOT " + TestBody.describe(((MessageExt) message).getBody()) + " " + name);
        }
    }

    /** Takes fixed queues, but none while the broker does not list this member. */
    private static final class GrayRelease implements AllocateMessageQueueStrategy {
        private final List<String> queueIds;

        GrayRelease(String queueIds) {
            this.queueIds = List.of(queueIds.split(","));
        }

        @Override
        public List<MessageQueue> allocate(String group, String self, List<MessageQueue> queues, List<String> members) {
            return queues.stream()
                    .filter(queue -> members.contains(self) && queueIds.contains(Integer.toString(queue.getQueueId())))
                    .collect(Collectors.toList());
        }

        @Override
        public String getName() {
            return "GRAY_RELEASE";
        }
    }
}
