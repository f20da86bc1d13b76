package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Credentials;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The health of an application whose listeners the brokers refuse. */
final class RefusedListenerIT extends ClusterFixture {
    private Admin root;

    /** Of the user and of the consumer group, and the prefix of the topics. */
    private String name;

    private final Set<String> received = ConcurrentHashMap.newKeySet();

    @Override
    Map<String, String> brokerSettings() {
        return Map.of(
                "authorizationEnabled", "true",
                "autoCreateSubscriptionGroup", "false",
                "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}",
                "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"between-nodes\"}");
    }

    final class Orderly {
        @TriadListener(
                topic = {"${name}-old", "${name}-new"},
                group = "${name}",
                orderly = true)
        void receive(String text) {
            received.add(text);
        }
    }

    final class Shared {
        @TriadListener(
                topic = {"${name}-old", "${name}-new"},
                group = "${name}",
                shared = true)
        void receive(String text) {
            received.add(text);
        }
    }

    @BeforeEach
    void createUserAndTopics() {
        name = "n" + UUID.randomUUID();
        received.clear();
        root = new Admin(cluster.nameServers(), Duration.ofMinutes(1), new Credentials("root", "root-secret"));
        root.users().create(new UserInfo(name, "right-secret", UserInfo.NORMAL, null));
        allow("Group:" + name, "Sub");
        for (String topic : List.of(name + "-old", name + "-new")) {
            root.putTopic(TopicSpec.of(topic, 1));
            root.awaitRoute(topic, List.of(root.groups().get(0).brokerName()));
            allow("Topic:" + topic, "Pub", "Sub");
        }
    }

    @AfterEach
    void closeAdmin() {
        root.close();
    }

    private void allow(String resource, String... actions) {
        AclInfo.Entry rule = new AclInfo.Entry(resource, List.of(actions), List.of(), "Allow");
        root.users().putRules(new AclInfo("User:" + name, List.of(new AclInfo.Policy(null, List.of(rule)))));
    }

    private AnnotationConfigApplicationContext startWith(String password, Object listener) {
        return start(
                Map.of("name", name, "triadmq.access-key", name, "triadmq.secret-key", password),
                beans -> beans.getBeanFactory().registerSingleton("listener", listener));
    }

    private static Health healthOf(AnnotationConfigApplicationContext application) {
        return application.getBean(HealthIndicator.class).health();
    }

    private static void assertHealth(AnnotationConfigApplicationContext application, Status status, String detail) {
        Health health = healthOf(application);
        assertEquals(status, health.getStatus(), health.toString());
        assertTrue(String.valueOf(health.getDetails().get("listeners")).contains(detail), health.toString());
    }

    private static void awaitUp(AnnotationConfigApplicationContext application) {
        await(() -> healthOf(application).getStatus().equals(Status.UP));
    }

    @Test
    void wrongPassword_isDown_untilItIsRight() {
        root.consumerGroups().put(GroupSpec.of(name));
        try (var application = startWith("next-secret", new Orderly())) {
            assertHealth(application, Status.DOWN, name);
            root.users().rotatePassword(name, "next-secret");
            awaitUp(application);
        }
    }

    @Test
    void missingConsumerGroup_isDown_untilItExists() {
        try (var application = startWith("right-secret", new Orderly())) {
            assertHealth(application, Status.DOWN, "triad group create " + name);
            root.consumerGroups().put(GroupSpec.of(name));
            awaitUp(application);
        }
    }

    @Test
    void pausedConsumerGroup_isOnlyADetail() {
        root.consumerGroups().put(new GroupSpec(name, /* consumes= */ false, true, GroupSpec.DEFAULT_RETRIES));
        try (var application = startWith("right-secret", new Orderly())) {
            assertHealth(application, Status.UP, "no permission");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missingRight_stopsOnlyItsTopic_andIsDownOnlyFromTheStart(boolean shared) {
        root.consumerGroups().put(GroupSpec.of(name));
        allow("Topic:" + name + "-new", "Pub");
        try (var application = startWith("right-secret", shared ? new Shared() : new Orderly())) {
            TriadTemplate triad = application.getBean(TriadTemplate.class);
            triad.send(name + "-new", "new");
            triad.send(name + "-old", "old");
            await(() -> received.contains("old"));
            assertHealth(application, Status.DOWN, name + "-new");
            assertEquals(Set.of("old"), received);

            allow("Topic:" + name + "-new", "Pub", "Sub");
            await(() -> received.contains("new"));
            awaitUp(application);

            allow("Topic:" + name + "-old", "Pub");
            await(() -> healthOf(application).getDetails().toString().contains(name + "-old"));
            assertHealth(application, Status.UP, name + "-old");
            triad.send(name + "-new", "later");
            await(() -> received.contains("later"));
        }
    }
}
