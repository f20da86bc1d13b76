package io.triadmq.bench.load;

import io.triadmq.ops.load.AsyncSends;
import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Consumption;
import io.triadmq.ops.load.Fields;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Schedule;
import io.triadmq.ops.load.SyncSends;
import io.triadmq.ops.load.Workload;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Main of the load generator: does what the lines of its standard input say and answers each with one line, {@code ok},
 * {@code report} or {@code failed}. It ends with its input, so that it never outlives the bench.
 *
 * <pre>
 * create  topic queues           create a topic
 * database url                   name the database of later workloads
 * start   workload ...           start a workload
 * variant name                   send with another setting of the client
 * begin / end                    begin a window; end it and report
 * progress                       what happened so far
 * stop                           stop the workload
 * </pre>
 */
public final class LoadGenerator {
    private final MessagingClient client;
    private @Nullable Workload workload;
    private Meter meter = new Meter();
    private String databaseUrl = "";

    private LoadGenerator(MessagingClient client) {
        this.client = client;
    }

    /** @param args class of the client (its constructor takes the address), name servers or gRPC endpoints */
    public static void main(String[] args) throws Exception {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        // The clients' chatter must not get between the answers.
        System.setOut(System.err);
        MessagingClient client = newClient(args[0], args[1]);
        out.println(Fields.of("ready").format());
        LoadGenerator generator = new LoadGenerator(client);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        generator.serve(in, out);
        // Stock clients leave threads behind that would keep the process alive.
        Runtime.getRuntime().halt(0);
    }

    private static MessagingClient newClient(String className, String nameServers) throws ReflectiveOperationException {
        try {
            return Class.forName(className)
                    .asSubclass(MessagingClient.class)
                    .getConstructor(String.class)
                    .newInstance(nameServers);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("the client does not start: " + e.getCause(), e.getCause());
        }
    }

    private void serve(BufferedReader in, PrintStream out) throws IOException {
        String line = in.readLine();
        while (line != null) {
            out.println(answer(Fields.parse(line)).format());
            line = in.readLine();
        }
    }

    private Fields answer(Fields command) {
        try {
            return handle(command);
        } catch (Exception e) {
            e.printStackTrace();
            return Fields.of("failed").with("error", e);
        }
    }

