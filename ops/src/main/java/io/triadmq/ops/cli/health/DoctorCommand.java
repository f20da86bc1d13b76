package io.triadmq.ops.cli.health;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.client.Tls;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.route.NameServers;
import io.triadmq.ops.cli.input.Home;
import io.triadmq.ops.cli.input.NameServerList;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.GoneGroup;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.doctor.AccessCheck;
import io.triadmq.ops.doctor.CertificateCheck;
import io.triadmq.ops.doctor.ClusterCheck;
import io.triadmq.ops.doctor.Finding;
import io.triadmq.ops.doctor.MachineCheck;
import io.triadmq.ops.doctor.Verdict;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Finds what is wrong with a machine or a cluster, before or after it hurts. */
@Command(
        name = "doctor",
        description = {
            "Diagnose this machine or a cluster.",
            "Without -n, it checks this machine's limits, memory, store, disk, clock, ports and"
                    + " advertised address. Run it as the broker's user. It changes nothing.",
            "With -n, it checks a cluster for unreachable nodes, stranded messages, catalog entries that differ"
                    + " and inconsistent subscriptions. Run it on a client's machine.",
            "Exit code 1 when a check fails; 3 when clients cannot reach an advertised address."
        },
        footer = {"triad doctor -c broker.conf", "triad doctor -n 127.0.0.1:9876"},
        mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The broker's configuration file. Default: the built-in settings.")
    private @Nullable Path configFile;

    @Option(
            names = {"-n", "--namesrv"},
            paramLabel = "HOST:PORT;...",
            description = "NameServers of the cluster to check.")
    private @Nullable String nameServers;

    @Mixin
    private OutputOption output;

    @Override
    public Integer call() throws InterruptedException {
        if (nameServers != null && configFile != null) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--config checks a machine and -n checks a cluster; give one of them");
        }
        List<Finding> findings;
        try (RpcClient rpc = RpcClients.create()) {
            NodeProbe probe = new NodeProbe(rpc);
            findings = nameServers == null
                    ? new MachineCheck(probe).look(config(), Home.directory(), System.getenv())
                    : cluster(rpc, probe, NameServerList.complete(nameServers));
        }
        Listing listing = new Listing("check", "verdict", "found", "advice");
        findings.forEach(each -> listing.row(each.check(), each.verdict().toString(), each.found(), each.advice()));
        output.show(listing);
        List<String> failed = findings.stream()
                .filter(each -> each.verdict() == Verdict.FAIL)
                .map(Finding::check)
                .toList();
        if (!failed.isEmpty()) {
            boolean unreachable = findings.stream().anyMatch(Finding::unreachable);
            throw new CommandFailure(
                    unreachable ? ExitCode.UNREACHABLE : ExitCode.FAILED,
                    "failed checks: " + String.join(", ", failed));
        }
        return ExitCode.OK;
    }

    private static List<Finding> cluster(RpcClient rpc, NodeProbe probe, String addresses) throws InterruptedException {
        try (Admin admin = new Admin(addresses, PATIENCE)) {
            List<Finding> findings = new ArrayList<>(new ClusterCheck(probe).look(admin));
            RemoteCluster cluster = new RemoteCluster(rpc, addresses);
            findings.addAll(ClusterCheck.refusals(cluster.refusedNodes()));
            findings.addAll(ClusterCheck.gone(GoneGroup.withCurrentTopics(
                    cluster.goneGroups(cluster.groups().keySet()), admin)));
            findings.addAll(new AccessCheck(rpc).look(admin.groups(), List.of(addresses.split(";"))));
            findings.addAll(
                    CertificateCheck.ofCluster(Tls.fromEnvironment(), NameServers.parse(addresses), Instant.now()));
            return findings;
        }
    }

    private BrokerConfig config() {
        try {
            return BrokerConfig.load(configFile, Map.of(), System.getenv(), Home.directory());
        } catch (ConfigException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }
}
