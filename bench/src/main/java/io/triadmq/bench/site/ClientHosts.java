package io.triadmq.bench.site;

import io.triadmq.bench.site.process.ClientHost;
import io.triadmq.bench.site.process.SiteSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The processes that run a site's clients. */
final class ClientHosts implements AutoCloseable {
    /** 500 clients with about 2,000 threads. */
    private static final int SERVICES_PER_HOST = 250;

    /**
     * The hosts stand for other machines, so the servers and the timed sends get the CPU first. Where Linux shares the CPU out
     * by session, only the session's priority counts. Linux allows a user one change of it in 100 ms.
     */
    private static final List<String> LOW_PRIORITY = List.of(
            "setsid",
            "sh",
            "-c",
            "for try in 1 2 3; do echo 7 >/proc/self/autogroup && break; sleep 0.2; done; exec nice -n 10 \"$@\"",
            "sh");

    /** Shorter than an event's timeout, so that a host can still name the missing messages. */
    private static final long DELIVERY_TIMEOUT_SECONDS =
            SiteServers.TIMEOUT.minusMinutes(1).toSeconds();

    private final List<ChildJvm> hosts = new ArrayList<>();
    private final SiteSize size;

    /** @param library {@code own} or {@code stock} */
    ClientHosts(SiteSize size, String nameServer, String library, String classPath, Path directory) throws IOException {
        this.size = size;
        for (int first = 0; first < size.services(); first += SERVICES_PER_HOST) {
            int end = Math.min(size.services(), first + SERVICES_PER_HOST);
            List<String> main = List.of(
                    ClientHost.class.getName(),
                    nameServer,
                    size.name(),
                    library,
                    Integer.toString(first),
                    Integer.toString(end));
            hosts.add(new ChildJvm("clients-" + hosts.size(), LOW_PRIORITY, classPath, directory, main));
        }
    }

    List<Long> pids() {
        return hosts.stream().map(ChildJvm::pid).toList();
    }

    /** Starts all clients, or replaces them one by one if they run. */
    void deploy() throws Exception {
        int running = askAll("deploy");
        if (running != size.clients()) {
            throw new IllegalStateException(running + " clients run, expected " + size.clients());
        }
    }

    void awaitDelivery(int round, int messagesPerTopic) throws Exception {
        askAll("await " + round + " " + messagesPerTopic + " " + DELIVERY_TIMEOUT_SECONDS);
    }

    /** Sends one message to each topic with RocketMQ's producer. */
    void sendStockRound(int round) throws Exception {
        askAll("stock-round " + round);
    }

    /** Returns the number of running clients. */
    private int askAll(String command) throws Exception {
        int running = 0;
        for (CompletableFuture<String> answer :
                hosts.stream().map(host -> host.ask(command)).toList()) {
            running += Integer.parseInt(answer.get(SiteServers.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        return running;
    }

    @Override
    public void close() {
        hosts.forEach(ChildJvm::close);
    }
}
