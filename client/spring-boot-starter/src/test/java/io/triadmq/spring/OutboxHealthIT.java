package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Status;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** The health and the gauges of applications whose rows cannot be written or sent. */
final class OutboxHealthIT extends OutboxApplications {
    @Test
    void forgottenOutboxScript_isDown_untilTheProducerHasStartedOnce() throws Exception {
        DataSource source = database();
        createTables(source, /* outbox= */ false);
        try (var context = migratedApplication(source, /* outbox= */ true)) {
            assertEquals(Status.DOWN, health(context).getStatus());
            assertTrue(detail(context, "databases").contains("outbox-h2.sql"));

            createTables(source, /* outbox= */ true);
            sendInTransaction(context, "migrated");
            awaitBodies("migrated");
            new JdbcTemplate(source).execute("DROP TABLE triad_outbox");
            await(() -> detail(context, "outbox").contains("countsUnknown"));
            assertEquals(Status.UP, health(context).getStatus());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT", "DELETE"})
    void missingRight_isDown(String right) throws Exception {
        DriverManagerDataSource owner = database();
        createTables(owner, /* outbox= */ true);
        new JdbcTemplate(owner)
                .execute("CREATE USER app PASSWORD '';"
                        + " GRANT ALL ON triad_outcomes, triad_consumed, triad_metadata, triad_outbox TO app;"
                        + " REVOKE " + right + " ON triad_outbox FROM app");
        DataSource source = new DriverManagerDataSource(owner.getUrl().replaceFirst(";.*", ""), "app", "");
        try (var context = migratedApplication(source, /* outbox= */ true)) {
            assertEquals(Status.DOWN, health(context).getStatus());
        }
    }

    @Test
    void missingTablesInTheDefaultMode_areDown_onlyOnceATransactionNeedsThem() {
        try (var context = migratedApplication(database(), /* outbox= */ false)) {
            await(() -> health(context).getStatus().equals(Status.UP));
            assertRefused("cannot use the tables", () -> sendInTransaction(context, "refused"));
            assertEquals(Status.DOWN, health(context).getStatus());
            assertNull(gauge(context, "oldest.age"));
        }
    }

    @Test
    void unreachableDatabase_showsOnlyInTheDetails() {
        DataSource absent = new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE");
        try (var context = migratedApplication(absent, /* outbox= */ true)) {
            assertEquals(Status.UP, health(context).getStatus());
            assertTrue(detail(context, "outbox").contains("not found"), detail(context, "outbox"));
        }
    }

    @Test
    void tenantWhoseProducerCannotStart_makesTheAgeGrow_andStaysUp() throws Exception {
        DataSource healthy = database();
        DataSource broken = database();
        createTables(healthy, /* outbox= */ true);
        try (var context = migratedApplication(router(healthy, broken), /* outbox= */ true)) {
            assertEquals(Status.UP, health(context).getStatus());
            assertEquals(Double.NaN, gauge(context, "rows"));
            assertTrue(detail(context, "outbox").matches(".*other=\\{countsUnknown.*cannot use the tables(?s).*"));
            // Longer than the pause between two attempts to start, which must not reset the age.
            await(() -> gauge(context, "oldest.age") > 3);

            createTables(broken, /* outbox= */ true);
            await(() -> gauge(context, "oldest.age") == 0 && gauge(context, "rows") == 0);
        }
    }

    @Test
    void tenantsThatCannotBeListed_areUnknown() {
        try (var context = start(Map.of(), beans -> {
            beans.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database()));
            beans.registerBean(TenantDataSources.class, () -> () -> {
                throw new IllegalStateException("the registry is down");
            });
        })) {
            assertTrue(detail(context, "outbox").matches(".*countsUnknown.*the registry is down.*"));
        }
    }

    @Test
    void defaultMode_reportsRows_onlyIfTheTableExists() throws Exception {
        DataSource source = database();
        createTables(source, /* outbox= */ false);
        try (var context = migratedApplication(source, /* outbox= */ false)) {
            assertNull(gauge(context, "oldest.age"));
            assertEquals("null", detail(context, "outbox"));
        }

        createTables(source, /* outbox= */ true);
        new JdbcTemplate(source)
                .update(
                        "INSERT INTO triad_outbox (producer_group, topic, body, created_at) SELECT ?, ?, X'00', 1 FROM SYSTEM_RANGE(1, 10001)",
                        name,
                        name);
        try (var context = migratedApplication(source, /* outbox= */ false)) {
            await(() -> gauge(context, "oldest.age") != null && gauge(context, "oldest.age") > 3_600);
            assertTrue(detail(context, "outbox").contains("countsCappedAt=10000"), detail(context, "outbox"));
        }
    }

    private static DriverManagerDataSource database() {
        return new DriverManagerDataSource(TestApplication.newH2Url());
    }
}
