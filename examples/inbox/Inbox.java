import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Applies each message once: its key commits in the table {@code inbox}, in the transaction of its effect. Thread-safe.
 *
 * <p>Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
 */
public final class Inbox implements MessageListenerOrderly {
    /** Works on the given connection. It must neither commit nor hide errors. */
    public interface Effect {
        void apply(Connection connection, MessageExt message) throws Exception;
    }

    /** A key has the year 9999 until its effect has ended. Others see that date only if the effect has committed by itself. */
    private static final String INSERT =
            "INSERT INTO inbox (consumer_group, topic, message_key, applied_at) VALUES (?, ?, ?, '9999-01-01')";

    private static final String OF_KEY = " WHERE consumer_group = ? AND topic = ? AND message_key = ?";
    private static final String FINISH = "UPDATE inbox SET applied_at = CURRENT_TIMESTAMP" + OF_KEY;
    private static final String FIND_UNFINISHED = "SELECT 1 FROM inbox" + OF_KEY + " AND applied_at > '9000-01-01'";

    /** With synchronous_commit=off, a crash of PostgreSQL could lose an acknowledged effect. This turns it on for one transaction. */
    private static final String DURABLE = " RETURNING CASE current_setting('synchronous_commit') WHEN 'off'"
            + " THEN set_config('synchronous_commit', 'on', true) END";

    private static final int MYSQL_DUPLICATE_KEY = 1062;
    private static final Logger LOG = Logger.getLogger(Inbox.class.getName());

    private final String group;
    private final DataSource pool;
    private final Function<MessageExt, String> key;
    private final Effect effect;

    /** @param key the message's id for rows of an outbox, and otherwise a business key */
    public Inbox(String group, DataSource pool, Function<MessageExt, String> key, Effect effect) {
        this.group = group;
        this.pool = pool;
        this.key = key;
        this.effect = effect;
    }

    /** Applies a batch in one transaction. After a failure, each message gets its own. */
    @Override
    public ConsumeOrderlyStatus consumeMessage(List<MessageExt> messages, ConsumeOrderlyContext context) {
        if (messages.size() > 1 && messages.get(0).getReconsumeTimes() == 0) {
            try {
                apply(messages);
                return ConsumeOrderlyStatus.SUCCESS;
            } catch (Exception e) {
                LOG.info("applying " + messages.size() + " messages one by one, after: " + e);
            }
        }
        for (MessageExt message : messages) {
            try {
                applyOnce(message);
            } catch (Exception e) {
                LOG.log(Level.WARNING, "message " + message.getMsgId() + " has failed", e);
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            }
        }
        return ConsumeOrderlyStatus.SUCCESS;
    }

    /** A concurrent listener can call this too, and return {@code RECONSUME_LATER} if it throws. */
    public void applyOnce(MessageExt message) throws Exception {
        apply(Collections.singletonList(message));
    }

    private void apply(List<MessageExt> messages) throws Exception {
        List<byte[]> keys = new ArrayList<>();
        for (MessageExt message : messages) {
            byte[] bytes = key.apply(message).getBytes(StandardCharsets.UTF_8);
            if (bytes.length == 0 || bytes.length > 255) { // Without strict mode, MySQL would cut a longer key.
                throw new IllegalArgumentException("a key must have 1 to 255 bytes, but has " + bytes.length);
            }
            keys.add(bytes);
        }
        try (Connection connection = pool.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try (AutoCloseable end = () -> {
                connection.rollback(); // It does nothing after a commit.
                connection.setAutoCommit(autoCommit); // Not every pool restores it.
            }) {
                for (int i = 0; i < messages.size(); i++) {
                    MessageExt message = messages.get(i);
                    byte[] bytes = keys.get(i);
                    if (insertKey(connection, message.getTopic(), bytes)) {
                        runEffect(connection, message, bytes);
                    } else if (messages.size() > 1) { // The snapshot may be older than the duplicate's effect.
                        throw new IllegalStateException("message " + message.getMsgId() + " is a duplicate");
                    } else {
                        requireFinished(connection, message.getTopic(), bytes);
                    }
                }
                connection.commit();
            }
        }
    }

    /** Finishes the key before the next one is inserted, so an effect that commits spoils only its own key. */
    private void runEffect(Connection connection, MessageExt message, byte[] bytes) throws Exception {
        // The release fails if the effect has hidden a rollback. A commit could still report success.
        execute(connection, "SAVEPOINT inbox");
        effect.apply(connection, message);
        execute(connection, "RELEASE SAVEPOINT inbox");
        finish(connection, message.getTopic(), bytes);
    }

    /** Returns whether the key is new. Waits for another transaction that has inserted the same key. */
    private boolean insertKey(Connection connection, String topic, byte[] bytes) throws SQLException {
        String sql = isPostgres(connection) ? INSERT + " ON CONFLICT DO NOTHING" : INSERT;
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            bindKey(insert, topic, bytes);
            return insert.executeUpdate() == 1;
        } catch (SQLException e) { // Only this error is exact on MySQL: an upsert's count depends on the driver.
            if (e.getErrorCode() == MYSQL_DUPLICATE_KEY) {
                return false;
            }
            throw e;
        }
    }

    private void finish(Connection connection, String topic, byte[] bytes) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement(isPostgres(connection) ? FINISH + DURABLE : FINISH)) {
            bindKey(update, topic, bytes);
            update.execute();
        }
    }

    private static boolean isPostgres(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
    }

    private void requireFinished(Connection connection, String topic, byte[] bytes) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(FIND_UNFINISHED)) {
            bindKey(select, topic, bytes);
            try (ResultSet rows = select.executeQuery()) {
                if (rows.next()) {
                    throw new IllegalStateException("the effect of key " + new String(bytes, StandardCharsets.UTF_8)
                            + " has committed by itself, and may be incomplete");
                }
            }
        }
    }

    private void bindKey(PreparedStatement statement, String topic, byte[] bytes) throws SQLException {
        statement.setString(1, group);
        statement.setString(2, topic);
        statement.setBytes(3, bytes);
    }

    /** Some drivers do nothing in {@code Connection.releaseSavepoint}, so the savepoint is plain SQL. */
    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
