package io.triadmq.nameserver;

import io.triadmq.metrics.MetricsConfig;
import java.util.Objects;

/** The NameServer's keys in print order. Their table in {@code docs/reference/settings.md} is generated from them. */
public enum NameServerKey {
    BIND_ADDRESS("bindAddress", """
            The address to listen on. A value other than loopback needs
            [security or `authenticationEnabled=false`](../operate/security.md#whom-a-server-serves)."""),
    LISTEN_PORT("listenPort", "The port to listen on."),
    EXTERNAL_PORT("externalListenPort", """
            A second port; 0 opens none. Its clients get the brokers' [external
            addresses](../operate/client-addresses.md#clients-inside-and-outside-a-network)."""),
    NODE_SILENCE("nodeSilenceMillis", """
            A broker that is silent for this many milliseconds leaves the routes."""),
    MAX_CONNECTIONS("maxConnections", """
            Further connections are closed. A tenth is reserved for brokers. A small heap or `ulimit -n`
            lowers it."""),
    METRICS_TYPE(MetricsConfig.TYPE_KEY, """
            `PROM` serves [metrics and health checks](../operate/monitoring.md)."""),
    METRICS_HOST(MetricsConfig.HOST_KEY, """
            The address of the metrics endpoint.
            Default: `bindAddress`"""),
    METRICS_PORT(MetricsConfig.PORT_KEY, """
            The port of the metrics endpoint."""),
    ORDER_CONFIG("orderMessageEnable", """
            Routes carry the topic's entry in `ORDER_TOPIC_CONFIG`. RocketMQ's default is `false`."""),
    ALL_TOPICS("enableAllTopicList", """
            Clients may list all topics. `triad` and the console need this list."""),
    TOPIC_LISTS("enableTopicList", """
            Clients may list the topics of a cluster. `triad` and the console need this list."""),
    AUTHENTICATION("authenticationEnabled", """
            Registrations and changes [must be signed](../operate/security.md#passwords).
            `authorizationEnabled=true` has the same effect. `false`, written out, lets the NameServer
            [serve everybody](../operate/security.md#whom-a-server-serves)."""),
    CREDENTIALS("innerClientAuthenticationCredentials", """
            The same value as on the brokers. `authenticationEnabled` requires it. A second secret is for a
            [rotation](../operate/rotation.md#the-node-credentials).""");

    private final String key;
    private final String description;

    NameServerKey(String key, String description) {
        this.key = key;
        this.description = description;
    }

    public String key() {
        return key;
    }

    /** The Markdown text in the settings reference. A last line {@code Default: …} explains an empty default. */
    public String description() {
        return description;
    }

    /** The value as it is printed, with a secret masked. */
    public String shownIn(NameServerConfig config) {
        return switch (this) {
            case BIND_ADDRESS -> config.bindAddress();
            case LISTEN_PORT -> String.valueOf(config.listenPort());
            case EXTERNAL_PORT -> String.valueOf(config.externalListenPort());
            case NODE_SILENCE -> String.valueOf(config.nodeSilenceMillis());
            case MAX_CONNECTIONS -> String.valueOf(config.maxConnections());
            case METRICS_TYPE -> config.metrics().enabled() ? MetricsConfig.PROMETHEUS : MetricsConfig.OFF;
            case METRICS_HOST -> config.metrics().host();
            case METRICS_PORT -> String.valueOf(config.metrics().port());
            case ORDER_CONFIG -> String.valueOf(config.disclosure().orderConfig());
            case ALL_TOPICS -> String.valueOf(config.disclosure().allTopics());
            case TOPIC_LISTS -> String.valueOf(config.disclosure().topicLists());
            case AUTHENTICATION, CREDENTIALS ->
                Objects.requireNonNull(config.access().shown().get(key));
        };
    }
}
