package io.triadmq.ops.cli.access;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.PasswordUse;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code triad user}, which manages users and their passwords. */
@Command(
        name = "user",
        description = {"Manage users and passwords.", "Brokers check credentials when authenticationEnabled is set."},
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class UserCommand {
    private static final String NAME = "User name, which clients use as their access key.";
    private static final String PASSWORD = "The user's secret key. Omit the value to be prompted.";
    private static final String PROMPT = "Password: ";

    @Spec
    private CommandSpec command;

    /** The values of {@code --type}. */
    enum Type {
        /** Has all permissions. */
        SUPER(UserInfo.SUPER),
        /** Is limited by access rules if authorizationEnabled is set. */
        NORMAL(UserInfo.NORMAL);

        private final String text;

        Type(String text) {
            this.text = text;
        }
    }

    /** Whether a user can authenticate. */
    enum Status {
        ENABLE(UserInfo.ENABLE),
        DISABLE(UserInfo.DISABLE);

        private final String text;

        Status(String text) {
            this.text = text;
        }
    }

    @Command(
            name = "list",
            description = "List the users in each broker group.",
            footer = "triad user list",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(arity = "0..1", paramLabel = "NAME", description = "List only names that contain this text.")
                    @Nullable
                    String part) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("broker", "user", "type", "status");
            admin.users()
                    .all()
                    .forEach((broker, users) -> users.stream()
                            .filter(user -> part == null
                                    || String.valueOf(user.username()).contains(part))
                            .forEach(user -> listing.row(broker, user.username(), user.userType(), user.userStatus())));
            output.show(listing);
            nameServers.warnOfMissingRows(admin.catalog().offlineGroups());
        }
        return ExitCode.OK;
    }

    @Command(
            name = "create",
            description = "Create a user.",
            footer = "triad user create alice --password",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--password",
                            paramLabel = "TEXT",
                            required = true,
                            interactive = true,
                            prompt = PROMPT,
                            arity = "0..1",
                            description = PASSWORD)
                    String password,
            @Option(
                            names = "--type",
                            paramLabel = "super|normal",
                            defaultValue = "NORMAL",
                            description =
                                    "A super user has all permissions. A normal user needs access rules. Default: normal.")
                    Type type) {
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            admin.users().create(new UserInfo(name, password, type.text, null));
            Terminal.say(command, "created user " + name);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "update",
            description = "Change a user's password, type or status.",
            footer = "triad user update alice --status disable",
            mixinStandardHelpOptions = true)
    int update(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--password",
                            paramLabel = "TEXT",
                            interactive = true,
                            prompt = PROMPT,
                            arity = "0..1",
                            description = PASSWORD)
                    @Nullable
                    String password,
            @Option(
                            names = "--type",
                            paramLabel = "super|normal",
                            description = "A super user has all permissions. A normal user needs access rules.")
                    @Nullable
                    Type type,
            @Option(names = "--status", paramLabel = "enable|disable", description = "Enable or disable the user.")
                    @Nullable
                    Status status,
            @Option(
                            names = "--keep-previous",
                            description = "Keep the current password valid until triad user drop-previous-password."
                                    + " Without it, only the new password is valid.")
                    boolean keepPrevious) {
        if (keepPrevious && (password == null || type != null || status != null)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--keep-previous needs --password, and cannot be combined with --type or --status");
        }
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            if (keepPrevious && password != null) {
                admin.users().rotatePassword(name, password);
            } else {
                admin.users()
                        .update(new UserInfo(
                                name, password, type == null ? null : type.text, status == null ? null : status.text));
            }
            Terminal.say(command, "updated user " + name + (keepPrevious ? "; the previous password stays valid" : ""));
            nameServers.requireInForce();
        }
        return ExitCode.OK;
    }

    @Command(
            name = "drop-previous-password",
            description = {
                "Revoke a user's previous password.",
                "The command refuses if any node has accepted that password within the last minute."
            },
            footer = "triad user drop-previous-password alice",
            mixinStandardHelpOptions = true)
    int dropPreviousPassword(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--force",
                            description = "Revoke the password even if it is in use, or a node does not answer.")
                    boolean force)
            throws InterruptedException {
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            if (!force) {
                requireUnused(nameServers.addresses(), name);
            }
            admin.users().dropPreviousPassword(name);
            Terminal.say(command, "user " + name + " has no previous password now");
            nameServers.requireInForce();
        }
        return ExitCode.OK;
    }

    private static void requireUnused(String nameServers, String user) throws InterruptedException {
        try (RpcClient rpc = RpcClients.create()) {
            List<String> obstacles = PasswordUse.of(user, Overview.of(rpc, nameServers));
            if (!obstacles.isEmpty()) {
                throw new CommandFailure("nothing was changed: " + String.join("; ", obstacles)
                        + ". Try again when every application has the new password, or add --force");
            }
        }
    }

    @Command(
            name = "delete",
            description = "Delete a user and its access rules.",
            footer = "triad user delete alice",
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Mixin DryRunOption dryRun,
            @Parameters(paramLabel = "NAME", description = NAME) String name) {
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            boolean known = admin.users().all().values().stream()
                    .anyMatch(users -> users.stream().anyMatch(user -> name.equals(user.username())));
            if (!known) {
                throw new CommandFailure("there is no user " + name);
            }
            dryRun.run("deleted user " + name, () -> admin.users().delete(name));
            nameServers.requireInForce();
        }
        return ExitCode.OK;
    }

    @Command(
            name = "copy",
            description = {
                "Copy users and passwords to another cluster.",
                "The broker groups of one cluster share them."
            },
            footer = "triad user copy 10.0.0.1:10911 10.0.1.1:10911",
            mixinStandardHelpOptions = true)
    int copy(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Mixin CopyOption groups,
            @Parameters(
                            index = "2",
                            arity = "0..1",
                            paramLabel = "NAME,...",
                            description = "Users to copy. Default: all.")
                    @Nullable
                    String names) {
        List<String> wanted = names == null ? List.of() : List.of(names.split(","));
        nameServers.requireOwnNode(groups.from());
        nameServers.requireOwnNode(groups.to());
        try (Admin admin = nameServers.admin()) {
            Set<String> present = dryRun.isGiven()
                    ? Set.of()
                    : admin.users().at(groups.to()).stream()
                            .map(user -> String.valueOf(user.username()))
                            .collect(Collectors.toSet());
            List<AccountWriter.Change> changes = new ArrayList<>();
            for (UserInfo user : admin.users().at(groups.from())) {
                if (wanted.isEmpty() || wanted.contains(user.username())) {
                    if (user.password() == null) {
                        throw new CommandFailure("only a super user may copy users: " + groups.from()
                                + " shows passwords to no other user");
                    }
                    String name = String.valueOf(user.username());
                    changes.add(new AccountWriter.Change(
                            "copied user " + name + " to " + groups.to(),
                            present.contains(name)
                                    ? null
                                    : new AccountList.Account(name, user, new AclInfo(null, List.of())),
                            () -> admin.users().putAt(groups.to(), user)));
                }
            }
            new AccountWriter(command, dryRun, admin.users()).write(groups.to(), changes, /* replacesRules= */ false);
        }
        return ExitCode.OK;
    }
}
