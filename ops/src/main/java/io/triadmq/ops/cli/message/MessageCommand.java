package io.triadmq.ops.cli.message;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendResult;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.TopicLayout;
import io.triadmq.client.admin.TraceStep;
import io.triadmq.client.produce.Compression;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.input.LocalPaths;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.ListingStream;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.output.WaitProgress;
import io.triadmq.ops.console.messages.BodyText;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.internal.TimeToLive;
import io.triadmq.protocol.message.PropertyName;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code triad message}, which sends, finds, lists and traces messages. */
@Command(
        name = "message",
        description = "Send, find and inspect messages.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {
            MessageCancelCommand.class,
            MessageDeliverCommand.class,
            MessageImportCommand.class,
            MessagePendingCommand.class,
            MessageScheduledCommand.class,
            MessageTailCommand.class
        })
public final class MessageCommand {
    /** Characters of a body in a table. */
    static final int MAX_TEXT = 60;

    /** The largest maxMessageSize of a broker, which applies its own limit. */
    static final int MAX_MESSAGE_BYTES = 8 << 20;

    /** The start of the output of {@code send}, in each format. */
    private static final Pattern SEND_OUTPUT =
            Pattern.compile("stored in .* with id |\\W*topic\\W.*\\R\\W*broker\\W.*\\R\\W*queue\\W");

    @Spec
    private CommandSpec command;

