package io.triadmq.spring.transaction;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Limits how many calls of {@code once} listeners run on one connection pool, over all consumer groups. Each call holds a connection,
 * and needs a second one for a {@code REQUIRES_NEW} method. If the calls held the whole pool, they would wait for each other until
 * the pool's timeout. Thread-safe.
 *
 * <p>All {@code once} listeners on a pool of N connections share (N − 2) / 2 calls at a time, for example 4 on a pool
 * of 10. The starter reads N from HikariCP, Druid, DBCP2, Tomcat's pool, c3p0 and Oracle UCP. If you set
 * {@code threads} on a listener, or {@code triadmq.listener.threads}, only your number applies.
 *
 * <p>A consumer group without a running call may start one beyond that limit, up to N − 3 calls in all. So on a pool of
 * 10, three consumer groups go on beside one whose calls hang. A pool of 4 or fewer has no such reserve.
 *
 * <p>A call that waits for the pool does not begin after a stop, a pause or a rebalance. Interceptors then see a
 * {@code CancellationException}, and the message is delivered again without using an attempt.
 */
final class PoolShares {
    private static final Logger LOG = LoggerFactory.getLogger(PoolShares.class);

    /** A pool's class, and the method that returns its maximum size. */
    private record PoolType(String className, String sizeGetter) {}

    private static final List<PoolType> POOL_TYPES = List.of(
            new PoolType("com.zaxxer.hikari.HikariDataSource", "getMaximumPoolSize"),
            new PoolType("com.alibaba.druid.pool.DruidDataSource", "getMaxActive"),
            new PoolType("org.apache.tomcat.jdbc.pool.DataSource", "getMaxActive"),
            new PoolType("org.apache.commons.dbcp2.BasicDataSource", "getMaxTotal"),
            new PoolType("com.mchange.v2.c3p0.ComboPooledDataSource", "getMaxPoolSize"),
            new PoolType("oracle.ucp.jdbc.PoolDataSource", "getMaxPoolSize"));

    /** Weak, because tenants leave. Guarded by this. */
    private final Map<DataSource, PoolPermits> permits = new WeakHashMap<>();

    /** Set while the thread has a permit. An inner call joins the outer call's transaction. */
    private final ThreadLocal<Boolean> admitted = new ThreadLocal<>();

    /** Runs the work when the pool has room for it. */
    void run(DataSource pool, String group, Runnable work) {
        if (admitted.get() != null) {
            work.run();
            return;
        }
        try {
            admitted.set(true);
            permitsOf(pool).run(group, work);
        } finally {
            admitted.remove();
        }
    }

    private synchronized PoolPermits permitsOf(DataSource pool) {
        return permits.computeIfAbsent(pool, PoolShares::newPermits);
    }

    private static PoolPermits newPermits(DataSource pool) {
        for (PoolType type : POOL_TYPES) {
            Integer size = sizeOf(pool, type);
            if (size != null && size > 0) {
                PoolPermits permits = new PoolPermits(size);
                LOG.info(
                        "listeners with once share {} calls at a time on a pool of {} connections."
                                + " For more, enlarge the pool or set their threads",
                        permits.limit(),
                        size);
                return permits;
            }
        }
        return new PoolPermits(Integer.MAX_VALUE);
    }

    /** Null unless the data source is or wraps a pool of this type. */
    private static @Nullable Integer sizeOf(DataSource source, PoolType type) {
        try {
            Class<?> poolClass = ClassUtils.forName(type.className, null);
            Object pool = poolIn(source, poolClass);
            Method getter = poolClass.getMethod(type.sizeGetter);
            return pool == null ? null : (Integer) ReflectionUtils.invokeMethod(getter, pool);
        } catch (ReflectiveOperationException | SQLException | RuntimeException | LinkageError e) {
            LOG.debug("{} is no {}: {}", source.getClass().getName(), type.className, e.toString());
            return null;
        }
    }

    /** Tomcat's pool denies that it wraps anything, so this follows Spring's wrappers itself. */
    private static @Nullable Object poolIn(@Nullable DataSource source, Class<?> poolClass) throws SQLException {
        if (source == null || poolClass.isInstance(source)) {
            return source;
        }
        if (source instanceof DelegatingDataSource wrapper) {
            return poolIn(wrapper.getTargetDataSource(), poolClass);
        }
        return source.isWrapperFor(poolClass) ? source.unwrap(poolClass) : null;
    }
}
