package io.triadmq.ops.cli.access;

import io.triadmq.broker.service.access.RuleCheck;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.catalog.AccountList;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code triad acl}, which lists, creates, deletes and copies access rules. */
@Command(
        name = "acl",
        description = {"Manage access rules.", "Brokers enforce the rules when authorizationEnabled is set."},
        synopsisSubcommandLabel = "COMMAND",
        subcommands = AclImportCommand.class,
        mixinStandardHelpOptions = true)
public final class AclCommand {
    private static final String SUBJECT = "User:";
    private static final String USER = "Name of the user.";

    @Spec
    private CommandSpec command;

    /** Whether a rule allows or denies its actions. */
    enum Decision {
        ALLOW("Allow"),
        DENY("Deny");

        private final String text;

        Decision(String text) {
            this.text = text;
        }
    }

    /** One access rule of one user, as stored in one broker group. */
    private record Rule(String broker, String subject, AclInfo.Policy policy, AclInfo.Entry entry) {}

    @Command(
            name = "list",
            description = "List the access rules in each broker group.",
            footer = "triad acl list alice",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(arity = "0..1", paramLabel = "USER", description = USER + " Default: all.") @Nullable
                    String user) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("broker", "subject", "resource", "actions", "sources", "decision", "policy");
            rules(admin)
                    .filter(rule -> user == null || rule.subject.equals(subject(user)))
                    .forEach(rule -> listing.row(
                            rule.broker,
                            rule.subject,
                            rule.entry.resource(),
                            String.join(",", rule.entry.actions()),
                            rule.entry.sourceIps().isEmpty() ? null : String.join(",", rule.entry.sourceIps()),
                            rule.entry.decision(),
                            rule.policy.policyType()));
            output.show(listing);
            nameServers.warnOfMissingRows(admin.catalog().offlineGroups());
        }
        return ExitCode.OK;
    }

    private static Stream<Rule> rules(Admin admin) {
        return admin.users().rules().entrySet().stream()
                .flatMap(broker -> broker.getValue().stream()
                        .flatMap(acl -> acl.policies().stream()
                                .flatMap(policy -> policy.entries().stream()
                                        .map(entry -> new Rule(
                                                broker.getKey(), String.valueOf(acl.subject()), policy, entry)))));
    }

    /** The ACL subject of a user in mqadmin's notation, {@code User:NAME}. */
    private static String subject(String user) {
        return user.startsWith(SUBJECT) ? user : SUBJECT + user;
    }

    @Command(
            name = "create",
            aliases = "update",
            description = {
                "Allow or deny a user actions on resources.",
                "The new rule replaces the user's rule for the same resource.",
                "The most specific rule applies. Brokers deny an action that no rule allows.",
                "A consumer needs Sub on both its topic and its consumer group."
            },
            footer = {"triad acl create alice Topic:Orders Pub", "triad acl create alice Topic:Orders,Group:billing Sub"
            },
            mixinStandardHelpOptions = true)
    int create(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Parameters(index = "0", paramLabel = "USER", description = USER) String user,
            @Parameters(
                            index = "1",
                            paramLabel = "RESOURCE,...",
                            description = "Topic:NAME, Group:NAME or Cluster:NAME. A trailing * matches any suffix.")
                    String resources,
            @Parameters(
                            index = "2",
                            paramLabel = "ACTION,...",
                            description = "Pub, Sub, Create, Update, Delete, Get, List or All.")
                    String actions,
            @Option(
                            names = "--source",
                            paramLabel = "ADDRESS,...",
                            description = "Apply only to these client addresses: 10.0.0.1, 10.0.0.* or 10.0.0.0/8.")
                    @Nullable
                    String sources,
            @Option(
                            names = "--decision",
                            paramLabel = "allow|deny",
                            defaultValue = "ALLOW",
                            description = "Allow or deny the actions. Default: allow.")
                    Decision decision) {
        List<AclInfo.Entry> entries = Stream.of(resources.split(","))
                .map(resource -> new AclInfo.Entry(
                        resource,
                        List.of(actions.split(",")),
                        sources == null ? List.of() : List.of(sources.split(",")),
                        decision.text))
                .toList();
        AclInfo.Policy policy = new AclInfo.Policy(AclInfo.Policy.CUSTOM, entries);
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            admin.users().putRules(new AclInfo(subject(user), List.of(policy)));
            Terminal.say(
                    command,
                    (decision == Decision.ALLOW ? "allowed " : "denied ") + actions + " on " + resources + " for "
                            + subject(user));
            nameServers.requireInForce();
        }
        return ExitCode.OK;
    }

    @Command(
            name = "delete",
            description = "Delete one or all of a user's rules.",
            footer = "triad acl delete alice Topic:Orders",
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Mixin DryRunOption dryRun,
            @Parameters(index = "0", paramLabel = "USER", description = USER) String user,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "RESOURCE",
                            description = "Resource, as shown by triad acl list. Default: all.")
                    @Nullable
                    String resource) {
        String subject = subject(user);
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            List<String> found = rules(admin)
                    .filter(rule -> rule.subject.equals(subject))
                    .map(rule -> String.valueOf(rule.entry.resource()))
                    .filter(each -> resource == null || resource.equals(each))
                    .distinct()
                    .toList();
            if (found.isEmpty()) {
                throw new CommandFailure("there is no such rule for " + subject);
            }
            dryRun.run(
                    "deleted the rules for " + subject + " about " + String.join(", ", found),
                    () -> admin.users().deleteRules(subject, resource));
            nameServers.requireInForce();
        }
        return ExitCode.OK;
    }

    @Command(
            name = "copy",
            description = {"Copy access rules to another cluster.", "The broker groups of one cluster share them."},
            footer = "triad acl copy 10.0.0.1:10911 10.0.1.1:10911",
            mixinStandardHelpOptions = true)
    int copy(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Mixin CopyOption groups,
            @Parameters(
                            index = "2",
                            arity = "0..1",
                            paramLabel = "USER,...",
                            description = "Users whose rules to copy. Default: all.")
                    @Nullable
                    String users) {
        List<String> wanted = users == null
                ? List.of()
                : Stream.of(users.split(",")).map(AclCommand::subject).toList();
        nameServers.requireOwnNode(groups.from());
        nameServers.requireOwnNode(groups.to());
        try (Admin admin = nameServers.admin()) {
            List<AccountWriter.Change> changes = new ArrayList<>();
            for (AclInfo rules : admin.users().rulesAt(groups.from())) {
                if (wanted.isEmpty() || wanted.contains(rules.subject())) {
                    AclInfo usable = RuleCheck.usablePart(
                            rules,
                            null,
                            problem -> nameServers.warn("a rule of " + rules.subject() + " is not copied: " + problem));
                    AccountList.Account account = new AccountList.Account(
                            String.valueOf(rules.subject()).replaceFirst("^User:", ""), null, usable);
                    changes.add(new AccountWriter.Change(
                            "copied the rules for " + rules.subject() + " to " + groups.to(),
                            account.subject().equals(rules.subject()) ? account : null,
                            () -> admin.users().putRulesAt(groups.to(), usable)));
                }
            }
            new AccountWriter(command, dryRun, admin.users()).write(groups.to(), changes, /* replacesRules= */ false);
        }
        return ExitCode.OK;
    }
}
