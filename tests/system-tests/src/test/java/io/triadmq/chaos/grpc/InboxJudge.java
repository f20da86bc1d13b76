package io.triadmq.chaos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.triadmq.chaos.grpc.InboxMember.Question;
import io.triadmq.chaos.grpc.InboxMember.State;
import io.triadmq.chaos.program.LineProcess;
import io.triadmq.client.admin.Admin;
import io.triadmq.database.DatabaseServer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sends numbered messages through the outbox to members that run one inbox recipe, injects faults, and counts the effects.
 *
 * <p>Message {@code n} has the sharding key {@code n % keys}, and its effect is a row with {@code n}. Each {@link Fault} strikes a
 * fixed message. The last two messages become dead letters: one always fails, and the other commits but is never acknowledged. They
 * are the last of their keys, because a dead letter gives up its key's order.
 *
 * <p>One instance makes one run, on the caller's thread.
 */
final class InboxJudge {
    /** @param project the recipe, as {@link InboxRecipe#install} has left it */
    record Subject(InboxRecipe recipe, String driver, Path project, ManualInserts inserts) {}

    private enum Fault {
        KILL_AFTER_COMMIT,
        KILL_BEFORE_COMMIT,
        /** The member stalls in its transaction's last effect until another member has the message. Then it commits. */
        LEASE_ENDS_BEFORE_COMMIT,
        /** The member stalls in the message's effect, which then fails, so the other member must apply the message. */
        LEASE_ENDS_BEFORE_ROLLBACK,
        /** The effect violates a unique key of its own, which the recipe must not take for a duplicate message. */
        EFFECT_FAILS,
        /** The database rolls the transaction back, as after a deadlock, and the effect hides that error. */
        EFFECT_HIDES_A_ROLLBACK,
        CONNECTION_ENDS_IN_TRANSACTION,
        CONNECTION_ENDS_WHILE_IDLE,
        ACKNOWLEDGEMENT_IS_LOST,
        KEY_IS_EMPTY,
        KEY_IS_TOO_LONG
    }

    /** These faults strike twice: first in a batch, and then in the message's own transaction. */
    private static final Set<Fault> REPEATED =
            Set.of(Fault.EFFECT_FAILS, Fault.EFFECT_HIDES_A_ROLLBACK, Fault.KEY_IS_EMPTY, Fault.KEY_IS_TOO_LONG);

    /** A recipe's batches have 1, 2, 4, 8, 16 and 32 messages, so this position is inside a full one. */
    private static final int INSIDE_A_BATCH = 40;

    /** Each fault strikes once in so many messages, and at least once in a run. */
    private static final int MESSAGES_PER_ROUND = 1_000;

    /** For runs in which only the faults may end a lease or reduce a batch, also on a busy machine. */
    private static final int LONG_LEASE_SECONDS = 8;

    private static final int MYSQL_UNKNOWN_SESSION = 1094;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** Lets the second member reach its INSERT. A recipe must be right whether or not the member gets there in time. */
    private static final Duration OVERLAP = Duration.ofMillis(300);

    private final String name;
    private final Subject subject;
    private final int count;
    private final LocalCluster cluster;
    private final DatabaseServer database;
    private final boolean isPostgres;
    private final Path directory;

    private final BlockingQueue<Question> questions = new LinkedBlockingQueue<>();
    private final List<InboxMember> members = new ArrayList<>();
    private final Map<Integer, Fault> pendingFaults = new HashMap<>();
    private final Map<InboxMember, Long> resumeNanos = new HashMap<>();
    private final BitSet acknowledged = new BitSet();
    private final BitSet struckOnce = new BitSet();
    private Connection connection;
    private int retries = 3;
    private int leaseSeconds = 2;
    private int keys = 20;
    private boolean sendsKeys = true;

    /** RocketMQ's client counts a failure against its whole batch, so runs with dead letters give it single messages. */
    private int javaBatch = 1;

    private boolean deadLettersFail = true;

    /** The message whose effect begins with a commit; -1 for none. */
    private int commitsFirst = -1;

    /** The messages in whose effects a member is told to stop, once each. */
    private final BitSet stops = new BitSet();

    /** Whether the effects from {@link #INSIDE_A_BATCH} on take 1 s each, until their transaction ends. */
    private boolean turnsSlow;

    private boolean wrapsConsumer;
    private int slowEffects;
    private int deliveries;

