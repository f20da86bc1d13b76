package io.triadmq.nameserver;

import io.triadmq.metrics.MetricsConfig;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.nameserver.handler.Disclosure;
import io.triadmq.protocol.internal.access.Loopback;
import io.triadmq.protocol.internal.access.ServerSecurity;
import io.triadmq.protocol.internal.access.ServerSecurity.Authentication;
import io.triadmq.protocol.internal.access.ServerSecurity.RaftPort;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.protocol.internal.access.StartVerdict;
import io.triadmq.protocol.tls.TlsSettings;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link NameServer}.
 *
 * @param bindAddress address to listen on
 * @param listenPort port to listen on, 0 for a free one
 * @param nodeSilenceMillis a broker that has not registered for this long is removed from the routes; brokers register
 *     every second
 * @param maxConnections connections above this are closed; a tenth is reserved for brokers
 * @param metrics where metrics are served
 * @param disclosure the optional information that clients may request
 * @param externalListenPort a second port, whose clients get the brokers' external addresses; 0 for none
 * @param access the authentication of registrations and changes
 */
public record NameServerConfig(
        String bindAddress,
        int listenPort,
        long nodeSilenceMillis,
        int maxConnections,
        MetricsConfig metrics,
        Disclosure disclosure,
        int externalListenPort,
        AccessSettings access) {
    /** Allows 20,000 clients that watch routes, 100,000 that poll, and the tenth that is reserved for brokers. */
    private static final int DEFAULT_CONNECTIONS = 135_000;

    public NameServerConfig {
        if (listenPort < 0 || listenPort > 65_535) {
            throw new IllegalArgumentException("listenPort should be 0 to 65535, got " + listenPort);
        }
        if (externalListenPort < 0 || externalListenPort > 65_535) {
            throw new IllegalArgumentException("externalListenPort should be 0 to 65535, got " + externalListenPort);
        }
        if (nodeSilenceMillis < 2_000 || nodeSilenceMillis > 600_000) {
            throw new IllegalArgumentException("nodeSilenceMillis should be 2000 to 600000, got " + nodeSilenceMillis);
        }
        if (maxConnections < 10 || maxConnections > 1_000_000) {
            throw new IllegalArgumentException("maxConnections should be 10 to 1000000, got " + maxConnections);
        }
    }

    /** With the defaults of all other keys. */
    public NameServerConfig(String bindAddress, int listenPort, long nodeSilenceMillis) {
        this(
                bindAddress,
                listenPort,
                nodeSilenceMillis,
                DEFAULT_CONNECTIONS,
                new MetricsConfig(/* enabled= */ false, "", MetricsConfig.NAME_SERVER_PORT),
                Disclosure.ALL,
                0,
                AccessSettings.OPEN);
    }

    /** The settings of an empty file. Such a NameServer refuses callers from other machines. */
    public static NameServerConfig defaults() {
        return new NameServerConfig("0.0.0.0", 9876, 5_000).with(AccessSettings.OPEN.withBindAddressUnset(true));
    }

    /**
     * Returns a copy that serves everybody without authentication, as the line {@code authenticationEnabled=false} does.
     * A NameServer whose {@code bindAddress} is not loopback needs this call, or security settings.
     */
    public NameServerConfig withoutAuthentication() {
        return with(access.withEnabled(false));
    }

    /** @throws IllegalArgumentException if the NameServer must not start with these security settings */
    StartVerdict.Starts requireSecurity(TlsSettings tls) {
        access.requireComplete();
        boolean local = access.bindAddressUnset() || Loopback.isHost(bindAddress);
        ServerSecurity facts = new ServerSecurity(
                Authentication.of(access.enabled(), access.statedOff()),
                access.secretKey().isEmpty() ? null : AccessSettings.CREDENTIALS_KEY,
                tls,
                RaftPort.NONE,
                local ? null : "key 'bindAddress' has '" + bindAddress + "', which is not a loopback address");
        return switch (StartRule.decide(facts)) {
            case StartVerdict.Starts starts -> starts;
            case StartVerdict.Refused(String cause) -> throw new IllegalArgumentException(cause);
        };
    }

    /**
     * The configuration with one key set; keys are matched without regard to case.
     *
     * @return null when the key is unknown
     * @throws IllegalArgumentException on a bad value
     */
    @Nullable
    NameServerConfig with(String key, String value) {
        return switch (key.toLowerCase(Locale.ROOT)) {
            case "bindaddress" -> boundTo(value);
            case "listenport" -> at(bindAddress, number(key, value));
            case "externallistenport" ->
                new NameServerConfig(
                        bindAddress,
                        listenPort,
                        nodeSilenceMillis,
                        maxConnections,
                        metrics,
                        disclosure,
                        number(key, value),
                        access);
            case "nodesilencemillis" ->
                new NameServerConfig(
                        bindAddress,
                        listenPort,
                        number(key, value),
                        maxConnections,
                        metrics,
                        disclosure,
                        externalListenPort,
                        access);
            case "maxconnections" ->
                new NameServerConfig(
                        bindAddress,
                        listenPort,
                        nodeSilenceMillis,
                        number(key, value),
                        metrics,
                        disclosure,
                        externalListenPort,
                        access);
            case "metricsexportertype" -> with(new MetricsConfig(isOn(value), metrics.host(), metrics.port()));
            case "metricspromexporterhost" -> with(new MetricsConfig(metrics.enabled(), value, metrics.port()));
            case "metricspromexporterport" ->
                with(new MetricsConfig(metrics.enabled(), metrics.host(), number(key, value)));
            case "ordermessageenable" ->
                with(new Disclosure(flag(key, value), disclosure.allTopics(), disclosure.topicLists()));
            case "enablealltopiclist" ->
                with(new Disclosure(disclosure.orderConfig(), flag(key, value), disclosure.topicLists()));
            case "enabletopiclist" ->
                with(new Disclosure(disclosure.orderConfig(), disclosure.allTopics(), flag(key, value)));
            case "authenticationenabled" -> with(access.withEnabled(flag(key, value)));
            case "authorizationenabled" -> with(access.withAuthorization(flag(key, value)));
            case "innerclientauthenticationcredentials" -> with(access.withCredentials(value));
            default -> null;
        };
    }

    /** @throws IOException if both ports are the same */
    List<Integer> ports() throws IOException {
        if (externalListenPort == 0) {
            return List.of(listenPort);
        }
        if (externalListenPort == listenPort) {
            throw new IOException("listenPort and externalListenPort are both " + listenPort + "; change one of them");
        }
        return List.of(listenPort, externalListenPort);
    }

    /** Returns a copy with a listen address that the operator has chosen. */
    NameServerConfig boundTo(String address) {
        return at(address, listenPort).with(access.withBindAddressUnset(false));
    }

    /** Returns a copy with another listen address and port. */
    NameServerConfig at(String address, int port) {
        return new NameServerConfig(
                address, port, nodeSilenceMillis, maxConnections, metrics, disclosure, externalListenPort, access);
    }

    private NameServerConfig with(MetricsConfig changed) {
        return new NameServerConfig(
                bindAddress,
                listenPort,
                nodeSilenceMillis,
                maxConnections,
                changed,
                disclosure,
                externalListenPort,
                access);
    }

    private NameServerConfig with(Disclosure changed) {
        return new NameServerConfig(
                bindAddress,
                listenPort,
                nodeSilenceMillis,
                maxConnections,
                metrics,
                changed,
                externalListenPort,
                access);
    }

    private NameServerConfig with(AccessSettings changed) {
        return new NameServerConfig(
                bindAddress,
                listenPort,
                nodeSilenceMillis,
                maxConnections,
                metrics,
                disclosure,
                externalListenPort,
                changed);
    }

    private static boolean flag(String key, String value) {
        if (!value.matches("(?i)true|false|no|off|0")) {
            throw new IllegalArgumentException(key + " should be true or false, got '" + value + "'");
        }
        return value.equalsIgnoreCase("true");
    }

    private static boolean isOn(String type) {
        Boolean on = MetricsConfig.isOn(type);
        if (on == null) {
            throw new IllegalArgumentException(MetricsConfig.TYPE_KEY + " should be " + MetricsConfig.PROMETHEUS
                    + " or " + MetricsConfig.OFF + ", got '" + type + "'");
        }
        return on;
    }

    private static int number(String key, String value) {
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + " should be a number, got '" + value + "'", e);
        }
    }

    /** All settings by key, in a fixed order. */
    public Map<String, String> asMap() {
        Map<String, String> map = new LinkedHashMap<>();
        for (NameServerKey key : NameServerKey.values()) {
            map.put(key.key(), key.shownIn(this));
        }
        return map;
    }
}
