package stock;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/**
 * Runs commands of the stock administration tool, all in this one JVM: one per line of standard input, which has the
 * seconds that it may take and the arguments that the tool would be started with, separated by tabs. What comes back on
 * standard output:
 *
 * <pre>
 * |a line that the command printed, to either stream
 * CODE request-code response-code remark     for each request that was answered
 * END, or STUCK when it was still running after its time and was given up
 * </pre>
 *
 * <p>A command that ends the JVM, which the tool does on wrong usage, ends this one; its output comes before that. Words
 * that begin with a plus are for {@link Applications}.
 */
public final class Mqadmin {
    /** The wait for an interrupted command to exit, so that its output is not attributed to the next command. */
    private static final long INTERRUPTED_MILLIS = 20_000;

    private final PrintStream answers;
    private final Answers codes;
    private ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private Mqadmin(PrintStream answers) {
        this.answers = answers;
        this.codes = new Answers();
    }

    /** Argument: the NameServers. */
    public static void main(String[] args) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, "UTF-8");
        Mqadmin tool = new Mqadmin(answers);
        Runtime.getRuntime().addShutdownHook(new Thread(tool::report));
        Applications applications = new Applications(args[0]);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        answers.println("END");
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split("\t");
            boolean ended = true;
            if (line.startsWith("+")) {
                applications.run(words, answers);
            } else {
                ended = tool.run(Long.parseLong(words[0]), Arrays.copyOfRange(words, 1, words.length));
            }
            tool.report();
            answers.println(ended ? "END" : "STUCK");
        }
        applications.close();
        System.exit(0);
    }

    /** Returns false if the command timed out. */
    private boolean run(long seconds, String[] words) throws Exception {
        PrintStream captured = new PrintStream(printed, true, "UTF-8");
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setOut(captured);
        System.setErr(captured);
        try {
            Thread command = new Thread(() -> MQAdminStartup.main0(words, codes), "command");
            command.setDaemon(true);
            command.start();
            command.join(TimeUnit.SECONDS.toMillis(seconds));
            boolean ended = !command.isAlive();
            if (!ended) {
                // Discard the output that the interrupt causes.
                byte[] said = printed.toByteArray();
                command.interrupt();
                command.join(INTERRUPTED_MILLIS);
                printed = new ByteArrayOutputStream();
                printed.write(said);
            }
            return ended;
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    private synchronized void report() {
        String text = new String(printed.toByteArray(), StandardCharsets.UTF_8);
        printed = new ByteArrayOutputStream();
        if (!text.isEmpty()) {
            text.lines().forEach(line -> answers.println("|" + line));
        }
        codes.drainTo(answers);
    }
}
