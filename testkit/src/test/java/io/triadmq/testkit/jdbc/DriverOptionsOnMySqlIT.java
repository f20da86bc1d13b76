package io.triadmq.testkit.jdbc;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.springframework.transaction.annotation.Isolation;

/** The same tests behind Druid's filters, with the driver's common URL options. */
@Tag("long")
final class DriverOptionsOnMySqlIT extends JdbcOnMySqlIT {
    @Override
    List<Setup> setups() {
        return List.of(
                Setup.behindWall(
                        Isolation.REPEATABLE_READ,
                        "rewriteBatchedStatements=true",
                        "allowMultiQueries=true",
                        "useAffectedRows=true",
                        "serverTimezone=Asia/Shanghai",
                        "characterEncoding=utf8",
                        "zeroDateTimeBehavior=convertToNull"),
                Setup.behindWall(
                        Isolation.READ_COMMITTED,
                        "useServerPrepStmts=true",
                        "cachePrepStmts=true",
                        "useLocalSessionState=true",
                        "elideSetAutoCommits=true",
                        "cacheResultSetMetadata=true",
                        "cacheServerConfiguration=true",
                        "useCursorFetch=true"));
    }
}