    /** @param name of the run's topic, consumer group and table of effects */
    InboxJudge(String name, Subject subject, int count, LocalCluster cluster, DatabaseServer database, Path directory) {
        this.name = name;
        this.subject = subject;
        this.count = count;
        this.cluster = cluster;
        this.database = database;
        this.isPostgres = database.kind() == DatabaseServer.Kind.POSTGRESQL;
        this.directory = directory;
    }

    /**
     * Returns the run's figures.
     *
     * @throws AssertionError as soon as an effect is duplicated or out of order, or if one is missing at the end
     */
    String run() throws Exception {
        long start = System.nanoTime();
        List<Fault> kinds = List.of(Fault.values());
        int faults = Math.max(1, count / MESSAGES_PER_ROUND) * kinds.size();
        for (int i = 0; i < faults; i++) {
            pendingFaults.put((i + 1) * count / (faults + 1), kinds.get(i % kinds.size()));
        }
        try (Connection opened = DriverManager.getConnection(database.url());
                Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
            connection = opened;
            prepare("--orderly");
            send(0, count - 2);
            serveUntil("the acknowledgements", () -> acknowledged.cardinality() == count - 2 && !isAnyStalled());
            assertEquals(Map.of(), pendingFaults, "faults that found no message");

            send(count - 2, count);
            serveUntil("two dead letters", () -> deadLetters(admin).containsAll(Set.of(count - 2, count - 1)));
            assertEquals(count - 1, checkEffects(), "effects before the resend");
            deadLettersFail = false;
            triad("dlq", "resend", name, "--open");
            serveUntil("the resent dead letters", () -> acknowledged.cardinality() == count);

            assertEquals(count, checkEffects(), "effects");
            assertEquals(ManualInserts.BODIES, subject.inserts().checkRows(connection, name), "rows of the effects");
            return "%d messages, %d faults, 2 dead letters, %d deliveries, %d effects in order, %d s"
                    .formatted(
                            count,
                            faults,
                            deliveries,
                            count,
                            Duration.ofNanos(System.nanoTime() - start).toSeconds());
        } finally {
            for (InboxMember member : members) {
                member.kill();
            }
        }
    }

    /** Sends the message that always fails ahead of healthy ones with other keys, and returns the numbers of the dead letters. */
    Set<Integer> runBehindABadMessage() throws Exception {
        try (Connection opened = DriverManager.getConnection(database.url());
                Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
            connection = opened;
            prepare("--order-per-key");
            send(count - 1, count);
            send(0, count - 2);
            serveUntil(
                    "an outcome of each message",
                    () -> acknowledged.cardinality() + deadLetters(admin).size() >= count - 1);
            return deadLetters(admin);
        } finally {
            for (InboxMember member : members) {
                member.kill();
            }
        }
    }

    /**
     * Lets one message fail inside a backlog of one key. Needs PostgreSQL.
     *
     * @return the number of statements that have written the keys; for Java, the number of their transactions
     */
    int runABacklogWithAFailure(boolean withKeys) throws Exception {
        return runABacklog(withKeys, Fault.EFFECT_FAILS);
    }

    /** The same, with an effect that hides a rollback. */
    int runABacklogWithAHiddenRollback() throws Exception {
        leaseSeconds = LONG_LEASE_SECONDS;
        return runABacklog(true, Fault.EFFECT_HIDES_A_ROLLBACK);
    }

    /** Gives the recipe a consumer with an {@code ack} of its own, which must see each message and fails once. */
    void runWithAWrappedConsumer() throws Exception {
        wrapsConsumer = true;
        runABacklog(true, Fault.ACKNOWLEDGEMENT_IS_LOST);
        assertEquals(Map.of(), pendingFaults, "faults that found no message");
    }

    private int runABacklog(boolean withKeys, Fault fault) throws Exception {
        keys = 1;
        sendsKeys = withKeys;
        javaBatch = 32;
        deadLettersFail = false;
        try (Connection opened = DriverManager.getConnection(database.url())) {
            connection = opened;
            prepare("--orderly", 1);
            pendingFaults.put(INSIDE_A_BATCH, fault);
            send(0, count);
            awaitRelay();
            serveUntil("the acknowledgements", () -> acknowledged.cardinality() == count);
            assertEquals(count, checkEffects(), "effects");
            String writer = subject.recipe() == InboxRecipe.JAVA ? "applied_at" : "(applied_at, cmin::text)";
            return Integer.parseInt(database.execute(
                    "SELECT count(DISTINCT %1$s) FROM inbox WHERE consumer_group = '%2$s' AND topic = '%2$s'"
                            .formatted(writer, name)));
        } finally {
            for (InboxMember member : members) {
                member.kill();
            }
        }
    }

