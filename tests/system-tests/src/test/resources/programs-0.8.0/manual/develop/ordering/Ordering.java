package manual.develop.ordering;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.util.List;
import java.util.concurrent.CountDownLatch;

public final class Ordering {
    public static void main(String[] arguments) throws InterruptedException {
        try (Producer producer = Producer.builder("shop").build()) {
            for (String step : List.of("placed", "paid", "shipped")) {
                producer.send(new Message("OrderSteps", step.getBytes()).withShardingKey("order-17"));
            }
        }

        var steps = new CountDownLatch(3);
        try (PushConsumer consumer = PushConsumer.builder("tracking")
                .subscribe("OrderSteps", "*")
                .startPosition(StartPosition.first())
                .startOrderly(messages -> {
                    for (ReceivedMessage message : messages) {
                        System.out.println(message.shardingKey() + " " + new String(message.body()));
                        steps.countDown();
                    }
                    return OrderlyListener.Result.SUCCESS;
                })) {
            steps.await();
        }
    }
}
