package io.triadmq.client.jdbc.internal.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.internal.sql.SqlDialect;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Transfers texts as UTF-8 bytes, so that no character set changes or refuses them. A Latin-1 connection to MySQL would replace
 * Chinese characters. PostgreSQL would fail a whole query for one invalid text in an SQL_ASCII database.
 */
public record TextColumns(SqlDialect dialect) {
    /** Returns the select item for a text, which {@link #read} reads. */
    public String select(String expression) {
        return switch (dialect) {
            case POSTGRESQL ->
                "convert_to(" + expression
                        + ", CAST(CASE getdatabaseencoding() WHEN 'SQL_ASCII' THEN 'SQL_ASCII' ELSE 'UTF8' END AS name))";
            case MYSQL, MARIADB -> "CAST(CONVERT(" + expression + " USING utf8mb4) AS BINARY)";
            case STANDARD -> "stringtoutf8(" + expression + ")";
        };
    }

    /** Returns "" for NULL, and replaces invalid bytes with U+FFFD. */
    public static String read(ResultSet row, String label) throws SQLException {
        byte[] bytes = row.getBytes(label);
        return bytes == null ? "" : new String(bytes, UTF_8);
    }

    /** As {@link #read}, but throws an {@link IllegalArgumentException} for invalid bytes. */
    static String readValid(ResultSet row, String label) throws SQLException {
        String text = read(row, label);
        if (text.indexOf(0xFFFD) >= 0 && !Arrays.equals(text.getBytes(UTF_8), row.getBytes(label))) {
            throw new IllegalArgumentException(label + " is not valid UTF-8");
        }
        return text;
    }

    /** Returns the SQL for a parameter whose value comes from {@link #parameter}. */
    public String placeholder() {
        return dialect.isMySqlFamily() ? "CONVERT(unhex(?) USING utf8mb4)" : "?";
    }

    public @Nullable String parameter(@Nullable String text) {
        return text != null && dialect.isMySqlFamily() ? HexFormat.of().formatHex(text.getBytes(UTF_8)) : text;
    }
}
