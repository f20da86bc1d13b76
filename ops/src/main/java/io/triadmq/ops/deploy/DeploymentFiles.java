package io.triadmq.ops.deploy;

import com.samskivert.mustache.Mustache;
import io.triadmq.ops.deploy.Topology.Node;
import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.security.ClusterSecrets;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Renders the output of {@code triad init}: each host's configuration files, systemd units and install script, and a
 * Prometheus configuration.
 */
public final class DeploymentFiles {
    private static final int MIN_HEAP_MIB = 128;

    /** Each broker takes up to a quarter of the memory as heap, and as much again as direct memory. */
    private static final int BROKERS_WITH_FULL_HEAP = 2;

    private final Topology topology;
    private final ServerLayout layout;
    private final NodeSettings settings;
    private final @Nullable Integer brokerHeapMiB;

    /**
     * @param overrides settings for every broker
     * @param brokerHeapMiB null leaves the heap to {@code mqbroker}
     * @throws IllegalArgumentException if the heap is too small, or an override cannot hold for all brokers
     */
    public DeploymentFiles(
            Topology topology, ServerLayout layout, Map<String, String> overrides, @Nullable Integer brokerHeapMiB) {
        if (brokerHeapMiB != null && brokerHeapMiB < MIN_HEAP_MIB) {
            throw new IllegalArgumentException(
                    "--heap must be at least " + MIN_HEAP_MIB + " MiB, got " + brokerHeapMiB);
        }
        this.topology = topology;
        this.layout = layout;
        this.settings = new NodeSettings(topology, layout, overrides);
        this.brokerHeapMiB = brokerHeapMiB;
    }

    /**
     * Returns the text of each file of an open cluster, by its relative path.
     *
     * @throws IllegalArgumentException if a broker would refuse its settings
     */
    public Map<String, String> render() {
        return render(settings::of, node -> Map.of());
    }

    /**
     * As {@link #render()}, with each node's certificates and security settings.
     *
     * @param root where the files will be written; certificates there that still fit are kept
     */
    public Map<String, String> renderSecure(ClusterSecrets secrets, Path root) {
        for (String reserved : List.of(ClusterSecrets.DIRECTORY, ClientAccess.DIRECTORY)) {
            if (topology.hosts().contains(reserved)) {
                throw new IllegalArgumentException("--hosts: a secure cluster needs the directory '" + reserved
                        + "'; give that host by its full name");
            }
        }
        return render(
                node -> settings.of(node, secrets),
                node -> secrets.filesOf(
                        settings.secured(node), root.resolve(node.host()), CertificateAuthority.DEFAULT_VALIDITY));
    }

    private Map<String, String> render(
            Function<Node, Map<String, String>> settingsOf, Function<Node, Map<String, String>> secretsOf) {
        Map<String, String> files = new LinkedHashMap<>();
        for (String host : topology.hosts()) {
            List<Node> nodes = topology.on(host);
            Map<String, String> secrets = new LinkedHashMap<>();
            for (Node node : nodes) {
                secrets.putAll(secretsOf.apply(node));
                files.put(host + "/" + node.name() + ".properties", properties(node, settingsOf.apply(node)));
                files.put(host + "/triadmq-" + node.name() + ".service", unit(node));
            }
            secrets.forEach((name, text) -> files.put(host + "/" + name, text));
            if (!nodes.isEmpty()) {
                files.put(host + "/install.sh", installScript(host, nodes, secrets.keySet()));
            }
        }
        files.put(
                "prometheus.yml",
                fill(
                        "prometheus",
                        Map.of("brokers", targets(topology.brokers()), "namesrvs", targets(topology.nameServers()))));
        return files;
    }

    private static String properties(Node node, Map<String, String> values) {
        StringBuilder text = new StringBuilder(
                "# " + node.name() + " on " + node.host() + ". docs/reference/settings.md describes every key.\n");
        values.forEach((key, value) ->
                text.append(key).append('=').append(escaped(value)).append('\n'));
        return text.toString();
    }

    /** The broker's reader would take an unescaped '#' for the start of a comment. */
    private static String escaped(String value) {
        return value.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("#", "\\#");
    }

    private String unit(Node node) {
        long brokers = topology.on(node.host()).stream().filter(Node::isBroker).count();
        boolean sharesHeap = node.isBroker() && brokerHeapMiB == null && brokers > BROKERS_WITH_FULL_HEAP;
        return fill(
                "unit",
                Map.of(
                        "name",
                        node.name(),
                        "role",
                        node.isBroker() ? "broker " + node.name() : "NameServer",
                        "script",
                        node.isBroker() ? "mqbroker" : "mqnamesrv",
                        "broker",
                        node.isBroker(),
                        "localNameServer",
                        topology.on(node.host()).stream()
                                .filter(other -> !other.isBroker())
                                .map(Node::name)
                                .toList(),
                        "brokersOnHost",
                        sharesHeap ? List.of(brokers) : List.of(),
                        "heap",
                        node.isBroker() && brokerHeapMiB != null ? List.of(brokerHeapMiB) : List.of()));
    }

    private String installScript(String host, List<Node> nodes, Set<String> secrets) {
        String names = String.join(" ", nodes.stream().map(Node::name).toList());
        return fill(
                "install",
                Map.of(
                        "host",
                        host,
                        "nodes",
                        names,
                        "loopback",
                        HostList.isLoopback(host),
                        "secrets",
                        secrets.isEmpty() ? List.of() : List.of(String.join(" ", secrets))));
    }

    private static List<String> targets(List<Node> nodes) {
        return nodes.stream()
                .map(node -> node.host() + ":" + node.metricsPort())
                .toList();
    }

    private String fill(String template, Map<String, Object> values) {
        Map<String, Object> all = new HashMap<>(values);
        all.put("user", layout.user());
        all.put("installDir", layout.installDir());
        all.put("confDir", layout.confDir());
        all.put("dataDir", layout.dataDir());
        all.put("logDir", layout.logDir());
        try (InputStream source = DeploymentFiles.class.getResourceAsStream(template + ".mustache")) {
            String text = new String(Objects.requireNonNull(source, template).readAllBytes(), StandardCharsets.UTF_8);
            return Mustache.compiler().escapeHTML(false).compile(text).execute(all);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the template " + template, e);
        }
    }
}
