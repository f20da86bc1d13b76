package sdk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;

/**
 * An application of the gRPC SDK that a test remote-controls with lines of {@link Fields}. The drivers in the other
 * languages take the same commands.
 *
 * <p>A command has a number {@code call}, a {@code verb} and the name of a {@code client}. Commands run concurrently. The
 * answer has the same {@code call}, and {@code error} if the SDK threw. A line without {@code call} is a message that the
 * named client has received, or has been asked to check.
 *
 * <pre>
 * verb      fields; optional ones in brackets                                                   answer
 * producer  CONNECTION topic [check=COMMIT|ROLLBACK|UNKNOWN]
 * send      topic body [tag keys p.NAME messageGroup deliverAt priority end=commit|rollback|none] id [handle]
 * recall    topic handle                                                                         id
 * simple    CONNECTION group topic awaitMillis [tags | sql]
 * receive   max invisibleMillis                                                                  count
 * ack       id
 * hide      id invisibleMillis
 * push      CONNECTION group topic [tags | sql] [failTag]
 *           Java only: [failOnceTag] fails a message's first delivery; [holdTag] blocks the listener until close
 * close     of a consumer; Java only
 *
 * CONNECTION: endpoints [user password] [tls=true|false] [timeoutMillis]; whatever is absent has the SDK's default
 * Go remoting only: [fifo=true] for producer and push, [retries] for push. Python only: [async=true] for send.
 * </pre>
 */
public final class Driver {
    private final PrintStream out;
    private final Producers producers;
    private final Consumers consumers;

    private Driver(PrintStream out) {
        this.out = out;
        this.producers = new Producers(out::println);
        this.consumers = new Consumers(out::println);
    }

    public static void main(String[] args) throws IOException {
        Driver driver = new Driver(takeStandardOutput());
        ExecutorService threads = Executors.newCachedThreadPool();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            Fields command = Fields.parse(line);
            threads.execute(() -> driver.answer(command));
        }
        // Closing a PushConsumer would wait for its long polls.
        Runtime.getRuntime().halt(0);
    }

    /** Sends whatever libraries print to the standard error, so that it is not taken for an answer. */
    static PrintStream takeStandardOutput() {
        PrintStream out = new PrintStream(System.out, true, UTF_8);
        System.setOut(System.err);
        return out;
    }

    static ClientConfiguration connection(Fields command) {
        ClientConfigurationBuilder builder = ClientConfiguration.newBuilder().setEndpoints(command.get("endpoints"));
        command.find("user")
                .ifPresent(user -> builder.setCredentialProvider(
                        new StaticSessionCredentialsProvider(user, command.get("password"))));
        command.find("namespace").ifPresent(builder::setNamespace);
        command.find("tls").map(Boolean::parseBoolean).ifPresent(builder::enableSsl);
        command.find("timeoutMillis")
                .map(Long::parseLong)
                .map(Duration::ofMillis)
                .ifPresent(builder::setRequestTimeout);
        return builder.build();
    }

    private void answer(Fields command) {
        Fields answer = new Fields().with("call", command.get("call"));
        try {
            run(command, answer);
        } catch (Exception e) {
            e.printStackTrace();
            StringBuilder causes = new StringBuilder(e.toString());
            for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
                causes.append(", caused by ").append(cause);
            }
            answer.with("error", causes);
        }
        out.println(answer);
    }

    private void run(Fields command, Fields answer) throws Exception {
        switch (command.get("verb")) {
            case "producer" -> producers.start(command);
            case "send" -> producers.send(command, answer);
            case "recall" -> producers.recall(command, answer);
            case "simple" -> consumers.startSimple(command);
            case "receive" -> consumers.receive(command, answer);
            case "ack" -> consumers.ack(command);
            case "hide" -> consumers.hide(command);
            case "push" -> consumers.startPush(command);
            case "close" -> consumers.close(command);
            default -> throw new IllegalArgumentException("unknown verb " + command.get("verb"));
        }
    }
}
