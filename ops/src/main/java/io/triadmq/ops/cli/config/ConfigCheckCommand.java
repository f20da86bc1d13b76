package io.triadmq.ops.cli.config;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.BrokerSecurity;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.config.ConfigKey;
import io.triadmq.broker.config.HeapBudget;
import io.triadmq.broker.config.ReleaseStores;
import io.triadmq.broker.config.syntax.PropertiesFile;
import io.triadmq.broker.lifecycle.StartCheck;
import io.triadmq.ops.cli.input.BrokerLaunch;
import io.triadmq.ops.cli.input.Home;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.doctor.Finding;
import io.triadmq.ops.doctor.GrpcCheck;
import io.triadmq.ops.doctor.Heap;
import io.triadmq.ops.doctor.StorePathCheck;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.protocol.internal.access.StartVerdict;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.tls.TlsKey;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad config check}, which validates broker configuration files without starting a broker.
 *
 * <p>The check is stricter than a start. A start only warns of an unknown key, of an unsupported key of RocketMQ, and
 * of a size, time or count of RocketMQ that is out of range, for which it uses the nearest value. The check exits with
 * 2 for each of those. Both fail for a malformed or ambiguous value, such as {@code yes}, which RocketMQ reads as
 * false. They also fail if {@code brokerIP1} or the node's own host in {@code dLegerPeers} does not resolve, if {@code
 * bindAddress} is not local, and if the store is not writable or has another {@code brokerName}, {@code
 * brokerClusterName} or segment size.
 *
 * <p>Both only warn of a comment, quotes or a variable in a value, and of an own host in {@code dLegerPeers} that is
 * not local, as in a container. Only a start finds a port that is in use, or a store that is locked or corrupt.
 *
 * <p>This command and {@code mqnamesrv -p} first check the Java of every systemd unit and every running server of the
 * installation, also those of the NameServer and of outbox relays, because a server whose Java is too old would stop
 * and never start again. For a unit the check reads {@code Environment}, {@code EnvironmentFile} and the drop-ins, and
 * ignores the shell. Only root can read every unit's files, and the settings of another supervisor are not read.
 */
@Command(
        name = "check",
        description = {
            "Check broker configuration files.",
            "The check is stricter than a broker's start: unknown keys, unsupported keys and values"
                    + " out of range are errors.",
            "It also shows where the store is and whether it is empty. Exit code 2 when a file has an error.",
            "Exit code 1 when a systemd unit or a running server of the file's installation has a Java that is too old."
        },
        footer = "triad config check broker.conf",
        mixinStandardHelpOptions = true)
final class ConfigCheckCommand implements Callable<Integer> {
    /** The keys that only brokers have, in lower case. A file without any of them is not a broker's configuration. */
    private static final Set<String> BROKER_KEYS = ConfigKey.all().stream()
            .map(key -> key.name().toLowerCase(Locale.ROOT))
            .filter(key -> TlsKey.find(key) == null)
            .filter(key -> !Set.of(
                            "listenport",
                            "bindaddress",
                            "authenticationenabled",
                            "rocketmqhome",
                            "useepollnativeselector")
                    .contains(key))
            .collect(Collectors.toUnmodifiableSet());

    @Spec
    private CommandSpec command;

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Properties files.")
    private List<Path> files;

    @Override
    public Integer call() {
        boolean good = true;
        for (Path file : files) {
            good &= checkBroker(file);
        }
        return good ? ExitCode.OK : ExitCode.USAGE;
    }

    private boolean checkBroker(Path file) {
        Map<String, String> overrides = BrokerLaunch.of(file).overrides();
        Map<String, String> entries;
        try {
            entries = entries(file);
        } catch (NoSuchFileException e) {
            return bad(file, "does not exist");
        } catch (IOException | IllegalArgumentException e) {
            return bad(file, "cannot be read: " + e.getMessage());
        }
        if (!entries.isEmpty()
                && overrides.isEmpty()
                && entries.keySet().stream().noneMatch(BROKER_KEYS::contains)) {
            return bad(
                    file,
                    "has no broker setting; set brokerName. To check a NameServer's file, run: mqnamesrv -p -c "
                            + file);
        }
        BrokerConfig config;
        try {
            config = BrokerConfig.load(file, overrides, System.getenv(), Home.directory());
        } catch (ConfigException e) {
            BrokerConfig.refusals(file, overrides, System.getenv(), Home.directory())
                    .forEach(refusal -> bad(file, refusal));
            return false;
        }
        boolean good = true;
        for (String warning : config.warnings()) {
            if (config.mistakes().contains(warning)) {
                good = bad(file, warning);
            } else {
                say(file + ": warning: " + warning);
            }
        }
        StartCheck.warnings(config).forEach(warning -> say(file + ": warning: " + warning));
        for (String problem : StartCheck.problems(config)) {
            good = bad(file, problem);
        }
        Optional<String> leftBehind = ReleaseStores.leftBehind(config, Home.directory(), System.getenv());
        if (leftBehind.isPresent()) {
            good = bad(file, leftBehind.get());
        }
        try {
            NodeTls.load(config.tls());
        } catch (IOException e) {
            good = bad(file, e.getMessage());
        }
        try {
            Set<String> given = BrokerConfig.givenKeys(file, overrides, System.getenv());
            new HeapBudget(
                            Heap.ofBroker(System.getenv()),
                            config.identity().peers().size())
                    .require(config, key -> given.contains(key.toLowerCase(Locale.ROOT)));
        } catch (ConfigException e) {
            good = bad(file, e.getMessage());
        }
        config.remarks().forEach(remark -> say(file + ": " + remark));
        sayStore(file, config);
        say(file + ": gRPC: " + GrpcCheck.describe(config));
        if (good) {
            saySecurity(file, config);
            say(file + ": good: group " + config.identity().group() + ", node "
                    + config.identity().nodeId()
                    + (config.identity().joins()
                            ? ", a slave"
                            : " of " + config.identity().peers().size())
                    + (config.replicated() ? "" : ", NOT replicated"));
        }
        return good;
    }

    private void saySecurity(Path file, BrokerConfig config) {
        StartVerdict.Starts verdict = BrokerSecurity.require(config);
        verdict.gaps().forEach(gap -> say(file + ": warning: the broker " + gap));
        say(file + ": serves: "
                + switch (verdict.audience()) {
                    case AUTHENTICATED -> "authenticated clients";
                    case LOOPBACK -> "only this machine (loopback)";
                    case ANYBODY -> "everybody (" + StartRule.STATEMENT + ")";
                });
    }

    /**
     * Prints the store's location. An unsuitable location is only a warning, because the sample files use one in order
     * to start anywhere.
     */
    private void sayStore(Path file, BrokerConfig config) {
        Finding store = StorePathCheck.look(config.store(), Home.directory());
        say(file + ": store: " + store.found());
        if (store.advice() != null) {
            say(file + ": warning: the store is " + store.advice());
        }
    }

    /** Reads the file with lower-case keys, because a broker ignores the case of keys. */
    private static Map<String, String> entries(Path file) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        PropertiesFile.read(file).forEach((key, value) -> entries.put(key.toLowerCase(Locale.ROOT), value));
        return entries;
    }

    private boolean bad(Path file, @Nullable String why) {
        Terminal.inform(command, file + ": " + why);
        return false;
    }

    private void say(String line) {
        Terminal.say(command, line);
    }
}
