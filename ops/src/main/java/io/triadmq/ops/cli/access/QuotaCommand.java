package io.triadmq.ops.cli.access;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.body.Quota;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Implements {@code triad quota}, which manages the rate limits of users and topics. */
@Command(
        name = "quota",
        description = {"Limit the rates of users and topics.", "Each broker group enforces a quota separately."},
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class QuotaCommand {
    private static final String KIND = "Kind of quota.";
    private static final String NAME = "User or topic name. '*' is the default for each user or each topic.";
    private static final String UNLIMITED = "unlimited";

    @Spec
    private CommandSpec command;

    /** What a quota applies to. */
    enum Kind {
        USER(Quota.USER),
        TOPIC(Quota.TOPIC);

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /** Reads a number of messages. */
    static final class Count implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return rate(text, text, 1, "a whole number from 1");
        }
    }

    /** Reads a number of bytes. Units are powers of 1024, as in the JVM's options. */
    static final class Bytes implements ITypeConverter<Long> {
        private static final Pattern WITH_UNIT = Pattern.compile("(?i)(\\d+) ?([KMG])(?:i?B)?");

        @Override
        public Long convert(String text) {
            String expected = "a whole number from 1, with an optional K, M or G";
            Matcher size = WITH_UNIT.matcher(text);
            if (!size.matches()) {
                return rate(text, text, 1, expected);
            }
            int power = 1 + "KMG".indexOf(size.group(2).toUpperCase(Locale.ROOT));
            return rate(text, size.group(1), 1L << (10 * power), expected);
        }
    }

    private static long rate(String text, String digits, long unit, String expected) {
        if (text.equalsIgnoreCase(UNLIMITED)) {
            return Quota.UNLIMITED;
        }
        if (!digits.matches("0*[1-9]\\d{0,12}") || Long.parseLong(digits) > Quota.MAX_LIMIT / unit) {
            throw new TypeConversionException(
                    "'" + text + "' is not " + expected + " (at most " + Quota.MAX_LIMIT + "), or " + UNLIMITED);
        }
        return Long.parseLong(digits) * unit;
    }

    @Command(
            name = "set",
            description = {
                "Create or update a quota.",
                "Limits are per second. An update changes only the limits that you give."
            },
            footer = "triad quota set topic Orders --send-messages 5000 --send-bytes 10M",
            mixinStandardHelpOptions = true)
    int set(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Parameters(index = "0", paramLabel = "user|topic", description = KIND) Kind kind,
            @Parameters(index = "1", paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--send-messages",
                            paramLabel = "N",
                            converter = Count.class,
                            description = "Messages sent, or unlimited.")
                    @Nullable
                    Long sendMessages,
            @Option(
                            names = "--send-bytes",
                            paramLabel = "SIZE",
                            converter = Bytes.class,
                            description = "Bytes sent, such as 10M, or unlimited.")
                    @Nullable
                    Long sendBytes,
            @Option(
                            names = "--consume-messages",
                            paramLabel = "N",
                            converter = Count.class,
                            description = "Messages consumed, or unlimited.")
                    @Nullable
                    Long consumeMessages,
            @Option(
                            names = "--consume-bytes",
                            paramLabel = "SIZE",
                            converter = Bytes.class,
                            description = "Bytes consumed, such as 10M, or unlimited.")
                    @Nullable
                    Long consumeBytes) {
        if (sendMessages == null && sendBytes == null && consumeMessages == null && consumeBytes == null) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "name a limit: --send-messages, --send-bytes, --consume-messages or --consume-bytes");
        }
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            admin.quotas().put(new Quota(kind.text, name, sendMessages, sendBytes, consumeMessages, consumeBytes));
            Terminal.say(command, "set the quota of " + kind.text + " " + name);
            if (!name.equals("*")) {
                warnIfUnknown(admin, kind, name);
            }
        }
        return ExitCode.OK;
    }

    /** No error, because a quota may be set before its topic or user is created. */
    private void warnIfUnknown(Admin admin, Kind kind, String name) {
        String subject = kind.text + " " + name;
        PrintWriter err = command.commandLine().getErr();
        try {
            boolean exists = kind == Kind.TOPIC
                    ? admin.route(name).isPresent()
                    : admin.users().all().values().stream()
                            .flatMap(List::stream)
                            .anyMatch(user -> name.equals(user.username()));
            if (!exists) {
                err.println("warning: there is no " + subject + ", so the quota limits nothing yet; if the name is"
                        + " misspelt, run triad quota delete " + subject);
            }
        } catch (RequestFailedException e) {
            err.println(
                    "warning: the quota is set, but it is not known whether " + subject + " exists: " + e.getMessage());
        }
        err.flush();
    }

    @Command(
            name = "list",
            description = "List the quotas in each broker group.",
            footer = "triad quota list",
            mixinStandardHelpOptions = true)
    int list(@Mixin NameServerOption nameServers, @Mixin OutputOption output) {
        Listing listing = new Listing(
                "broker", "kind", "name", "send messages", "send bytes", "consume messages", "consume bytes");
        boolean forPeople = output.isTable();
        try (Admin admin = nameServers.admin()) {
            admin.quotas()
                    .all()
                    .forEach((broker, quotas) -> quotas.forEach(quota -> listing.row(
                            broker,
                            quota.kind(),
                            quota.name(),
                            shown(quota.sendMessages(), forPeople),
                            shown(quota.sendBytes(), forPeople),
                            shown(quota.consumeMessages(), forPeople),
                            shown(quota.consumeBytes(), forPeople))));
            nameServers.warnOfMissingRows(admin.catalog().offlineGroups());
        }
        output.show(listing);
        return ExitCode.OK;
    }

    private static @Nullable Object shown(@Nullable Long limit, boolean forPeople) {
        return forPeople && limit != null && limit == Quota.UNLIMITED ? UNLIMITED : limit;
    }

    @Command(
            name = "delete",
            description = "Delete a quota with all its limits.",
            footer = "triad quota delete topic Orders",
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Mixin DryRunOption dryRun,
            @Parameters(index = "0", paramLabel = "user|topic", description = KIND) Kind kind,
            @Parameters(index = "1", paramLabel = "NAME", description = NAME) String name) {
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            boolean known = admin.quotas().all().values().stream()
                    .flatMap(List::stream)
                    .anyMatch(quota ->
                            quota.kind().equals(kind.text) && quota.name().equals(name));
            if (!known) {
                throw new CommandFailure(kind.text + " " + name + " has no quota");
            }
            dryRun.run(
                    "deleted the quota of " + kind.text + " " + name,
                    () -> admin.quotas().delete(kind.text, name));
        }
        return ExitCode.OK;
    }
}
