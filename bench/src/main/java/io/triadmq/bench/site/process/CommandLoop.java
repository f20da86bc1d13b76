package io.triadmq.bench.site.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * Serves the benchmark's commands in a child process, each on a thread of its own. A command is the line {@code ID NAME NUMBER...}.
 * Its answer is {@code ID ok RESULT} or {@code ID failed REASON}. The process ends with its standard input.
 */
final class CommandLoop {
    interface Handler {
        String run(String name, int[] numbers) throws Exception;
    }

    private CommandLoop() {}

    static void serve(Handler handler) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ", -1);
            new Thread(() -> answers.println(words[0] + " " + answer(handler, words)), words[1]).start();
        }
        Runtime.getRuntime().halt(0);
    }

    private static String answer(Handler handler, String[] words) {
        try {
            return "ok "
                    + handler.run(
                            words[1],
                            Stream.of(words).skip(2).mapToInt(Integer::parseInt).toArray());
        } catch (Throwable e) { // also a lack of memory or threads
            e.printStackTrace();
            return "failed " + e.toString().replace('\n', ' ');
        }
    }
}
