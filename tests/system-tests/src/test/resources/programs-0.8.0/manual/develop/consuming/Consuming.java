package manual.develop.consuming;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.util.concurrent.CountDownLatch;

public final class Consuming {
    public static void main(String[] arguments) throws InterruptedException {
        var notified = new CountDownLatch(1);
        try (Producer producer = Producer.builder("shop").build();
                PushConsumer consumer = PushConsumer.builder("sms")
                        .subscribe("Parcels", "shipped || delivered")
                        .startConcurrent(messages -> {
                            for (ReceivedMessage message : messages) {
                                System.out.println(new String(message.body()) + " is " + message.tag());
                                notified.countDown();
                            }
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
            producer.send(new Message("Parcels", "parcel-1".getBytes()).withTag("packed"));
            producer.send(new Message("Parcels", "parcel-2".getBytes()).withTag("shipped"));
            notified.await();
        }
    }
}
