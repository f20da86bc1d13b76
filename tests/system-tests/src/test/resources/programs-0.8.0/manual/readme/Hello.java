package manual.readme;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.util.concurrent.CountDownLatch;

public final class Hello {
    public static void main(String[] args) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(3);
        OrderlyListener listener = messages -> {
            for (ReceivedMessage message : messages) {
                System.out.println(new String(message.body()));
                done.countDown();
            }
            return OrderlyListener.Result.SUCCESS;
        };
        try (Producer producer = Producer.builder("greeters").build();
                PushConsumer consumer = PushConsumer.builder("readers").subscribe("Greetings", "*").start(listener)) {
            for (String word : new String[] {"hello", "ordered", "world"}) {
                Message message = new Message("Greetings", word.getBytes()).withShardingKey("user-1");
                System.out.println("stored: " + producer.send(message).queueOffset());
            }
            done.await();
        }
    }
}
