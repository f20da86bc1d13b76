package io.triadmq.spring.autoconfigure;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;

/** PublishedStarterIT starts a real application on Spring Boot 3, also on Java 17. */
final class SupportedBootTest {
    @Test
    void oldSpring_failsTheStartWithBothVersions() {
        String error = assertThrows(IllegalStateException.class, () -> startOnOldSpring("true"))
                .getMessage();

        assertTrue(error.contains("needs Spring Boot 4") && error.contains(SpringBootVersion.getVersion()), error);
    }

    @Test
    void disabledStarter_acceptsAnySpring() {
        try (ConfigurableApplicationContext context = startOnOldSpring("false")) {
            assertFalse(context.containsBean("triadTemplate"));
        }
    }

    private static ConfigurableApplicationContext startOnOldSpring(String enabled) {
        ClassLoader oldSpring = new ClassLoader(SupportedBootTest.class.getClassLoader()) {
            @Override
            public Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.equals(SupportedBoot.REQUIRED_CLASS)) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        SpringApplication application =
                new SpringApplication(new DefaultResourceLoader(oldSpring), TriadAutoConfiguration.class);
        application.setBannerMode(Banner.Mode.OFF);
        // Boot's listeners would reconfigure the logging of the later tests in this JVM.
        application.setListeners(List.of());
        return application.run("--triadmq.enabled=" + enabled);
    }
}
