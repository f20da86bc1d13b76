package io.triadmq.chaos.grpc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.stock.GrpcSdkProgram;
import io.triadmq.ops.cluster.LocalCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** An SDK that the tests run. All but {@link #GO_REMOTING} use gRPC. */
enum Sdk {
    JAVA("Java", GrpcSdkProgram.VERSION, "grpc/java/pom.xml"),
    NODE("Node", "1.0.8", "grpc/node/package.json"),
    GO("Go", "5.1.4", "grpc/go/go.mod"),
    PYTHON("Python", "5.1.2", "grpc/python/requirements.txt"),
    RUST("Rust", "5.0.0", "grpc/rust/Cargo.toml"),
    GO_REMOTING("Go (remoting)", "2173d07", "go/go.mod");

    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path EXAMPLES = CHECKOUT.resolve("examples");
    private static final Path DRIVERS = CHECKOUT.resolve("chaos-tests/clients");
    private static final Path BUILT = CHECKOUT.resolve("target/sdks");
    private static final Path NODE_MODULES = EXAMPLES.resolve("grpc/node/node_modules");

    private final String language;
    private final String version;
    private final String quickStartProject;

    Sdk(String language, String version, String quickStartProject) {
        this.language = language;
        this.version = version;
        this.quickStartProject = quickStartProject;
    }

    String title() {
        return language + " " + version;
    }

    String version() {
        return version;
    }

    /** Skips the test without the SDK, or fails it in CI. The build provides the Java SDK. */
    void assumeInstalled() {
        switch (this) {
            case JAVA -> {}
            case NODE -> {
                assumeTrue(isOnPath("node"), "node is not installed");
                assumeTrue(
                        Files.isDirectory(NODE_MODULES.resolve("rocketmq-client-nodejs")),
                        "the Node SDK is not installed; run: npm ci --prefix examples/grpc/node");
            }
            case PYTHON -> {
                requireBuilt("python/bin/python");
                assumeTrue(
                        System.getProperty("user.name").equals("root") && isOnPath("ip"),
                        "the Python SDK runs in a network namespace, which needs root and iproute2");
            }
            case RUST -> requireBuilt("rust-driver");
            case GO -> requireBuilt("go-grpc-driver");
            case GO_REMOTING -> requireBuilt("go-remoting-driver");
        }
    }

    /** The addresses that an application gives this SDK. */
    String endpoints(LocalCluster cluster) {
        return switch (this) {
            case JAVA, GO, PYTHON, RUST -> cluster.grpcEndpoints();
            case NODE -> cluster.grpcEndpoints().split(";", -1)[0];
            case GO_REMOTING -> cluster.nameServerAddresses();
        };
    }

    /** Shortens a SimpleConsumer's polls. Rust keeps its default, because its polling time is also the call's deadline. */
    Fields shortPolls() {
        return this == RUST ? Fields.NONE : Fields.of("awaitMillis", 1000);
    }

    /** The first timestamp after the delay that this SDK can send. Python and Rust take whole seconds. */
    long deliveryTime(long delayMillis) {
        long time = System.currentTimeMillis() + delayMillis;
        return this == PYTHON || this == RUST ? (time + 999) / 1000 * 1000 : time;
    }

    /**
     * @param directory takes the SDK's log files
     * @param grpcEndpoints the only addresses that the Python SDK can reach
     */
    List<String> driver(Path directory, String grpcEndpoints) {
        return switch (this) {
            case JAVA -> GrpcSdkProgram.command(directory, "sdk.Driver");
            case NODE -> node(directory, DRIVERS.resolve("grpc-node/driver.js"));
            case PYTHON -> python(directory, grpcEndpoints, DRIVERS.resolve("grpc-python/driver.py"));
            case RUST -> binary(directory, "rust-driver");
            case GO -> binary(directory, "go-grpc-driver");
            case GO_REMOTING -> binary(directory, "go-remoting-driver");
        };
    }

    /** Takes the parameters of {@link #driver}. */
    List<String> quickStart(Path directory, String grpcEndpoints) {
        return switch (this) {
            case JAVA ->
                GrpcSdkProgram.command(
                        directory,
                        EXAMPLES.resolve("grpc/java/src/main/java/QuickStart.java")
                                .toString());
            case NODE -> node(directory, EXAMPLES.resolve("grpc/node/quickstart.js"));
            case PYTHON -> python(directory, grpcEndpoints, EXAMPLES.resolve("grpc/python/quickstart.py"));
            case RUST -> binary(directory, "rust-quickstart");
            case GO -> binary(directory, "go-grpc-quickstart");
            case GO_REMOTING -> binary(directory, "go-remoting-quickstart");
        };
    }

    /** The file of the quick start that names the SDK's version. */
    Path quickStartProject() {
        return EXAMPLES.resolve(quickStartProject);
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private static void requireBuilt(String program) {
        assumeTrue(Files.isExecutable(BUILT.resolve(program)), program + " is missing; run: .ci/sdks build");
    }

    private static List<String> node(Path directory, Path script) {
        return List.of("env", "HOME=" + directory, "NODE_PATH=" + NODE_MODULES, "node", script.toString());
    }

    static List<String> python(Path directory, String grpcEndpoints, Path script) {
        return List.of(
                "env",
                "HOME=" + directory,
                BUILT.resolve("python/bin/python").toString(),
                DRIVERS.resolve("grpc-python/isolate.py").toString(),
                grpcEndpoints,
                script.toString());
    }

    private static List<String> binary(Path directory, String name) {
        return List.of("env", "HOME=" + directory, BUILT.resolve(name).toString());
    }
}
