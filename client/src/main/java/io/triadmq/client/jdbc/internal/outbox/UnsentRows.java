package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists a producer group's rows without their bodies. Only the search by key gets slower with the size of the table. */
public final class UnsentRows {
    /** One row. An absent key or error is null. */
    public record Row(
            long id,
            boolean held,
            String topic,
            @Nullable String key,
            String messageId,
            long createdAt,
            @Nullable String error) {}

    private final Connection connection;
    private final OutboxTable table;
    private final String group;
    private final TextColumns texts;

    public UnsentRows(Connection connection, Schema schema, String group) {
        this.connection = connection;
        this.table = new OutboxTable(schema, group);
        this.group = group;
        this.texts = new TextColumns(schema.dialect());
    }

    /** Uses one query, because a row can become held between two. */
    public boolean isEmpty() throws SQLException {
        return select(" AND held_key >= 0" + table.firstInOrder(1), group).isEmpty();
    }

    /** The first rows that are not held, in the order in which a relay sends them. */
    public List<Row> waiting(int limit) throws SQLException {
        return select(table.firstReady(limit), group);
    }

    /** Held rows by id. Each held key contributes its first row, which has the error, before any key contributes a second. */
    public List<Row> held(int limit) throws SQLException {
        SortedMap<Long, Row> rows = new TreeMap<>();
        for (Long key = nextHeldKey(0); key != null && rows.size() < limit; key = nextHeldKey(key)) {
            select(" AND held_key >= ?" + table.firstInOrder(1), group, key).forEach(row -> rows.put(row.id(), row));
        }
        for (Row row : select(" AND held_key > 0" + table.firstInOrder(limit), group)) {
            if (rows.size() < limit) {
                rows.put(row.id(), row);
            }
        }
        return List.copyOf(rows.values());
    }

    /** The first rows with this sharding key, by id. */
    public List<Row> withKey(String key, int limit) throws SQLException {
        return query(
                " FROM " + table.name() + " WHERE producer_group = ? AND sharding_key = " + texts.placeholder()
                        + " ORDER BY id LIMIT " + limit,
                group,
                Objects.requireNonNull(texts.parameter(key)));
    }

    private @Nullable Long nextHeldKey(long after) throws SQLException {
        table.preferIndexes(connection);
        return Statements.number(
                connection, "SELECT held_key" + ofGroup(" AND held_key > ?" + table.firstInOrder(1)), group, after);
    }

    private List<Row> select(String selection, Object... values) throws SQLException {
        table.preferIndexes(connection);
        return query(ofGroup(selection), values);
    }

    private String ofGroup(String selection) {
        return table.fromIndex() + " WHERE producer_group = ?" + selection;
    }

    private List<Row> query(String from, Object... values) throws SQLException {
        String textColumns = Stream.of("topic", "sharding_key", "message_id", "last_error")
                .map(column -> texts.select(column) + " AS " + column)
                .collect(Collectors.joining(", "));
        try (PreparedStatement select =
                connection.prepareStatement("SELECT id, held_key, created_at, " + textColumns + from)) {
            Statements.bind(select, values);
            try (ResultSet found = select.executeQuery()) {
                List<Row> rows = new ArrayList<>();
                while (found.next()) {
                    rows.add(new Row(
                            found.getLong("id"),
                            found.getLong("held_key") > 0,
                            TextColumns.read(found, "topic"),
                            optional(found, "sharding_key"),
                            TextColumns.read(found, "message_id"),
                            found.getLong("created_at"),
                            optional(found, "last_error")));
                }
                return rows;
            }
        }
    }

    private static @Nullable String optional(ResultSet row, String column) throws SQLException {
        String text = TextColumns.read(row, column);
        return text.isEmpty() ? null : text;
    }
}
