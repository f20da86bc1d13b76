package io.triadmq.client.produce;

import io.triadmq.client.Credentials;
import io.triadmq.client.SendInterceptor;
import io.triadmq.client.Tls;
import io.triadmq.client.Tracing;
import io.triadmq.client.produce.internal.dispatch.ProducerConfig;
import io.triadmq.client.produce.internal.pipeline.PipelineLimits;
import io.triadmq.client.route.GuardedTracing;
import io.triadmq.client.route.NameServers;
import io.triadmq.client.route.Namespace;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.message.NameRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a {@link Producer}. Not thread-safe; may build several producers.
 *
 * <p>With {@code strictOrder()}, any failure pauses the key: an invalid message, a full buffer, a refusal or a timeout.
 * A send with neither a sharding key nor a selector's key is never paused. After an unknown outcome, the sends that
 * were in flight behind that message can be stored only if it is stored too, and sending it again may duplicate it.
 * When a key changes its queue, or changes between delayed and immediate messages, the send call waits for the key's
 * earlier outcomes. If more than 100,000 keys are paused, the producer pauses all keys until {@code resumeAll()}.
 */
public final class ProducerBuilder {
    /** Below this a buffer cannot hold one message of the largest size next to another. */
    private static final long MIN_BUFFER_BYTES = 8L << 20;

    private final String group;
    private String nameServers = NameServers.fromEnvironment();
    private @Nullable Credentials credentials = Credentials.fromEnvironment();
    private Tls tls = Tls.fromEnvironment();
    private Namespace namespace = Namespace.NONE;
    private Duration sendTimeout = Duration.ofSeconds(5);
    private Duration attemptTimeout = Duration.ofMillis(1_500);
    private Duration closeTimeout = Duration.ofSeconds(10);
    private long maxBufferBytes = 64L << 20;
    private boolean failWhenFull;
    private boolean idempotent = true;
    private boolean strictOrder;
    private int maxMessageBytes = 4 << 20;
    private Compression compression = Compression.ZLIB;
    private int compressionThreshold = Compression.DEFAULT_THRESHOLD_BYTES;
    private int maxRequestsInFlight = PipelineLimits.DEFAULT.maxRequestsInFlight();
    private int maxRequestBytes = PipelineLimits.DEFAULT.maxRequestBytes();
    private @Nullable Executor callbackExecutor;
    private @Nullable Tracing tracing;
    private final List<SendInterceptor> interceptors = new ArrayList<>();

    ProducerBuilder(String group) {
        String problem = NameRules.groupProblem(group);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        this.group = group;
    }

    /**
     * The NameServers as {@code host:port}, several separated by {@code ;}; without a port it is 9876. Default: the system
     * property {@code rocketmq.namesrv.addr}, or else the variable {@code NAMESRV_ADDR}.
     */
    public ProducerBuilder nameServers(String list) {
        nameServers = list;
        return this;
    }

    /** The user for brokers with authentication. Default: {@link Credentials#fromEnvironment()}. */
    public ProducerBuilder credentials(Credentials user) {
        credentials = user;
        return this;
    }

    /**
     * Whether its connections are encrypted, and with which certificates. Default: {@link Tls#fromEnvironment()}.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public ProducerBuilder tls(Tls value) {
        tls = Settings.given("tls", value);
        return this;
    }

    /**
     * Separates the client's topics and groups from those of other namespaces. Brokers see them as {@code NAME%topic},
     * and the application without the prefix. RocketMQ's clients do the same, so both kinds can share a namespace.
     * Default: none.
     *
     * @throws IllegalArgumentException if a name is invalid
     */
    public ProducerBuilder namespace(String name) {
        namespace = Namespace.of(name);
        return this;
    }

    /**
     * The timeout of a send including its retries, unless the call gives another; default 5 s.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public ProducerBuilder sendTimeout(Duration timeout) {
        sendTimeout = Settings.positive("sendTimeout", timeout);
        return this;
    }

    /**
     * How long one attempt of a send may take before it is retried, perhaps at another node; default 1.5 s. Longer, up
     * to 16 times as long, while the brokers are slow. A large message gets 2 s per MB if the send's timeout allows it.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public ProducerBuilder attemptTimeout(Duration timeout) {
        attemptTimeout = Settings.positive("attemptTimeout", timeout);
        return this;
    }

    /**
     * How long {@link Producer#close()} waits for outcomes; default 10 s.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public ProducerBuilder closeTimeout(Duration timeout) {
        closeTimeout = Settings.positive("closeTimeout", timeout);
        return this;
    }

    /**
     * The memory limit for messages in flight, at least 8 MiB; default 64 MiB.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public ProducerBuilder maxBufferBytes(long bytes) {
        if (bytes < MIN_BUFFER_BYTES) {
            throw new IllegalArgumentException(
                    "maxBufferBytes must be at least " + MIN_BUFFER_BYTES + ", got " + bytes);
        }
        maxBufferBytes = bytes;
        return this;
    }

    /** A send that finds the buffer full fails at once instead of waiting within its timeout. */
    public ProducerBuilder failWhenBufferFull() {
        failWhenFull = true;
        return this;
    }

