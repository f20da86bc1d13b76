package io.triadmq.spring.transaction;

import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Interceptor;
import org.hibernate.Transaction;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.resource.transaction.internal.SynchronizationRegistryStandardImpl;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.util.ClassUtils;

/** Reads the state of a Hibernate session that outlasts {@code clear()}. Loaded only if the application has Hibernate. */
final class HibernateSession {
    private HibernateSession() {}

    /** Empty for the entity manager of another provider. */
    static List<Object> settingsOf(EntityManager manager) {
        if (!(manager.getDelegate() instanceof SessionImplementor session)) {
            return List.of();
        }
        return List.of(
                session.getHibernateFlushMode(),
                session.getCacheMode(),
                session.isDefaultReadOnly(),
                Set.copyOf(session.getLoadQueryInfluencers().getEnabledFilterNames()),
                Set.copyOf(session.getLoadQueryInfluencers().getEnabledFetchProfileNames()));
    }

    /** Returns the connection that a thread's resource keeps between transactions; null if the resource is no such session. */
    static @Nullable Connection connectionOutsideTransaction(Object resource) {
        if (resource instanceof EntityManagerHolder holder
                && holder.getEntityManager().getDelegate() instanceof SessionImplementor session
                && !session.isTransactionInProgress()) {
            var connection = session.getJdbcCoordinator().getLogicalConnection();
            return connection.isPhysicallyConnected() ? connection.getPhysicalConnection() : null;
        }
        return null;
    }

    /** Whether the commit will do more than flush the session and update the second-level cache. */
    @SuppressWarnings(
            "removal") // Hibernate 7.3 deprecates getActionQueue, and Spring Boot 4.0 manages an earlier version.
    static boolean actsAtCommit(EntityManager manager) {
        return manager.getDelegate() instanceof SessionImplementor session
                && (session.getActionQueue().hasBeforeTransactionActions()
                        || (session.getActionQueue().hasAfterTransactionActions() && hasPostCommitListeners(session))
                        || hasSynchronizations(session)
                        || interceptsCommit(session.getInterceptor()));
    }

    private static boolean hasPostCommitListeners(SessionImplementor session) {
        EventListenerRegistry listeners = session.getFactory().getEventEngine().getListenerRegistry();
        return Stream.<EventType<?>>of(
                        EventType.POST_COMMIT_INSERT, EventType.POST_COMMIT_UPDATE, EventType.POST_COMMIT_DELETE)
                .anyMatch(type -> !listeners.getEventListenerGroup(type).isEmpty());
    }

    private static boolean hasSynchronizations(SessionImplementor session) {
        return !(session.getTransactionCoordinator().getLocalSynchronizations()
                        instanceof SynchronizationRegistryStandardImpl registry)
                || registry.getNumberOfRegisteredSynchronizations() > 0;
    }

    private static boolean interceptsCommit(Interceptor interceptor) {
        return Stream.of("beforeTransactionCompletion", "afterTransactionCompletion")
                .map(name -> ClassUtils.getMethod(interceptor.getClass(), name, Transaction.class))
                .anyMatch(method -> !method.getDeclaringClass().getName().startsWith("org.hibernate."));
    }
}
