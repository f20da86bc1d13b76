package manual.start.tutorial;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;

public final class Warehouse {
    public static void main(String[] arguments) throws InterruptedException {
        try (PushConsumer consumer = PushConsumer.builder("warehouse")
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .startOrderly(messages -> {
                    for (ReceivedMessage message : messages) {
                        System.out.println(message.shardingKey() + " " + new String(message.body()));
                    }
                    return OrderlyListener.Result.SUCCESS;
                })) {
            Thread.currentThread().join(); // until Ctrl-C
        }
    }
}
