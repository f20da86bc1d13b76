package manual.develop.request_reply;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;

public final class Quotes {
    public static void main(String[] arguments) throws Exception {
        try (Producer shop = Producer.builder("shop").build();
                Producer replies = Producer.builder("pricing").build();
                PushConsumer pricing = PushConsumer.builder("pricing")
                        .subscribe("Quotes", "*")
                        .startConcurrent(requests -> {
                            requests.forEach(request -> replies.reply(request, "500".getBytes()));
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
            Reply price = shop.request(new Message("Quotes", "teapot".getBytes()), Duration.ofSeconds(30));
            System.out.println("a teapot costs " + new String(price.body()));
        }
    }
}
