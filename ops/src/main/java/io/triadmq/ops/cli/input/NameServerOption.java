package io.triadmq.ops.cli.input;

import io.triadmq.client.Credentials;
import io.triadmq.client.Tls;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ClusterCatalog;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.env.Environment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options {@code -n} and {@code --context}, which select a cluster. Opens {@link Admin} clients for that cluster.
 * Unless {@code ClusterChoice} has chosen a context, the default is {@code NAMESRV_ADDR}, or else the local cluster.
 */
public final class NameServerOption {
    /** The variables that give a client its user and its TLS settings. */
    public static final List<String> ACCESS_VARIABLES = List.of(
            "TRIAD_ACCESS_KEY", "TRIAD_SECRET_KEY", "TRIAD_TLS", "TRIAD_TLS_CA", "TRIAD_TLS_CERT", "TRIAD_TLS_KEY");

    private static final String VARIABLE = "NAMESRV_ADDR";
    /** A common misspelling of the variable, which the error message points out. */
    private static final String MISSPELT = "NAME_ADDR";

    /** The request timeout, which must outlast a leader election. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = {"-n", "--namesrv"},
            paramLabel = "HOST:PORT;...",
            description =
                    "NameServer addresses. Default: $NAMESRV_ADDR, the current context, or the local cluster from triad cluster start.")
    private @Nullable String given;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "Use this context's cluster, user and TLS files, and not those of the environment.")
    private @Nullable String requestedContext;

    /** The context in use, whose addresses are then in {@link #given}. */
    private @Nullable String context;

    private @Nullable String used;

    /** The broker groups and nodes that have not received a change made through the latest {@link #admin}. */
    private final Set<String> undelivered = new ConcurrentSkipListSet<>();

    /**
     * The NameServers as {@code host:port;host:port}.
     *
     * @throws CommandFailure if none is configured, or an address is invalid
     */
    public String addresses() {
        used = addressesIn(System.getenv());
        return used;
    }

    /** As {@link #addresses}, for a message. It does not count as a use of the cluster. */
    public String addressesIn(Map<String, String> environment) {
        return NameServerList.complete(given != null ? given : fromEnvironment(environment));
    }

    /** The value of {@code --context}. */
    public @Nullable String requestedContext() {
        return requestedContext;
    }

    /** Directs the command to a context's NameServers. Called before the command runs. */
    public void useContext(String name, String addresses) {
        context = name;
        given = addresses;
    }

    /** The name of the context in use, whether requested or current. */
    public @Nullable String context() {
        return context;
    }

    /** Whether {@code -n} or a context names the cluster. */
    public boolean isNamed() {
        return given != null;
    }

