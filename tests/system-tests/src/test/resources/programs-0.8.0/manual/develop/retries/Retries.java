package manual.develop.retries;

import io.triadmq.client.*;
import io.triadmq.client.ConcurrentListener.Result;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

public final class Retries {
    static final CountDownLatch CHARGED = new CountDownLatch(1);

    static Result charge(ReceivedMessage message) {
        if (message.body().length == 0) {
            return Result.deadLetter("the body is empty");
        }
        int attempt = message.reconsumeTimes() + 1;
        if (attempt < 3) { // stands for an outage
            System.out.println("attempt " + attempt + ": the payment service is down");
            return Result.retryLater(Duration.ofSeconds(1));
        }
        System.out.println("attempt " + attempt + ": charged " + new String(message.body()));
        CHARGED.countDown();
        return Result.SUCCESS;
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (Producer producer = Producer.builder("shop").build();
                PushConsumer consumer = PushConsumer.builder("billing")
                        .subscribe("Charges", "*")
                        .startConcurrent(messages -> Result.each(messages, Retries::charge))) {
            producer.send(new Message("Charges", "order-17".getBytes()));
            CHARGED.await();
        }
    }
}
