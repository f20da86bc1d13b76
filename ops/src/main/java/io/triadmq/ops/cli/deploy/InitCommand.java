package io.triadmq.ops.cli.deploy;

import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.ops.cli.input.BrokerSettingsOption;
import io.triadmq.ops.cli.local.ClusterStartCommand;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.ops.cli.output.GrpcEndpoints;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.deploy.DeploymentFiles;
import io.triadmq.ops.deploy.GroupNames;
import io.triadmq.ops.deploy.HostList;
import io.triadmq.ops.deploy.ServerLayout;
import io.triadmq.ops.deploy.Topology;
import io.triadmq.ops.deploy.Zones;
import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.security.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Writes the configuration files and systemd units of a production cluster.
 *
 * <p>The command assigns brokers to the hosts in turn, so no host has two nodes of one broker group, and it needs at
 * least as many hosts as {@code --nodes}. It takes up to 26 broker groups of up to 9 nodes. A later run in the same
 * directory keeps the cluster open or secure, and keeps the names of the broker groups even with {@code --force},
 * because a store cannot be renamed. Every broker gets metrics, and no automatic topics or consumer groups. The
 * servers' paths must be absolute, and may contain letters, digits, spaces and the characters . _ - + and the at sign.
 * To try the files on one Linux machine, use {@code --hosts 127.0.0.1,127.0.0.2,127.0.0.3}.
 *
 * <p>The directory {@code secrets} holds the two CAs with their keys, the cluster key, and the passwords of {@code
 * admin} and of the nodes. Each host's directory holds its configuration, its certificates and the cluster key. The
 * directory {@code client} holds the administrator's certificate, {@code client.env}, and {@code tls.properties} for
 * RocketMQ's Java client; both files have absolute paths. If a service exits during its start, {@code install.sh} fails
 * and prints the service's last lines.
 *
 * <p>Each of two sites gets two NameServers. With 2+2 voters sends survive one failed node, and with 3+3 two. A
 * takeover's proof needs all voters of the surviving site in both layouts, so 3+3 helps only after a takeover. The
 * leader sends 2 copies of a message out of its zone with three zones, 3 or 4 with 2+2+1, 2 or 3 with two sites, and
 * one for each learner of a standby.
 */
@Command(
        name = "init",
        description = {
            "Generate the files for a production cluster.",
            "The command writes configuration files and systemd units, in one directory per host.",
            "It contacts no host. Copy each directory to its host, and run install.sh there as root."
        },
        sortOptions = false,
        footer = "triad init --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --dir prod",
        mixinStandardHelpOptions = true)
public final class InitCommand implements Callable<Integer> {
    @Option(
            names = "--hosts",
            paramLabel = "HOST,...",
            description = "DNS names or IPv4 addresses of the servers, as clients and the other servers reach them.")
    private @Nullable String hosts;

    @Option(
            names = "--zone",
            paramLabel = "NAME=HOST,...",
            description =
                    "Instead of --hosts: a zone or site with its servers. Repeat it for each zone. Every broker group and the"
                            + " NameServers are spread evenly over the zones.")
    private List<String> zoneOptions = new ArrayList<>();

    @Option(
            names = "--standby",
            paramLabel = "NAME=HOST,...",
            description =
                    "With --zone: a distant site. It gets up to 3 learners of each broker group, and up to 2 more NameServers.")
    private @Nullable String standby;

    @Option(
            names = {"-d", "--dir"},
            required = true,
            paramLabel = "DIR",
            description = "Where to write the files, on this machine.")
    private Path directory = Path.of("");

    @Option(
            names = {"-g", "--groups"},
            paramLabel = "G",
            description = "Broker groups. Default: ${DEFAULT-VALUE}.")
    private int groups = 1;

    @Option(
            names = "--broker-name",
            paramLabel = "NAME",
            description = "Name of the first broker group. After triad-a come triad-b and triad-c."
                    + " Default: the name in DIR, or broker-a.")
    private @Nullable String brokerName;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Voters in each broker group. Default: 3, or 4 with two zones.")
    private @Nullable Integer voters;

