package io.triadmq.spring;

import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Names the tenants' databases. Declare a bean of this type unless they are the targets of an {@code AbstractRoutingDataSource},
 * whose list it replaces. Must be thread-safe.
 *
 * <p>The starter keeps its tables in each tenant's database. A send, and the mark of a listener with {@code once}, go
 * to the database of their transaction. Besides polling {@link #all}, the starter reads it at its start and when a send
 * meets an unknown database. It refuses a send in a database that is not listed.
 *
 * <p>What each layout needs:
 *
 * <ul>
 *   <li>An {@code AbstractRoutingDataSource} with {@code setTargetDataSources} needs no bean, also behind a
 *       {@code LazyConnectionDataSourceProxy}. To add a tenant at run time, set the targets again and call
 *       {@code initialize()}.
 *   <li>With a transaction manager per tenant, set {@code triadmq.transaction.managers=*} if one of them is primary,
 *       and add one at run time with {@code registerBean}. A primary transaction manager that delegates to those beans
 *       needs nothing.
 *   <li>A router that overrides {@code determineTargetDataSource}, or has targets that TriadMQ must leave alone, needs
 *       this bean.
 *   <li>With one pool and a schema per tenant, put the tables into one schema, as with
 *       {@code triadmq.transaction.table-prefix=public.triad_}.
 * </ul>
 *
 * <p>Each database has a producer of its own, and all producers share their connections to the brokers. An idle tenant
 * costs one thread, and borrows a database connection every 5 s for a heartbeat. For a minute after a transaction, the
 * tenant's producer keeps one connection for checks. A tenant that is down delays no other.
 */
@FunctionalInterface
public interface TenantDataSources {
    /**
     * Returns the data source of every tenant by name, also of those that are idle: after a restart, TriadMQ finds the outcomes of
     * open transactions only there. A background thread calls this every 2 s. Return the same instances each time.
     */
    Map<String, DataSource> all();

    /**
     * Returns the data source in {@link #all} on which the thread's transaction runs. Override this if anything else than an
     * {@code AbstractRoutingDataSource} chooses the tenant, such as Hibernate.
     *
     * @param transactionManager the name of its bean
     * @return null to use the transaction manager's data source
     */
    default @Nullable DataSource current(String transactionManager) {
        return null;
    }
}
