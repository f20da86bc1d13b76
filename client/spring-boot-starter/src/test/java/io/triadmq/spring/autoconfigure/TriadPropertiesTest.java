package io.triadmq.spring.autoconfigure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Tls;
import io.triadmq.client.consume.internal.fetch.PullSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.test.util.ReflectionTestUtils;

final class TriadPropertiesTest {
    @ParameterizedTest
    @CsvSource({
        "triadmq.access-key, shop",
        "triadmq.tls.key, shop.key",
        "triadmq.producer.group, a b",
        "triadmq.producer.send-timeout, 0",
        "triadmq.producer.max-message-size, 4GB",
        "triadmq.listener.max-total-buffered-size, 0MB",
        "triadmq.listener.threads, 0"
    })
    void wrongValue_isRefusedByItsName(String name, String value) {
        String error = NestedExceptionUtils.getMostSpecificCause(
                        assertThrows(BindException.class, () -> bind(Map.of(name, value))))
                .getMessage();

        assertTrue(error.contains(name), error);
    }

    @Test
    void maxPullPause_mayBeZero() {
        TriadProperties properties = bind(Map.of("triadmq.listener.max-pull-pause", "0"));

        assertEquals(Duration.ZERO, properties.listener().maxPullPause());
    }

    @Test
    void zone_reachesTheBuilder_andAnEmptyOneIsNone() {
        assertEquals("b", zoneOfConsumers("b"));
        assertNull(zoneOfConsumers(""));
    }

    private static @Nullable String zoneOfConsumers(String property) {
        ClientBuilders builders =
                new ClientBuilders(bind(Map.of("triadmq.listener.zone", property)), "shop", List.of());
        return ((PullSettings) ReflectionTestUtils.getField(builders.pushConsumer("billing"), "pull")).zone();
    }

    @Test
    void tlsFiles_switchTlsOnUnlessItIsDisabled() {
        assertEquals(
                Tls.trusting(Path.of("ca.crt")).withCertificate(Path.of("shop.pem"), Path.of("shop.pem")),
                bind(Map.of("triadmq.tls.ca", "ca.crt", "triadmq.tls.certificate", "shop.pem"))
                        .tls()
                        .toTls());
        assertEquals(Tls.on(), bind(Map.of("triadmq.tls.enabled", "true")).tls().toTls());
        assertEquals(
                Tls.off(),
                bind(Map.of("triadmq.tls.ca", "ca.crt", "triadmq.tls.enabled", "false"))
                        .tls()
                        .toTls());
    }

    @Test
    void passwords_areNotPrinted() {
        TriadProperties properties = bind(Map.of(
                "triadmq.access-key",
                "shop",
                "triadmq.secret-key",
                "hidden",
                "triadmq.tls.certificate",
                "shop.pem",
                "triadmq.tls.key-password",
                "hidden"));

        assertFalse((properties + " " + properties.tls()).contains("hidden"));
    }

    private static TriadProperties bind(Map<String, String> values) {
        return new Binder(new MapConfigurationPropertySource(values)).bindOrCreate("triadmq", TriadProperties.class);
    }
}