    /**
     * Sends the message that always fails inside a backlog without order and retries, and returns the numbers of the dead letters.
     *
     * @param commits whether its effect commits before it fails
     */
    Set<Integer> runAroundABadMessage(boolean withKeys, boolean commits) throws Exception {
        retries = 0;
        leaseSeconds = LONG_LEASE_SECONDS;
        keys = count;
        sendsKeys = withKeys;
        commitsFirst = commits ? count - 1 : -1;
        try (Connection opened = DriverManager.getConnection(database.url());
                Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
            connection = opened;
            prepare("--no-orderly", 1);
            send(0, INSIDE_A_BATCH);
            awaitRelay();
            send(count - 1, count);
            awaitRelay();
            send(INSIDE_A_BATCH, count - 2);
            awaitRelay();
            serveUntil(
                    "an outcome of each message",
                    () -> acknowledged.cardinality() + deadLetters(admin).size() >= count - 1);
            return deadLetters(admin);
        } finally {
            for (InboxMember member : members) {
                member.kill();
            }
        }
    }

    /** Makes the rest of a batch too slow for its lease, and returns the numbers of the dead letters. Needs PostgreSQL. */
    Set<Integer> runABatchThatTurnsSlow() throws Exception {
        turnsSlow = true;
        deadLettersFail = false;
        Set<Integer> deadLetters = runAroundABadMessage(true, false);
        assertTrue(slowEffects > 0, "no effect was slow");
        return deadLetters;
    }

    /** Stops one member in a single message and the next one inside a batch, and returns the numbers of the dead letters. */
    Set<Integer> runWithStops() throws Exception {
        stops.set(0);
        stops.set(INSIDE_A_BATCH);
        deadLettersFail = false;
        Set<Integer> deadLetters = runAroundABadMessage(true, false);
        assertTrue(stops.isEmpty(), () -> "stops that found no message: " + stops);
        return deadLetters;
    }

    private void awaitRelay() {
        String query = "SELECT count(*) FROM triad_outbox WHERE topic = '" + name + "'";
        Waiter.within(TIMEOUT)
                .until(() -> "the relay", () -> database.execute(query).equals("0"));
    }

    /** Sends one healthy message, and returns the numbers of the dead letters. */
    Set<Integer> runOneMessage() throws Exception {
        try (Connection opened = DriverManager.getConnection(database.url());
                Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
            connection = opened;
            prepare("--orderly");
            send(0, 1);
            serveUntil(
                    "an outcome",
                    () -> acknowledged.get(0) || !deadLetters(admin).isEmpty());
            return deadLetters(admin);
        } finally {
            for (InboxMember member : members) {
                member.kill();
            }
        }
    }

    /** The effect of one message commits, and then fails. The message must become a dead letter, and take effect after the repair. */
    void runWithAnEffectThatCommits() throws Exception {
        try (Connection opened = DriverManager.getConnection(database.url());
                Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
            connection = opened;
            prepare("--orderly");
            pendingFaults.put(0, Fault.EFFECT_FAILS);
            commitsFirst = 0;
            send(0, 1);
            serveUntil("a dead letter", () -> !deadLetters(admin).isEmpty());
            assertTrue(new String(Files.readAllBytes(errors()), UTF_8).contains("committed by itself"), "the error");

            commitsFirst = -1;
            execute("DELETE FROM inbox WHERE consumer_group = '" + name + "' AND applied_at > '9000-01-01'");
            triad("dlq", "resend", name, "--open");
            serveUntil("the resent dead letter", () -> acknowledged.get(0));
            assertEquals(1, checkEffects(), "effects");
        } finally {
            for (InboxMember member : members) {
                member.kill();
            }
        }
    }

    private void prepare(String order) throws SQLException {
        prepare(order, 8);
    }

