package io.triadmq.broker.grpc.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.ExponentialBackoff;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.UA;
import io.triadmq.broker.service.catalog.setting.SettingSupport;
import io.triadmq.broker.service.messaging.pop.DeliveryPolicies;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.message.DelayLevels;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ServerSettingsTest {
    private final NodeConditions conditions = new NodeConditions(() -> 0);
    private final ServerSettings server = new ServerSettings(
            1024,
            new PausesAsNames(),
            topic -> null,
            new DeliveryPolicies(new PausesAsNames(), () -> FeatureLevel.KNOWN, _ -> false),
            DelayLevels::defaults,
            conditions);

    /** The name of each consumer group is the list of its pauses. */
    private static final class PausesAsNames implements GroupTable {
        @Override
        public GroupSettings get(String name) {
            String policy = "{\"customizedRetryPolicy\":{\"next\":[" + name + "]}}";
            return new GroupSettings(name, true, true, true, false, 1, 16, 15, true, policy, 0, 1, Map.of());
        }

        @Override
        public Collection<GroupSettings> all() {
            return List.of();
        }

        @Override
        public long version() {
            return 0;
        }
    }

    private static Settings.Builder node(String version, String pauses) {
        Settings.Builder client = Settings.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setUserAgent(UA.newBuilder().setLanguage(Language.NODE_JS).setVersion(version));
        client.getSubscriptionBuilder().getGroupBuilder().setName(pauses);
        return client;
    }

    private String backoffOf(Settings.Builder client) {
        ExponentialBackoff backoff =
                server.answer(client.build(), true).getBackoffPolicy().getExponentialBackoff();
        return backoff.getInitial().getSeconds() + " x" + backoff.getMultiplier() + " "
                + backoff.getMax().getSeconds();
    }

    private String warnings() {
        conditions.refresh();
        return conditions.current().toString();
    }

    @Test
    void nodeSdk_getsAnExponentialPolicyInTheUnitThatItReads_orAWarning() {
        assertEquals("15000 x3.0 45000", backoffOf(node("1.0.8", "15000,45000")));
        assertEquals("15 x3.0 45", backoffOf(node("1.1.0", "15000,45000")));
        assertEquals("[]", warnings());

        assertEquals("1 x2.0 9", backoffOf(node("1.1.0", "9000,1000")));
        assertTrue(warnings().contains("groupRetryPolicy"));
    }

    @Test
    void producer_keepsItsNumberOfAttempts() {
        Settings.Builder client = Settings.newBuilder();
        client.getBackoffPolicyBuilder().setMaxAttempts(1);
        Settings answer = server.answer(client.build(), true);
        assertEquals(1, answer.getBackoffPolicy().getMaxAttempts());
        assertEquals(List.of(), ReplacedSettings.of(client.build(), answer, SettingSupport.Treatment.LOGGED));
    }

    @Test
    void onlyValuesThatTheAnswerReplaces_areNamed() {
        Settings.Builder client = node("1.0.8", "1");
        client.getMetricBuilder().setOn(true);
        client.getSubscriptionBuilder()
                .setFifo(true)
                .setReceiveBatchSize(4)
                .getLongPollingTimeoutBuilder()
                .setSeconds(30);
        Settings answer = server.answer(client.build(), true);
        server.warn(client.build(), answer, "c", false);

        assertTrue(warnings().contains("subscription.fifo=true"));
        assertEquals(
                List.of("subscription.long_polling_timeout", "metric.on"),
                ReplacedSettings.of(client.build(), answer, SettingSupport.Treatment.LOGGED).stream()
                        .map(warning -> warning.substring(0, warning.indexOf('=')))
                        .toList());
    }
}