    /**
     * Keeps a context's credentials within its cluster. Call it before dialling an address that the user has typed.
     *
     * @throws CommandFailure if a context is in use, and its NameServers do not list the address
     */
    public void requireOwnNode(@Nullable String address) {
        if (context == null || address == null) {
            return;
        }
        try (Admin admin = new Admin(addresses(), TIMEOUT)) {
            if (admin.groups().stream().noneMatch(group -> group.addresses().containsValue(address))) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        address + " is not a registered node of context " + describe()
                                + ", so it was not contacted; use an address from triad broker list, or give -n instead of a context");
            }
        }
    }

    /** Names the cluster in a confirmation, by its NameServers and any context. */
    public String describe() {
        String addresses = used != null ? used : addresses();
        return context == null ? addresses : context + " (" + addresses + ")";
    }

    /**
     * Directs a child process to this command's cluster, so that a {@code triad} in it never uses the current context. With
     * a context, the child gets no credentials: the environment's are for another cluster, and the child could send the
     * context's anywhere.
     */
    public void directChild(Map<String, String> childEnvironment) {
        childEnvironment.put(VARIABLE, used != null ? used : addresses());
        if (context != null) {
            ACCESS_VARIABLES.forEach(childEnvironment::remove);
        }
    }

    /** The last result of {@link #addresses}; null if the command has not needed the cluster. */
    public @Nullable String usedAddresses() {
        return used;
    }

    /** As {@link #addresses}, but the addresses from a node's configuration file have priority over the environment. */
    public String addressesOr(List<String> ofFile) {
        used = given != null || ofFile.isEmpty() ? addresses() : String.join(";", ofFile);
        return used;
    }

    /**
     * Opens an admin client, which the caller must close. Its lists have only what the user may see.
     *
     * @throws CommandFailure if no NameServer is configured, or {@link HiddenNames} refuses the command
     */
    public Admin admin() {
        Admin admin = new Admin(addresses(), TIMEOUT);
        if (!Environment.current().isSimulated()) { // a seed must replay under any account
            admin.audit().actFor(System.getProperty("user.name") + "@shell");
        }
        admin.permissions().listOnlyPermitted(true);
        try {
            HiddenNames.refuse(command, admin.permissions());
        } catch (RuntimeException e) {
            admin.close();
            throw e;
        }
        undelivered.clear();
        admin.catalog().listen((group, catchesUp) -> {
            if (undelivered.add(group)) {
                Terminal.inform(
                        command,
                        catchesUp
                                ? (ClusterCatalog.isNode(group) ? "Node " : "Broker group ") + group
                                        + " has yet to get this change. It catches up by itself."
                                : "Warning: broker group " + group
                                        + " is down and shares no catalog. Repeat this command when it is back.");
            }
        });
        return admin;
    }

    /** The check of {@link #admin}, for a command that needs no admin client. */
    public void refuseHiddenNames() {
        if (Credentials.fromEnvironment() != null) {
            admin().close();
        }
    }

    /**
     * Fails a command that can revoke access if a broker group or a node has not received the change. A node that seems
     * down may only be partitioned, and still accept the old credentials.
     */
    public void requireInForce() {
        if (!undelivered.isEmpty()) {
            throw new CommandFailure("the change is stored, but not in force in " + String.join(", ", undelivered)
                    + ", where a running node still accepts the old password and rights; see triad status");
        }
    }

    /** Warns that the command's totals exclude these offline broker groups. */
    public void warnOfOffline(Set<String> groups) {
        groups.forEach(group -> warn("broker group " + group + " is down, so its messages are not counted."));
    }

    /** Call it after a list that has no rows of these broker groups. */
    public void warnOfMissingRows(Set<String> groups) {
        groups.forEach(group -> warn("broker group " + group + " is down, so the list lacks its rows."));
    }

    public void warn(String text) {
        Terminal.inform(command, "Warning: " + text);
    }

    /** Whether the variable names a cluster, or the local cluster runs. */
    public static boolean hasDefault(Map<String, String> environment) {
        if (!environment.getOrDefault(VARIABLE, "").isBlank()) {
            return true;
        }
        Path local = ClusterDirectory.fallback(environment);
        if (!LocalCluster.isRecordedIn(local)) {
            return false;
        }
        try (LocalCluster cluster = LocalCluster.attach(local)) {
            return !isStopped(cluster);
        }
    }

    private static boolean isStopped(LocalCluster cluster) {
        return cluster.nodes().stream().allMatch(node -> cluster.pid(node.name()) == 0);
    }

    public static String fromEnvironment(Map<String, String> environment) {
        String named = environment.get(VARIABLE);
        if (named != null && !named.isBlank()) {
            return named;
        }
        Path local = ClusterDirectory.fallback(environment);
        if (LocalCluster.isRecordedIn(local)) {
            try (LocalCluster cluster = LocalCluster.attach(local)) {
                if (isStopped(cluster)) {
                    throw new CommandFailure("the cluster in " + local + " is stopped; start it again with"
                            + " triad cluster start, or name the NameServers of another one: -n HOST:PORT");
                }
                if (cluster.clientAccess().isPresent() && !Tls.fromEnvironment().isOn()) {
                    throw new CommandFailure("the cluster in " + local + " is secure; first run: "
                            + cluster.clientAccess().get().sourceCommand());
                }
                return cluster.nameServerAddresses();
            }
        }
        String hint = environment.containsKey(MISSPELT) ? " (" + MISSPELT + " is set, but the name is wrong)" : "";
        throw new CommandFailure(ExitCode.USAGE, "no NameServer known; give -n HOST:PORT, or set " + VARIABLE + hint);
    }
}
