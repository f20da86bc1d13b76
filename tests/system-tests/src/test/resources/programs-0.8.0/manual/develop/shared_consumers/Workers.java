package manual.develop.shared_consumers;

import io.triadmq.client.*;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

public final class Workers {
    public static void main(String[] arguments) throws InterruptedException {
        var rendered = new CountDownLatch(1);
        try (Producer producer = Producer.builder("gallery").build();
                SharedConsumer worker = SharedConsumer.builder("thumbnails")
                        .subscribe("Pictures", "*")
                        .invisibleTime(Duration.ofSeconds(30))
                        .start(message -> {
                            System.out.println("rendered " + new String(message.body()));
                            rendered.countDown();
                            return SharedListener.Result.SUCCESS;
                        })) {
            producer.send(new Message("Pictures", "cat.png".getBytes()));
            rendered.await();
        }
    }
}