    @Option(
            names = "--namesrvs",
            paramLabel = "N",
            description = "NameServers, on the first hosts. Default: one per host, at most 3, or 4 with two zones.")
    private @Nullable Integer nameServers;

    @Option(
            names = "--install-dir",
            paramLabel = "DIR",
            description = "The unpacked release on the servers. Default: ${DEFAULT-VALUE}.")
    private String installDir = "/opt/triadmq";

    @Option(
            names = "--conf-dir",
            paramLabel = "DIR",
            description = "Configuration files on the servers. Default: ${DEFAULT-VALUE}.")
    private String confDir = "/etc/triadmq";

    @Option(names = "--data-dir", paramLabel = "DIR", description = "Stores on the servers. Default: ${DEFAULT-VALUE}.")
    private String dataDir = "/var/lib/triadmq";

    @Option(names = "--log-dir", paramLabel = "DIR", description = "Logs on the servers. Default: ${DEFAULT-VALUE}.")
    private String logDir = "/var/log/triadmq";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "The account that runs the services. Default: ${DEFAULT-VALUE}.")
    private String user = "triadmq";

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            description =
                    "Heap of each broker in MiB. Default: a quarter of the host's memory, shared if the host has 3 or more brokers; at most 4096.")
    private @Nullable Integer heapMiB;

    @Option(
            names = "--archive",
            paramLabel = "URL",
            description = "Archive every broker group to s3://BUCKET/PREFIX, or to a directory that all hosts share.")
    private @Nullable String archive;

    @Option(
            names = "--local-hours",
            paramLabel = "N",
            description =
                    "With --archive: keep only N hours of messages on the disks, and read older ones from the archive.")
    private @Nullable Integer localHours;

    @Mixin
    private BrokerSettingsOption settings;

    @Option(
            names = "--secure",
            negatable = true,
            description = "Create certificates, keys and passwords, and turn on TLS and access control on every port."
                    + " With --no-secure, anybody who reaches a port can read and change everything."
                    + " Default: as the cluster in DIR, or else secure.")
    private @Nullable Boolean secureOption;

    @Option(names = "--force", description = "Overwrite files in DIR whose content differs.")
    private boolean force;

    @Mixin
    private OutputOption output;

    @Override
    public Integer call() {
        if (directory.toString().isBlank()) {
            throw new CommandFailure(ExitCode.USAGE, "--dir is empty; write . for the current directory");
        }
        boolean secure = SecurityChoice.isSecure(directory, secureOption);
        ClusterSecrets secrets = secure ? GeneratedFiles.secretsOrNew(directory) : null;
        Topology topology;
        int nodes;
        Map<String, String> files;
        try {
            Zones zones = zones();
            nodes = voters == null ? zones.defaultServers() : voters;
            int nameServerCount =
                    nameServers == null ? Math.min(zones.voting().size(), zones.defaultServers()) : nameServers;
            topology = Topology.plan(zones, GroupNames.choose(directory, brokerName), groups, nodes, nameServerCount);
            ServerLayout layout = new ServerLayout(user, installDir, confDir, dataDir, logDir);
            Map<String, String> overrides = settings.checked(secure);
            if (archive != null) {
                overrides.put(ArchiveConfig.URL, archive);
            }
            if (localHours != null) {
                if (localHours < 1 || !overrides.containsKey(ArchiveConfig.URL)) {
                    throw new IllegalArgumentException("--local-hours takes a number from 1 on, and needs --archive");
                }
                overrides.put(ArchiveConfig.LOCAL_TIME, localHours.toString());
            }
            DeploymentFiles deployment = new DeploymentFiles(topology, layout, overrides, heapMiB);
            files = secrets == null ? deployment.render() : secured(deployment, topology, secrets);
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + directory + ": " + FileErrors.of(e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
        GeneratedFiles.write(directory, files, force);
        boolean grpc = !"0".equals(settings.checked(secure).get("grpcPort"));
        show(topology, grpc);
        warn(topology, nodes);
        output.note("wrote " + files.size() + " files to " + directory);
        if (groups == 1 && nodes > 1) {
            output.note("advice:   on hosts with 8 cores or more, use --groups 3, so that every host runs a leader");
        }
        output.note("next:     on each host, unpack the release as " + installDir + ", copy "
                + directory.resolve("HOST") + " there, and run: sudo sh HOST/install.sh");
        topology.learners()
                .forEach((group, learners) -> output.warn("standby:  once all hosts run: triad node add --learner "
                        + group + " " + String.join(" ", learners)));
        if (secrets == null) {
            output.note("clients:  export NAMESRV_ADDR=\"" + topology.nameServerAddresses() + "\"");
            output.warn("security: the cluster is open to anybody who reaches it, unless --set has closed it;"
                    + " see docs/operate/security.md#secure-a-running-cluster");
        } else {
            ClientAccess access = ClientAccess.of(secrets, directory);
            output.note("clients:  " + access.sourceCommand());
            output.note("          RocketMQ's Java client also needs " + String.join(" ", access.stockOptions()));
            output.note("          and an AclClientRPCHook with TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY");
            output.note("secrets:  keep " + directory.resolve(ClusterSecrets.DIRECTORY)
                    + " safe and off the servers; triad cert and a restore need it");
        }
        if (archive != null && StoreUrl.isBucket(archive)) {
            output.note("archive:  unless the hosts have a role, put AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY into "
                    + confDir + "/NODE.env, with mode 600");
        }
        if (grpc) {
            output.note(GrpcEndpoints.line(topology.grpcEndpoints()));
            if (nodes > 1 && !topology.grpcEndpoints().contains(";")) {
                output.note(
                        "          the SDKs take only one DNS name; list the nodes' IP addresses to survive its failure");
            }
        }
        return ExitCode.OK;
    }

    private Zones zones() {
        if (standby != null && zoneOptions.isEmpty()) {
            throw new IllegalArgumentException(
                    "--standby needs the main site as --zone NAME=HOST,... instead of --hosts");
        }
        if ((hosts == null) == zoneOptions.isEmpty()) {
            throw new IllegalArgumentException("name the servers with either --hosts or --zone");
        }
        return hosts == null ? Zones.parse(zoneOptions, standby) : Zones.none(HostList.parse(hosts));
    }

    private Map<String, String> secured(DeploymentFiles deployment, Topology topology, ClusterSecrets secrets) {
        Map<String, String> files = GeneratedFiles.withNewSecrets(directory, secrets);
        files.putAll(deployment.renderSecure(secrets, directory));
        files.putAll(ClientAccess.of(secrets, directory)
                .files(secrets, topology.nameServerAddresses(), CertificateAuthority.DEFAULT_VALIDITY));
        return files;
    }

    private void show(Topology topology, boolean grpc) {
        Listing listing = new Listing("host", "node", "port", "raft port", "metrics port", "grpc port", "zone");
        if (zoneOptions.isEmpty()) {
            listing.hideInTable("zone");
        }
        for (String host : topology.hosts()) {
            for (Topology.Node node : topology.on(host)) {
                listing.row(
                        host,
                        node.name(),
                        node.port(),
                        node.isBroker() ? node.raftPort() : null,
                        node.metricsPort(),
                        node.isBroker() && grpc ? node.grpcPort() : null,
                        topology.zones().byHost().get(host));
            }
        }
        output.show(listing);
    }

    private void warn(Topology topology, int nodes) {
        if (nodes == 1) {
            output.warn(ClusterStartCommand.NOT_REPLICATED);
        } else if (nodes == 2 || (nodes % 2 == 0 && !topology.zones().areTwoSites())) {
            output.warn("warning: a broker group of " + nodes + " nodes survives no more failures than one of "
                    + (nodes - 1));
        }
        List<String> unused = topology.hosts().stream()
                .filter(host -> topology.on(host).isEmpty())
                .toList();
        if (!unused.isEmpty()) {
            output.warn("warning: nothing runs on " + String.join(", ", unused) + "; raise --groups to use every host");
        }
    }
}
