package io.triadmq.testkit;

import io.triadmq.client.admin.Admin;
import io.triadmq.protocol.internal.LaneNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs an {@link EmbeddedCluster} around JUnit Jupiter tests. Put it in a field with {@code @RegisterExtension}.
 *
 * <p>In a static field, the tests of the class share one cluster and its data, and killed nodes are restarted before each
 * test. In an instance field, each test gets a new cluster.
 *
 * <p>Nested classes share the cluster of a static field. With the test instance lifecycle {@code PER_CLASS}, the tests
 * share the cluster of an instance field too.
 */
public final class TriadMqExtension
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback {
    private final int nodes;
    private final Map<String, String> settings = new LinkedHashMap<>();

    private record DeclaredLane(String group, String parent, String name) {}

    private final Map<String, Integer> topics = new LinkedHashMap<>();
    private final List<DeclaredLane> lanes = new ArrayList<>();
    private boolean grpc;

    private volatile @Nullable EmbeddedCluster cluster;

    /** The id of the class or test that started the cluster. The end of a nested class must not close it. */
    private String owner = "";

    private TriadMqExtension(int nodes) {
        this.nodes = nodes;
    }

    /** One broker without replication. */
    public static TriadMqExtension singleBroker() {
        return new TriadMqExtension(1);
    }

    /** A Raft group of three brokers, which survives {@link #killLeader}. */
    public static TriadMqExtension threeNodes() {
        return new TriadMqExtension(3);
    }

    /** Creates this topic before the first test. Other topics are created by their first send. */
    public synchronized TriadMqExtension withTopic(String topic, int queues) {
        requireNotStarted("withTopic");
        topics.put(Objects.requireNonNull(topic, "topic"), queues);
        return this;
    }

    /** Creates a consumer group as a lane of another one before the first test; see {@link EmbeddedCluster#createLane}. */
    public synchronized TriadMqExtension withLane(String group, String parent, String lane) {
        requireNotStarted("withLane");
        lanes.add(new DeclaredLane(
                Objects.requireNonNull(group, "group"),
                Objects.requireNonNull(parent, "parent"),
                LaneNames.require(lane)));
        return this;
    }

    /** Sets a key of the broker's configuration file on every node. An unknown key fails the start. */
    public synchronized TriadMqExtension withSetting(String key, String value) {
        requireNotStarted("withSetting");
        settings.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
        return this;
    }

    /** Makes every node serve RocketMQ's gRPC SDKs too, at {@link #grpcEndpoints}. */
    public synchronized TriadMqExtension withGrpc() {
        requireNotStarted("withGrpc");
        grpc = true;
        return this;
    }

    /** See {@link EmbeddedCluster#grpcEndpoints}. */
    public String grpcEndpoints() {
        return cluster().grpcEndpoints();
    }

    /** See {@link EmbeddedCluster#nameServers}. */
    public String nameServers() {
        return cluster().nameServers();
    }

    /** See {@link EmbeddedCluster#admin}. */
    public Admin admin() {
        return cluster().admin();
    }

    /** See {@link EmbeddedCluster#createTopic}. */
    public void createTopic(String topic, int queues) {
        cluster().createTopic(topic, queues);
    }

    /** See {@link EmbeddedCluster#createLane}. */
    public void createLane(String group, String parent, String lane) {
        cluster().createLane(group, parent, lane);
    }

    /** See {@link EmbeddedCluster#awaitLeader}. */
    public String awaitLeader() {
        return cluster().awaitLeader();
    }

    /** See {@link EmbeddedCluster#advanceTime}. */
    public void advanceTime(Duration time) {
        cluster().advanceTime(time);
    }

    /** See {@link EmbeddedCluster#killLeader}. */
    public String killLeader() {
        return cluster().killLeader();
    }

    /** See {@link EmbeddedCluster#restartKilledNodes}. */
    public void restartKilledNodes() {
        cluster().restartKilledNodes();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stop(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        stop(context);
    }

    private synchronized void start(ExtensionContext context) {
        if (cluster != null) {
            restartKilledNodes();
            return;
        }
        // JUnit calls the matching after-callback even if this one throws.
        owner = context.getUniqueId();
        cluster = grpc ? EmbeddedCluster.startWithGrpc(nodes, settings) : EmbeddedCluster.start(nodes, settings);
        topics.forEach(this::createTopic);
        lanes.forEach(lane -> createLane(lane.group(), lane.parent(), lane.name()));
    }

    private synchronized void stop(ExtensionContext context) {
        EmbeddedCluster running = cluster;
        if (running != null && owner.equals(context.getUniqueId())) {
            cluster = null;
            running.close();
        }
    }

    private EmbeddedCluster cluster() {
        EmbeddedCluster running = cluster;
        if (running == null) {
            throw new IllegalStateException(
                    "the cluster is not running: annotate the field with @RegisterExtension, and"
                            + " use it in tests or their lifecycle methods, not in a field initializer");
        }
        return running;
    }

    private void requireNotStarted(String method) {
        if (cluster != null) {
            throw new IllegalStateException(method + " comes too late: the cluster is already running");
        }
    }
}
