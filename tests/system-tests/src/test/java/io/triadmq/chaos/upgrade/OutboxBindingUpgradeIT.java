package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.upgrade.MixedGroup.Version;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.produce.HalfProducer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.protocol.body.UserInfo;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A relay whose user may only send runs through an upgrade from release 0.6.0, whose brokers do not tell their cluster. */
@Tag("release")
@Timeout(1_800) // the first run builds the release
final class OutboxBindingUpgradeIT {
    private static final String TOPIC = "Orders";
    private static final String BINDING = "SELECT content FROM triad_metadata WHERE name = 'cluster:shop'";
    private static final String PASSWORD = "secret-of-sender";

    private int sent;

    @Test
    void rows_flowThroughout_andAreBoundOnceTheUpgradeIsFinalized(@TempDir Path directory) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:binding;LOCK_TIMEOUT=60000");
        try (MixedGroup group = new MixedGroup(directory, Release.V0_6_0.classPath(), true);
                Connection connection = database.getConnection()) {
            group.startAll(Version.RELEASED);
            group.awaitLevel(Release.V0_6_0.featureLevel);
            group.awaitReachable();
            try (Admin admin = group.admin();
                    JdbcProducer shop = startSender(group, admin, database)) {
                sendAndAwait(group, admin, shop);
                assertHalfMessageIsNotConfirmed(group);

                Statements.update(connection, "INSERT INTO triad_metadata VALUES ('cluster:shop', 12345)");
                send(shop);
                group.await(
                        "a refusal",
                        () -> String.valueOf(shop.outboxStatus().error()).contains("tells no id"));
                assertEquals(1, shop.countOutboxRows());
                Statements.update(connection, "DELETE FROM triad_metadata WHERE name = 'cluster:shop'");

                for (int node = 0; node < MixedGroup.NODES; node++) {
                    group.stop(node);
                    group.start(node, Version.CURRENT);
                    group.awaitHealthy();
                    sendAndAwait(group, admin, shop);
                }
                assertNull(Statements.number(connection, BINDING), "a node can still go back");

                triad(group, "upgrade", "finalize");
                group.await("the binding", () -> Statements.number(connection, BINDING) != null);
                sendAndAwait(group, admin, shop);
                group.stop(group.leader());
                sendAndAwait(group, admin, shop);
            }
        }
    }

    private static JdbcProducer startSender(MixedGroup group, Admin admin, JdbcDataSource database) throws Exception {
        group.awaitCatalog(Release.V0_6_0, admin);
        admin.putTopic(TopicSpec.of(TOPIC, 1));
        admin.users().create(new UserInfo("sender", PASSWORD, null, null));
        triad(group, "acl", "create", "sender", "Topic:" + TOPIC, "Pub");
        return JdbcProducer.builder("shop", database)
                .nameServers(group.nameServer())
                .credentials(new Credentials("sender", PASSWORD))
                .tls(group.access().orElseThrow().tls())
                .outbox(true)
                .build();
    }

    /** This makes a round roll back if a bound relay's address starts to lead to such brokers. */
    private static void assertHalfMessageIsNotConfirmed(MixedGroup group) {
        try (HalfProducer producer = new HalfProducer(
                "bound",
                settings -> settings.nameServers(group.nameServer())
                        .credentials(new Credentials("sender", PASSWORD))
                        .tls(group.access().orElseThrow().tls())
                        .sendTimeout(MixedGroup.TIMEOUT),
                null,
                id -> Resolution.ROLLBACK)) {
            producer.requireCluster(UUID.randomUUID().toString());
            HalfProducer.Batch batch = producer.newBatch("1");
            batch.store(List.of(new Message(TOPIC, new byte[1])));
            assertTrue(producer.foreignResponses() > 0);
            batch.resolve(Resolution.ROLLBACK).join();
        }
    }

    private static void triad(MixedGroup group, String... arguments) throws Exception {
        MixedGroup.Ended ended = group.triad(Version.CURRENT, arguments);
        assertEquals(0, ended.exitCode(), ended::output);
    }

    private void send(JdbcProducer shop) throws Exception {
        shop.run(tx -> tx.send(new Message(TOPIC, new byte[1]).withShardingKey("key")));
        sent++;
    }

    private void sendAndAwait(MixedGroup group, Admin admin, JdbcProducer shop) throws Exception {
        send(shop);
        group.await("an empty outbox", () -> shop.countOutboxRows() == 0);
        group.await(sent + " messages", () -> admin.content(TOPIC).get(0).endOffset() == sent);
    }
}
