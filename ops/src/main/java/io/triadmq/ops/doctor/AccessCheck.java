package io.triadmq.ops.doctor;

import io.triadmq.client.admin.GroupMembers;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.SecondSecret;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.access.Loopback;
import io.triadmq.protocol.internal.access.LoopbackGate;
import io.triadmq.protocol.internal.access.SecurityReport;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Checks a cluster with authentication for security gaps: NameServers that accept unsigned requests or a second node
 * secret, and brokers that store passwords unencrypted.
 */
public final class AccessCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final RpcClient rpc;

    /** @param rpc owned by the caller */
    public AccessCheck(RpcClient rpc) {
        this.rpc = rpc;
    }

    /** Returns nothing for a cluster without authentication. Other checks report servers that do not answer. */
    public List<Finding> look(List<GroupMembers> groups, List<String> nameServers) {
        List<Finding> findings = new ArrayList<>();
        boolean authenticates = false;
        for (GroupMembers group : groups) {
            List<String> withoutKey = new ArrayList<>();
            for (Map.Entry<String, Command> node : ask(group.addresses().values(), RequestCode.GET_BROKER_CONFIG)
                    .entrySet()) {
                Map<String, String> settings = settingsOf(node.getValue());
                authenticates |= requiresUsers(node.getValue());
                if (hasAccessControl(settings)
                        && settings.getOrDefault("clusterKeyFile", "").isEmpty()) {
                    withoutKey.add(node.getKey());
                }
            }
            if (!withoutKey.isEmpty()) {
                findings.add(Finding.warn(
                        "passwords of " + group.brokerName(),
                        "readable in stores and backups: no clusterKeyFile on " + String.join(", ", withoutKey),
                        "set clusterKeyFile on every node; see docs/operate/rotation.md#the-cluster-key"));
            }
        }
        if (authenticates) {
            ask(nameServers, RequestCode.GET_NAMESRV_CONFIG)
                    .forEach((address, answer) -> findings.add(nameServer(address, settingsOf(answer))));
        }
        return findings;
    }

    /** The NameServers that accept a forged registration or a second node secret, if one of these brokers requires users. */
    public List<Finding> openNameServers(Collection<String> brokers, List<String> nameServers) {
        List<Finding> open = openNameServers(nameServers);
        return open.isEmpty()
                        || ask(brokers, RequestCode.GET_BROKER_CONFIG).values().stream()
                                .anyMatch(AccessCheck::requiresUsers)
                ? open
                : List.of();
    }

    /** As {@link #openNameServers(Collection, List)}, for brokers that are known to require users. */
    public List<Finding> openNameServers(List<String> nameServers) {
        List<Finding> open = new ArrayList<>();
        ask(nameServers, RequestCode.GET_NAMESRV_CONFIG).forEach((address, answer) -> {
            Map<String, String> settings = settingsOf(answer);
            if (answer.code() == ResponseCode.SUCCESS
                    && (!isTrue(settings, "authenticationEnabled")
                            || secondSecretOf(settings).isPresent())) {
                open.add(nameServer(address, settings));
            }
        });
        return open;
    }

    /**
     * The NameServers whose own settings leave a protection half open, or make them refuse a part of the cluster.
     *
     * @param brokers the client addresses of the cluster's brokers
     */
    public List<NodeCondition> nameServerVerdicts(Collection<String> brokers, List<String> nameServers) {
        boolean hasRemoteBrokers = !brokers.stream().allMatch(Loopback::isAddress);
        List<NodeCondition> found = new ArrayList<>();
        ask(nameServers, RequestCode.GET_NAMESRV_CONFIG).forEach((address, answer) -> {
            Map<String, String> settings = settingsOf(answer);
            if (LoopbackGate.REFUSAL.equals(answer.remark())
                    || (hasRemoteBrokers && isTrue(settings, SecurityReport.LOOPBACK_ONLY))) {
                found.add(ConditionKind.NAMESERVER_LOOPBACK_ONLY.of(
                        address,
                        "NameServer " + address + " refuses brokers and clients of other machines, because it has no"
                                + " security settings",
                        StartRule.REMEDY));
            }
            String gaps = settings.get(SecurityReport.GAPS);
            if (gaps != null) {
                found.add(ConditionKind.SECURITY_HALF_OPEN.of(address, "NameServer " + address + " " + gaps));
            }
        });
        return found;
    }

    private static boolean requiresUsers(Command configuration) {
        return configuration.code() == ResponseCode.NO_PERMISSION || hasAccessControl(settingsOf(configuration));
    }

    private static boolean hasAccessControl(Map<String, String> settings) {
        return isTrue(settings, "authenticationEnabled") || isTrue(settings, "authorizationEnabled");
    }

    private static Finding nameServer(String address, Map<String, String> settings) {
        String check = "NameServer access";
        Optional<String> second = secondSecretOf(settings);
        if (isTrue(settings, "authenticationEnabled") && second.isPresent()) {
            return Finding.warn(
                    check,
                    address + " also accepts its " + second.get(),
                    "finish the rotation of the node credentials; see docs/operate/rotation.md");
        }
        return isTrue(settings, "authenticationEnabled")
                ? Finding.ok(check, address + " accepts only signed registrations and changes")
                : Finding.warn(
                        check,
                        address
                                + " accepts unsigned registrations and changes, although the brokers require authentication",
                        "set authenticationEnabled=true and the brokers' innerClientAuthenticationCredentials in its file");
    }

    /** The field that holds a NameServer's second node secret. The masked value names it. */
    private static Optional<String> secondSecretOf(Map<String, String> settings) {
        return Stream.of(SecondSecret.Kind.values())
                .map(SecondSecret.Kind::field)
                .filter(settings.getOrDefault("innerClientAuthenticationCredentials", "")::contains)
                .findFirst();
    }

    /** Asks all at once. A server that does not answer is left out. */
    private Map<String, Command> ask(Collection<String> addresses, int code) {
        Map<String, Command> answers = new ConcurrentSkipListMap<>();
        Environment.current()
                .join(CompletableFuture.allOf(addresses.stream()
                        .map(address -> rpc.invoke(address, Command.request(code), TIMEOUT)
                                .thenAccept(answer -> answers.put(address, answer))
                                .exceptionally(silent -> null))
                        .toArray(CompletableFuture<?>[]::new)));
        return answers;
    }

    private static Map<String, String> settingsOf(Command answer) {
        byte[] body = answer.body();
        Map<String, String> settings = new HashMap<>();
        if (answer.code() == ResponseCode.SUCCESS && body != null) {
            new String(body, StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("=", 2))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> settings.put(parts[0], parts[1]));
        }
        return settings;
    }

    private static boolean isTrue(Map<String, String> settings, String key) {
        return Boolean.parseBoolean(settings.get(key));
    }
}
