package manual.develop.java_client;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.util.concurrent.CountDownLatch;

public final class Hello {
    public static void main(String[] arguments) throws InterruptedException {
        try (Producer producer = Producer.builder("shop").build()) {
            producer.send(new Message("Greetings", "hello".getBytes()));
        }

        var received = new CountDownLatch(1);
        try (PushConsumer consumer = PushConsumer.builder("greeter")
                .subscribe("Greetings", "*")
                .startPosition(StartPosition.first())
                .startConcurrent(messages -> {
                    messages.forEach(message -> System.out.println("received " + new String(message.body())));
                    received.countDown();
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            received.await();
        }
    }
}
