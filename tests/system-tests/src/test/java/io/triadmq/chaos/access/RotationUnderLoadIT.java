package io.triadmq.chaos.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.syntax.PropertiesFile;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.security.ClusterSecrets;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Follows "Rotating secrets" on the processes of a secure cluster with two broker groups of three nodes. It changes the passwords of an
 * application, the console and the administrator, the node credentials, the cluster key and the servers' certificates. The application
 * sends and consumes throughout, and a visitor reads the console.
 */
@Tag("release")
final class RotationUnderLoadIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOPIC = "Orders";
    private static final String CREDENTIALS = "innerClientAuthenticationCredentials";
    private static final List<String> PROPERTIES =
            List.of("tls.config.file", "tls.enable", "triad.accessKey", "triad.secretKey");

    @TempDir
    Path directory;

    private final HttpClient browser = HttpClient.newHttpClient();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger pages = new AtomicInteger();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final List<Deployment> deployments = new ArrayList<>();
    private LocalCluster cluster;
    private ClientAccess access;

    /** One version of the application and the console, with their passwords. */
    private final class Deployment implements AutoCloseable {
        private final ScheduledExecutorService load = Executors.newScheduledThreadPool(2);
        private final Producer producer;
        private final PushConsumer consumer;
        private final Console console;

        Deployment(String password, Credentials operator) throws IOException {
            Credentials shop = new Credentials("shop", password);
            producer = Producer.builder("shop")
                    .nameServers(cluster.nameServerAddresses())
                    .credentials(shop)
                    .sendTimeout(Duration.ofSeconds(30))
                    .build();
            consumer = PushConsumer.builder("billing")
                    .nameServers(cluster.nameServerAddresses())
                    .credentials(shop)
                    .startPosition(StartPosition.first())
                    .subscribe(TOPIC, "*")
                    .startOrderly(messages -> {
                        messages.forEach(message -> received.add(new String(message.body(), StandardCharsets.UTF_8)));
                        return OrderlyListener.Result.SUCCESS;
                    });
            signAs(new Credentials("console", password));
            console = Console.start(new ConsoleConfig("127.0.0.1", 0, "look", cluster.nameServerAddresses()));
            signAs(operator);
            var unused = load.scheduleWithFixedDelay(this::send, 0, 20, TimeUnit.MILLISECONDS);
            var unusedToo = load.scheduleWithFixedDelay(this::readConsole, 0, 1, TimeUnit.SECONDS);
        }

        private void send() {
            int number = sent.getAndIncrement();
            try {
                producer.send(new Message(TOPIC, Integer.toString(number).getBytes(StandardCharsets.UTF_8))
                        .withShardingKey("k" + number % 32));
            } catch (RuntimeException e) {
                failures.add("send " + number + ": " + e);
            }
        }

        private void readConsole() {
            String login = Base64.getEncoder().encodeToString("visitor:look".getBytes(StandardCharsets.UTF_8));
            HttpRequest request = HttpRequest.newBuilder(console.address().resolve("/topics"))
                    .header("Authorization", "Basic " + login)
                    .build();
            try {
                HttpResponse<String> page = browser.send(request, HttpResponse.BodyHandlers.ofString());
                pages.incrementAndGet();
                if (page.statusCode() != 200 || !page.body().contains(TOPIC)) {
                    failures.add(
                            "console " + page.statusCode() + ": " + page.body().replaceAll("<[^>]*>|\\s+", " "));
                }
            } catch (IOException | InterruptedException e) {
                failures.add("console: " + e);
            }
        }

        @Override
        public void close() throws InterruptedException {
            load.shutdown();
            assertTrue(load.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            console.close();
            consumer.close();
            producer.close();
        }
    }

    @AfterEach
    void stop() throws Exception {
        try {
            for (Deployment deployment : deployments) {
                deployment.close();
            }
        } finally {
            PROPERTIES.forEach(System::clearProperty);
            cluster.close();
        }
    }

    @Test
    void allSecrets_changeWithoutAFailedRequest_andTheOldOnesAreRefused() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .secure(true)
                .groups(2)
                .nameServers(2)
                .build());
        cluster.awaitReady(TIMEOUT);
        access = cluster.clientAccess().orElseThrow();
        access.useInThisJvm();
        Credentials oldAdmin = access.credentials();
        Credentials newAdmin = new Credentials(oldAdmin.accessKey(), "new");
        for (String command : List.of(
                "topic create Orders --queues 4",
                "group create billing",
                "user create shop --password=old",
                "acl create shop Topic:Orders Pub,Sub",
                "acl create shop Group:billing Sub",
                "user create console --password=old",
                "acl create console * Get")) {
            awaitTriad(command, text -> true);
        }
        deployments.add(new Deployment("old", oldAdmin));

        List<String> users = List.of("shop", "console", oldAdmin.accessKey());
        for (String user : users) {
            awaitTriad("user update " + user + " --password=new --keep-previous", text -> true);
        }
        awaitTriad(
                "status", text -> text.contains("of user shop was used") && text.contains("of user console was used"));
        assertEquals(1, triad("user drop-previous-password shop").exitCode());
        deployments.add(new Deployment("new", newAdmin));
        deployments.remove(0).close();

        Credentials oldNode = nodeCredentials();
        rotateServerSecrets(oldNode);
        for (String user : users) {
            awaitTriad("user drop-previous-password " + user, text -> true);
        }
        awaitTriad("status", text -> !text.contains("previous") && !text.contains("cluster key"));

        Deployment last = deployments.get(0);
        last.load.shutdown();
        assertTrue(last.load.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(List.of(), List.copyOf(failures));
        Waiter.within(TIMEOUT)
                .everyMillis(50)
                .until(() -> received.size() + " of " + sent + " messages", () -> received.size() >= sent.get());
        for (NodePlan node : cluster.nodes()) {
            int code = node.isBroker() ? RequestCode.GET_BROKER_CONFIG : RequestCode.DELETE_KV_CONFIG;
            for (Credentials old :
                    List.of(oldNode, oldAdmin, new Credentials("shop", "old"), new Credentials("console", "old"))) {
                try (RpcClient rpc = RpcClients.create(old)) {
                    Command answer = rpc.invoke(node.address(), Command.request(code), TIMEOUT)
                            .get();
                    assertTrue(
                            String.valueOf(answer.remark()).contains("with this secret"),
                            old + " at " + node.name() + ": " + answer);
                }
            }
        }
        System.out.println(sent + " sends and " + pages + " console pages, none failed");
    }

    /** The cluster key and the certificates change within the three rounds of the node credentials. */
    private void rotateServerSecrets(Credentials old) throws Exception {
        ClusterSecrets secrets = ClusterSecrets.read(access.directory().getParent());
        String oldKey = secrets.files().getOrDefault("secrets/cluster.key", "");
        String newKey = "5e".repeat(32) + "\n";
        String form = "{\"accessKey\":\"" + old.accessKey() + "\",\"secretKey\":\"%s\"%s}";
        for (NodePlan node : cluster.nodes()) {
            try (DirectoryStream<Path> certificates = Files.newDirectoryStream(node.directory(), "*.pem")) {
                for (Path certificate : certificates) {
                    Files.writeString(certificate, secrets.renew(certificate, Duration.ofDays(365)));
                }
            }
        }

        round(form.formatted(old.secretKey(), ",\"nextSecretKey\":\"new\""), newKey + oldKey);
        awaitTriad(
                "status",
                text -> text.contains("every server accepts the next node secret")
                        && !text.contains("not yet confirmed"));
        round(form.formatted("new", ",\"previousSecretKey\":\"" + old.secretKey() + "\""), newKey + oldKey);
        awaitTriad(
                "status",
                text -> text.contains("no server signs with it")
                        && !text.contains("used by")
                        && !text.contains("cluster key"));
        round(form.formatted("new", ""), newKey);
    }

    private void round(String credentials, String clusterKeys) throws Exception {
        for (NodePlan node : cluster.nodes()) {
            Files.write(
                    node.configFile(),
                    Files.readAllLines(node.configFile()).stream()
                            .map(line -> line.startsWith(CREDENTIALS) ? CREDENTIALS + "=" + credentials : line)
                            .toList());
            if (node.isBroker()) {
                Files.writeString(node.directory().resolve("cluster.key"), clusterKeys);
                awaitTriad("node prepare-stop --route-wait 0 " + node.address(), text -> true);
            }
            cluster.restart(node.name());
            cluster.awaitNode(node.name(), TIMEOUT);
            awaitTriad("status", text -> true);
        }
    }

    private Credentials nodeCredentials() throws IOException {
        JsonNode login = JsonMappers.plain()
                .readTree(
                        PropertiesFile.read(cluster.nodes().get(0).configFile()).get(CREDENTIALS));
        return new Credentials(
                login.path("accessKey").asString(""), login.path("secretKey").asString(""));
    }

    private static void signAs(Credentials user) {
        System.setProperty("triad.accessKey", user.accessKey());
        System.setProperty("triad.secretKey", user.secretKey());
    }

    private InProcessTriad.Result triad(String command) {
        return InProcessTriad.run((command + " -n " + cluster.nameServerAddresses()).split(" "));
    }

    /** Repeats a command until it succeeds with the wanted output. */
    private void awaitTriad(String command, Predicate<String> wanted) throws InterruptedException {
        Waiter.within(TIMEOUT)
                .everyMillis(250)
                .await()
                .alias(command)
                .until(
                        () -> triad(command),
                        result -> result.exitCode() == 0 && wanted.test(result.out() + result.err()));
    }
}
