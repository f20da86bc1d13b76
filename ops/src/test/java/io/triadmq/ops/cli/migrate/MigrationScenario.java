package io.triadmq.ops.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyValues;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.migrate.RocketMqServers.Replication;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.jdbc.JdbcUrl;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.RequestModeRequest;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PopModes;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The migrations that {@link MigrationIT} runs, each in a process with a network namespace of its own. TriadMQ and {@code triad
 * migrate} run in this process. RocketMQ's servers and applications are its children.
 */
final class MigrationScenario {
    private static final String LOCAL = "127.0.0.1";
    private static final String EVENTS = "Events";
    private static final String ORDERS = "Orders";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** For applications that read their routes every second. */
    private static final int QUICK_TIMERS = 1_000;

    private static final String QUICK = " --settle 5";

    /** RocketMQ 5 scans the whole wheel for its statistics, which takes seconds on a busy machine. */
    private static final Map<String, String> NO_TIMER_WHEEL = Map.of("timerWheelEnable", "false");

    private final long startNanos = System.nanoTime();
    private final Path jars;
    private final Path root;
    private final RocketMqServers rocket;
    private final TestCluster cluster;
    private final TriadCli triad;
    private final ExecutorService background = Executors.newSingleThreadExecutor();
    private RocketMqApplications applications;

    private MigrationScenario(Path jars, Path root, @Nullable Credentials administrator) throws IOException {
        this.jars = jars;
        this.root = root;
        this.rocket = new RocketMqServers(jars, root.resolve("rocketmq"), administrator);
        this.cluster = new TestCluster(root.resolve("triad"), 2);
        this.triad = new TriadCli(cluster);
    }

