package io.triadmq.spring.differential;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.spring.differential.Shop.Api;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.springframework.transaction.annotation.Isolation;

/**
 * Runs a script once. The next step starts when each transaction has finished its steps or the server shows it waiting for a lock, so
 * the result does not depend on timing.
 */
final class Interleaving {
    /** Where the application sets the isolation level. */
    enum SetOn {
        POOL,
        CONNECTION,
        SQL
    }

    record Variant(Api api, Isolation level, SetOn setOn, boolean sendsFirst) {}

    /** What the application sees: the result or the SQLSTATE of each step, and the rows at the end. */
    record Result(List<String> a, List<String> b, List<String> rows) {}

    /** The bodies that committed transactions sent. */
    final List<String> committedMessages = new ArrayList<>();

    private final Shop shop;
    private final Kind kind;
    private final Connection observer;
    private final Variant variant;
    private final Semaphore progress = new Semaphore(0);

    Interleaving(Shop shop, Kind kind, Connection observer, Variant variant) {
        this.shop = shop;
        this.kind = kind;
        this.observer = observer;
        this.variant = variant;
    }

    Result run(Script script) throws Exception {
        // The server's lock waits must be those of the script, and not those of a relay's round.
        shop.awaitEmptyOutbox();
        execute(observer, "UPDATE item SET amount = 10 * id");
        execute(observer, "DELETE FROM ticket");
        List<Session> sessions = new ArrayList<>();
        while (sessions.size() < 2) {
            Session session = new Session();
            sessions.add(session);
            session.setDaemon(true);
            session.start();
            awaitIdleOrBlocked(sessions);
        }
        for (String step : script.steps(kind)) {
            Session session = sessions.get(step.charAt(0) - 'A');
            session.unfinished.incrementAndGet();
            session.steps.add(step.substring(2));
            awaitIdleOrBlocked(sessions);
        }
        for (Session session : sessions) {
            session.join(TimeUnit.MINUTES.toMillis(1));
            assertTrue(session.ended, () -> script + " did not end with " + variant);
            if (session.results.contains("committed")) {
                committedMessages.addAll(session.sent);
            }
        }
        List<String> rows = new ArrayList<>(execute(observer, "SELECT amount FROM item ORDER BY id"));
        rows.addAll(execute(observer, "SELECT seat FROM ticket ORDER BY seat"));
        return new Result(sessions.get(0).results, sessions.get(1).results, rows);
    }

    /** Two waiting transactions are a deadlock, which the server is about to end. */
    private void awaitIdleOrBlocked(List<Session> sessions) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (true) {
            boolean finishedOne = progress.tryAcquire(2, TimeUnit.MILLISECONDS);
            long busy = sessions.stream().filter(Session::isBusy).count();
            if (busy == 0 || (busy == 1 && !finishedOne && isOneWaiting())) {
                return;
            }
            assertTrue(System.nanoTime() - deadline < 0, () -> "a step hangs with " + variant);
        }
    }

    /** InnoDB's tables in information_schema are cached, and can show a wait that has ended. */
    private boolean isOneWaiting() throws SQLException {
        return kind == Kind.POSTGRESQL
                ? !execute(observer, "SELECT 1 FROM pg_locks WHERE NOT granted AND locktype <> 'extend'")
                        .isEmpty()
                : execute(observer, "SHOW ENGINE INNODB STATUS").toString().contains("TRX HAS BEEN WAITING");
    }

    /** Returns the rows, or the number of changed rows. */
    static List<String> execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return List.of(statement.getUpdateCount() + " changed");
            }
            List<String> rows = new ArrayList<>();
            try (ResultSet result = statement.getResultSet()) {
                while (result.next()) {
                    List<String> columns = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        columns.add(result.getString(i));
                    }
                    rows.add(String.join(" ", columns));
                }
            }
            return rows;
        }
    }

    /** One transaction. Its first error rolls it back. */
    private final class Session extends Thread {
        final BlockingQueue<String> steps = new LinkedBlockingQueue<>();
        final List<String> results = new ArrayList<>();
        final List<String> sent = new ArrayList<>();

        /** The beginning counts as a step. */
        final AtomicInteger unfinished = new AtomicInteger(1);

        volatile boolean ended;

        boolean isBusy() {
            return !ended && unfinished.get() > 0;
        }

        @Override
        public void run() {
            try {
                Isolation isolation = variant.setOn == SetOn.CONNECTION ? variant.level : Isolation.DEFAULT;
                shop.transaction(variant.api, isolation, this::runSteps);
                results.add("committed");
            } catch (Exception e) {
                results.add(Stream.<Throwable>iterate(e, cause -> cause != null, Throwable::getCause)
                        .filter(SQLException.class::isInstance)
                        .map(cause -> "error " + ((SQLException) cause).getSQLState())
                        .findFirst()
                        .orElse(e.toString()));
            }
            ended = true;
            progress.release();
        }

        private void runSteps(Connection connection, Shop.Sender sender) throws SQLException {
            if (variant.setOn == SetOn.SQL) {
                execute(
                        connection,
                        "SET TRANSACTION ISOLATION LEVEL "
                                + variant.level.name().replace('_', ' '));
            }
            if (variant.sendsFirst) {
                send(sender);
            }
            for (String step = next(); !step.equals("COMMIT"); step = next()) {
                if (step.equals("SEND")) {
                    send(sender);
                } else {
                    results.addAll(execute(connection, step));
                }
            }
            if (!variant.sendsFirst) {
                send(sender);
            }
        }

        private void send(Shop.Sender sender) throws SQLException {
            String body = UUID.randomUUID().toString();
            sent.add(body);
            sender.send(body);
        }

        private String next() {
            unfinished.decrementAndGet();
            progress.release();
            try {
                return steps.take();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