    @Command(
            name = "show",
            description = {
                "Show a message by its id.",
                "The rows 'also in' count its copies in retry and dead-letter topics.",
                "Exit code 1 when the message is not found."
            },
            footer = "triad message show 7F0000012A3B18B4AAC25C1D9E400000",
            mixinStandardHelpOptions = true)
    int show(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(paramLabel = "ID", description = "Message id, as shown by triad message send.") String id,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            description = "Topic of the message. Default: any.")
                    @Nullable
                    String topic) {
        try (Admin admin = nameServers.admin()) {
            ReceivedMessage message =
                    admin.messages().byId(id, topic).orElseThrow(() -> new CommandFailure("there is no message " + id));
            Details details = withOutcomes(admin, message, output);
            addCopies(admin, message, details);
            output.show(details);
        }
        return ExitCode.OK;
    }

    private static Details withOutcomes(Admin admin, ReceivedMessage message, OutputOption output) {
        MessageOutcomes outcomes = MessageOutcomes.of(admin, message, output);
        return addAll(message, outcomes.failures(message), new Details(), output)
                .withEach("consumer group", "consumerGroups", outcomes.states())
                .withEach("last error in", "lastErrors", outcomes.errors());
    }

    private static void addCopies(Admin admin, ReceivedMessage message, Details details) {
        Map<String, Integer> copies = new TreeMap<>();
        try {
            for (ReceivedMessage copy : admin.messages().copies(message)) {
                copies.merge(copy.queue().topic(), 1, Integer::sum);
            }
        } catch (RequestFailedException e) {
            // A broker group is down, or the user may not read all topics. Show the message anyway.
            details.with("also in", null).with("copies not known", e.getMessage());
            return;
        }
        details.withEach("also in", "alsoIn", copies);
    }

    @Command(
            name = "find",
            description = {
                "Find messages by key, newest first.",
                "WAITING shows why a delayed or transactional message is not in its queue yet.",
                "To search by sharding key or name, use triad explain.",
                "To search by id, use triad message show. To browse a topic, use triad message list."
            },
            footer = "triad message find Orders order-42",
            mixinStandardHelpOptions = true)
    int find(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Mixin Window window,
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.") String topic,
            @Parameters(index = "1", paramLabel = "KEY", description = "Message key, as set by the producer.")
                    String key) {
        try (Admin admin = nameServers.admin();
                ListingStream listing = messages(output)) {
            // One more than the limit shows whether the limit has cut the list.
            int max = Math.max(0, Math.min(window.max, Integer.MAX_VALUE - 1));
            long[] found = {0};
            long[] lastStored = {0};
            CountProgress progress = new CountProgress(command, "finding", max, "messages at most");
            admin.messages().byKey(topic, key, window.from(), window.to(), max + 1, message -> {
                lastStored[0] = message.storeTimestamp();
                if (++found[0] <= max) {
                    add(message, listing, output);
                    progress.update(found[0]);
                }
            });
            if (found[0] == 0 && admin.topic(topic).isEmpty()) {
                throw new CommandFailure(admin.catalog().whyNoRoute(topic));
            }
            listing.finish();
            nameServers.warnOfMissingRows(admin.messages().unroutedGroups(topic));
            if (found[0] > max) {
                Terminal.inform(command, "Older messages have this key too. Raise --max, or add --to " + lastStored[0]);
            }
            if (found[0] == 0 && output.isTable()) {
                Terminal.inform(
                        command,
                        "No message with key " + key
                                + " was found. To search sharding keys and names too: triad explain "
                                + ShellWords.quote(key) + "\nTo browse the topic: triad message list "
                                + ShellWords.quote(topic));
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "list",
            description = {"List a topic's messages without consuming them.", "Messages are listed queue by queue."},
            footer = "triad message list Orders --from 10m",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Mixin Window window,
            @Parameters(paramLabel = "TOPIC", description = "Name of the topic.") String topic,
            @Option(
                            names = "--queue",
                            paramLabel = "BROKER:N",
                            description = "List only this queue, such as broker-a:0.")
                    @Nullable
                    String only,
            @Option(
                            names = "--tags",
                            paramLabel = "A||B",
                            defaultValue = "*",
                            description = "List only messages with one of these tags.")
                    String tags) {
        try (Admin admin = nameServers.admin();
                ListingStream listing = messages(output)) {
            int[] left = {window.max}; // below 0: there are more
            TopicScan scan = new TopicScan(command, admin, topic, tags, message -> {
                if (--left[0] >= 0) {
                    add(message, listing, output);
                }
                return left[0] >= 0;
            });
            scan.run(window.from(), window.endExclusive(), only);
            listing.finish();
            PrintWriter err = command.commandLine().getErr();
            if (left[0] < 0) {
                err.println("There are more than these " + window.max + " message(s); --max N shows N of them.");
            }
            scan.finish(err);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "send",
            description = {
                "Send one message.",
                "The broker creates a missing topic, even a misspelt one, unless autoCreateTopicEnable is false."
            },
            footer = {
                "triad message send Orders hello --key order-42",
                "triad message send Orders --body-file order.json",
                "triad message send Timeouts order-42 --delay 30m --name order-42"
            },
            mixinStandardHelpOptions = true)
    int send(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.") String topic,
            @Parameters(index = "1", arity = "0..1", paramLabel = "TEXT", description = "Message body.") @Nullable
                    String text,
            @Option(
                            names = "--body-file",
                            paramLabel = "FILE",
                            description = "Send this file's bytes as the body; - reads the standard input.")
                    @Nullable
                    Path bodyFile,
            @Option(names = "--tag", paramLabel = "TAG", description = "Message tag.") @Nullable String tag,
            @Option(
                            names = "--key",
                            paramLabel = "KEY",
                            description = "Key for finding the message later; may be repeated.")
                    @Nullable
                    List<String> keys,
            @Option(names = "--queue", paramLabel = "BROKER:N", description = "Send to this queue, such as broker-a:0.")
                    @Nullable
                    String queue,
            @Option(
                            names = "--delay",
                            paramLabel = "TIME",
                            description = "Deliver after this time, such as 90s, 30m or 7d.")
                    @Nullable
                    String delay,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            description = "Let the message expire after this time, such as 30s or 10m.")
                    @Nullable
                    String timeToLive,
            @Option(
                            names = "--name",
                            paramLabel = "NAME",
                            description = "Name of a delayed message; it replaces the pending message of that name.")
                    @Nullable
                    String name,
            @Option(
                            names = "--timeout",
                            paramLabel = "SECONDS",
                            defaultValue = "5",
                            description = "How long to wait for the acknowledgement, including retries."
                                    + " Default: ${DEFAULT-VALUE}.")
                    int timeoutSeconds) {
        if (timeoutSeconds < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--timeout must be 1 second or more, got " + timeoutSeconds);
        }
        output.protectInput(start -> SEND_OUTPUT.matcher(start).lookingAt()); // any other file may be a payload
        Message message = new Message(topic, body(text, bodyFile));
        if (tag != null) {
            message.withTag(tag);
        }
        if (keys != null) {
            message.withKeys(keys);
        }
        if (name != null && (delay == null || queue != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--name needs --delay, and cannot be combined with --queue");
        }
        if (name != null) {
            message.withName(name);
        }
        if (delay != null) {
            message.withDelay(Moments.duration(delay));
        }
        if (timeToLive != null) {
            message.withTimeToLive(TimeToLive.parse(timeToLive)
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.USAGE, "--ttl is '" + timeToLive + "', expected " + TimeToLive.LIMITS)));
        }
        nameServers.refuseHiddenNames();
        try (Producer producer = Producer.builder("triad-admin")
                .nameServers(nameServers.addresses())
                .maxMessageBytes(MAX_MESSAGE_BYTES)
                .sendTimeout(Duration.ofSeconds(timeoutSeconds))
                .build()) {
            SendResult sent = queue == null
                    ? producer.send(message)
                    : producer.send(message, named(queue, producer.queues(topic)));
            output.show(
                    "stored in " + sent.messageQueue().describe()
                            + (delay == null ? " at offset " + sent.queueOffset() : " for delivery in " + delay)
                            + " with id " + sent.msgId(),
                    new Details()
                            .with("topic", topic)
                            .with("broker", sent.messageQueue().brokerName())
                            .with("queue", sent.messageQueue().queueId())
                            .with("offset", delay == null ? sent.queueOffset() : null)
                            .with("id", sent.msgId()));
        }
        return ExitCode.OK;
    }

    private static byte[] body(@Nullable String text, @Nullable Path file) {
        if (text != null && file == null) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        if (text != null || file == null) {
            throw new CommandFailure(ExitCode.USAGE, "give the body either as TEXT or with --body-file FILE");
        }
        try (InputStream in = LocalPaths.open(file)) {
            byte[] body = in.readNBytes(MAX_MESSAGE_BYTES + 1);
            if (body.length == 0 || body.length > MAX_MESSAGE_BYTES) {
                throw new IOException(body.length == 0 ? "it is empty" : "it is larger than 8 MiB");
            }
            return body;
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot send " + file + ": " + FileErrors.of(e));
        }
    }

    private static MessageQueue named(String name, List<MessageQueue> queues) {
        return queues.stream()
                .filter(queue -> name.equals(nameOf(queue)))
                .findFirst()
                .orElseThrow(() -> new CommandFailure("the topic has no queue " + name + " to send to, only "
                        + String.join(
                                ", ",
                                queues.stream().map(MessageCommand::nameOf).toList())));
    }

    private static String nameOf(MessageQueue queue) {
        return queue.brokerName() + ":" + queue.queueId();
    }

    @Command(
            name = "at",
            description = "Show the message at a queue offset.",
            footer = "triad message at Orders broker-a 0 17",
            mixinStandardHelpOptions = true)
    int at(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.") String topic,
            @Parameters(index = "1", paramLabel = "BROKER", description = "Broker group.") String broker,
            @Parameters(index = "2", paramLabel = "QUEUE", description = "Queue id.") int queue,
            @Parameters(index = "3", paramLabel = "OFFSET", description = "Offset in the queue.") long offset) {
        try (Admin admin = nameServers.admin()) {
            MessageQueue where = new MessageQueue(topic, broker, queue);
            ReceivedMessage message = admin.messages()
                    .at(where, offset)
                    .orElseThrow(() ->
                            new CommandFailure("there is no message at offset " + offset + " of " + where.describe()));
            output.show(withOutcomes(admin, message, output));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "trace",
            description = {
                "Show a message's send and consume trace.",
                "Only clients with tracing enabled record a trace."
            },
            footer = "triad message trace 7F0000012A3B18B4AAC25C1D9E400000",
            mixinStandardHelpOptions = true)
    int trace(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(paramLabel = "ID", description = "Message id, as shown by triad message send, or offset id.")
                    String id) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("what", "group", "client", "time", "millis", "success");
            for (TraceStep step : admin.messages().trace(id)) {
                listing.row(
                        step.kind(),
                        step.group(),
                        step.client(),
                        Moments.text(step.timeMillis()),
                        step.costMillis(),
                        step.success());
            }
            output.show(listing);
            nameServers.warnOfMissingRows(admin.catalog().offlineGroups());
            if (listing.rows().isEmpty()) {
                output.warn("Warning: message " + id
                        + " has no trace: check the id, and that its clients have tracing enabled");
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "probe",
            description = {
                "Measure send latency with test messages.",
                "The command sends to each queue of a topic, or to each broker group."
            },
            footer = "triad message probe --count 100",
            mixinStandardHelpOptions = true)
    int probe(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Mixin OnlyClusterOption onlyCluster,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "TOPIC",
                            description =
                                    "Topic that receives the test messages. Default: each broker group's own test topic.")
                    @Nullable
                    String topic,
            @Option(
                            names = "--count",
                            paramLabel = "N",
                            defaultValue = "10",
                            description = "Messages per queue. Default: ${DEFAULT-VALUE}.")
                    int count,
            @Option(
                            names = "--size",
                            paramLabel = "BYTES",
                            defaultValue = "128",
                            description = "Body size. Default: ${DEFAULT-VALUE}.")
                    int size) {
        try (Admin admin = nameServers.admin();
                Producer producer = Producer.builder("triad-admin")
                        .nameServers(nameServers.addresses())
                        .compression(Compression.NONE) // measures the requested size
                        .build();
                WaitProgress unused = WaitProgress.start(command, "sending test messages")) {
            onlyCluster.require(admin);
            List<String> topics = topic != null
                    ? List.of(topic)
                    : admin.groups().stream().map(GroupMembers::brokerName).toList();
            Listing listing = new Listing("broker", "queue", "sent", "meanMillis", "maxMillis");
            for (String name : topics) {
                TopicLayout layout = admin.topic(name)
                        .orElseThrow(() -> new CommandFailure(admin.catalog().whyNoRoute(name)));
                layout.writeQueues().forEach(queue -> probe(producer, queue, count, size, listing));
            }
            output.show(listing);
        }
        return ExitCode.OK;
    }

    private static void probe(Producer producer, MessageQueue queue, int count, int size, Listing listing) {
        long longest = 0;
        long begin = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long sent = System.nanoTime();
            producer.send(new Message(queue.topic(), new byte[size]), queue);
            longest = Math.max(longest, System.nanoTime() - sent);
        }
        double mean = (System.nanoTime() - begin) / 1e6 / Math.max(1, count);
        listing.row(queue.brokerName(), queue.queueId(), count, Listing.rounded(mean), Listing.rounded(longest / 1e6));
    }

    /** Adds all fields of a message to {@code details}, and returns {@code details}. */
    static Details addAll(ReceivedMessage message, int failures, Details details, OutputOption output) {
        details.with("topic", message.queue().topic())
                .with("broker", message.queue().brokerName())
                .with("queue", message.queue().queueId())
                .with("offset", PendingMessages.offset(message))
                .with("waiting", PendingMessages.reason(message))
                .with("id", message.msgId())
                .with("position id", message.offsetMsgId())
                .with("sent", Moments.text(message.bornTimestamp()))
                .with("stored", Moments.text(message.storeTimestamp()))
                .with("sender", message.bornHost().toString().substring(1))
                .with("failed to consume", failures);
        ExpiryStamp expiry = ExpiryStamp.parse(message.property(PropertyName.EXPIRY));
        if (expiry != null) {
            details.with("time to live ends", Moments.text(expiry.expiresAt())).with("expired", expiry.wasExpired());
        }
        details.withEach("property", "properties", message.properties());
        return output.isTable()
                ? details.with("body", BodyText.line(message, Integer.MAX_VALUE))
                : details.with("body", BodyText.text(message).orElse(null))
                        .with("bodyBase64", BodyText.base64(message).orElse(null))
                        .with("flag", message.flag());
    }

    static ListingStream messages(OutputOption output, String... beforeBody) {
        List<String> columns =
                new ArrayList<>(List.of("broker", "queue", "offset", "waiting", "stored", "id", "tag", "keys"));
        Collections.addAll(columns, beforeBody);
        columns.add("body");
        if (!output.isTable()) {
            Collections.addAll(columns, "bodyBase64", "topic", "flag", "properties");
        }
        return output.stream(new Listing(columns.toArray(String[]::new)));
    }

    /** Adds a row for the message. A table truncates a long body; JSON and YAML have all of it. */
    static void add(
            ReceivedMessage message, ListingStream listing, OutputOption output, @Nullable Object... beforeBody) {
        List<@Nullable Object> row = new ArrayList<>();
        Collections.<@Nullable Object>addAll(
                row,
                message.queue().brokerName(),
                message.queue().queueId(),
                PendingMessages.offset(message),
                PendingMessages.reason(message),
                Moments.text(message.storeTimestamp()),
                message.msgId(),
                message.tag(),
                message.keys());
        Collections.<@Nullable Object>addAll(row, beforeBody);
        if (output.isTable()) {
            row.add(BodyText.line(message, MAX_TEXT));
        } else {
            row.add(BodyText.text(message).orElse(null));
            row.add(BodyText.base64(message).orElse(null));
            row.addAll(List.of(message.topic(), message.flag(), message.properties()));
        }
        listing.row(row.toArray());
    }

    /** The time range and the result limit of a query. */
    static final class Window {
        @Option(
                names = "--from",
                paramLabel = "TIME",
                defaultValue = "begin",
                description =
                        "Earliest store time: 2026-12-17T10:00, an age such as 90m, or epoch milliseconds. Default: begin.")
        private String from = "begin";

        @Option(
                names = "--to",
                paramLabel = "TIME",
                defaultValue = "now",
                description = "Latest store time, in the same forms as --from. Default: now.")
        private String to = "now";

        @Option(
                names = "--max",
                paramLabel = "N",
                defaultValue = "100",
                description = "Maximum number of messages. Default: 100.")
        private int max = 100;

        long from() {
            return Moments.parse(from);
        }

        long to() {
            return Moments.parse(to);
        }

        /** The exclusive end of the range; {@link Long#MAX_VALUE} if the range is open. */
        long endExclusive() {
            long last = to();
            return last == Long.MAX_VALUE ? last : last + 1;
        }
    }
}
