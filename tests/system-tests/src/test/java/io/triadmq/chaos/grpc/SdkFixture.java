package io.triadmq.chaos.grpc;

import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** Three-node broker groups with access control, and one driver process for each SDK. Thread-safe once started. */
final class SdkFixture implements AutoCloseable {
    private static final Credentials ROOT = new Credentials("root", "secret-of-root");
    static final Credentials USER = new Credentials("alice", "secret-of-alice");
    /** The user has rights on the topics and consumer groups with this prefix. */
    private static final String ALLOWED = "Sdk";

    private static final int REQUEST_TIMEOUT_MILLIS = 30_000;
    private final AtomicInteger names = new AtomicInteger();
    private final Map<Sdk, SdkDriver> drivers = new EnumMap<>(Sdk.class);

    private final Path directory;
    private LocalCluster cluster;
    private Admin admin;
    private Operator operator;

    SdkFixture(Path directory) {
        this.directory = directory;
    }

    void start(int brokerGroups) throws Exception {
        start(spec -> spec.groups(brokerGroups));
    }

    void start(UnaryOperator<ClusterSpec.Builder> settings) throws Exception {
        cluster = LocalCluster.start(settings.apply(ClusterSpec.in(directory.resolve("cluster")))
                .grpc(true)
                .brokerProperty("transactionTimeOut", "1000")
                .brokerProperty("transactionCheckInterval", "1000")
                // An SDK may repeat a send or lose a receive at an election, so a short stall must not cause one.
                .brokerProperty("electionTimeout", "3000")
                .brokerProperty("authorizationEnabled", "true")
                .brokerProperty(
                        "initAuthenticationUser",
                        "{\"username\":\"" + ROOT.accessKey() + "\",\"password\":\"" + ROOT.secretKey() + "\"}")
                .brokerProperty(
                        "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"of-nodes\"}")
                .build());
        cluster.awaitReady(SdkDriver.TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), SdkDriver.TIMEOUT, ROOT);
        operator = new Operator(admin);
        Operator.await("the first user", this::acceptsRoot);
        admin.users().create(new UserInfo(USER.accessKey(), USER.secretKey(), null, null));
        List<AclInfo.Entry> rules = List.of(
                new AclInfo.Entry("Topic:" + ALLOWED + "*", List.of("Pub", "Sub"), List.of(), "Allow"),
                new AclInfo.Entry("Group:" + ALLOWED + "*", List.of("Sub"), List.of(), "Allow"));
        admin.users().putRules(new AclInfo("User:" + USER.accessKey(), List.of(new AclInfo.Policy(null, rules))));
    }

    /** The first leader creates this user a moment after it has registered. */
    private boolean acceptsRoot() {
        try {
            return !admin.users().all().isEmpty();
        } catch (RequestFailedException notYet) {
            return false;
        }
    }

    @Override
    public void close() {
        drivers.values().forEach(SdkDriver::close);
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    LocalCluster cluster() {
        return cluster;
    }

    Admin admin() {
        return admin;
    }

    Operator operator() {
        return operator;
    }

    /** An unused topic or consumer group name on which the user has rights. */
    String newName() {
        return ALLOWED + names.incrementAndGet();
    }

    Scene scene(Sdk sdk, String messageType) throws IOException {
        return new Scene(sdk, messageType);
    }

    synchronized SdkDriver driver(Sdk sdk) throws IOException {
        sdk.assumeInstalled();
        if (!drivers.containsKey(sdk)) {
            drivers.put(sdk, new SdkDriver(sdk, directory.resolve(sdk.name()), cluster.grpcEndpoints()));
        }
        return drivers.get(sdk);
    }

    /** The Node SDK takes one address, so its clients take the nodes in turn. */
    Fields connection(Sdk sdk) {
        String[] addresses = cluster.grpcEndpoints().split(";", -1);
        return Fields.of(
                        "endpoints",
                        sdk != Sdk.NODE
                                ? sdk.endpoints(cluster)
                                : addresses[names.incrementAndGet() % addresses.length])
                .with("user", USER.accessKey())
                .with("password", USER.secretKey())
                .with("timeoutMillis", REQUEST_TIMEOUT_MILLIS);
    }

    /** The topic of one test, with four queues, and the clients that use it. The consumer group has the topic's name. */
    final class Scene {
        final String name = newName();
        private final Sdk sdk;
        private final SdkDriver driver;
        private final boolean fifo;

        private Scene(Sdk sdk, String messageType) throws IOException {
            this.sdk = sdk;
            this.driver = driver(sdk);
            this.fifo = messageType.equals("FIFO");
            // Priorities order the messages of one broker group only.
            List<String> groups =
                    messageType.equals("PRIORITY") ? cluster.groups().subList(0, 1) : cluster.groups();
            operator.createTopic(name, 4, Map.of("message.type", messageType), groups);
        }

        Fields message(String text) {
            return Fields.message(name, text);
        }

        SdkClient producer() throws InterruptedException {
            return start("producer", Fields.NONE);
        }

        SdkClient simple(Fields settings) throws InterruptedException {
            return start("simple", settings.with(sdk.shortPolls()));
        }

        SdkClient push(Fields settings) throws InterruptedException {
            return start("push", settings);
        }

        SdkClient start(String verb, Fields settings) throws InterruptedException {
            return driver.start(
                    verb,
                    connection(sdk)
                            .with("topic", name)
                            .with("group", name)
                            .with("fifo", fifo)
                            .with(settings));
        }

        void awaitNoBacklog() throws Exception {
            Operator.await(
                    "the acknowledgements",
                    () -> admin.progress(name, name).stream().allMatch(queue -> queue.lag() == 0));
        }

        void awaitDeadLetter(String id) throws Exception {
            Operator.await(
                    "the dead letter", () -> admin.deadLetters().find(name, id).isPresent());
        }
    }
}