    private Fields handle(Fields command) throws Exception {
        Fields ok = Fields.of("ok");
        switch (command.word()) {
            case "create" -> client.createTopic(command.text("topic"), command.number("queues"));
            case "database" -> databaseUrl = command.text("url");
            case "start" -> start(command);
            case "variant" -> client.useVariant(command.text("name"));
            case "begin" -> meter.begin();
            case "end" -> {
                Fields report = meter.end();
                Workload current = workload;
                return current == null ? report : current.describe(report);
            }
            case "progress" -> {
                Fields progress = ok.with("messages", meter.messages());
                Workload current = workload;
                return current == null ? progress : current.describe(progress);
            }
            case "stop" -> {
                Workload current = workload;
                workload = null;
                if (current != null) {
                    current.stop();
                }
                return ok.with("messages", meter.messages()).with("errors", meter.errors());
            }
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return ok;
    }

    private void start(Fields command) throws Exception {
        if (workload != null) {
            throw new IllegalStateException("a workload runs already");
        }
        meter = new Meter();
        meter.begin();
        Workload next = create(command);
        workload = next;
        next.start();
    }

    /** If the command has several topics, the sends go to {@code topic-0}, {@code topic-1}, ... in turn. */
    private AsyncSends.Send asyncSend(String topic, Fields command) {
        Supplier<byte[]> bodies = bodies(command);
        if (command.values().containsKey("key")) {
            String key = command.text("key");
            return (due, done) -> client.sendInOrder(topic, key, bodies.get(), done);
        }
        int count = command.number("topics");
        List<String> topics = count == 0
                ? List.of(topic)
                : IntStream.range(0, count).mapToObj(i -> topic + "-" + i).toList();
        AtomicInteger next = new AtomicInteger();
        return (due, done) ->
                client.sendAsync(topics.get(Math.floorMod(next.getAndIncrement(), topics.size())), bodies.get(), done);
    }

    private static Supplier<byte[]> bodies(Fields command) {
        if (command.values().containsKey("json")) {
            return new JsonBodies(command.number("bytes"));
        }
        byte[] body = Bodies.random(command.number("bytes"));
        return () -> body;
    }

    private Workload create(Fields command) {
        String topic = command.text("topic");
        return switch (command.text("workload")) {
            case "sync" -> {
                byte[] body = Bodies.random(command.number("bytes"));
                yield new SyncSends(
                        due -> client.send(topic, body), meter, Schedule.unlimited(), command.number("threads"));
            }
            case "independent" -> {
                Supplier<byte[]> bodies = bodies(command);
                yield new IndependentSends(due -> client.send(topic, bodies.get()), meter, command.number("perSecond"));
            }
            case "paced" ->
                new PacedSends(
                        client,
                        meter,
                        topic,
                        command.number("bytes"),
                        command.number("threads"),
                        command.number("perSecond"));
            case "searches" ->
                new SearchFlood(client, meter, topic, command.number("bytes"), command.number("connections"));
            case "transactions" ->
                new Transactions(client, meter, topic, command.number("bytes"), command.number("threads"));
            case "async" ->
                new AsyncSends(asyncSend(topic, command), meter, Schedule.unlimited(), command.number("inFlight"));
            case "keys" -> {
                byte[] body = Bodies.random(command.number("bytes"));
                yield new AsyncSends(
                        (due, done) -> client.sendInOrder(
                                topic, "key-" + ThreadLocalRandom.current().nextInt(100_000), body, done),
                        meter,
                        Schedule.unlimited(),
                        command.number("inFlight"));
            }
            case "keyed-stream" -> new KeyedStream(client, meter, command);
            case "batch" ->
                new BatchSends(
                        client,
                        meter,
                        topic,
                        command.number("bytes"),
                        command.number("threads"),
                        command.number("batch"),
                        command.isTrue("parts"),
                        command.longNumber("limit"));
            case "consume" ->
                new Consumption(
                        sink -> command.isTrue("part")
                                ? client.subscribeToPart(topic, command.text("group"), sink)
                                : client.subscribe(topic, command.text("group"), sink),
                        meter);
            case "keyed-backlog-fill" -> new KeyedBacklogFill(client, meter, command);
            case "keyed-backlog-read" ->
                new KeyedBacklogRead(
                        sink -> command.isTrue("queueByQueue")
                                ? client.readQueueByQueue(topic, command.text("group"), sink)
                                : client.subscribeInOrder(topic, command.text("group"), sink),
                        meter,
                        command.number("bytes"));
            case "receive" -> new Receives(client, meter, topic, command.text("group"), command.number("members"));
            case "delayed", "retried" ->
                new ConsumedSends(
                        client,
                        meter,
                        topic,
                        command.text("group"),
                        command.number("bytes"),
                        command.number("threads"),
                        command.text("workload").equals("retried"));
            case "e2e" ->
                new PacedRoundTrips(
                        client,
                        meter,
                        topic,
                        command.text("group"),
                        command.number("bytes"),
                        command.number("perSecond"));
            case "database" -> new DatabaseTransactions(client, meter, databaseUrl, command);
            case "payment-fill" -> new PaymentFill(client, meter, command);
            case "payment-drain" -> new PaymentDrain(client, meter, databaseUrl, command);
            case "keyed" -> new KeyedFill(meter, command);
            case "members" -> new ManyConsumers(meter, command);
            case "failover" ->
                new FailoverProbe(client, meter, topic, command.number("bytes"), command.number("threads"));
            default -> throw new IllegalArgumentException("unknown workload " + command);
        };
    }
}
