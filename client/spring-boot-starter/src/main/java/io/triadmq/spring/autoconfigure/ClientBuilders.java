package io.triadmq.spring.autoconfigure;

import io.triadmq.client.Credentials;
import io.triadmq.client.Tls;
import io.triadmq.client.Tracing;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.ProducerBuilder;
import io.triadmq.client.produce.SharedConnections;
import io.triadmq.client.route.NameServers;
import io.triadmq.client.route.Namespace;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** Applies the properties to the builders of the client. Immutable. */
final class ClientBuilders {
    private static final String LOCAL_NAME_SERVER = "127.0.0.1:9876";

    private final TriadProperties properties;
    private final String producerGroup;
    private final String nameServers;
    private final Optional<String> namespace;
    private final Tls tls;
    private final Optional<Credentials> credentials;
    private final Optional<Tracing> tracing;
    private final SharedConnections tenantConnections = new SharedConnections();

    ClientBuilders(TriadProperties properties, String applicationName, List<Tracing> tracings) {
        this.properties = properties;
        this.producerGroup =
                Objects.requireNonNullElse(properties.producer().group(), applicationName.replaceAll("[^\\w-]", "-"));
        this.nameServers = Stream.of(String.join(";", properties.nameServers()), NameServers.fromEnvironment())
                .filter(StringUtils::hasText)
                .findFirst()
                .orElse(LOCAL_NAME_SERVER);
        this.namespace = Optional.ofNullable(properties.namespace()).filter(StringUtils::hasText);
        this.tls = properties.tls().toTls();
        String user = properties.accessKey();
        String password = properties.secretKey();
        this.credentials = Optional.ofNullable(
                user == null || password == null || user.isBlank()
                        ? Credentials.fromEnvironment()
                        : new Credentials(user, password));
        this.tracing = tracings.stream().reduce(Tracing::and);
    }

    String nameServers() {
        return nameServers;
    }

    String producerGroup() {
        return producerGroup;
    }

    ProducerBuilder producer() {
        TriadProperties.ProducerOptions options = properties.producer();
        ProducerBuilder builder = Producer.builder(producerGroup)
                .nameServers(nameServers)
                .tls(tls)
                .sendTimeout(options.sendTimeout())
                .closeTimeout(options.closeTimeout())
                .maxMessageBytes((int) options.maxMessageSize().toBytes());
        namespace.ifPresent(builder::namespace);
        credentials.ifPresent(builder::credentials);
        tracing.ifPresent(builder::tracing);
        return builder;
    }

    JdbcProducerBuilder jdbcProducer(DataSource dataSource) {
        TriadProperties.ProducerOptions options = properties.producer();
        JdbcProducerBuilder builder = JdbcProducer.builder(producerGroup, dataSource)
                .nameServers(nameServers)
                .tls(tls)
                .sendTimeout(options.sendTimeout())
                .closeTimeout(options.closeTimeout())
                .maxMessageBytes((int) options.maxMessageSize().toBytes())
                .sharedConnections(tenantConnections)
                .outbox(properties.transaction().outbox())
                .compareContent(properties.transaction().compareContent())
                .createTables(properties.transaction().createTables())
                .retention(properties.transaction().retention());
        try {
            builder.tablePrefix(properties.transaction().tablePrefix());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    String.valueOf(e.getMessage()).replace("tablePrefix", "triadmq.transaction.table-prefix"), e);
        }
        namespace.ifPresent(builder::namespace);
        credentials.ifPresent(builder::credentials);
        tracing.ifPresent(builder::tracing);
        return builder;
    }

    PushConsumerBuilder pushConsumer(String group) {
        TriadProperties.ListenerOptions options = properties.listener();
        PushConsumerBuilder builder = PushConsumer.builder(group)
                .nameServers(nameServers)
                .tls(tls)
                .threads(options.threads())
                .closeTimeout(options.closeTimeout())
                .reportErrors(options.reportErrors())
                .consumeTimeout(options.consumeTimeout())
                .memberTimeout(options.memberTimeout())
                .suspendTime(options.suspendTime());
        Optional.ofNullable(options.maxPullPause()).ifPresent(builder::maxPullPause);
        Optional.ofNullable(options.zone()).filter(StringUtils::hasText).ifPresent(builder::zone);
        totalBufferedBytes().ifPresent(bytes -> builder.maxTotalBufferedBytes(bytes));
        namespace.ifPresent(name -> builder.namespace(name));
        credentials.ifPresent(user -> builder.credentials(user));
        tracing.ifPresent(all -> builder.tracing(all));
        return builder;
    }

    SharedConsumerBuilder sharedConsumer(String group) {
        TriadProperties.ListenerOptions options = properties.listener();
        SharedConsumerBuilder builder = SharedConsumer.builder(group)
                .nameServers(nameServers)
                .tls(tls)
                .threads(options.threads())
                .closeTimeout(options.closeTimeout())
                .reportErrors(options.reportErrors())
                .consumeTimeout(options.consumeTimeout())
                .invisibleTime(options.invisibleTime());
        totalBufferedBytes().ifPresent(bytes -> builder.maxTotalBufferedBytes(bytes));
        namespace.ifPresent(name -> builder.namespace(name));
        credentials.ifPresent(user -> builder.credentials(user));
        tracing.ifPresent(all -> builder.tracing(all));
        return builder;
    }

    private Optional<Long> totalBufferedBytes() {
        return Optional.ofNullable(properties.listener().maxTotalBufferedSize()).map(DataSize::toBytes);
    }

    Namespace namespace() {
        return namespace.map(Namespace::of).orElse(Namespace.NONE);
    }

    Admin admin() {
        return new Admin(nameServers, Duration.ofSeconds(5), credentials.orElse(null), tls);
    }
}
