package io.triadmq.ops.jdbc;

import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/** Connects through the driver that accepts a URL. It adds timeouts, because the drivers wait for ever by default. Thread-safe. */
public final class DriverConnector implements JdbcUrl.Connector {
    /** PostgreSQL's driver counts in seconds. Its named statements would fail behind PgBouncer before version 1.21. */
    private static final Map<String, String> POSTGRESQL_DEFAULTS = Map.of(
            "connectTimeout",
            "10",
            "socketTimeout",
            "30",
            "tcpKeepAlive",
            "true",
            "ApplicationName",
            "triad",
            "prepareThreshold",
            "0");

    /** The drivers of MySQL and MariaDB count in milliseconds. */
    private static final Map<String, String> MYSQL_DEFAULTS =
            Map.of("connectTimeout", "10000", "socketTimeout", "30000");

    private final Driver driver;

    private DriverConnector(Driver driver) {
        this.driver = driver;
    }

    /**
     * Searches the class path and the jars. The jars stay open until the process ends.
     *
     * @throws IllegalArgumentException if a driver cannot be loaded
     */
    public static Optional<DriverConnector> find(String url, List<Path> jars) {
        try {
            URL[] locations = new URL[jars.size()];
            for (int i = 0; i < locations.length; i++) {
                locations[i] = jars.get(i).toUri().toURL();
            }
            // DriverManager hides the drivers of another class loader.
            for (Driver driver : ServiceLoader.load(
                    Driver.class, new URLClassLoader(locations, DriverConnector.class.getClassLoader()))) {
                if (accepts(driver, url)) {
                    return Optional.of(new DriverConnector(driver));
                }
            }
            return Optional.empty();
        } catch (MalformedURLException | ServiceConfigurationError | LinkageError e) {
            throw new IllegalArgumentException("cannot load the JDBC driver: " + e.getMessage(), e);
        }
    }

    private static boolean accepts(Driver driver, String url) {
        try {
            return driver.acceptsURL(url);
        } catch (SQLException | RuntimeException malformedUrl) {
            return false;
        }
    }

    @Override
    public Connection connect(String url, Properties properties) throws SQLException {
        defaultsFor(url).forEach((name, value) -> {
            // MySQL's driver prefers a property to the URL's parameter.
            if (!JdbcUrl.hasParameter(url, name)) {
                properties.setProperty(name, value);
            }
        });
        return driver.connect(url, properties);
    }

    private static Map<String, String> defaultsFor(String url) {
        if (url.startsWith("jdbc:postgresql:")) {
            return POSTGRESQL_DEFAULTS;
        }
        return url.matches("jdbc:(mysql|mariadb):.*") ? MYSQL_DEFAULTS : Map.of();
    }
}
