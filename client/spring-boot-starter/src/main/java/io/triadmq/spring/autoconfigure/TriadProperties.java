package io.triadmq.spring.autoconfigure;

import io.triadmq.client.Tls;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.spring.internal.GroupProperties;
import java.io.File;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * The {@code triadmq.*} properties. An unknown one fails the start. IDEs show the texts of the parameters.
 *
 * @param enabled Whether to configure TriadMQ.
 * @param nameServers NameServer addresses, as host:port. Defaults to NAMESRV_ADDR, or else 127.0.0.1:9876.
 * @param namespace Namespace of all topics and groups.
 * @param accessKey User name. Defaults to TRIAD_ACCESS_KEY.
 * @param secretKey Password. Defaults to TRIAD_SECRET_KEY.
 */
@ConfigurationProperties(prefix = "triadmq", ignoreUnknownFields = false)
public record TriadProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> nameServers,
        @Nullable String namespace,
        @Nullable String accessKey,
        @Nullable String secretKey,
        @DefaultValue TlsOptions tls,
        @DefaultValue ProducerOptions producer,
        @DefaultValue ListenerOptions listener,
        @DefaultValue TransactionOptions transaction) {

    public TriadProperties {
        Assert.isTrue(
                StringUtils.hasText(accessKey) == StringUtils.hasText(secretKey),
                "triadmq.access-key and triadmq.secret-key must be set together");
    }

    /**
     * Without any of these, the TRIAD_TLS variables apply.
     *
     * @param enabled Whether to use TLS. Any other TLS property switches it on.
     * @param ca PEM file with the trusted CAs. Defaults to those of the JDK.
     * @param certificate PEM file with the client certificate.
     * @param key PEM file with the private key. Defaults to the certificate's file.
     * @param keyPassword Password of the private key.
     * @param verifyHostName Whether a server's certificate must name its host.
     */
    public record TlsOptions(
            @Nullable Boolean enabled,
            @Nullable File ca,
            @Nullable File certificate,
            @Nullable File key,
            @Nullable String keyPassword,
            @DefaultValue("true") boolean verifyHostName) {

        public TlsOptions {
            Assert.isTrue(
                    certificate != null || (key == null && !StringUtils.hasLength(keyPassword)),
                    "triadmq.tls.key and triadmq.tls.key-password need triadmq.tls.certificate");
        }

        Tls toTls() {
            if (enabled == null && ca == null && certificate == null && verifyHostName) {
                return Tls.fromEnvironment();
            }
            if (Boolean.FALSE.equals(enabled)) {
                return Tls.off();
            }
            Tls tls = ca == null ? Tls.on() : Tls.trusting(ca.toPath());
            if (certificate != null) {
                tls = tls.withCertificate(
                        certificate.toPath(), (key == null ? certificate : key).toPath(), keyPassword);
            }
            return verifyHostName ? tls : tls.withoutHostNameCheck();
        }

        /** Omits the password. */
        @Override
        public String toString() {
            return toTls().toString();
        }
    }

    /**
     * Applies to sends inside and outside transactions.
     *
     * @param group Producer group. Defaults to spring.application.name.
     * @param sendTimeout Time that a send may take, with its retries.
     * @param closeTimeout Time that a shutdown waits for sends in flight.
     * @param maxMessageSize Size of the largest message body.
     */
    public record ProducerOptions(
            @Nullable String group,
            @DefaultValue("5s") Duration sendTimeout,
            @DefaultValue("10s") Duration closeTimeout,
            @DefaultValue("4MB") DataSize maxMessageSize) {

        public ProducerOptions {
            String problem = group == null ? null : NameRules.groupProblem(group);
            Assert.isNull(problem, "triadmq.producer.group: " + problem);
            Settings.positive("triadmq.producer.send-timeout", sendTimeout);
            Settings.positive("triadmq.producer.close-timeout", closeTimeout);
            Assert.isTrue(
                    maxMessageSize.toBytes() > 0 && maxMessageSize.toBytes() <= Integer.MAX_VALUE,
                    "triadmq.producer.max-message-size must be positive and below 2GB, got " + maxMessageSize);
        }
    }

    /**
     * Applies to all consumer groups.
     *
     * @param autoStartup Whether the listeners start with the application.
     * @param threads Most threads per consumer group.
     * @param closeTimeout Time that a shutdown waits for running listener calls.
     * @param consumeTimeout Time after which the messages of a running call are delivered again. Orderly listeners have no limit.
     * @param suspendTime Delay before an orderly listener gets a failed message again.
     * @param memberTimeout Time after which other members get the queues of a frozen or unreachable process; 6 s to 120 s.
     * @param invisibleTime Time after which other members get the messages of a shared listener that has died.
     * @param offsetDirectory Directory of this process for the offsets of broadcasting listeners. Without it, they start
     *     anew in each process.
     * @param maxPullPause Longest pause between the pulls of a queue, above 5,000 small pulls per second; 0 to 1 s. Zero gives the
     *     lowest latency.
     * @param reportErrors Whether consumers tell the brokers the last exception of a listener, for triad explain and the console.
     * @param maxTotalBufferedSize Size of the messages that all consumers of the JVM prefetch together. Defaults to an eighth of the
     *     maximum heap.
     * @param zone Zone that the application runs in. Consumer groups with the attribute read.in.zone then read from a broker in that zone.
     * @param groups Settings by consumer group. They replace the attributes of TriadListener and the other listener properties.
     */
    public record ListenerOptions(
            @DefaultValue("true") boolean autoStartup,
            @DefaultValue("20") int threads,
            @DefaultValue("20s") Duration closeTimeout,
            @DefaultValue("15m") Duration consumeTimeout,
            @DefaultValue("1s") Duration suspendTime,
            @DefaultValue("15s") Duration memberTimeout,
            @DefaultValue("60s") Duration invisibleTime,
            @Nullable File offsetDirectory,
            @Nullable Duration maxPullPause,
            @DefaultValue("true") boolean reportErrors,
            @Nullable DataSize maxTotalBufferedSize,
            @Nullable String zone,
            @Nullable Map<String, GroupProperties> groups) {

        public ListenerOptions {
            Settings.positive("triadmq.listener.threads", threads);
            Settings.positive("triadmq.listener.close-timeout", closeTimeout);
            Settings.positive("triadmq.listener.consume-timeout", consumeTimeout);
            Settings.positive("triadmq.listener.suspend-time", suspendTime);
            Settings.positive("triadmq.listener.invisible-time", invisibleTime);
            if (maxTotalBufferedSize != null) {
                Settings.positive("triadmq.listener.max-total-buffered-size", maxTotalBufferedSize.toBytes());
            }
        }
    }

    /**
     * Applies to sends inside transactions and to listeners with once.
     *
     * @param enabled Whether TriadMQ uses the database. If not, a send inside a transaction fails.
     * @param managers Bean names of the transaction managers that sends may join, or * for all. Defaults to the primary one, or else all.
     * @param createTables Whether to create missing tables at the start.
     * @param tablePrefix Start of the tables' names.
     * @param retention Shortest time for which outcomes and the ids of consumed messages are kept.
     * @param checkDataSource Name of a DataSource bean for the brokers' checks. By default they use one connection of the
     *     application's pool.
     * @param checkDataSources Names of DataSource beans for the brokers' checks, by the name of the tenant or transaction manager.
     * @param outbox Whether transactions write their messages to an outbox table, so that they commit while the brokers are down.
     * @param compareContent Whether once tells messages of RocketMQ's clients apart by their body, tag and keys as well as by their id.
     */
    public record TransactionOptions(
            @DefaultValue("true") boolean enabled,
            @Nullable List<String> managers,
            @DefaultValue("true") boolean createTables,
            @DefaultValue("triad_") String tablePrefix,

            @DefaultValue("7d") @DurationUnit(ChronoUnit.DAYS)
            Duration retention,

            @Nullable String checkDataSource,
            @DefaultValue Map<String, String> checkDataSources,
            @DefaultValue("false") boolean outbox,
            @DefaultValue("true") boolean compareContent) {

        public TransactionOptions {
            Settings.positive("triadmq.transaction.retention", retention);
        }
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "TriadProperties[nameServers=" + nameServers + ", accessKey=" + accessKey + "]";
    }
}
