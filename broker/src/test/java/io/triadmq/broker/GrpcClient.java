package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.Subscription;
import apache.rocketmq.v2.SubscriptionEntry;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.testing.TestPorts;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Generated stubs on one connection, with the metadata that an SDK sends. */
final class GrpcClient implements AutoCloseable {
    private static final AtomicInteger IDS = new AtomicInteger();
    private static final String TIME = "20261226T155231Z";

    private final String host;
    private final int port;
    private final ManagedChannel connection;
    private final Map<String, String> headers = new ConcurrentHashMap<>();

    GrpcClient(String host, int port, ChannelCredentials credentials) {
        this.host = host;
        this.port = port;
        this.connection = Grpc.newChannelBuilderForAddress(host, port, credentials)
                .proxyDetector(target -> null)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        headers.put("x-mq-client-id", "test@" + IDS.incrementAndGet());
        headers.put("x-mq-language", "JAVA");
        headers.put("x-mq-date-time", TIME);
    }

    /** A new client with its own id and a plain connection to a node. It closes with the broker group. */
    static GrpcClient of(TestGroup group, int node) {
        GrpcClient client =
                new GrpcClient(TestPorts.OWN_HOST, GrpcGroups.port(group, node), InsecureChannelCredentials.create());
        group.closeFirst(client::close);
        return client;
    }

    static GrpcClient of(TestGroup group, int node, String user) {
        return of(group, node).signedAs(user, RootClient.passwordOf(user));
    }

    /** As the Java SDK: TLS that accepts any certificate. */
    static ChannelCredentials trustingTls() {
        return TlsChannelCredentials.newBuilder().trustManager(trustingAnyone()).build();
    }

    static TrustManager[] trustingAnyone() {
        return InsecureTrustManagerFactory.INSTANCE.getTrustManagers();
    }

    String header(String name) {
        return headers.get(name);
    }

    String clientId() {
        return headers.get("x-mq-client-id");
    }

    /** Sets a header for the following calls; null removes it. */
    GrpcClient header(String name, @Nullable String value) {
        headers.compute(name, (same, old) -> value);
        return this;
    }

    GrpcClient signedAs(String user, String password) {
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(password.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
            String signature = HexFormat.of()
                    .withUpperCase()
                    .formatHex(mac.doFinal(header("x-mq-date-time").getBytes(StandardCharsets.UTF_8)));
            return header(
                    "authorization",
                    "MQv2-HMAC-SHA1 Credential=" + user + ", SignedHeaders=x-mq-date-time, Signature=" + signature);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** Adds no headers. */
    Channel connection() {
        return connection;
    }

    Channel channel() {
        Metadata metadata = new Metadata();
        headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    /** With a generous deadline that starts now. */
    MessagingServiceGrpc.MessagingServiceBlockingStub stub() {
        return MessagingServiceGrpc.newBlockingStub(channel())
                .withDeadlineAfter(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Without a deadline. */
    MessagingServiceGrpc.MessagingServiceStub async() {
        return MessagingServiceGrpc.newStub(channel());
    }

    /** The address that this client is connected to. */
    Endpoints accessPoint() {
        return endpoints(host, port);
    }

    static Endpoints endpoints(String host, int port) {
        return Endpoints.newBuilder()
                .setScheme(AddressScheme.IPv4)
                .addAddresses(Address.newBuilder().setHost(host).setPort(port))
                .build();
    }

    static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    QueryRouteResponse route(String topic) {
        return route(topic, accessPoint());
    }

    QueryRouteResponse route(String topic, Endpoints accessPoint) {
        return stub().queryRoute(QueryRouteRequest.newBuilder()
                .setTopic(resource(topic))
                .setEndpoints(accessPoint)
                .build());
    }

    Status heartbeat() {
        return stub().heartbeat(HeartbeatRequest.getDefaultInstance()).getStatus();
    }

    Status terminate() {
        return stub().notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance())
                .getStatus();
    }

    Settings producerSettings(String... topics) {
        return Settings.newBuilder()
                .setClientType(ClientType.PRODUCER)
                .setAccessPoint(accessPoint())
                .setPublishing(Publishing.newBuilder()
                        .addAllTopics(
                                Stream.of(topics).map(GrpcClient::resource).toList()))
                .build();
    }

    Settings consumerSettings(String group, String topic, String tags) {
        return Settings.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setAccessPoint(accessPoint())
                .setSubscription(Subscription.newBuilder()
                        .setGroup(resource(group))
                        .addSubscriptions(SubscriptionEntry.newBuilder()
                                .setTopic(resource(topic))
                                .setExpression(FilterExpression.newBuilder()
                                        .setType(FilterType.TAG)
                                        .setExpression(tags))))
                .build();
    }

    /** Opens a Telemetry stream and writes the Settings. The first command is the server's answer. */
    Telemetry telemetry(Settings settings) {
        Telemetry telemetry = new Telemetry();
        telemetry.requests = async().telemetry(telemetry);
        telemetry.write(settings);
        return telemetry;
    }

    /** Breaks the connection. */
    @Override
    public void close() {
        connection.shutdownNow();
    }

    /** The client's side of a Telemetry stream. */
    static final class Telemetry implements StreamObserver<TelemetryCommand> {
        private final BlockingQueue<TelemetryCommand> commands = new LinkedBlockingQueue<>();
        private final CompletableFuture<io.grpc.Status> end = new CompletableFuture<>();
        private StreamObserver<TelemetryCommand> requests;

        void write(Settings settings) {
            requests.onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
        }

        /** Waits for the server's next command. */
        TelemetryCommand next() throws InterruptedException {
            TelemetryCommand command = commands.poll(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertNotNull(command, "no command came on the Telemetry stream");
            return command;
        }

        /** Ends the client's side, and waits for the server's. */
        void complete() throws Exception {
            requests.onCompleted();
            var unused = end();
        }

        /** Null if no command waits. */
        @Nullable
        TelemetryCommand poll() {
            return commands.poll();
        }

        /** Waits until the stream has ended. */
        io.grpc.Status end() throws Exception {
            return end.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        @Override
        public void onNext(TelemetryCommand command) {
            commands.add(command);
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(io.grpc.Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            end.complete(io.grpc.Status.OK);
        }
    }
}
