package io.triadmq.ops.console;

import io.triadmq.ops.console.sso.SsoConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The console's listen address, passwords and cluster.
 *
 * @param host name or address to listen on
 * @param port up to 65535; 0 picks a free port
 * @param password the HTTP Basic password for read access; null for none
 * @param nameServers {@code host:port;host:port} of the cluster
 * @param adminPassword the password of the console's user {@code admin}; null generates a random one. If it is the only
 *     password, read access needs a sign-in too.
 * @param sso the settings of single sign-on; null if it is off
 */
public record ConsoleConfig(
        String host,
        int port,
        @Nullable String password,
        String nameServers,
        @Nullable String adminPassword,
        @Nullable SsoConfig sso) {
    /** @throws IllegalArgumentException if the address is invalid, or is not loopback and no password is set */
    public ConsoleConfig {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + " is not between 0 and 65535");
        }
        InetAddress address = new InetSocketAddress(host, port).getAddress();
        if (address == null) {
            throw new IllegalArgumentException("cannot resolve the host name " + host);
        }
        if (sso != null && password != null) {
            throw new IllegalArgumentException(
                    "with TRIAD_CONSOLE_PASSWORD, visitors could read without single sign-on;"
                            + " unset that variable, or leave out --sso");
        }
        if (sso != null && adminPassword == null && !address.isLoopbackAddress()) {
            throw new IllegalArgumentException("to listen at " + host + ", set TRIAD_CONSOLE_ADMIN_PASSWORD too;"
                    + " it lets you sign in while the identity provider is down");
        }
        if (password == null && adminPassword == null && !address.isLoopbackAddress()) {
            throw new IllegalArgumentException(
                    "others could reach the console at " + host
                            + " and read every message; set TRIAD_CONSOLE_PASSWORD or TRIAD_CONSOLE_ADMIN_PASSWORD, or listen at 127.0.0.1");
        }
    }

    /** Without single sign-on. */
    public ConsoleConfig(
            String host, int port, @Nullable String password, String nameServers, @Nullable String adminPassword) {
        this(host, port, password, nameServers, adminPassword, null);
    }

    /** With a random password for {@code admin}. */
    public ConsoleConfig(String host, int port, @Nullable String password, String nameServers) {
        this(host, port, password, nameServers, null);
    }

    /**
     * Whether pages can be read without signing in. The console's broker credentials are never usable without some
     * password.
     */
    boolean allowsGuests(boolean hasCredentials) {
        return password != null || (adminPassword == null && sso == null && !hasCredentials);
    }

    /** Leaves out the passwords. */
    @Override
    public String toString() {
        return "ConsoleConfig[" + host + ":" + port + ", nameServers=" + nameServers + "]";
    }
}
