package manual.develop.spring_tenants;

import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import io.triadmq.client.*;
import io.triadmq.client.admin.*;
import io.triadmq.client.consume.*;
import io.triadmq.client.consume.dedup.*;
import io.triadmq.client.jdbc.*;
import io.triadmq.client.micrometer.*;
import io.triadmq.client.opentelemetry.*;
import io.triadmq.client.produce.*;
import io.triadmq.client.trace.*;
import io.triadmq.testkit.*;
import io.triadmq.spring.*;
import java.net.ConnectException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.backoff.*;

/** The fragments of docs/develop/spring-tenants.md. */
abstract class Fragments extends manual.SnippetContext {
    abstract static class Line9 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Bean
        TenantDataSources tenantDataSources(TenantRegistry registry) {
            return registry::poolsByTenant;
        }
    }

    abstract static class Line37 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Bean
        ListenerInterceptor tenantInterceptor() {
            return new ListenerInterceptor() {
                @Override
                public void intercept(Call call) throws Exception {
                    TENANT.set(batchKey(call.messages().get(0)));
                    try {
                        call.proceed();
                    } finally {
                        TENANT.remove();
                    }
                }

                @Override
                public String batchKey(ReceivedMessage message) {
                    return message.property("tenant");
                }
            };
        }
    }
}
