package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Asynchronous processing: the sign-up is done once its message is stored, and a consumer sends the e-mail later. */
public final class QuickStart {
    private static final String TOPIC = "ExampleSignUps";
    private static final List<String> USERS = List.of("user-1", "user-2", "user-3");

    private QuickStart() {}

    public static void main(String[] arguments) throws InterruptedException {
        Setup.prepare(TOPIC, 4, "example-mailer");

        try (Producer producer = Producer.builder("example-sign-up")
                .sendTimeout(Duration.ofSeconds(30))
                .build()) {
            for (String user : USERS) {
                SendResult stored = producer.send(new Message(TOPIC, user.getBytes(UTF_8)));
                System.out.println(user + " signed up: " + stored.status() + ", id " + stored.msgId());
            }
        }

        CountDownLatch mailed = new CountDownLatch(USERS.size());
        try (PushConsumer consumer = PushConsumer.builder("example-mailer")
                .subscribe(TOPIC, "*")
                .startConcurrent(messages -> {
                    for (ReceivedMessage message : messages) {
                        System.out.println("welcome e-mail to " + new String(message.body(), UTF_8));
                        mailed.countDown();
                    }
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            Setup.await(mailed);
        }
    }
}
