package io.triadmq.ops.cli.health;

import io.triadmq.client.Tls;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.route.NameServers;
import io.triadmq.ops.cli.input.BrokerLaunch;
import io.triadmq.ops.cli.input.Home;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.GoneGroup;
import io.triadmq.ops.cluster.NodeCensus;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.Registrations;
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
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code triad doctor}, which runs diagnostic checks on this machine or on a cluster and prints the
 * findings.
 *
 * <p>With {@code -c FILE}, {@code triad doctor} checks that this machine can run a broker with that file and any
 * {@code TRIAD_CONF_} variables. A port in use passes only if the process that has this store listens on it.
 *
 * <p>With {@code -n host:9876} or a context, it checks that cluster, and exits with 3 if a broker advertises an address
 * that it cannot reach. It also warns of an unreachable gRPC port, and of a broker group in which only some nodes serve
 * gRPC. With {@code -n}, it also checks the NameServers' certificates and its own client certificate, names copies of
 * the catalog that are behind, and warns of an open NameServer when the brokers require users. It needs {@code Get} on
 * the cluster.
 *
 * <p>Without options or a current context, it checks the default cluster, and each broker that runs from this
 * installation, with that process's settings. It finds a running broker only on Linux, as the broker's user or root. If
 * it finds nothing, it checks this machine with the built-in settings.
 */
@Command(
        name = "doctor",
        description = {
            "Diagnose this machine or a cluster.",
            "With -c, it checks this machine's limits, memory, store, disk, clock, ports and"
                    + " advertised address. Run it as the broker's user. It changes nothing.",
            "With -n or a context, it checks a cluster for unreachable nodes, stranded messages, catalog entries that differ"
                    + " and inconsistent subscriptions. Run it on a client's machine.",
            "Otherwise it checks the brokers that run from this installation, and the cluster that other"
                    + " commands would use. If it finds neither, it checks this machine.",
            "Exit code 1 when a check fails; 3 when clients cannot reach an advertised address."
        },
        footer = {"triad doctor -c broker.conf", "triad doctor -n 127.0.0.1:9876"},
        mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The broker's configuration file. TRIAD_CONF_ variables override it.")
    private @Nullable Path configFile;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Override
    public Integer call() throws InterruptedException {
        if (nameServers.isNamed() && configFile != null) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--config checks a machine and -n checks a cluster; give one of them");
        }
        List<Finding> findings = new ArrayList<>();
        try (RpcClient rpc = RpcClients.create()) {
            NodeProbe probe = new NodeProbe(rpc);
            if (nameServers.isNamed()) {
                findings.addAll(cluster(rpc, probe, nameServers.addresses()));
            } else if (configFile != null) {
                findings.addAll(machine(probe, BrokerLaunch.of(configFile)));
            } else {
                findings.addAll(whatRunsHere(rpc, probe));
            }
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
        try (Admin admin = new Admin(addresses, TIMEOUT)) {
            List<Finding> findings = new ArrayList<>(new ClusterCheck(probe).look(admin));
            RemoteCluster cluster = new RemoteCluster(rpc, addresses);
            Registrations registered = cluster.registrations();
            List<GoneGroup> gone = cluster.goneGroups(registered.groups().keySet());
            if (registered.mayHaveUnroutedNodes()) {
                NodeCensus census = NodeCensus.take(rpc, registered);
                findings.addAll(ClusterCheck.unrouted(census.unrouted()));
                findings.addAll(ClusterCheck.refusals(census.otherRefusals()));
                gone = census.withoutRoute(gone);
            }
            registered
                    .incomplete()
                    .forEach(problem -> findings.add(
                            new Finding("registrations", Verdict.FAIL, problem, null, /* unreachable= */ false)));
            findings.addAll(ClusterCheck.gone(GoneGroup.withCurrentTopics(gone, admin)));
            findings.addAll(new AccessCheck(rpc).look(admin.groups(), List.of(addresses.split(";"))));
            findings.addAll(
                    CertificateCheck.ofCluster(Tls.fromEnvironment(), NameServers.parse(addresses), Instant.now()));
            return ClusterCheck.withoutForgetting(gone, findings);
        }
    }

    private List<Finding> whatRunsHere(RpcClient rpc, NodeProbe probe) throws InterruptedException {
        List<BrokerLaunch> brokers = new ArrayList<>(BrokerLaunch.running());
        BrokerLaunch notStarted = BrokerLaunch.of(null);
        boolean hasCluster = NameServerOption.hasDefault(System.getenv());
        if (brokers.isEmpty() && (!hasCluster || !notStarted.overrides().isEmpty())) {
            brokers.add(notStarted);
        }
        List<Finding> findings = new ArrayList<>();
        for (BrokerLaunch broker : brokers) {
            findings.addAll(machine(probe, broker));
        }
        if (hasCluster) {
            String addresses = nameServers.addresses();
            try {
                findings.addAll(cluster(rpc, probe, addresses));
            } catch (ClusterException | TriadClientException e) {
                findings.add(new Finding("cluster", Verdict.FAIL, addresses, e.getMessage(), /* unreachable= */ false));
            }
        }
        return findings;
    }

    private static List<Finding> machine(NodeProbe probe, BrokerLaunch broker) throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        findings.add(new Finding("settings", Verdict.OK, broker.toString(), null, /* unreachable= */ false));
        findings.addAll(new MachineCheck(probe).look(broker.load(), Home.directory(), broker.environment()));
        return findings;
    }
}
