package io.triadmq.chaos.published;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;

/**
 * An application that uses the parts of the client's API that hold free-form JSON. It is compiled against the classes without
 * relocation, and runs against the published jars.
 */
public final class JsonTreeUser {
    private JsonTreeUser() {}

    public static void main(String[] arguments) throws Exception {
        Object policy = Map.of("type", "CUSTOMIZED", "next", Arrays.asList(1, 2.5, null));
        SubscriptionGroupConfig settings =
                new SubscriptionGroupConfig("g", true, true, true, false, 1, 16, policy, 0, 1, true, 0, 15, Map.of());
        System.out.println("same settings: "
                + settings.equals(BodyCodec.decode(settings.toJson(), SubscriptionGroupConfig.class)));

        String nameServers = System.getenv("NAMESRV_ADDR");
        try (Admin admin = new Admin(nameServers, Duration.ofSeconds(30));
                PushConsumer consumer = PushConsumer.builder(arguments[0])
                        .nameServers(nameServers)
                        .subscribe("Greetings", "*")
                        .start((ConcurrentListener) messages -> ConcurrentListener.Result.SUCCESS)) {
            while (consumer.assignment().isEmpty()) {
                Thread.sleep(20);
            }
            Map<?, ?> queue = (Map<?, ?>) admin.liveConsumers()
                    .info(arguments[0], consumer.clientId(), false)
                    .mqTable()
                    .values()
                    .iterator()
                    .next();
            System.out.println("queue has an offset: " + queue.containsKey("commitOffset"));
        }
        Class<?> epoll = Class.forName("io.triadmq.shaded.io.netty.channel.epoll.Epoll");
        System.out.println("epoll: " + epoll.getMethod("isAvailable").invoke(null));
    }
}
