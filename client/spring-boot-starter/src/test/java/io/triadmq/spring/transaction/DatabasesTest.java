package io.triadmq.spring.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.triadmq.client.Message;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The kinds of transaction that a send cannot join. */
final class DatabasesTest {
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final Databases databases = new Databases(beans, null, source -> fail("there is no database"));
    private final Message message = new Message("Events", new byte[] {1});

    @Test
    void sendInAJtaTransaction_isRefused_andRollsItBack() {
        List<String> calls = new ArrayList<>();
        JtaTransactionManager jta = new JtaTransactionManager((UserTransaction) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {UserTransaction.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getStatus")) {
                        return calls.isEmpty() ? Status.STATUS_NO_TRANSACTION : Status.STATUS_ACTIVE;
                    }
                    return calls.add(method.getName());
                }));
        beans.registerSingleton("jta", new TransactionTracker().postProcessAfterInitialization(jta, "jta"));
        databases.afterSingletonsInstantiated();

        assertRefused("'jta' has no JDBC data source", () -> new TransactionTemplate(jta)
                .execute(status -> databases.sendInTransaction(message)));
        assertEquals(List.of("begin", "rollback"), calls);
    }

    @Test
    void sendBesideAReactiveTransactionManager_isRefused() {
        assertFalse(databases.sendInTransaction(message));
        beans.registerBeanDefinition("reactive", new RootBeanDefinition(ReactiveTransactionManager.class));

        assertRefused("reactive transactions", () -> databases.sendInTransaction(message));
    }

    private static void assertRefused(String reason, Executable send) {
        String error = assertThrows(IllegalStateException.class, send).getMessage();
        assertTrue(error.contains(reason), error);
    }
}
