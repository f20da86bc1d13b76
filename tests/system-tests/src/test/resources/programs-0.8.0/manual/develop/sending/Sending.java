package manual.develop.sending;

import io.triadmq.client.*;
import io.triadmq.client.produce.Producer;

public final class Sending {
    public static void main(String[] arguments) {
        try (Producer producer = Producer.builder("shop").build()) {
            publish(producer, new Message("Orders", "order-1".getBytes()).withTag("paid"));
            publish(producer, new Message("Orders", new byte[5_000_000])); // above the limit of 4 MiB
        }
    }

    static void publish(Producer producer, Message message) {
        try {
            System.out.println("stored: " + producer.send(message).status());
        } catch (SendRefusedException refused) {
            System.out.println("not stored: " + refused.reason());
        } catch (SendUnknownException unknown) {
            System.out.println("perhaps stored: " + unknown.getMessage());
        }
    }
}
