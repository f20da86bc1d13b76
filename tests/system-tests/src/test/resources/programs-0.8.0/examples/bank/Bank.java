package io.triadmq.examples.bank;

import io.triadmq.examples.UrlDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** A bank with one account, in the table {@code example_bank_NAME}. */
final class Bank {
    private final String table;
    private final DataSource database;

    Bank(String name, String url, long balance) throws SQLException {
        this.table = "example_bank_" + name;
        this.database = new UrlDataSource(url);
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("create table if not exists " + table + " (balance bigint not null)");
            statement.execute("delete from " + table);
            statement.execute("insert into " + table + " values (" + balance + ")");
        }
    }

    DataSource database() {
        return database;
    }

    /** Changes the balance in the caller's transaction, and throws if it would become negative. */
    void book(Connection transaction, long amount) throws SQLException {
        try (PreparedStatement update =
                transaction.prepareStatement("update " + table + " set balance = balance + ? where balance >= ?")) {
            update.setLong(1, amount);
            update.setLong(2, -amount);
            if (update.executeUpdate() == 0) {
                throw new IllegalArgumentException("insufficient funds");
            }
        }
    }

    long balance() throws SQLException {
        try (Connection connection = database.getConnection();
                Statement query = connection.createStatement();
                ResultSet row = query.executeQuery("select balance from " + table)) {
            row.next();
            return row.getLong(1);
        }
    }
}
