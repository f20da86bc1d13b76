package io.triadmq.ops.cli.output;

/** Formats the line that tells the users of RocketMQ's gRPC SDKs where to connect. */
public final class GrpcEndpoints {
    private static final String LABEL = "gRPC:     ";

    private GrpcEndpoints() {}

    /** @param endpoints {@code host:port;host:port} */
    public static String line(String endpoints) {
        String line = LABEL + "export GRPC_ENDPOINTS=\"" + endpoints + "\"";
        return endpoints.contains(";")
                ? line + System.lineSeparator() + " ".repeat(LABEL.length())
                        + "Give the Node, C# and Rust SDKs one of these addresses, or a load balancer."
                : line;
    }

    public static String none(String reason) {
        return LABEL + "none, " + reason;
    }
}
