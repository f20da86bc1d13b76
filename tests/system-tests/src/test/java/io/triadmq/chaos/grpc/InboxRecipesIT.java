package io.triadmq.chaos.grpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.outbox.OutboxScripts;
import io.triadmq.chaos.outbox.RelayProcess;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the recipes of {@code examples/inbox} before {@link InboxJudge}, and the statements and models of their page.
 *
 * <p>The Python recipe runs on PostgreSQL with psycopg, Django, and SQLAlchemy with psycopg2. On MariaDB it runs with
 * PyMySQL, MySQL's and MariaDB's Connector/Python, Django with mysqlclient, and SQLAlchemy with PyMySQL. The Go recipe
 * runs with {@code pgx}, {@code lib/pq} and {@code go-sql-driver/mysql}, the Node recipe with {@code pg}, {@code
 * mysql2} and {@code mariadb}, and the Java recipe with pgJDBC and both Connector/J drivers.
 *
 * <p>Each recipe runs unchanged inside a consumer of {@code chaos-tests/clients/inbox}, which asks the judge before
 * each step. Each recipe gets 2,000 messages on PostgreSQL and on MariaDB, and each further driver gets 200. Other runs
 * put a failing message inside a full batch, and count the transactions. A queue lock of RocketMQ's client lasts for 60
 * s, so the Java consumer gives its locks up during a call instead of being killed. The test also removes each recipe's
 * duplicate check, and expects the judge to fail.
 *
 * <p><b>Rules.</b> In all recipes, a key has 1 to 255 bytes, and consumer groups and topics can share the table. If the
 * effect hides an error that has ended the transaction, the recipe's savepoint is gone too, and the message fails. On
 * PostgreSQL, a recipe turns {@code synchronous_commit} on for its transaction if it is off. An effect that rolls back
 * removes its key. If it goes on and then commits, that work repeats at each retry, and each retry logs an error. With
 * Node and Go on PostgreSQL, each statement after a {@code ROLLBACK} commits by itself.
 *
 * <p>The Python recipe fails a message if the application's {@code transaction} does not commit or hides an error, and
 * with autocommit, the wrong dialect or an {@code async} effect. Its confirmation rolls back an outer transaction. The
 * {@code transaction} may begin with a {@code SET}, such as a tenant's {@code search_path}, and must then do so in both
 * transactions.
 *
 * <p><b>Batches.</b> A gRPC recipe's batch has at most 256 messages, and holds the locks of all its effects until the
 * commit. If two consumers deadlock, the database fails one batch, which then runs one by one. The gRPC recipes start
 * with 1 message and double that number. They return to 1 after a failure, and after a batch that has taken a quarter
 * of its lease, so steady effects never reach the deadline, which is half of the lease. A consumer with an {@code ack}
 * of its own always gets 1 message, because a batch's single acknowledgement would bypass that method.
 *
 * <p>After a failure, a gRPC recipe goes on with the batch's other message groups, and gives the later messages of the
 * failed one's message group back. Messages without a message group count as one group, because a recipe cannot tell
 * whether its consumer group is orderly. At the deadline or a stop, the recipe begins no further effect, rolls an
 * incomplete batch back, and gives the remaining messages back. The broker refunds their attempts only before the lease
 * ends. A process that dies uses one attempt of each message of its batch, and so does Ctrl-C while Python's SDK is
 * receiving the batch. The later messages of a key overtake a dead letter, and a resent dead letter takes effect once.
 *
 * <p>The Java recipe takes 1 message per call, retries after 1 s, and makes no dead letter unless the application calls
 * {@code setMaxReconsumeTimes}. {@code setConsumeMessageBatchMaxSize(32)} turns batches on, but must not be combined
 * with that limit, because RocketMQ's client would make the whole batch dead letters.
 *
 * <p><b>Retention of keys.</b> The recipes' clean-up keeps keys for 30 days. By default, the brokers keep a consumed
 * message for 3 days, and a closed dead letter for 3 more. A restore from the archive goes back another 7 days. Some
 * messages last longer: backlogs, open dead letters, those of a cluster that writes little, and those in your backups
 * and exports. {@code triad dlq resend} warns of a message that is older than 6 days.
 */
