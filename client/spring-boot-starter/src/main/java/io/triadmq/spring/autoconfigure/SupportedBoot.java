package io.triadmq.spring.autoconfigure;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Fails the start with one clear error if Spring Boot or Java is too old. It runs before Spring inspects the application's beans, which
 * would load classes of the starter that fail to link.
 *
 * <p>This class must load where the others cannot. So the POM compiles it for Java 17, it uses no other class of TriadMQ, and it uses
 * only API that Spring Boot 2.7 has too. {@code META-INF/spring.factories} registers it.
 */
final class SupportedBoot implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    /** New in Spring Boot 4.0. A version number cannot decide, because a merged jar reports the application's version. */
    static final String REQUIRED_CLASS = "org.springframework.boot.EnvironmentPostProcessor";

    private static final int REQUIRED_JAVA = 25;

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        boolean disabled = "false".equalsIgnoreCase(context.getEnvironment().getProperty("triadmq.enabled"));
        int java = Runtime.version().feature();
        boolean supported = java >= REQUIRED_JAVA && ClassUtils.isPresent(REQUIRED_CLASS, context.getClassLoader());
        if (!disabled && !supported) {
            throw new IllegalStateException("triadmq-spring-boot-starter needs Spring Boot 4 and Java " + REQUIRED_JAVA
                    + ", but this application has Spring Boot " + SpringBootVersion.getVersion() + " and Java " + java
                    + ". Upgrade the application, or keep its previous version of the starter");
        }
    }
}
