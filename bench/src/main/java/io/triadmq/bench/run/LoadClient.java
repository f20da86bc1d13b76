package io.triadmq.bench.run;

import io.triadmq.ops.security.ClientAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A client that a load generator can drive.
 *
 * @param name for tables
 * @param className implementation of {@code MessagingClient}
 * @param classPath of the generator's process
 * @param environment further variables of that process
 * @param variants settings to try in each row, of which the best one counts; empty: the client has one set of settings
 * @param rows the only rows that it drives; empty: all that it can
 */
public record LoadClient(
        String name,
        String className,
        String classPath,
        Map<String, String> environment,
        Map<Row, List<String>> variants,
        Set<Row> rows) {
    /** The name of the client that connects to gRPC endpoints instead of NameServers. */
    public static final String GRPC = "grpc";

    public LoadClient(String name, String className, String classPath) {
        this(name, className, classPath, Map.of(), Map.of(), Set.of());
    }

    /** The same client, with the variables that let it into a secure cluster. */
    public LoadClient withAccess(ClientAccess access) {
        Map<String, String> variables = new HashMap<>(access.environment());
        if (isStock()) {
            variables.put("JDK_JAVA_OPTIONS", "\"" + String.join("\" \"", access.stockOptions()) + "\"");
        }
        return new LoadClient(name, className, classPath, variables, variants, rows);
    }

    public LoadClient withVariants(Map<Row, List<String>> settings) {
        return new LoadClient(name, className, classPath, environment, settings, rows);
    }

    public LoadClient onlyFor(Set<Row> only) {
        return new LoadClient(name, className, classPath, environment, variants, only);
    }

    public boolean drives(Row row) {
        return rows.isEmpty() || rows.contains(row);
    }

    boolean isGrpc() {
        return name.equals(GRPC);
    }

    /** Whether it is the one that drives all systems. */
    public boolean isStock() {
        return name.equals("stock");
    }
}