    /** Arguments: the scenario, the directory of RocketMQ's jars, and an empty directory. The namespace ends with this process. */
    public static void main(String[] args) {
        Thread leash = new Thread(MigrationScenario::haltAtEndOfInput, "leash");
        leash.setDaemon(true);
        leash.start();
        try {
            Credentials administrator =
                    args[0].equals("several-groups") ? new Credentials("admin", "old-secret") : null;
            MigrationScenario scenario = new MigrationScenario(Path.of(args[1]), Path.of(args[2]), administrator);
            switch (args[0]) {
                case "master-slave" -> scenario.wholeMigration(Replication.MASTER_SLAVE);
                case "dledger" -> scenario.wholeMigration(Replication.DLEDGER);
                case "several-groups" -> scenario.severalGroups();
                case "added-group" -> scenario.addedGroup();
                case "outbox" -> scenario.outbox();
                case "refusals" -> scenario.refusals();
                case "default-timers" -> scenario.defaultTimers();
                default -> throw new IllegalArgumentException(args[0]);
            }
            Runtime.getRuntime().halt(0);
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void haltAtEndOfInput() {
        try {
            var unused = System.in.readAllBytes();
        } catch (IOException e) {
            System.out.println("the test is gone: " + e);
        }
        Runtime.getRuntime().halt(1);
    }

    /** Every step, with a rollback, pending messages, a lagging orderly consumer, and the loss of TriadMQ's leader. */
    private void wholeMigration(Replication replication) throws Exception {
        startOneGroupEach(replication, QUICK_TIMERS);
        expect(
                ExitCode.OK,
                "migrate plan" + from(),
                "billing consumes in order",
                "no consumer is orderly",
                "cache broadcasts",
                "billing: with the default allocation strategy, 1 of its 2 members will be idle in Orders",
                "AllocateMessageQueueAveragelyByCircle",
                "an ordered move of Orders makes its sends fail for 35 to 155 s");
        expect(ExitCode.OK, "migrate start" + from());
        expect(ExitCode.OK, "migrate start");
        assertEquals(0, applications.figure("Events@new-a") + applications.figure("Orders@new-a"));
        assertEquals(List.of("old-a"), readableIn(ORDERS));
        assertEquals(List.of("old-a"), readableIn(EVENTS));
        // Release 0.5.0 made the queues readable at the start.
        expect(ExitCode.OK, "topic create Events --existing --permission 4", "leaves out RocketMQ's side");

        applications.tell("pending");
        expect(ExitCode.OK, "migrate status", "unresolved", "delayed");
        moveWithBacklog("migrate switch --all" + QUICK, "new-a");
        assertEquals(List.of("new-a", "old-a"), readableIn(ORDERS));
        expect(ExitCode.OK, "migrate switch --all", "Orders is written to TriadMQ already");
        expect(ExitCode.FAILED, "migrate finish" + QUICK, "cannot be stopped yet", "unresolved");
        expect(ExitCode.FAILED, "migrate finish --detach", "not finished");
        applications.tell("resolve");

        String leader = "new-a/" + cluster.group("new-a").leaderId();
        String address = cluster.node(leader).broker().clientAddress();
        cluster.node(leader).kill();
        until(
                "another leader at RocketMQ's NameServer",
                () -> rocket.isReady("new-a", 2) && !rocket.leaderOf("new-a").equals(address));
        awaitSends("new-a");
        cluster.group("new-a").start();

        moveWithBacklog("migrate rollback --all" + QUICK, "old-a");
        expect(ExitCode.FAILED, "migrate finish" + QUICK, "2 not-moved");
        expect(ExitCode.OK, "migrate switch Events Orders" + QUICK, "will be idle in Orders", "Unread now: billing");
        awaitSends("new-a");
        expect(ExitCode.OK, "migrate finish --wait 90" + QUICK, "can be stopped");
        expect(ExitCode.OK, "migrate status -o json", "\"finished\" : true");

        rocket.killBrokers();
        until("RocketMQ's brokers to leave", () -> !rocket.groups().containsKey("old-a"));
        awaitSends("new-a");
        expect(ExitCode.OK, "migrate finish");
        assertEquals("new-a", route("TBW102").queueDatas().get(0).brokerName());
        verify();
        expect(ExitCode.OK, "migrate finish --detach");
        expect(ExitCode.OK, "migrate finish --detach");
        until("TriadMQ to leave", () -> rocket.groups().isEmpty());
    }

    /** The measurement: RocketMQ's clients and {@code triad migrate} keep all their default timers. */
    private void defaultTimers() throws Exception {
        startOneGroupEach(Replication.MASTER_SLAVE, 0);
        expect(ExitCode.OK, "migrate start" + from());
        for (String step : List.of("switch", "rollback", "switch")) {
            expect(ExitCode.OK, "migrate " + step + " --all");
            awaitSends(step.equals("switch") ? "new-a" : "old-a");
        }
        assertEquals(0, verify().getOrDefault("Events.failedSends", 0L));
    }

    /** Two broker groups and two NameServers on each side, credentials, an order entry, and an interrupted switch. */
    private void severalGroups() throws Exception {
        String provider = "org.apache.rocketmq.auth.%s.provider.Local%sMetadataProvider";
        Map<String, String> access = Map.of(
                "authenticationEnabled",
                "true",
                "authorizationEnabled",
                "true",
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}");
        Map<String, String> old = new HashMap<>(access);
        old.putAll(NO_TIMER_WHEEL);
        old.put("initAuthenticationUser", "{\"username\":\"admin\",\"password\":\"old-secret\"}");
        old.put("innerClientAuthenticationCredentials", "{\"accessKey\":\"admin\",\"secretKey\":\"old-secret\"}");
        old.put("authenticationMetadataProvider", String.format(provider, "authentication", "Authentication"));
        old.put("authorizationMetadataProvider", String.format(provider, "authorization", "Authorization"));
        Map<String, String> own = new HashMap<>(access);
        own.put("initAuthenticationUser", "{\"username\":\"root\",\"password\":\"new-secret\"}");
        System.setProperty("triad.accessKey", "root");
        System.setProperty("triad.secretKey", "new-secret");
        rocket.addNameServer();
        rocket.addNameServer();
        Credentials user = new Credentials("shop", "shop-secret");
        for (String group : List.of("a", "b")) {
            rocket.addBrokerGroup("old-" + group, Replication.NONE, old);
            cluster.configure("new-" + group, List.of(LOCAL), node -> own).found();
        }
        for (String group : List.of("old-a", "old-b")) {
            createTopics(group, 1);
            createUser(rocket.leaderOf(group), user);
        }
        startApplications(QUICK_TIMERS, user, "old-a", "old-b");

        expect(ExitCode.FAILED, "migrate plan" + from(), "ROCKETMQ_ACCESS_KEY");
        System.setProperty("rocketmq.accessKey", "admin");
        System.setProperty("rocketmq.secretKey", "old-secret");
        expect(ExitCode.FAILED, "migrate start --from " + rocket.nameServers().get(0), "name them all");
        expect(ExitCode.OK, "migrate start" + from(), "orderMessageEnable=true");
        expect(ExitCode.FAILED, "migrate switch --all", "nothing was moved", "orderMessageEnable=true");
        for (String nameServer : rocket.nameServers()) {
            rocket.call(
                    nameServer,
                    Command.request(RequestCode.UPDATE_NAMESRV_CONFIG)
                            .withBody("orderMessageEnable=true".getBytes(StandardCharsets.UTF_8)));
        }

        holdOrderlyConsumers();
        Future<Integer> interrupted =
                background.submit(() -> triad.run("migrate switch Orders --ignore-backlog --settle 600"));
        until("the pause", () -> route(ORDERS).queueDatas().stream().allMatch(queues -> queues.perm() == 4));
        interrupted.cancel(true);
        background.submit(() -> {}).get();
        expect(ExitCode.OK, "migrate status", "switching");
        moveHeld("migrate switch --all" + QUICK, "new-a", "new-b");
        assertEquals(null, route(ORDERS).orderTopicConf());
        moveWithBacklog("migrate rollback --all" + QUICK, "old-a", "old-b");

        // The same queues in the same order as without an entry, so that no key moves.
        String entry = "old-a:3;old-b:3";
        for (String nameServer : rocket.nameServers()) {
            rocket.call(
                    nameServer,
                    Command.request(RequestCode.PUT_KV_CONFIG)
                            .with("namespace", KeyValues.ORDERED_TOPICS)
                            .with("key", ORDERS)
                            .with("value", entry));
        }
        moveWithBacklog("migrate switch --all" + QUICK, "new-a", "new-b");
        assertEquals("new-a:3;new-b:3", route(ORDERS).orderTopicConf());
        expect(ExitCode.OK, "kv list " + KeyValues.ORDERED_TOPICS, "new-a:3;new-b:3");
        expect(ExitCode.OK, "migrate finish --wait 60" + QUICK);
        moveWithBacklog("migrate rollback --all" + QUICK, "old-a", "old-b");
        assertEquals(entry, route(ORDERS).orderTopicConf());
        expect(ExitCode.FAILED, "migrate finish --detach", "not finished");
        expect(ExitCode.OK, "migrate finish --abort --wait 60" + QUICK, "has ended");
        until("TriadMQ to leave", () -> rocket.groups().size() == 2);
        awaitSends("old-a", "old-b");
        verify();
    }

    /** A switch to more queues moves keys, so it must wait for TriadMQ's own unread messages. */
    private void addedGroup() throws Exception {
        startOneGroupEach(Replication.NONE, QUICK_TIMERS);
        rocket.call(
                rocket.nameServers().get(0),
                Command.request(RequestCode.UPDATE_NAMESRV_CONFIG)
                        .withBody("orderMessageEnable=true".getBytes(StandardCharsets.UTF_8)));
        expect(ExitCode.OK, "migrate start" + from());
        moveWithBacklog("migrate switch --all" + QUICK, "new-a");
        cluster.configure("new-b", List.of(LOCAL), node -> Map.of()).found();
        expect(ExitCode.OK, "migrate start");
        moveWithBacklog("migrate switch --all" + QUICK, "new-a", "new-b");
        verify();
    }

    /** An instance at TriadMQ's NameServers binds the outbox. An instance at RocketMQ's sends before and after that. */
    private void outbox() throws Exception {
        rocket.addNameServer();
        rocket.addBrokerGroup("old-a", Replication.NONE, NO_TIMER_WHEEL);
        cluster.configure("new-a", List.of(LOCAL), node -> Map.of()).found();
        createTopics("old-a", 1);
        expect(ExitCode.OK, "migrate start" + from());
        expect(ExitCode.OK, "migrate switch --all" + QUICK);
        JdbcUrl database = new JdbcUrl("jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1");
        String ofRocketMq = rocket.nameServers().get(0);
        for (String nameServers : List.of(ofRocketMq, cluster.nameServers(), ofRocketMq)) {
            try (JdbcProducer shop = JdbcProducer.builder("shop", database)
                    .nameServers(nameServers)
                    .outbox(true)
                    .build()) {
                shop.run(tx -> tx.send(new Message(EVENTS, new byte[1])));
                Waiter.within(TIMEOUT)
                        .until(() -> "an empty outbox: " + shop.outboxStatus(), () -> shop.countOutboxRows() == 0);
            }
        }
        expect(ExitCode.OK, "outbox bind --url jdbc:h2:mem:shop --group shop", "is already bound to cluster");
    }

    /** What must stop a step, and what {@code status} counts. */
    private void refusals() throws Exception {
        rocket.addNameServer();
        rocket.addBrokerGroup("old-a", Replication.NONE, Map.of("maxMessageSize", "8000000"));
        cluster.configure("new-a", List.of(LOCAL), node -> Map.of("autoCreateSubscriptionGroup", "false"))
                .found();
        createTopics("old-a", 1);
        String master = rocket.leaderOf("old-a");
        rocket.createTopic("old-a", "Compacted", "+cleanup.policy=COMPACTION");
        rocket.createTopic("old-a", "Taken", null);
        rocket.createTopic("old-a", "Typed", "+message.type=DELAY");
        rocket.call(
                master,
                Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(SubscriptionGroupConfig.defaults("nightly").toJson()));
        rocket.call(
                master,
                Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE)
                        .withBody(new RequestModeRequest("nightly", "Typed", "POP", 2).toJson()));
        for (String topic : List.of(EVENTS, ORDERS, "Typed")) {
            rocket.call(
                    master,
                    Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                            .with("consumerGroup", "nightly")
                            .with("topic", topic)
                            .with("queueId", 0)
                            .with("commitOffset", 0));
        }
        startApplications(QUICK_TIMERS, null, "old-a");
        triad.await("topic create Taken", ExitCode.OK, "");
        expect(ExitCode.OK, "message send Taken hello");

        try (TestCluster namesake = new TestCluster(root.resolve("namesake"), 2)) {
            TriadCli atNamesake = new TriadCli(namesake);
            namesake.configure("old-a", List.of(LOCAL), node -> Map.of()).found();
            atNamesake.await("migrate start" + from(), ExitCode.FAILED, "both clusters have a broker group old-a");
        }
        expect(
                ExitCode.FAILED,
                "migrate plan" + from(),
                "maxMessageSize is",
                "autoCreateSubscriptionGroup is",
                "cleanup.policy",
                "has a topic of this name with messages");
        expect(ExitCode.FAILED, "migrate start Events Taken" + from(), "nothing was changed");
        expect(ExitCode.FAILED, "migrate start Absent" + from(), "no application topic Absent");
        expect(ExitCode.FAILED, "migrate start" + from(), "left out: Compacted, Taken");
        assertEquals(1, route("Taken").queueDatas().size());
        String leader = rocket.leaderOf("new-a");
        Command offset = Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .with("consumerGroup", "nightly")
                .with("topic", EVENTS)
                .with("queueId", 2)
                .with("setZeroIfNotFound", "false");
        assertEquals("0", rocket.call(leader, offset).fields().get("offset"));
        Command who = Command.request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO).with("topic", "Typed");
        assertEquals("nightly:2", rocket.call(leader, who).fields().get(PopModes.FIELD));

        expect(ExitCode.FAILED, "migrate switch Taken", "not part of the migration");
        expect(ExitCode.FAILED, "migrate switch Events", "may be ordered", "nightly has no running member");
        expect(ExitCode.FAILED, "migrate switch Orders", "--ignore-group nightly");
        long failedSends = applications.figure("Orders.failedSends");
        holdOrderlyConsumers();
        expect(
                ExitCode.FAILED,
                "migrate switch Orders --ignore-group nightly --wait 6" + QUICK,
                "autoCreateSubscriptionGroup is 'true' in RocketMQ and 'false' in TriadMQ",
                "Its sends were not paused");
        assertEquals(failedSends, applications.figure("Orders.failedSends"));
        expect(
                ExitCode.FAILED,
                "migrate switch Orders --ignore-group nightly --ignore-backlog --wait 6" + QUICK,
                "is written to RocketMQ again",
                "billing has unread");
        until("the unused queues to be hidden", () -> readableIn(ORDERS).equals(List.of("old-a")));
        applications.tell("release");
        assertEquals(0, applications.figure("Orders@new-a"));
        awaitSends("old-a");

        applications.tell("pending");
        Command timer = Command.request(RequestCode.SEND_MESSAGE)
                .with("producerGroup", "shop")
                .with("topic", "Typed")
                .with("defaultTopic", "TBW102")
                .with("defaultTopicQueueNums", 4)
                .with("queueId", 0)
                .with("sysFlag", 0)
                .with("bornTimestamp", System.currentTimeMillis())
                .with("flag", 0)
                .with("properties", "TIMER_DELAY_SEC\u00013600\u0002")
                .withBody(new byte[1]);
        rocket.call(master, timer);
        expect(ExitCode.OK, "migrate switch Events Typed --unordered");
        until(
                "the level's message and the timer",
                () -> triad.run("migrate status") == 0 && triad.said().matches("(?s).*delayed +- +- +2 .*"));
        expect(ExitCode.FAILED, "migrate finish", "nightly", "3 not-moved", "unresolved", "delayed");
        expect(ExitCode.FAILED, "migrate finish --abort", "2 not-moved");
        Command typed = rocket.call(
                master, Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", "Typed"));
        assertEquals(
                Map.of("message.type", "DELAY"),
                BodyCodec.decode(typed.body(), TopicConfig.class).attributes());
        try (Admin admin = new Admin(cluster.nameServers(), TIMEOUT)) {
            assertEquals(
                    Map.of("message.type", "DELAY"),
                    admin.topicSettings("Typed", "new-a").orElseThrow().attributes());
        }
        applications.tell("resolve");
        verify();

        rocket.killBrokers();
        until("RocketMQ's broker to leave", () -> !rocket.groups().containsKey("old-a"));
        expect(ExitCode.FAILED, "migrate finish", "old-a are down");
        expect(ExitCode.OK, "migrate start --forget old-a");
        expect(ExitCode.FAILED, "migrate finish", "1 not-moved");
        expect(ExitCode.OK, "migrate switch Orders --settle 0", "Orders is written to TriadMQ");
        expect(ExitCode.OK, "migrate finish" + QUICK);
        expect(ExitCode.OK, "migrate finish --detach");
    }

    private void startOneGroupEach(Replication replication, int timerMillis) throws Exception {
        rocket.addNameServer();
        rocket.addBrokerGroup("old-a", replication, timerMillis == 0 ? Map.of() : NO_TIMER_WHEEL);
        cluster.configure("new-a", Collections.nCopies(3, LOCAL), node -> Map.of())
                .found();
        createTopics("old-a", replication.nodes);
        startApplications(timerMillis, null, "old-a");
    }

    /** With the retry topic, which a consumer would otherwise find only after its first failures. */
    private void createTopics(String group, int nodes) throws Exception {
        until(group + " to start", () -> rocket.isReady(group, nodes));
        for (String topic : List.of(EVENTS, ORDERS, "%RETRY%audit")) {
            rocket.createTopic(group, topic, null);
        }
    }

    private void createUser(String master, Credentials user) throws Exception {
        UserInfo account = new UserInfo(user.accessKey(), user.secretKey(), UserInfo.NORMAL, UserInfo.ENABLE);
        rocket.call(
                master,
                Command.request(RequestCode.AUTH_CREATE_USER)
                        .with("username", user.accessKey())
                        .withBody(account.toJson()));
        List<AclInfo.Entry> entries = List.of("Topic:*", "Group:*").stream()
                .map(resource -> new AclInfo.Entry(resource, List.of("Pub", "Sub", "Get"), List.of(), "Allow"))
                .toList();
        AclInfo rules =
                new AclInfo("User:" + user.accessKey(), List.of(new AclInfo.Policy(AclInfo.Policy.CUSTOM, entries)));
        rocket.call(
                master,
                Command.request(RequestCode.AUTH_CREATE_ACL)
                        .with("subject", rules.subject())
                        .withBody(rules.toJson()));
    }

    /** The load begins when the broadcasting consumer has its queues, because it starts at their end. */
    private void startApplications(int timerMillis, @Nullable Credentials user, String... groups) throws Exception {
        applications = new RocketMqApplications(
                jars, root.resolve("applications"), String.join(";", rocket.nameServers()), timerMillis, user);
        until("the broadcasting consumer", () -> applications.figure("broadcastQueues") == 3L * groups.length);
        applications.tell("send");
        awaitSends(groups);
    }

    private String from() {
        return " --from " + String.join(";", rocket.nameServers());
    }

    private TopicRouteData route(String topic) throws Exception {
        Command request = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic);
        return BodyCodec.decode(
                rocket.call(rocket.nameServers().get(0), request).body(), TopicRouteData.class);
    }