@Tag("long")
final class InboxRecipesIT {
    private static final Path GUIDE = Path.of("../../docs/develop/outbox-any-language.md");
    private static final Path TABLE_REFERENCE = Path.of("../../docs/develop/outbox-any-language.md");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Deque<AutoCloseable> STARTED = new ArrayDeque<>();
    private static final Map<Kind, DatabaseServer> DATABASES = new EnumMap<>(Kind.class);
    private static final AtomicInteger RUNS = new AtomicInteger();

    /** The compiled projects, by the text of their recipe. Guarded by the class. */
    private static final Map<String, Path> PROJECTS = new HashMap<>();

    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void startServers() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nameServers(1)
                .nodesPerGroup(1)
                .grpc(true)
                .build());
        STARTED.push(cluster);
        for (Kind kind : Kind.values()) {
            assumeTrue(kind.isInstalled(), kind + " is not installed");
            DatabaseServer database = DatabaseServer.start(kind);
            STARTED.push(database);
            DATABASES.put(kind, database);
            OutboxScripts.createTables(database);
            InboxRecipe.createTable(database);
            if (kind == Kind.POSTGRESQL) {
                requireDurableCommits(database);
            }
            STARTED.push(new RelayProcess(
                    directory,
                    Map.of("TRIAD_JDBC_URL", database.url(), "NAMESRV_ADDR", cluster.nameServerAddresses()),
                    "--group=shop"));
        }
        cluster.awaitReady(TIMEOUT);
    }

    /** Turns {@code synchronous_commit} off, and fails the commit of each effect that has not turned it on again. */
    private static void requireDurableCommits(DatabaseServer database) {
        database.execute("ALTER ROLE ALL SET synchronous_commit = off", """
                CREATE FUNCTION require_durable() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                    ASSERT current_setting('synchronous_commit') <> 'off', 'a crash could lose this commit';
                    RETURN NULL;
                END $$""", """
                CREATE CONSTRAINT TRIGGER durable AFTER INSERT OR UPDATE ON inbox DEFERRABLE INITIALLY DEFERRED
                FOR EACH ROW WHEN (NEW.consumer_group = NEW.topic AND NEW.applied_at < '9000-01-01')
                EXECUTE FUNCTION require_durable()""");
    }

    @ParameterizedTest
    @CsvSource({"JAVA, pgjdbc", "PYTHON, psycopg", "NODE, pg", "GO, pgx"})
    @Execution(ExecutionMode.CONCURRENT)
    void effect_commitsDurably_althoughSynchronousCommitIsOff(InboxRecipe recipe, String driver) throws Exception {
        InboxJudge judge = judge(recipe, driver, Kind.POSTGRESQL, 20, UnaryOperator.identity());

        assertEquals(Set.of(), judge.runOneMessage());
    }

    @AfterAll
    static void stopServers() throws Exception {
        while (!STARTED.isEmpty()) {
            STARTED.pop().close();
        }
    }

    /** On MariaDB and MySQL, all drivers here set {@code CLIENT_FOUND_ROWS}, except the plain ones of Python and Go. */
    @ParameterizedTest(name = "{0} with {1} on {2}")
    @CsvSource({
        "JAVA,   pgjdbc,                     POSTGRESQL, 2000",
        "JAVA,   mariadb-java-client,        MARIADB,    2000",
        "PYTHON, psycopg,                    POSTGRESQL, 2000",
        "PYTHON, django,                     MARIADB,    2000",
        "NODE,   pg,                         POSTGRESQL, 2000",
        "NODE,   mysql2/promise,             MARIADB,    2000",
        "GO,     pgx,                        POSTGRESQL, 2000",
        "GO,     mysql?clientFoundRows=true, MARIADB,    2000",
        "JAVA,   mysql-connector-j,          MYSQL,      200",
        "PYTHON, django,                     POSTGRESQL, 200",
        "PYTHON, sqlalchemy+psycopg2,        POSTGRESQL, 200",
        "PYTHON, sqlalchemy+pymysql,         MARIADB,    200",
        "PYTHON, pymysql,                    MARIADB,    200",
        "PYTHON, mysql.connector,            MARIADB,    200",
        "PYTHON, mariadb,                    MARIADB,    200",
        "PYTHON, psycopg+tenant,             POSTGRESQL, 200",
        "NODE,   mariadb,                    MARIADB,    200",
        "GO,     postgres,                   POSTGRESQL, 200",
        "GO,     mysql,                      MARIADB,    200"
    })
    @Execution(ExecutionMode.CONCURRENT)
    void eachMessage_hasOneEffectInKeyOrder(InboxRecipe recipe, String driver, Kind kind, int count) throws Exception {
        String figures =
                judge(recipe, driver, kind, count, UnaryOperator.identity()).run();

        System.out.println(recipe + " with " + driver + " on " + kind + ": " + figures);
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, psycopg", "NODE, pg", "GO, pgx"})
    @Execution(ExecutionMode.CONCURRENT)
    void badMessage_usesNoAttemptsOfOtherKeys(InboxRecipe recipe, String driver) throws Exception {
        InboxJudge judge = judge(recipe, driver, Kind.POSTGRESQL, 20, UnaryOperator.identity());

        assertEquals(Set.of(19), judge.runBehindABadMessage());
    }

    @ParameterizedTest(name = "{0} with {1}, message groups: {2}")
    @CsvSource({
        "JAVA,   pgjdbc,  true",
        "PYTHON, psycopg, true",
        "PYTHON, psycopg, false",
        "NODE,   pg,      true",
        "NODE,   pg,      false",
        "GO,     pgx,     true",
        "GO,     pgx,     false"
    })
    @Execution(ExecutionMode.CONCURRENT)
    void backlog_sharesTransactions_andKeepsItsOrderThroughAFailure(InboxRecipe recipe, String driver, boolean withKeys)
            throws Exception {
        InboxJudge judge = judge(recipe, driver, Kind.POSTGRESQL, 300, UnaryOperator.identity());

        int writes = judge.runABacklogWithAFailure(withKeys);

        System.out.println(recipe + ": " + writes + " writes for 300 keys");
        assertTrue(writes < 150, writes + " writes");
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, psycopg", "PYTHON, django", "PYTHON, sqlalchemy+psycopg2", "NODE, pg", "GO, pgx"})
    @Execution(ExecutionMode.CONCURRENT)
    void hiddenRollbackInsideABatch_repeatsNoEffect(InboxRecipe recipe, String driver) throws Exception {
        InboxJudge judge = judge(recipe, driver, Kind.POSTGRESQL, 300, UnaryOperator.identity());

        int writes = judge.runABacklogWithAHiddenRollback();

        assertTrue(writes < 150, writes + " writes");
    }

    /** With {@code lib/pq}, a batch takes the path of MySQL, which inserts each key by itself. */
    @ParameterizedTest
    @CsvSource({"PYTHON, psycopg", "NODE, pg", "GO, pgx", "GO, postgres"})
    @Execution(ExecutionMode.CONCURRENT)
    void batchThatTurnsSlow_isGivenBackBeforeItsLeaseEnds(InboxRecipe recipe, String driver) throws Exception {
        InboxJudge judge = judge(recipe, driver, Kind.POSTGRESQL, 100, UnaryOperator.identity());

        assertEquals(Set.of(), judge.runABatchThatTurnsSlow());
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, psycopg", "NODE, pg", "GO, pgx"})
    @Execution(ExecutionMode.CONCURRENT)
    void stop_usesNoAttempt(InboxRecipe recipe, String driver) throws Exception {
        InboxJudge judge = judge(recipe, driver, Kind.POSTGRESQL, 100, UnaryOperator.identity());

        assertEquals(Set.of(), judge.runWithStops());
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, psycopg", "NODE, pg", "GO, pgx"})
    @Execution(ExecutionMode.CONCURRENT)
    void wrappedConsumer_acknowledgesEachMessageItself(InboxRecipe recipe, String driver) throws Exception {
        judge(recipe, driver, Kind.POSTGRESQL, 45, UnaryOperator.identity()).runWithAWrappedConsumer();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void plantedBug_batchThatMissesARollback_failsTheJudge() throws Exception {
        InboxJudge judge = judge(
                InboxRecipe.NODE,
                "pg",
                Kind.POSTGRESQL,
                100,
                text -> text.replace("if (!isOpen) throw", "if (false) throw"));

        AssertionError failure = assertThrows(AssertionError.class, judge::runABacklogWithAHiddenRollback);

        assertTrue(failure.getMessage().matches("(a second effect|effects before the previous).*"), failure::toString);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void plantedBug_batchThatAllowsACommit_failsTheJudge() throws Exception {
        InboxJudge judge = judge(InboxRecipe.NODE, "pg", Kind.POSTGRESQL, 100, text -> text.replace(" WITH HOLD", ""));

        AssertionError failure = assertThrows(AssertionError.class, () -> judge.runAroundABadMessage(true, true));

        assertTrue(failure.getMessage().startsWith("acknowledged messages without an effect"), failure::toString);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void plantedBug_untriedMessageThatUsesAnAttempt_becomesADeadLetter() throws Exception {
        InboxJudge judge = judge(
                InboxRecipe.NODE,
                "pg",
                Kind.POSTGRESQL,
                100,
                text -> text.replace("setSuspend(true)", "setSuspend(false)"));

        assertTrue(judge.runAroundABadMessage(false, false).contains(41));
    }

    @ParameterizedTest(name = "{0} with {1}, message groups: {2}, commits: {3}")
    @CsvSource({
        "PYTHON, psycopg, true,  true",
        "PYTHON, psycopg, false, false",
        "NODE,   pg,      true,  true",
        "NODE,   pg,      false, false",
        "GO,     pgx,     true,  true",
        "GO,     pgx,     false, false"
    })
    @Execution(ExecutionMode.CONCURRENT)
    void badMessageInsideABatch_isTheOnlyDeadLetter(
            InboxRecipe recipe, String driver, boolean withKeys, boolean commits) throws Exception {
        InboxJudge judge = judge(recipe, driver, Kind.POSTGRESQL, 100, UnaryOperator.identity());

        assertEquals(Set.of(99), judge.runAroundABadMessage(withKeys, commits));
    }

    @ParameterizedTest(name = "{0} with {1} on {2}")
    @CsvSource({
        "JAVA,   pgjdbc,              POSTGRESQL",
        "JAVA,   mariadb-java-client, MARIADB",
        "PYTHON, sqlalchemy+psycopg2, POSTGRESQL",
        "PYTHON, pymysql,             MARIADB",
        "NODE,   pg,                  POSTGRESQL",
        "NODE,   mysql2/promise,      MARIADB",
        "NODE,   mariadb,             MARIADB",
        "GO,     pgx,                 POSTGRESQL",
        "GO,     mysql,               MARIADB"
    })
    @Execution(ExecutionMode.CONCURRENT)
    void effectThatCommitsHalfway_isNoDuplicateAtItsRetry(InboxRecipe recipe, String driver, Kind kind)
            throws Exception {
        judge(recipe, driver, kind, 20, UnaryOperator.identity()).runWithAnEffectThatCommits();
    }

    @ParameterizedTest(name = "{0}: {1} on {2}")
    @CsvSource(delimiter = '|', textBlock = """
            autocommit | psycopg | POSTGRESQL | else connect() | else connect(); connection.autocommit = True
            ends without a commit | pymysql | MARIADB | connection.commit() | connection.rollback()
            never ends | psycopg | POSTGRESQL | connection.commit() | pass
            async effect | psycopg | POSTGRESQL | self.effect(transaction, message) | __import__("asyncio").sleep(0)
            wrong dialect | psycopg | POSTGRESQL | " ON CONFLICT DO NOTHING" | ""
            nested | psycopg | POSTGRESQL | yield connection | connection.execute("SAVEPOINT a"); yield connection; connection.execute("RELEASE a"); idle.append(connection); return
            """)
    @Execution(ExecutionMode.CONCURRENT)
    void mistakeInPython_failsEachMessage_andAcknowledgesNone(
            String mistake, String driver, Kind kind, String right, String wrong) throws Exception {
        assertTrue(InboxRecipe.PYTHON.source().contains(right), "nothing to replace");
        InboxJudge judge = judge(InboxRecipe.PYTHON, driver, kind, 20, text -> text.replace(right, wrong));

        assertEquals(19, judge.runBehindABadMessage().size(), "dead letters of the mistake '" + mistake + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"connection.rollback(); return", "connection.commit()"})
    @Execution(ExecutionMode.CONCURRENT)
    void pythonTransactionThatHidesAnErrorOrCommitsAfterIt_acknowledgesNoFailedMessage(String onError)
            throws Exception {
        String closes = "connection.close()";
        assertTrue(InboxRecipe.PYTHON.source().contains(closes), "nothing to replace");
        InboxJudge judge =
                judge(InboxRecipe.PYTHON, "pymysql", Kind.MARIADB, 20, text -> text.replace(closes, onError));

        assertEquals(Set.of(19), judge.runBehindABadMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"connection.rollback(); idle.append(connection); return", "connection.commit(); return"})
    @Execution(ExecutionMode.CONCURRENT)
    void pythonTransactionThatHidesTheErrorOfABatch_acknowledgesOnlyCommittedMessages(String onError) throws Exception {
        InboxJudge judge = judge(
                InboxRecipe.PYTHON,
                "psycopg",
                Kind.POSTGRESQL,
                100,
                text -> text.replace("connection.close()", onError));

        assertEquals(Set.of(99), judge.runAroundABadMessage(true, false));
    }

    /** The first four rows remove a recipe's duplicate check. The others are an upsert's row count, two ways to miss a hidden rollback, and a text that is taken for bytes. */
    @ParameterizedTest(name = "{0} with {1} on {2}: {4}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            PYTHON; psycopg; POSTGRESQL; _claim_key(transaction, message.topic, key); _claim_key(transaction, message.topic, key) or True; a second effect
            GO; mysql; MARIADB; if !isNew {; if !isNew && false {; a second effect
            NODE; mysql2/promise; MARIADB; if (isNew) {; if (true) {; a second effect
            JAVA; pgjdbc; POSTGRESQL; getTopic(), bytes)); getTopic(), bytes) || true); a second effect
            PYTHON; django; MARIADB; '9999-01-01'); '9999-01-01') ON DUPLICATE KEY UPDATE topic = topic; a second effect
            NODE; pg; POSTGRESQL; RELEASE SAVEPOINT inbox; SELECT 1; acknowledged messages without an effect|effects before the previous message
            GO; mysql; MARIADB; , autocommit = 0; , autocommit = 1; a second effect
            NODE; pg; POSTGRESQL; convert_to($1, 'UTF8'); $1; a changed body
            """)
    @Execution(ExecutionMode.CONCURRENT)
    void plantedBug_failsTheJudge(
            InboxRecipe recipe, String driver, Kind kind, String right, String wrong, String verdict)
            throws IOException {
        assertTrue((recipe.source() + Files.readString(TABLE_REFERENCE)).contains(right), "nothing to replace");

        AssertionError failure = assertThrows(
                AssertionError.class,
                () -> judge(recipe, driver, kind, 200, text -> text.replace(right, wrong))
                        .run());

        // A lost effect in a batch can show first as a gap in its key's order.
        assertTrue(Pattern.compile(verdict).matcher(failure.getMessage()).lookingAt(), failure::toString);
        System.out.println(recipe + " with '" + wrong + "': " + failure.getMessage());
    }

    @ParameterizedTest
    @EnumSource
    @Execution(ExecutionMode.CONCURRENT)
    void cleanUpOfTheManual_deletesOnlyKeysOlderThan30Days(Kind kind) throws IOException {
        DatabaseServer database = DATABASES.get(kind);
        for (int days : List.of(29, 31)) {
            database.execute(
                    "INSERT INTO inbox VALUES ('old', 'Orders', '%1$d', CURRENT_TIMESTAMP - INTERVAL '%1$d' DAY)"
                            .formatted(days));
        }

        database.execute(blockOfTheGuide(kind == Kind.POSTGRESQL ? "-- PostgreSQL" : "-- MariaDB and MySQL"));

        String old = "SELECT count(*) FROM inbox WHERE consumer_group = 'old'";
        assertEquals("1", database.execute(old));
        assertEquals("1", database.execute(old + " AND message_key = '29'"));
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    @Execution(ExecutionMode.CONCURRENT)
    void modelsOfTheManual_leaveTheDefaultsToTheDatabase(Kind kind, @TempDir Path project) throws Exception {
        InboxRecipe.PYTHON.assumeInstalled();
        DatabaseServer database = DATABASES.get(kind);
        Path manual = Files.createDirectory(project.resolve("manual"));
        // This producer group has no relay, so its rows stay.
        Files.writeString(
                manual.resolve("alchemy.py"),
                blockOfTheGuide("# SQLAlchemy's model").replace("shop", "orm"));
        Files.writeString(
                manual.resolve("models.py"), blockOfTheGuide("# Django's model").replace("shop", "orm"));
        byte[] body = ManualInserts.body(ManualInserts.BODIES - 1);
        URI url = InboxJudge.urlOf(database);
        Path script = InboxRecipe.PYTHON.consumerSources().resolve("outbox_models.py");
        Path output = project.resolve("output.txt");
        ProcessBuilder builder = new ProcessBuilder(Sdk.python(project, url.getHost() + ":" + url.getPort(), script))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment()
                .putAll(Map.of(
                        "DATABASE_URL", url.toString(),
                        "PYTHONPATH", project.toString(),
                        "BODY", HexFormat.of().formatHex(body)));

        Process python = builder.start();
        python.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertEquals(0, python.destroyForcibly().waitFor(), Files.readString(output));
        try (Connection connection = DriverManager.getConnection(database.url());
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT * FROM triad_outbox WHERE producer_group = 'orm' ORDER BY id")) {
            for (String order : List.of("1", "2")) {
                assertTrue(rows.next(), "no row for order " + order);
                assertEquals(order, rows.getString("sharding_key"));
                assertArrayEquals(body, rows.getBytes("body"));
                assertEquals(32, rows.getString("message_id").length());
                assertTrue(rows.getLong("created_at") > 0);
            }
        }
    }

    /** @param edit changes the recipe and the manual's INSERT before the run */
    private static InboxJudge judge(InboxRecipe recipe, String driver, Kind kind, int count, UnaryOperator<String> edit)
            throws Exception {
        recipe.assumeInstalled();
        String name = "run" + RUNS.incrementAndGet();
        InboxJudge.Subject subject = new InboxJudge.Subject(
                recipe,
                driver,
                project(recipe, edit.apply(recipe.source())),
                ManualInserts.in(edit.apply(Files.readString(TABLE_REFERENCE)), kind == Kind.POSTGRESQL));
        Path home = Files.createDirectory(directory.resolve(name));
        return new InboxJudge(name, subject, count, cluster, DATABASES.get(kind), home);
    }

    private static synchronized Path project(InboxRecipe recipe, String source) throws Exception {
        if (!PROJECTS.containsKey(source)) {
            Path project = Files.createTempDirectory(directory, "project");
            recipe.install(source, project);
            PROJECTS.put(source, project);
        }
        return PROJECTS.get(source);
    }

    private static String blockOfTheGuide(String firstLine) throws IOException {
        return Pattern.compile("(?ms)^```\\w+\n(" + Pattern.quote(firstLine) + ".*?)^```")
                .matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .findFirst()
                .orElseThrow(() -> new AssertionError(GUIDE + " has no block that starts with " + firstLine));
    }
}
