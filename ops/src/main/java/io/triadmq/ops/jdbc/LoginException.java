package io.triadmq.ops.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A failure to open a connection. Its message holds no password, and its SQLSTATE is always that of a failed connection. */
public final class LoginException extends SQLException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String driverState;

    LoginException(String message, @Nullable String driverState) {
        super(message, "08001");
        this.driverState = driverState;
    }

    /** The SQLSTATE that the driver has reported. */
    public @Nullable String driverState() {
        return driverState;
    }
}
