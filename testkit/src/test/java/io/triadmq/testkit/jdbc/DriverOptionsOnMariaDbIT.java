package io.triadmq.testkit.jdbc;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.springframework.transaction.annotation.Isolation;

/** The same tests behind Druid's filters, with the driver's common URL options. */
@Tag("long")
final class DriverOptionsOnMariaDbIT extends JdbcOnMariaDbIT {
    @Override
    List<Setup> setups() {
        return List.of(
                Setup.behindWall(
                        Isolation.REPEATABLE_READ,
                        "useServerPrepStmts=true",
                        "useAffectedRows=true",
                        "useBulkStmts=true",
                        "useLocalSessionState=true",
                        "connectionTimeZone=UTC",
                        "forceConnectionTimeZoneToSession=true"),
                Setup.behindWall(
                        Isolation.READ_COMMITTED,
                        "rewriteBatchedStatements=true",
                        "allowMultiQueries=true",
                        "tinyInt1isBit=false"));
    }
}
