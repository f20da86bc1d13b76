package io.triadmq.ops.cli.access;

import io.triadmq.broker.service.access.RuleCheck;
import io.triadmq.client.Credentials;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.Users;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.ImportFile;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.imports.PlainAccount;
import io.triadmq.ops.imports.PlainAclFile;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Creates users and rules from the accounts of RocketMQ 4.
 *
 * <p>The command checks the whole file first. An unknown key, an invalid value or an account that appears twice with
 * different settings is reported with its line, and nothing is changed (exit code 2). The file must be UTF-8. Importing
 * the same file again changes nothing. If a user exists with another password, type or rules, the command stops before
 * any change (exit code 1). {@code --replace} overwrites such users and their rules. Users that are not in the file
 * stay as they are.
 *
 * <p>Accounts map to users and rules as follows:
 *
 * <ul>
 *   <li>An account's keys become a user and its password, exactly as written.
 *   <li>{@code defaultTopicPerm} and {@code defaultGroupPerm} become rules in the policy {@code Default}, and a missing
 *       key means {@code DENY}.
 *   <li>An entry of {@code topicPerms} or {@code groupPerms} replaces the default for its name, so {@code Orders=PUB}
 *       denies Sub even if the default allows it.
 *   <li>An unknown permission such as {@code pub} is an error, although RocketMQ 4 treats it as {@code DENY}.
 *   <li>{@code admin: true} gives a super user, unless the account has either list. It then gives a warning and a
 *       normal user that keeps these limits, with Create, Delete and List on all topics and consumer groups, and Get
 *       and Update on the cluster.
 *   <li>{@code whiteRemoteAddress} gives a warning, and Pub and Sub on everything from those addresses, but the client
 *       needs the right secret key and gets no admin rights.
 *   <li>The import warns and makes no rule for a name with a wildcard, {@code PUB} alone for a consumer group, an IPv6
 *       range, an address like {@code 10.*.0.1}, and {@code globalWhiteRemoteAddresses}.
 * </ul>
 */
@Command(
        name = "import",
        description = {
            "Import accounts from RocketMQ 4's plain_acl.yml.",
            "Each account becomes a user with rules, in all broker groups.",
            "Nothing changes if the file has an error. The command warns about each entry that it"
                    + " cannot convert exactly."
        },
        footer = "triad acl import plain_acl.yml --dry-run",
        mixinStandardHelpOptions = true)
