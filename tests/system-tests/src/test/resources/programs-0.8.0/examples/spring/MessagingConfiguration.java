package io.triadmq.examples.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.triadmq.client.micrometer.MicrometerMetrics;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The client's beans. Spring closes the producer when the application stops. */
@Configuration(proxyBeanMethods = false)
class MessagingConfiguration {
    /** With Spring Boot Actuator, delete this bean: Actuator provides a registry and exports it. */
    @Bean
    MeterRegistry meterRegistry() {
        return new SimpleMeterRegistry();
    }

    @Bean
    MicrometerMetrics clientMetrics(MeterRegistry registry) {
        return new MicrometerMetrics(registry);
    }

    @Bean
    Producer producer(@Value("${triadmq.name-servers}") String nameServers, MicrometerMetrics metrics) {
        return Producer.builder("example-spring-shop")
                .sendTimeout(Duration.ofSeconds(30))
                .nameServers(nameServers)
                .tracing(metrics)
                .build();
    }
}