    /**
     * Turns off the deduplication of retries, for brokers that are not TriadMQ's. An attempt without a response within the
     * send's timeout is then not retried, and its outcome is unknown. The same holds if a broker responds only with "no
     * service", which does not say whether the message is stored. Sends share no requests, and keep no order. The
     * producer therefore refuses named messages.
     */
    public ProducerBuilder withoutIdempotence() {
        idempotent = false;
        return this;
    }

    /**
     * Stores a message only if all earlier messages of its key are stored, with any number of sends in flight. A failed send
     * pauses its key: later sends fail with the reason {@code KEY_PAUSED} until {@link Producer#resume}. Other keys continue.
     *
     * <p>The key is the message's sharding key, or else the key given to a queue selector. Each topic has its own keys.
     */
    public ProducerBuilder strictOrder() {
        strictOrder = true;
        return this;
    }

    /**
     * The largest message body, and the largest batch; default 4 MiB, which is also the brokers' default.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public ProducerBuilder maxMessageBytes(int bytes) {
        maxMessageBytes = Settings.positive("maxMessageBytes", bytes);
        return this;
    }

    /**
     * The compression of large bodies; default {@link Compression#ZLIB}, as in RocketMQ's clients.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public ProducerBuilder compression(Compression how) {
        compression = Settings.given("compression", how);
        return this;
    }

    /**
     * The smallest body that is compressed, in bytes; default 4,096, as in RocketMQ's clients.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public ProducerBuilder compressionThreshold(int bytes) {
        compressionThreshold = Settings.positive("compressionThreshold", bytes);
        return this;
    }

    /**
     * The requests in flight for each queue, 1 to 8; default 5. Meanwhile further messages are batched for the next
     * request. A delayed message shares no request, so up to 256 of those are in flight.
     */
    public ProducerBuilder maxRequestsInFlight(int requests) {
        maxRequestsInFlight = requests;
        return this;
    }

    /** The size up to which a queue's messages share one request; default 128 KiB. */
    public ProducerBuilder maxRequestBytes(int bytes) {
        maxRequestBytes = bytes;
        return this;
    }

    /**
     * Where futures of asynchronous sends are completed; default: one thread of the producer, which also runs the tasks
     * that this executor rejects.
     */
    public ProducerBuilder callbackExecutor(Executor executor) {
        callbackExecutor = executor;
        return this;
    }

    /**
     * Observes every sent message; default: none. The producer does not close it.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public ProducerBuilder tracing(Tracing listener) {
        tracing = Settings.given("tracing", listener);
        return this;
    }

    /**
     * Adds an interceptor, which runs after those that were added before it.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public ProducerBuilder interceptor(SendInterceptor interceptor) {
        interceptors.add(Settings.given("interceptor", interceptor));
        return this;
    }

    /**
     * Starts the producer. It connects when it sends.
     *
     * @throws IllegalArgumentException if the NameServer list is empty or malformed, a TLS file is unusable, a request
     *     limit is out of range, or {@link #strictOrder} is combined with {@link #withoutIdempotence}
     */
    public Producer build() {
        return new Producer(config(/* transactional= */ false));
    }

    /** A producer of half messages. */
    Producer buildTransactional() {
        return new Producer(config(/* transactional= */ true));
    }

    ProducerConfig config(boolean transactional) {
        if (strictOrder && !idempotent) {
            throw new IllegalArgumentException("strictOrder needs idempotence; remove withoutIdempotence");
        }
        PipelineLimits limits = new PipelineLimits(
                maxRequestsInFlight,
                Math.max(PipelineLimits.DEFAULT.maxBytesInFlight(), (long) maxRequestsInFlight * maxRequestBytes),
                maxRequestBytes,
                PipelineLimits.DEFAULT.maxRequestMessages());
        return new ProducerConfig(
                group,
                nameServers,
                credentials,
                tls,
                namespace,
                sendTimeout,
                attemptTimeout,
                closeTimeout,
                maxBufferBytes,
                failWhenFull,
                idempotent,
                strictOrder,
                maxMessageBytes,
                compression.compressor(compressionThreshold),
                callbackExecutor,
                transactional ? PipelineLimits.ALONE : limits,
                transactional,
                GuardedTracing.of(tracing),
                List.copyOf(interceptors));
    }
}
