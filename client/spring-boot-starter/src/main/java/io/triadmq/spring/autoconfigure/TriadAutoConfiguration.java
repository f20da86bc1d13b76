package io.triadmq.spring.autoconfigure;

import io.triadmq.client.SendInterceptor;
import io.triadmq.client.Tracing;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.ProducerBuilder;
import io.triadmq.spring.PayloadConverter;
import io.triadmq.spring.TriadTemplate;
import io.triadmq.spring.internal.IdleProbe;
import io.triadmq.spring.internal.ProducerTables;
import io.triadmq.spring.json.JsonConverter;
import io.triadmq.spring.listener.BroadcastOffsets;
import io.triadmq.spring.listener.ConsumerFactory;
import io.triadmq.spring.listener.ListenerContainer;
import io.triadmq.spring.listener.ListenerScanner;
import io.triadmq.spring.transaction.Databases;
import io.triadmq.spring.transaction.TransactionTracker;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The starter's beans. None of them needs the cluster to start.
 *
 * <p>The beans include {@code TriadTemplate}, {@code Admin}, and a {@code Producer} that never joins a transaction. The
 * producer group is {@code spring.application.name}, or else {@code application}; it must be the same in all processes,
 * and may change only while no transaction is unresolved. The start waits up to {@code triadmq.producer.send-timeout}
 * for the databases, and creates the tables after Flyway and Liquibase have run. Declare the bean of {@code
 * triadmq.transaction.check-data-source} with {@code defaultCandidate = false}, so that Spring Boot still creates the
 * application's pool.
 *
 * <p>With a {@code MeterRegistry}, the starter records the client's meters. With Micrometer Tracing, it records the
 * observations {@code triadmq.send} and {@code triadmq.process}, and a listener continues the sender's trace. It also
 * uses every {@code Tracing} bean, such as a {@code TraceTopic}.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "triadmq.enabled", matchIfMissing = true)
@EnableConfigurationProperties(TriadProperties.class)
@Import({MonitoringConfiguration.class, TestContextConfiguration.class})
public final class TriadAutoConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor triadUnknownProperties() {
        return UnknownProperties::new;
    }

    @Bean
    ClientBuilders triadClientBuilders(
            TriadProperties properties, Environment environment, ObjectProvider<Tracing> tracings) {
        return new ClientBuilders(
                properties,
                environment.getProperty("spring.application.name", "application"),
                tracings.orderedStream().toList());
    }

    @Bean
    @ConditionalOnMissingBean
    Producer triadProducer(ClientBuilders builders, ObjectProvider<SendInterceptor> interceptors) {
        ProducerBuilder builder = builders.producer();
        interceptors.orderedStream().forEach(builder::interceptor);
        return builder.build();
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    Admin triadAdmin(ClientBuilders builders) {
        return builders.admin();
    }

    @Bean
    @ConditionalOnMissingBean
    PayloadConverter triadPayloadConverter(BeanFactory beans) {
        return JsonConverter.of(beans);
    }

    @Bean
    @ConditionalOnMissingBean
    TriadTemplate triadTemplate(
            Producer producer,
            PayloadConverter converter,
            Databases databases,
            ObjectProvider<SendInterceptor> interceptors) {
        // The application may have built the producer itself.
        List<SendInterceptor> missing = interceptors
                .orderedStream()
                .filter(interceptor -> !producer.interceptors().contains(interceptor))
                .toList();
        return new TriadTemplate(producer, converter, databases::sendInTransaction, missing);
    }

    @Bean
    @Lazy(false)
    DeclaredTopics triadDeclaredTopics(
            ObjectProvider<TopicSpec> topics, ClientBuilders builders, TriadProperties properties) {
        return new DeclaredTopics(topics, builders, properties.producer().sendTimeout());
    }

    @Bean
    IdleProbe triadIdleProbe(
            ObjectProvider<Admin> admin,
            ObjectProvider<Producer> producers,
            ClientBuilders builders,
            Databases databases) {
        return new IdleProbe(
                admin::getObject,
                builders.namespace(),
                () -> producers.stream().anyMatch(producer -> producer.pendingBytes() > 0)
                        || databases.hasOutboxRows());
    }

    @Bean
    static TransactionTracker triadTransactionTracker() {
        return new TransactionTracker();
    }

    @Bean
    @Lazy(false)
    Databases triadDatabases(
            ConfigurableListableBeanFactory beans, TriadProperties properties, ClientBuilders builders) {
        TriadProperties.TransactionOptions options = properties.transaction();
        Map<String, String> checkDataSources = new HashMap<>(options.checkDataSources());
        if (StringUtils.hasText(options.checkDataSource())) {
            checkDataSources.put("", options.checkDataSource());
        }
        return new Databases(
                beans,
                options.enabled() ? options.managers() : List.of(),
                builders::jdbcProducer,
                checkDataSources,
                properties.producer().sendTimeout(),
                new ProducerTables(
                        options.tablePrefix(),
                        builders.namespace().onWire(builders.producerGroup()),
                        options.outbox()));
    }

    @Bean
    @Lazy(false)
    ExecutorsCloseFirst triadExecutorsCloseFirst(ConfigurableListableBeanFactory beans) {
        return new ExecutorsCloseFirst(beans);
    }

    @Bean
    BroadcastOffsets triadBroadcastOffsets(TriadProperties properties) {
        File directory = properties.listener().offsetDirectory();
        return new BroadcastOffsets(directory == null ? null : directory.toPath());
    }

    @Bean
    @Lazy(false)
    ListenerContainer triadListeners(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            TriadProperties properties,
            ClientBuilders builders,
            PayloadConverter converter,
            Databases databases,
            BroadcastOffsets offsets) {
        return new ListenerContainer(
                new ListenerScanner(beans, environment, databases),
                new ConsumerFactory(builders::pushConsumer, builders::sharedConsumer, converter, offsets),
                properties.listener().autoStartup());
    }
}