    private void prepare(String order, int queues) throws SQLException {
        triad("topic", "create", name, "--queues=" + queues);
        triad("group", "create", name, order, "--retries=" + retries, "--topic=" + name, "--from=begin");
        // RocketMQ's client would find this topic only after 30 s.
        triad("topic", "create", "%RETRY%" + name, "--queues=1");
        execute("CREATE TABLE " + name + " (id SERIAL PRIMARY KEY, number INTEGER NOT NULL, session_id BIGINT)");
        execute("CREATE TABLE " + name + "_unique (id INTEGER PRIMARY KEY)");
        // The same key of another consumer group or topic is no duplicate.
        execute(
                "INSERT INTO inbox (consumer_group, topic, message_key) VALUES ('other', '%1$s', '%2$s'), ('%1$s', 'other', '%2$s')"
                        .formatted(name, messageId(0)));
    }

    private void send(int from, int to) throws SQLException {
        execute(IntStream.range(from, to)
                .mapToObj(n -> "('shop', '%s', %s, '%s', '%d')"
                        .formatted(name, sendsKeys ? "'" + n % keys + "'" : "DEFAULT", messageId(n), n))
                .collect(Collectors.joining(
                        ", ",
                        "INSERT INTO triad_outbox (producer_group, topic, sharding_key, message_id, body) VALUES ",
                        "")));
    }

    /** Two neighbours' ids differ only in case. */
    private static String messageId(int number) {
        return number / 2 + (number % 2 == 0 ? "a" : "A");
    }

    /** Some messages have business keys: a pair that differs only in a trailing space, and one of the greatest length. */
    private static String keyOf(int number) {
        return switch (number % 100) {
            case 50 -> "order " + number;
            case 51 -> "order " + (number - 1) + " ";
            case 52 -> "%255d".formatted(number);
            default -> messageId(number);
        };
    }

    /** Fails if no further message is acknowledged within the timeout. */
    private void serveUntil(String goal, Callable<Boolean> isReached) throws Exception {
        long progressNanos = System.nanoTime();
        int done = acknowledged.cardinality();
        while (!isReached.call()) {
            if (acknowledged.cardinality() > done) {
                done = acknowledged.cardinality();
                progressNanos = System.nanoTime();
            }
            assertTrue(
                    System.nanoTime() - progressNanos < TIMEOUT.toNanos(),
                    () -> "timed out waiting for " + goal + "; the first message without an acknowledgement is "
                            + acknowledged.nextClearBit(0) + "; see " + errors());
            long nextCheck = System.nanoTime() + CHECK_INTERVAL.toNanos();
            while (System.nanoTime() - nextCheck < 0) {
                if (members.stream().noneMatch(member -> member.state == State.ACTIVE)) {
                    startMember();
                }
                Question question = questions.poll(50, TimeUnit.MILLISECONDS);
                if (question != null) {
                    serve(question.member(), question.line());
                }
                resumeDueMembers();
            }
            checkEffects();
            subject.inserts().checkRows(connection, name);
        }
    }

