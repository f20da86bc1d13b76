package io.triadmq.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.triadmq.client.admin.GroupMembers;
import io.triadmq.testing.TcpRelay;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Puts a relay between one client and each server, so that a test can cut that client off while the others stay connected. The
 * relays replace the servers' addresses in all responses. Thread-safe.
 */
final class ClientNetwork implements AutoCloseable {
    enum Fault {
        /** Each connection ends at its first request. */
        RESET,
        DROP_ALL,
        DROP_RESPONSES
    }

    private static final byte[] NOTHING = {};

    private final String nameServer;

    /** By the server's real address, like {@link #faults}. */
    private final Map<String, TcpRelay> relays = new ConcurrentHashMap<>();

    private final Map<String, Fault> faults = new ConcurrentHashMap<>();
    private final AtomicReference<String> textOfLostResponse = new AtomicReference<>();

    ClientNetwork(String nameServer, List<GroupMembers> brokerGroups) {
        this.nameServer = nameServer;
        addRelay(nameServer);
        brokerGroups.forEach(group -> group.addresses().values().forEach(this::addRelay));
    }

    private void addRelay(String server) {
        int port = Integer.parseInt(server.substring(server.indexOf(':') + 1));
        relays.put(
                server,
                new TcpRelay(
                        TcpRelay.loopback(0),
                        TcpRelay.loopback(port),
                        () -> new TcpRelay.Taps(in -> readRequest(server, in), in -> readResponse(server, in))));
        if (relayOf(server).length() != server.length()) {
            throw new IllegalStateException(relayOf(server) + " cannot replace " + server + " in a frame");
        }
    }

    /** The address to give to the client. */
    String nameServers() {
        return relayOf(nameServer);
    }

    private String relayOf(String server) {
        return NodeConfigs.HOST + ":" + relays.get(server).port();
    }

    void cut(Collection<String> servers, Fault fault) {
        servers.forEach(server -> faults.put(server, fault));
    }

    void heal(Collection<String> servers) {
        servers.forEach(faults::remove);
    }

    /** Drops the next response that contains the text. */
    void loseResponseWith(String text) {
        textOfLostResponse.set(text);
    }

    boolean hasLostTheResponse() {
        return textOfLostResponse.get() == null;
    }

    private byte[] readRequest(String server, DataInputStream in) throws IOException {
        byte[] frame = TcpRelay.readFrame(in);
        Fault fault = faults.get(server);
        if (fault == Fault.RESET) {
            throw new IOException("the test has cut the client off from " + server);
        }
        return fault == Fault.DROP_ALL ? NOTHING : frame;
    }

    private byte[] readResponse(String server, DataInputStream in) throws IOException {
        String frame = new String(TcpRelay.readFrame(in), ISO_8859_1);
        String lost = textOfLostResponse.get();
        if (faults.containsKey(server)
                || (lost != null && frame.contains(lost) && textOfLostResponse.compareAndSet(lost, null))) {
            return NOTHING;
        }
        for (String address : relays.keySet()) {
            frame = frame.replace(address, relayOf(address));
        }
        return frame.getBytes(ISO_8859_1);
    }

    @Override
    public void close() {
        relays.values().forEach(TcpRelay::close);
    }
}
