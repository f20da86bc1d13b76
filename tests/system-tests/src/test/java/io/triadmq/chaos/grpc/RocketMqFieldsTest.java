package io.triadmq.chaos.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.broker.service.catalog.setting.SettingSupport;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Scope;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every field and attribute in RocketMQ's own classes has a row in {@link SettingSupport}. */
final class RocketMqFieldsTest {
    private static final Path LIBRARIES = Path.of("../../chaos-tests/clients/rocketmq-5.5.1/target/lib");

    @Test
    void everyFieldAndAttribute_hasARow() throws Exception {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(LIBRARIES)) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        try (URLClassLoader stock =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertRows(Scope.GROUP, fields(stock, "remoting.protocol.subscription.SubscriptionGroupConfig"));
            assertRows(Scope.TOPIC, fields(stock, "common.TopicConfig"));
            assertRows(Scope.GROUP_ATTRIBUTE, attributes(stock, "common.SubscriptionGroupAttributes"));
            assertRows(Scope.TOPIC_ATTRIBUTE, attributes(stock, "common.TopicAttributes"));
        }
    }

    private static Collection<?> fields(ClassLoader stock, String type) throws Exception {
        return Stream.of(stock.loadClass("org.apache.rocketmq." + type).getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getName)
                .toList();
    }

    private static Collection<?> attributes(ClassLoader stock, String type) throws Exception {
        return ((Map<?, ?>) stock.loadClass("org.apache.rocketmq." + type)
                        .getField("ALL")
                        .get(null))
                .keySet();
    }

    private static void assertRows(Scope scope, Collection<?> names) {
        assertFalse(names.isEmpty());
        Set<Object> missing = new HashSet<>(names);
        SettingSupport.of(scope).forEach(row -> missing.remove(row.name()));
        assertEquals(Set.of(), missing, scope.name());
    }
}
