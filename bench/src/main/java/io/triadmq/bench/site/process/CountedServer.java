package io.triadmq.bench.site.process;

import io.triadmq.bench.site.process.RequestCounter.Subject;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.FutureTask;

/** Runs the main class of a broker or NameServer, and counts the requests that it receives. */
public final class CountedServer {
    /** The system property that names the {@link Subject}. */
    public static final String SUBJECT = "triad.bench.counted";

    private CountedServer() {}

    /** @param args the end of the server's usual command line: {@code -cp PATH MAIN_CLASS ARGUMENT...} */
    public static void main(String[] args) throws Exception {
        Method main = Class.forName(args[2]).getMethod("main", String[].class);
        Object arguments = Arrays.copyOfRange(args, 3, args.length);
        FutureTask<?> server = new FutureTask<>(() -> main.invoke(null, arguments));
        CountingTransport.forServer(RequestCounter.of(Subject.valueOf(System.getProperty(SUBJECT))))
                .newThread(server)
                .start();
        server.get();
    }
}
