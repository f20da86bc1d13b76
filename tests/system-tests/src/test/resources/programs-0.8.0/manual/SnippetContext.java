package manual;

import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/** The types, variables and methods that a fragment in the docs may use without declaring them. */
public abstract class SnippetContext {
    public record Order(String id, int amount) {}

    public record Payment(String account, int amount) {}

    public interface TenantRegistry {
        Map<String, DataSource> poolsByTenant();
    }

    protected static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    protected Producer producer;
    protected PushConsumer consumer;
    protected ConcurrentListener listener;
    protected OrderlyListener orderlyListener;
    protected Message first;
    protected Message second;
    protected byte[] body;
    protected Instant tomorrowAtNine;
    protected boolean running;
    protected DataSource dataSource;
    protected MeterRegistry registry;
    protected OpenTelemetry openTelemetry;

    protected abstract boolean isOrder(ReceivedMessage message);

    protected abstract boolean book(ReceivedMessage message);

    protected abstract void book(ReceivedMessage message, Connection connection);

    protected abstract byte[] priceOf(byte[] request);

    protected abstract void report(List<ReceivedMessage> messages);
}
