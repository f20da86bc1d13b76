package io.triadmq.examples.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.micrometer.MicrometerMetrics;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/** Consumes orders. As a lifecycle bean it starts after all other beans exist, and stops before they are destroyed. */
@Component
class InvoiceService implements SmartLifecycle {
    static final String TOPIC = "ExampleSpringOrders";
    static final String GROUP = "example-spring-invoices";

    /** Lets the example end. */
    final CountDownLatch invoiced = new CountDownLatch(1);

    private final String nameServers;
    private final MicrometerMetrics metrics;
    private volatile @Nullable PushConsumer consumer;

    InvoiceService(@Value("${triadmq.name-servers}") String nameServers, MicrometerMetrics metrics) {
        this.nameServers = nameServers;
        this.metrics = metrics;
    }

    private ConcurrentListener.Result invoice(List<ReceivedMessage> orders) {
        orders.forEach(order -> System.out.println("invoice for " + new String(order.body(), UTF_8)));
        invoiced.countDown();
        return ConcurrentListener.Result.SUCCESS;
    }

    @Override
    public void start() {
        consumer = PushConsumer.builder(GROUP)
                .nameServers(nameServers)
                .subscribe(TOPIC, "*")
                .tracing(metrics)
                .startConcurrent(this::invoice);
    }

    @Override
    public void stop() {
        PushConsumer running = consumer;
        consumer = null;
        if (running != null) {
            running.close();
        }
    }

    @Override
    public boolean isRunning() {
        return consumer != null;
    }
}
