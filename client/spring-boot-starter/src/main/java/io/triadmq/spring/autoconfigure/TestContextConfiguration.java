package io.triadmq.spring.autoconfigure;

import io.triadmq.client.jdbc.internal.outbox.LocalRelay;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.event.BeforeTestMethodEvent;

/**
 * Gives the outbox's rows to the cluster of the test that runs. Spring keeps the contexts of earlier tests alive, and the first one's
 * cluster would otherwise keep the binding of a shared database.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.test.context.event.BeforeTestMethodEvent")
final class TestContextConfiguration {
    @Bean
    ApplicationListener<BeforeTestMethodEvent> triadOutboxTakeover(ClientBuilders builders) {
        return event -> LocalRelay.takeOverFromEarlierTests(builders.nameServers());
    }
}