    /** The broker groups whose queues the topic's consumers divide. */
    private List<String> readableIn(String topic) throws Exception {
        return route(topic).queueDatas().stream()
                .filter(queues -> (queues.perm() & 4) != 0)
                .map(QueueData::brokerName)
                .sorted()
                .toList();
    }

    private void moveWithBacklog(String line, String... targets) throws Exception {
        holdOrderlyConsumers();
        moveHeld(line, targets);
    }

    private void holdOrderlyConsumers() throws Exception {
        applications.tell("hold");
        until("a backlog", () -> applications.figure("missingOrders") >= 50);
    }

    /** The orderly consumers go on only when the command waits for them. A command that did not wait would break the order. */
    private void moveHeld(String line, String... targets) throws Exception {
        StringWriter output = new StringWriter();
        String[] words = (line + " --ignore-backlog -n " + cluster.nameServers()).split(" ", -1);
        Future<Integer> command = background.submit(() -> Triad.commandLineFor(words)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(words));
        until(
                "the drain",
                () -> command.isDone() || output.toString().contains("billing has unread messages of Orders"));
        applications.tell("release");
        int exitCode = command.get();
        say("$ triad " + line + "\n" + output.toString().stripTrailing());
        assertEquals(ExitCode.OK, exitCode, line);
        awaitSends(targets);
    }

