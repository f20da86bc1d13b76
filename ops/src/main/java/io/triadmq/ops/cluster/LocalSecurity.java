package io.triadmq.ops.cluster;

import io.triadmq.client.Credentials;
import io.triadmq.ops.deploy.OutputDirectory;
import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.security.ClusterSecrets;
import io.triadmq.ops.security.SecureNode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Generates and reads the certificates and passwords of a secure local cluster. They are kept in the cluster's
 * directory, and their presence marks the cluster as secure.
 */
final class LocalSecurity {
    static final String FIRST_USER = "initAuthenticationUser";

    private LocalSecurity() {}

    /** What {@code triad cert} takes as {@code --dir}. */
    static Path root(Path clusterDirectory) {
        return clusterDirectory.resolve("triad-security");
    }

    /** Deletes any secrets left by a failed start, and generates new ones if {@code secure} is set. */
    static void create(ClusterPlan plan, boolean secure) throws IOException {
        delete(plan.directory());
        if (secure) {
            Path root = root(plan.directory());
            ClusterSecrets secrets = ClusterSecrets.generate();
            OutputDirectory target = new OutputDirectory(root);
            target.write(secrets.files());
            target.write(ClientAccess.of(secrets, root)
                    .files(secrets, plan.nameServerAddresses(), CertificateAuthority.DEFAULT_VALIDITY));
        }
    }

    static void delete(Path clusterDirectory) {
        DirectoryTree.delete(root(clusterDirectory));
    }

    static Optional<ClientAccess> clientAccess(Path clusterDirectory) throws IOException {
        Path root = root(clusterDirectory);
        return ClusterSecrets.isIn(root)
                ? Optional.of(ClientAccess.of(ClusterSecrets.read(root), root))
                : Optional.empty();
    }

    /** The first user in these broker settings. Null if there is none, or if it is invalid, which the brokers report. */
    static @Nullable Credentials firstUser(Map<String, String> settings) {
        String text = settings.get(FIRST_USER);
        if (text == null) {
            return null;
        }
        try {
            JsonNode user = JsonMappers.plain().readTree(text);
            String name = user.path("username").asString("");
            String password = user.path("password").asString("");
            return name.isEmpty() || password.isEmpty() ? null : new Credentials(name, password);
        } catch (JacksonException invalid) {
            return null;
        }
    }

    /** The running brokers that do not accept the first user yet. A new group creates it when its cluster key is in use. */
    static List<String> withoutFirstUser(List<NodeView> views, RpcClient asAdmin) throws InterruptedException {
        List<String> missing = new ArrayList<>();
        for (NodeView view : views) {
            if (view.plan().isBroker() && view.pid() != 0 && !accepts(view.plan(), asAdmin)) {
                missing.add(view.plan().name() + " has not created the initial user yet");
            }
        }
        return missing;
    }

    private static boolean accepts(NodePlan broker, RpcClient asAdmin) throws InterruptedException {
        // This request needs a valid signature and changes nothing.
        Command check =
                Command.request(RequestCode.CHECK_CLIENT_CONFIG).withBody("{}".getBytes(StandardCharsets.UTF_8));
        try {
            return asAdmin.invoke(broker.controlAddress(), check, RemoteCluster.PATIENCE)
                            .get()
                            .code()
                    == ResponseCode.SUCCESS;
        } catch (ExecutionException e) {
            return false;
        }
    }

    /**
     * Writes a node's certificates into its directory.
     *
     * @param brokerSettings may give the node further addresses; a NameServer takes the shared keys from them
     * @return the node's security settings; empty if the cluster is not secure
     */
    static Map<String, String> equip(NodePlan node, ClusterPlan plan, Map<String, String> brokerSettings)
            throws IOException {
        Path root = root(plan.directory());
        if (!ClusterSecrets.isIn(root)) {
            return Map.of();
        }
        ClusterSecrets secrets = ClusterSecrets.read(root);
        NodeSite site = node.site();
        SecureNode secured = SecureNode.of(
                node.name(),
                node.isBroker(),
                List.of(site.host(), site.bindHost(), site.raftHost(), site.controlHost()),
                node.isBroker() ? brokerSettings : Map.of());
        new OutputDirectory(node.directory())
                .write(secrets.filesOf(secured, node.directory(), CertificateAuthority.DEFAULT_VALIDITY));
        Map<String, String> settings =
                new LinkedHashMap<>(secrets.settings(secured, node.directory().toString()));
        settings.replaceAll(
                (key, value) -> ClusterSecrets.isShared(key) ? brokerSettings.getOrDefault(key, value) : value);
        return settings;
    }
}
