package io.triadmq.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.triadmq.client.admin.GroupMembers;
import io.triadmq.protocol.command.Bundle;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.CommandCodec;
import io.triadmq.protocol.command.FrameBuffer;
import io.triadmq.protocol.command.MalformedFrameException;
import io.triadmq.testing.TcpRelay;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Puts a relay between one client and each server, so that a test can cut that client off while the others stay connected. The
 * relays replace the servers' addresses in routes and leader hints. Thread-safe.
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
    private final AtomicReference<String> fieldOfLostResponse = new AtomicReference<>();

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

    /** Drops the next response that has this header field. */
    void loseResponseWith(String field) {
        fieldOfLostResponse.set(field);
    }

    boolean hasLostTheResponse() {
        return fieldOfLostResponse.get() == null;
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
        FrameBuffer forwarded = new FrameBuffer();
        for (Command response : decode(TcpRelay.readFrame(in))) {
            String field = fieldOfLostResponse.get();
            boolean lost = field != null
                    && response.fields().get(field) != null
                    && fieldOfLostResponse.compareAndSet(field, null);
            if (!lost && !faults.containsKey(server)) {
                replaceAddresses(server, response);
                CommandCodec.encode(response, forwarded);
            }
        }
        return forwarded.toByteArray();
    }

    private void replaceAddresses(String server, Command response) {
        String leader = response.fields().get("leader");
        if (leader != null && relays.containsKey(leader)) {
            response.with("leader", relayOf(leader));
        }
        if (server.equals(nameServer) && response.body() != null) {
            String json = new String(response.body(), ISO_8859_1);
            for (String address : relays.keySet()) {
                json = json.replace(address + '"', relayOf(address) + '"');
            }
            response.withBody(json.getBytes(ISO_8859_1));
        }
    }

    private static List<Command> decode(byte[] frame) throws IOException {
        try {
            if (frame[Integer.BYTES] != Bundle.TYPE) {
                return List.of(CommandCodec.decode(ByteBuffer.wrap(frame)));
            }
            byte[] parts = Arrays.copyOfRange(frame, CommandCodec.PREFIX_BYTES, frame.length);
            return Bundle.decode(parts, parts.length);
        } catch (MalformedFrameException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        relays.values().forEach(TcpRelay::close);
    }
}