    /** Waits until each broker group has got further messages of both topics. */
    private void awaitSends(String... groups) throws Exception {
        Map<String, Long> before = applications.tell("figures");
        for (String group : groups) {
            for (String figure : List.of(EVENTS + "@" + group, ORDERS + "@" + group)) {
                until("sends of " + figure, () -> applications.figure(figure) >= before.getOrDefault(figure, 0L) + 100);
            }
        }
    }

    /** The figures come from the one process that has run all applications since before the migration. */
    private Map<String, Long> verify() throws Exception {
        applications.tell("stop");
        Waiter.within(TIMEOUT)
                .everyMillis(200)
                .reaches(() -> applications.figure("missing") + applications.figure("missingInBroadcast") <= 0);
        Map<String, Long> figures = applications.tell("figures");
        long lost = figures.getOrDefault("missing", 0L) + figures.getOrDefault("missingInBroadcast", 0L);
        long outOfOrder = figures.getOrDefault("outOfOrder", 0L);
        say("result: " + lost + " lost, " + outOfOrder + " out of order, in one process of applications; " + figures);
        assertEquals(0, lost, "lost");
        assertEquals(0, outOfOrder, "out of order");
        assertFalse(figures.getOrDefault("acknowledged", 0L) < 200, "too few messages to tell");
        return figures;
    }

    private void expect(int exitCode, String line, String... texts) {
        int found = triad.run(line);
        say("$ triad " + line + "\n" + triad.said().stripTrailing());
        assertEquals(exitCode, found, line);
        for (String text : texts) {
            assertTrue(triad.said().contains(text), () -> line + " does not say: " + text);
        }
    }

    private void say(String text) {
        System.out.println("[" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s] " + text);
    }

    private void until(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(200).until(() -> what + "; last output: " + triad.said(), condition);
    }
}
