package io.triadmq.spring.transaction;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the databases behind a data source, which may be or wrap an {@link AbstractRoutingDataSource}. A producer needs one
 * database, also on its own threads, which have no tenant. Thread-safe.
 */
final class Routing {
    private static final Logger LOG = LoggerFactory.getLogger(Routing.class);

    /** Protected, but the only way to learn what a subclass chooses. */
    private static final Method TARGET = Objects.requireNonNull(
            ReflectionUtils.findMethod(AbstractRoutingDataSource.class, "determineTargetDataSource"));

    static {
        ReflectionUtils.makeAccessible(TARGET);
    }

    private final DataSource source;
    private final @Nullable AbstractRoutingDataSource router;

    Routing(DataSource source) {
        this.source = source;
        this.router = routerIn(source);
    }

    private static @Nullable AbstractRoutingDataSource routerIn(DataSource source) {
        try {
            return source.isWrapperFor(AbstractRoutingDataSource.class)
                    ? source.unwrap(AbstractRoutingDataSource.class)
                    : null;
        } catch (SQLException | RuntimeException e) {
            LOG.debug("{} cannot be unwrapped", source.getClass(), e);
            return null;
        }
    }

    /** The transaction manager's own data source. */
    DataSource source() {
        return source;
    }

    /** Whether a transaction gets its database only with its first statement. */
    boolean isLazy() {
        DataSource wrapper = source;
        while (wrapper instanceof DelegatingDataSource delegating) {
            if (wrapper instanceof LazyConnectionDataSourceProxy) {
                return true;
            }
            wrapper = delegating.getTargetDataSource();
        }
        return false;
    }

    /** The database from which this thread would get a connection now; null if the router has none for it. */
    @Nullable
    DataSource current() {
        if (router == null) {
            return source;
        }
        try {
            return ReflectionUtils.invokeMethod(TARGET, router) instanceof DataSource target
                    ? new Routing(target).current()
                    : null;
        } catch (RuntimeException e) {
            LOG.debug("{} has no target for this thread", router.getClass(), e);
            return null;
        }
    }

    /** As {@link #current}, for a write. A read-only scope would make a read/write router choose a replica. */
    @Nullable
    DataSource currentForWrite() {
        boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        TransactionSynchronizationManager.setCurrentTransactionReadOnly(false);
        try {
            return current();
        } finally {
            TransactionSynchronizationManager.setCurrentTransactionReadOnly(readOnly);
        }
    }

    /** Adds the router's targets with their lookup keys as names, and its default target under the given name. */
    void addTargets(String name, Map<DataSource, String> targets) {
        if (router == null) {
            targets.putIfAbsent(source, name);
            return;
        }
        DataSource fallback = router.getResolvedDefaultDataSource();
        if (fallback != null) {
            new Routing(fallback).addTargets(name, targets);
        }
        Map<Object, DataSource> resolved;
        try {
            resolved = router.getResolvedDataSources();
        } catch (IllegalStateException e) { // a subclass that keeps its own targets need not initialize the list
            resolved = Map.of();
        }
        resolved.forEach((key, target) -> new Routing(target).addTargets(String.valueOf(key), targets));
    }
}
