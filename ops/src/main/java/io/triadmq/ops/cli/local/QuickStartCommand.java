package io.triadmq.ops.cli.local;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The programs behind {@code bin/tools.sh}. Their topic, groups and output are those of RocketMQ's quick start.
 *
 * <p>The two quick-start programs run on TriadMQ's client, with RocketMQ's class names, group names and topic {@code
 * TopicTest}. Both take {@code --count N}.
 */
@Command(
        name = "quickstart",
        hidden = true,
        description = "Run RocketMQ's quick start, for bin/tools.sh.",
        subcommands = {QuickStartCommand.Produce.class, QuickStartCommand.Consume.class},
        mixinStandardHelpOptions = true)
public final class QuickStartCommand {
    private static final String TOPIC = "TopicTest";

    /** The first send meets a client, a NameServer and a broker that all have just started, and it creates the topic. */
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(15);

    private QuickStartCommand() {}

    private static int positive(int count) {
        if (count < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--count must be at least 1, got " + count);
        }
        return count;
    }

    @Command(
            name = "produce",
            description = "Send messages to " + TOPIC + " and print each result.",
            footer = "triad quickstart produce --count 10",
            mixinStandardHelpOptions = true)
    static final class Produce implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Mixin
        private NameServerOption nameServers;

        @Option(names = "--count", paramLabel = "N", description = "Messages to send. Default: ${DEFAULT-VALUE}.")
        private int count = 1000;

        @Override
        public Integer call() {
            int messages = positive(count);
            PrintWriter out = command.commandLine().getOut();
            try (Producer producer = Producer.builder("please_rename_unique_group_name")
                    .nameServers(nameServers.addresses())
                    .sendTimeout(SEND_TIMEOUT)
                    .build()) {
                for (int i = 0; i < messages; i++) {
                    byte[] body = ("Hello RocketMQ " + i).getBytes(StandardCharsets.UTF_8);
                    out.println(producer.send(new Message(TOPIC, "TagA", body)));
                }
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "consume",
            description = "Print all messages of " + TOPIC + " until Ctrl-C.",
            footer = "triad quickstart consume --count 10",
            mixinStandardHelpOptions = true)
    static final class Consume implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Mixin
        private NameServerOption nameServers;

        @Option(names = "--count", paramLabel = "N", description = "Exit after at least N messages.")
        private @Nullable Integer count;

        @Override
        public Integer call() throws InterruptedException {
            CountDownLatch remaining = new CountDownLatch(count == null ? Integer.MAX_VALUE : positive(count));
            PrintWriter out = command.commandLine().getOut();
            try (PushConsumer consumer = PushConsumer.builder("please_rename_unique_group_name_4")
                    .nameServers(nameServers.addresses())
                    .startPosition(StartPosition.first())
                    .subscribe(TOPIC, "*")
                    .startConcurrent(messages -> {
                        for (ReceivedMessage message : messages) {
                            out.println(line(message));
                            remaining.countDown();
                        }
                        return ConcurrentListener.Result.SUCCESS;
                    })) {
                // Closing commits the offsets, so that the next run does not print these messages again.
                Runtime.getRuntime().addShutdownHook(new Thread(consumer::close, "quickstart-close"));
                out.println("Consumer Started.");
                remaining.await();
            }
            return ExitCode.OK;
        }

        private static String line(ReceivedMessage message) {
            String body = new String(message.body(), StandardCharsets.UTF_8).replaceAll("\\p{Cc}", " ");
            return Thread.currentThread().getName() + " Receive New Messages: [" + message + "] " + body;
        }
    }
}