final class AclImportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OnlyClusterOption onlyCluster;

    @Mixin
    private DryRunOption dryRun;

    @Option(names = "--replace", description = "Replace the password, type and rules of users that exist already.")
    private boolean replace;

    @Parameters(paramLabel = "FILE", description = "The plain_acl.yml.")
    private Path file;

    /**
     * An account to import, with the user and the rules that one broker group already has under that name.
     *
     * @param user null if the user does not exist
     */
    private record Step(
            PlainAccount account,
            GroupMembers brokers,
            @Nullable UserInfo user,
            List<AclInfo> rules) {
        boolean hasSameUser() {
            return user != null
                    && account.secret().equals(user.password())
                    && account.superUser() == UserInfo.SUPER.equalsIgnoreCase(user.userType());
        }

        boolean isNothing() {
            return hasSameUser() && hasSameRules();
        }

        String label() {
            return (account.superUser() ? "super user " : "user ") + account.name() + " in " + brokers.brokerName();
        }

        /** Ignores stored rules that can match nothing, which an older release has imported. */
        boolean hasSameRules() {
            List<AclInfo> usable = rules.stream()
                    .map(stored -> RuleCheck.usablePart(stored, null, problem -> {}))
                    .filter(stored -> !stored.policies().isEmpty())
                    .toList();
            return account.rules().policies().isEmpty() ? usable.isEmpty() : usable.equals(List.of(account.rules()));
        }
    }

    @Override
    public Integer call() {
        ImportFile input = new ImportFile(file);
        List<PlainAccount> accounts = input.read(PlainAclFile::parse);
        if (accounts.isEmpty()) {
            input.printWarnings(command.commandLine().getErr());
            throw new CommandFailure(ExitCode.USAGE, file + " has no accounts");
        }
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            List<Step> steps = plan(admin, accounts);
            refuseConflicts(steps);
            input.printWarnings(command.commandLine().getErr());
            steps.stream()
                    .collect(Collectors.groupingBy(Step::brokers, LinkedHashMap::new, Collectors.toList()))
                    .forEach((brokers, ofGroup) -> take(admin.users(), brokers, ofGroup));
        }
        return ExitCode.OK;
    }

    private static List<Step> plan(Admin admin, List<PlainAccount> accounts) {
        List<Step> steps = new ArrayList<>();
        for (GroupMembers brokers : admin.groups()) {
            List<UserInfo> users = admin.users().at(address(brokers));
            if (users.stream().anyMatch(user -> user.password() == null)) {
                throw new CommandFailure("nothing changed: only a super user may import accounts");
            }
            Known known = Known.of(users, admin.users().rulesAt(address(brokers)));
            for (PlainAccount account : accounts) {
                steps.add(known.step(account, brokers));
            }
        }
        if (steps.isEmpty()) {
            throw new CommandFailure("the NameServers know no broker group yet; see triad status");
        }
        return steps;
    }

    /** The users and rules of one broker group, by user name. */
    private record Known(Map<String, UserInfo> users, Map<String, List<AclInfo>> rules) {
        static Known of(List<UserInfo> users, List<AclInfo> rules) {
            return new Known(
                    users.stream()
                            .collect(Collectors.toMap(
                                    user -> String.valueOf(user.username()), user -> user, (first, _) -> first)),
                    rules.stream()
                            .collect(Collectors.groupingBy(
                                    acl -> String.valueOf(acl.subject()).replaceFirst("^User:", ""))));
        }

        Step step(PlainAccount account, GroupMembers brokers) {
            return new Step(account, brokers, users.get(account.name()), rules.getOrDefault(account.name(), List.of()));
        }
    }

    private void refuseConflicts(List<Step> steps) {
        Credentials own = Credentials.fromEnvironment();
        for (Step step : steps) {
            if (own != null
                    && own.accessKey().equals(step.account.name())
                    && step.user != null
                    && !step.hasSameUser()) {
                throw new CommandFailure("nothing changed: the file would change the password or type of "
                        + own.accessKey() + ", which runs this import; run it as another super user");
            }
        }
        List<String> differing = steps.stream()
                .filter(step -> step.user != null && !step.isNothing())
                .map(step -> step.account.name())
                .distinct()
                .toList();
        if (!replace && !differing.isEmpty()) {
            throw new CommandFailure("nothing changed: these users exist with another password, type or rules: "
                    + String.join(", ", differing) + "; add --replace to overwrite them");
        }
    }

    private void take(Users users, GroupMembers brokers, List<Step> steps) {
        steps.stream().filter(Step::isNothing).forEach(step -> dryRun.say("left " + step.label() + " as it is"));
        new AccountWriter(command, dryRun, users)
                .write(
                        address(brokers),
                        steps.stream()
                                .filter(step -> !step.isNothing())
                                .map(step -> changeOf(users, step))
                                .toList(),
                        /* replacesRules= */ true);
    }

    /** A shared request changes no existing user's password or type. */
    private static AccountWriter.Change changeOf(Users users, Step step) {
        PlainAccount account = step.account;
        boolean isNew = step.user == null;
        int count = account.rules().policies().stream()
                .mapToInt(policy -> policy.entries().size())
                .sum();
        return new AccountWriter.Change(
                (isNew ? "created " : "replaced ") + step.label() + " with " + count + " rule(s)",
                isNew || step.hasSameUser()
                        ? new AccountList.Account(account.name(), isNew ? account.user() : null, account.rules())
                        : null,
                () -> storeAlone(users, account, step.brokers));
    }

    /** The rules go first, so a user never has a new password with old rules, and an interrupted import can be repeated. */
    private static void storeAlone(Users users, PlainAccount account, GroupMembers brokers) {
        String address = address(brokers);
        // Broker groups share their users, so the account may have arrived from another broker group meanwhile.
        Step now = Known.of(users.at(address), users.rulesAt(address)).step(account, brokers);
        if (!now.hasSameRules()) {
            now.rules.forEach(old -> users.deleteRulesAt(address, String.valueOf(old.subject())));
            users.putRulesAt(address, account.rules());
        }
        if (!now.hasSameUser()) {
            users.putAt(address, account.user());
        }
    }

    /** Any node forwards to its leader. */
    private static String address(GroupMembers brokers) {
        return brokers.addresses().values().stream()
                .findFirst()
                .orElseThrow(() -> new CommandFailure("no node of " + brokers.brokerName() + " is known"));
    }
}
