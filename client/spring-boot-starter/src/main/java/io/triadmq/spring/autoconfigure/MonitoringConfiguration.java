package io.triadmq.spring.autoconfigure;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.micrometer.MicrometerMetrics;
import io.triadmq.spring.listener.ListenerContainer;
import io.triadmq.spring.observe.ClusterHealth;
import io.triadmq.spring.observe.ObservationTracing;
import io.triadmq.spring.transaction.Databases;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Traces, metrics and health, each if the application has its library. Registries are looked up, so no order of configurations matters. */
@Configuration(proxyBeanMethods = false)
final class MonitoringConfiguration {
    private static final String HEALTH_ENABLED =
            "${management.health.triadmq.enabled:${management.health.defaults.enabled:true}}";

    @Bean
    @Nullable
    ObservationTracing triadObservations(ObjectProvider<ObservationRegistry> registries) {
        ObservationRegistry registry = registries.getIfUnique();
        return registry == null ? null : new ObservationTracing(registry);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
    static final class Metrics {
        @Bean
        @ConditionalOnMissingBean
        @Nullable
        MicrometerMetrics triadMetrics(ObjectProvider<MeterRegistry> registries) {
            MeterRegistry registry = registries.getIfUnique();
            return registry == null ? null : new MicrometerMetrics(registry);
        }

        @Bean
        @Lazy(false)
        SmartInitializingSingleton triadOutboxMetrics(
                ObjectProvider<MicrometerMetrics> metrics, Databases databases, ClientBuilders builders) {
            return () -> metrics.ifUnique(meters -> databases.whenOutboxExists(
                    () -> meters.watchOutbox(builders.producerGroup(), () -> total(databases))));
        }

        /** One set of gauges covers all databases, because tenants come and go. The health details name each database. */
        private static @Nullable OutboxStatus total(Databases databases) {
            return databases.outboxes().values().stream()
                    .reduce(OutboxStatus::plus)
                    .orElse(null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @ConditionalOnExpression(HEALTH_ENABLED)
    static final class HealthCheck {
        @Bean
        @ConditionalOnMissingBean(name = "triadmqHealthIndicator")
        HealthIndicator triadmqHealthIndicator(Admin admin, ListenerContainer listeners, Databases databases) {
            ApplicationHealth health = new ApplicationHealth(admin, listeners, databases);
            return () -> {
                ClusterHealth cluster = health.get();
                return Health.status(cluster.up() ? "UP" : "DOWN")
                        .withDetails(cluster.details())
                        .build();
            };
        }
    }
}