    private void serve(InboxMember member, String line) throws Exception {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "received" -> onReceived(member, Integer.parseInt(words[1]), words[2]);
            case "effect" -> {
                if (words.length > 1) {
                    beginEffect(member, Integer.parseInt(words[1]));
                }
                onEffect(member);
            }
            case "ack" -> onAcknowledgement(member, Integer.parseInt(words[1]));
            // Drivers print warnings too.
            default -> {
                if (line.equals(LineProcess.ENDED) && member.state != State.GONE && member.state != State.STOPPED) {
                    String log = new String(Files.readAllBytes(errors()), UTF_8);
                    fail("a consumer has exited; the log ends with:\n"
                            + log.substring(Math.max(0, log.length() - 4_000)));
                }
            }
        }
    }

    private void onReceived(InboxMember member, int number, String id) {
        assertEquals(messageId(number), id, "the id that the SDK reports");
        deliveries++;
        member.lastKey = number;
        member.effects.clear();
        member.number = number;
        member.held.set(number);
        String key = keyOf(number);
        if (strikes(member, Fault.KEY_IS_EMPTY)) {
            key = "";
        } else if (strikes(member, Fault.KEY_IS_TOO_LONG)) {
            key = "k".repeat(256);
        }
        member.invalidKeys.set(number, !key.equals(keyOf(number)));
        member.answer(key);
    }

    private void beginEffect(InboxMember member, int number) {
        member.number = number;
        if (member.effects.isEmpty()) {
            member.isInBatch = number != member.lastKey;
            turnsSlow &= slowEffects == 0;
        }
        member.effects.set(number);
        assertFalse(member.state == State.STOPPED, "an effect after the stop");
        assertFalse(wrapsConsumer && member.isInBatch, "a batch would bypass the consumer's own ack");
        member.statements.clear();
        if (turnsSlow && number >= INSIDE_A_BATCH) {
            assertTrue(++slowEffects < leaseSeconds, "a batch outlasts its lease");
            member.statements.add(InboxMember.statement("SELECT pg_sleep(1)"));
        }
        member.statements.add(number == commitsFirst ? InboxMember.statement("COMMIT") : effectOf(number));
        if (number < ManualInserts.BODIES && number != commitsFirst) {
            member.statements.add(
                    subject.inserts().statement(number, name, subject.recipe().placeholder(isPostgres)));
        }
    }

    private String effectOf(int number) {
        return InboxMember.statement("INSERT INTO %s (number, session_id) VALUES (%d, %s)"
                .formatted(name, number, isPostgres ? "pg_backend_pid()" : "CONNECTION_ID()"));
    }

    /** The faults strike after the effect's own statements, so that there is something to roll back. */
    private void onEffect(InboxMember member) throws InterruptedException {
        assertFalse(member.invalidKeys.get(member.number), "the recipe has accepted an invalid key");
        if (!member.statements.isEmpty()) {
            member.answer(member.statements.remove());
        } else if (strikes(member, Fault.KILL_BEFORE_COMMIT)) {
            member.kill();
        } else if (stops.get(member.number)) {
            stops.clear(member.number);
            member.state = State.STOPPED;
            member.answer("stop");
        } else if (strikes(member, Fault.LEASE_ENDS_BEFORE_ROLLBACK)) {
            stall(member, violation());
        } else if (strikes(member, Fault.EFFECT_FAILS) || (deadLettersFail && member.number == count - 1)) {
            member.answer(violation());
        } else if (strikes(member, Fault.EFFECT_HIDES_A_ROLLBACK)) {
            member.answer(InboxMember.statement("ROLLBACK"));
            if (!isPostgres) { // Only PostgreSQL refuses the statements after an error.
                member.statements.add(effectOf(member.number));
            }
            member.statements.add(""); // Ends the effect, or the fault would strike it again.
        } else if (strikes(member, Fault.CONNECTION_ENDS_IN_TRANSACTION)) {
            member.answer(InboxMember.statement(endSession(isPostgres ? "pg_backend_pid()" : "CONNECTION_ID()")));
        } else if (stallsBeforeCommit(member)) {
            stall(member, "");
        } else {
            member.answer("");
        }
    }

    /** After a stall in an earlier effect of a batch, the recipe would see its deadline and roll back. */
    private boolean stallsBeforeCommit(InboxMember member) {
        return member.number == member.lastKey
                && member.effects.stream()
                        .anyMatch(number -> pendingFaults.remove(number, Fault.LEASE_ENDS_BEFORE_COMMIT));
    }

    /** A queue lock of RocketMQ's client lasts for 60 s, so that member gives its locks up instead. */
    private void stall(InboxMember member, String lastAnswer) {
        member.state = State.STALLED;
        member.statements.add(lastAnswer);
        if (subject.recipe() == InboxRecipe.JAVA) {
            member.answer("unlock");
        }
    }

    private void resumeDueMembers() {
        long now = System.nanoTime();
        for (InboxMember member : members) {
            boolean hasRival = member.state == State.STALLED
                    && members.stream()
                            .anyMatch(other ->
                                    other.state == State.ACTIVE && other.number >= 0 && member.held.get(other.number));
            if (hasRival && now - resumeNanos.computeIfAbsent(member, first -> now + OVERLAP.toNanos()) >= 0) {
                resumeNanos.remove(member);
                member.state = subject.recipe() == InboxRecipe.JAVA ? State.GONE : State.ACTIVE;
                member.answer(member.statements.remove());
            }
        }
    }

    private void onAcknowledgement(InboxMember member, int number) throws Exception {
        member.number = number;
        member.held.clear(number);
        assertFalse(member.invalidKeys.get(number), "the recipe has accepted an invalid key");
        if (strikes(member, Fault.KILL_AFTER_COMMIT)) {
            member.kill();
        } else if (strikes(member, Fault.ACKNOWLEDGEMENT_IS_LOST) || (deadLettersFail && member.number == count - 2)) {
            member.answer("drop");
        } else {
            if (strikes(member, Fault.CONNECTION_ENDS_WHILE_IDLE)) {
                endSessionOfEffect(member.number);
            }
            acknowledged.set(member.number);
            member.answer("send");
        }
    }

    /** Whether this fault is planned for the member's message. It strikes only once, unless it is {@link #REPEATED}. */
    private boolean strikes(InboxMember member, Fault fault) {
        if (pendingFaults.get(member.number) == fault && REPEATED.contains(fault) && !struckOnce.get(member.number)) {
            struckOnce.set(member.number);
            return true;
        }
        // A message that the recipe has given back can come in another batch, before it gets its own transaction.
        if (fault == Fault.EFFECT_HIDES_A_ROLLBACK && member.isInBatch) {
            return pendingFaults.get(member.number) == fault;
        }
        return pendingFaults.remove(member.number, fault);
    }

    private boolean isAnyStalled() {
        return members.stream().anyMatch(member -> member.state == State.STALLED);
    }

    private String violation() {
        return InboxMember.statement("INSERT INTO " + name + "_unique VALUES (1), (1)");
    }

    private String endSession(String id) {
        return isPostgres ? "SELECT pg_terminate_backend(" + id + ")" : "KILL " + id;
    }

    private void endSessionOfEffect(int number) throws SQLException {
        try {
            execute(endSession(database.execute("SELECT session_id FROM " + name + " WHERE number = " + number)));
        } catch (SQLException e) {
            assertEquals(MYSQL_UNKNOWN_SESSION, e.getErrorCode(), e::toString);
        }
    }

    /** Returns the number of effects. A key's next effect begins after the previous one, so the ids show their order. */
    private int checkEffects() throws SQLException {
        BitSet applied = new BitSet();
        BitSet tooEarly = new BitSet();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT number FROM " + name + " ORDER BY id")) {
            while (rows.next()) {
                int number = rows.getInt(1);
                if (applied.get(number)) {
                    fail("a second effect of message " + number);
                } else if (number >= keys && !applied.get(number - keys)) {
                    tooEarly.set(number);
                }
                applied.set(number);
            }
        }
        BitSet lost = (BitSet) acknowledged.clone();
        lost.andNot(applied);
        assertTrue(lost.isEmpty(), () -> "acknowledged messages without an effect: " + lost);
        // This follows the check for losses, because the message after a lost one is too early as well.
        assertTrue(tooEarly.isEmpty(), () -> "effects before the previous message of their key: " + tooEarly);
        return applied.cardinality();
    }

    private Set<Integer> deadLetters(Admin admin) {
        Set<Integer> numbers = new HashSet<>();
        admin.deadLetters().browse(name, letter -> {
            numbers.add(Integer.parseInt(new String(letter.body(), UTF_8)));
            return true;
        });
        return numbers;
    }

    /** Returns the URL in the form that drivers outside Java take. */
    static URI urlOf(DatabaseServer database) {
        URI jdbc = URI.create(database.url().substring("jdbc:".length()));
        String scheme = database.kind() == DatabaseServer.Kind.POSTGRESQL ? "postgresql" : "mysql";
        return URI.create(scheme + "://test@" + jdbc.getAuthority() + jdbc.getPath());
    }

    private void startMember() throws IOException {
        URI url = urlOf(database);
        boolean isJava = subject.recipe() == InboxRecipe.JAVA;
        List<String> command = new ArrayList<>(List.of(
                "env",
                "DATABASE_URL=" + url,
                "JDBC_URL=" + database.url(),
                "DRIVER=" + subject.driver(),
                "ENDPOINTS=" + (isJava ? cluster.nameServerAddresses() : cluster.grpcEndpoints()),
                "GROUP=" + name,
                "TOPIC=" + name,
                "LEASE_SECONDS=" + leaseSeconds,
                "WRAPS_CONSUMER=" + wrapsConsumer,
                "JAVA_BATCH=" + javaBatch,
                "RETRIES=" + retries));
        String addresses = cluster.grpcEndpoints() + ";" + url.getHost() + ":" + url.getPort();
        command.addAll(subject.recipe().command(subject.project(), directory, addresses));
        members.add(new InboxMember(command, errors(), questions));
    }

    private Path errors() {
        return directory.resolve("errors.txt");
    }

    private void execute(String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.execute();
        }
    }

    private void triad(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--namesrv=" + cluster.nameServerAddresses());
        InProcessTriad.Result result = InProcessTriad.run(all.toArray(String[]::new));
        assertEquals(0, result.exitCode(), result::toString);
    }
}
