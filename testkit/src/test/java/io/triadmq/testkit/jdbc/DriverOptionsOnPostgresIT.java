package io.triadmq.testkit.jdbc;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.springframework.transaction.annotation.Isolation;

/** The same tests behind Druid's filters, with the driver's common URL options. */
@Tag("long")
final class DriverOptionsOnPostgresIT extends JdbcOnPostgresIT {
    @Override
    List<Setup> setups() {
        return List.of(
                Setup.behindWall(
                        Isolation.READ_COMMITTED,
                        "preferQueryMode=simple",
                        "reWriteBatchedInserts=true",
                        "currentSchema=sales",
                        "autosave=conservative",
                        "options=-c%20TimeZone=Asia/Shanghai"),
                Setup.behindWall(
                        Isolation.REPEATABLE_READ,
                        "prepareThreshold=0",
                        "stringtype=unspecified",
                        "autosave=always",
                        "cleanupSavepoints=true",
                        "defaultRowFetchSize=2"),
                Setup.behindWall(
                        Isolation.READ_COMMITTED,
                        "prepareThreshold=1",
                        "stringtype=unspecified",
                        "preferQueryMode=extendedForPrepared",
                        "autosave=always"));
    }
}
