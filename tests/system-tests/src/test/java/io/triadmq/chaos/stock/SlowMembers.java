package io.triadmq.chaos.stock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.chaos.upgrade.Release;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.testing.Waiter;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A process with concurrent members of one consumer group. The body of each message is a number, and the call for one number in 50
 * takes 2 s. The process uses only the API of the last release.
 */
final class SlowMembers implements AutoCloseable {
    private static final String ADD = "add";
    private static final String CLOSE_OLDEST = "close";
    private static final String DONE = "done";
    private static final String CALL = "call ";
    private static final int SLOW_EVERY = 50;
    private static final long SLOW_MILLIS = 2_000;
    private static final Waiter WAIT = Waiter.within(Duration.ofMinutes(2)).everyMillis(10);

    private final Queue<Integer> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final LineProcess process;

    /** @param release null for the current client */
    SlowMembers(@Nullable Release release, String nameServers, String group, String topic, Path directory)
            throws IOException, InterruptedException {
        List<String> command = OwnProgram.command(SlowMembers.class, nameServers, group, topic);
        if (release != null) {
            int classPath = command.indexOf("-cp") + 1;
            command.set(classPath, release.classPath() + File.pathSeparator + command.get(classPath));
        }
        process = LineProcess.start(command, directory.resolve(group + "-" + release + ".log"), this::read);
    }

    private void read(String line) {
        if (line.equals(DONE)) {
            unanswered.decrementAndGet();
        } else if (line.startsWith(CALL)) {
            calls.add(Integer.parseInt(line.substring(CALL.length())));
        }
    }

    void add() {
        run(ADD);
    }

    void closeOldest() {
        run(CLOSE_OLDEST);
    }

    private void run(String command) {
        unanswered.incrementAndGet();
        process.say(command);
        WAIT.until(command + "; see " + process.errors(), () -> unanswered.get() == 0);
    }

    /** The numbers of the calls that have begun since {@link #forgetCalls}. */
    List<Integer> calls() {
        return List.copyOf(calls);
    }

    void forgetCalls() {
        calls.clear();
    }

    @Override
    public void close() {
        process.close();
    }

    /** Takes the NameServers, the consumer group and the topic. Ends with its standard input. */
    public static void main(String[] arguments) throws IOException {
        Deque<PushConsumer> members = new ArrayDeque<>();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            if (command.equals(ADD)) {
                members.add(PushConsumer.builder(arguments[1])
                        .nameServers(arguments[0])
                        .subscribe(arguments[2], "*")
                        .startPosition(StartPosition.first())
                        .startConcurrent(SlowMembers::consume));
            } else {
                members.remove().close();
            }
            System.out.println(DONE);
        }
        Runtime.getRuntime().halt(0);
    }

    private static ConcurrentListener.Result consume(List<ReceivedMessage> messages) throws InterruptedException {
        for (ReceivedMessage message : messages) {
            int number = Integer.parseInt(new String(message.body(), UTF_8));
            System.out.println(CALL + number);
            if (new SplittableRandom(number).nextInt(SLOW_EVERY) == 0) {
                TimeUnit.MILLISECONDS.sleep(SLOW_MILLIS);
            }
        }
        return ConcurrentListener.Result.SUCCESS;
    }
}
