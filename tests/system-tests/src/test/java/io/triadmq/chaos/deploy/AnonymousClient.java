package io.triadmq.chaos.deploy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A program that tries ports of one host with no certificate and no password, with and without TLS. It prints a line for each
 * request that was served. Its arguments are the host and the ports. {@link Outsider} runs it on another {@link Machine}.
 * {@code .ci/guest} compiles this file alone, so it uses only the JDK.
 */
final class AnonymousClient {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private record Request(String name, int code, String topic) {}

    private static final List<Request> REQUESTS = List.of(
            new Request("pull", 11, "TopicTest"),
            new Request("topics", 21, "TopicTest"),
            new Request("route", 105, "TopicTest"),
            new Request("brokers", 106, "TopicTest"),
            new Request("topics", 206, "TopicTest"),
            new Request("delete", 215, "Absent"),
            new Request("delete", 216, "Absent"));

    private interface Exchange {
        boolean isServed(Socket socket) throws IOException;
    }

    private AnonymousClient() {}

    static void main(String[] arguments) throws GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {new AnyServer()}, null);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String port : List.of(arguments).subList(1, arguments.length)) {
                InetSocketAddress address = new InetSocketAddress(arguments[0], Integer.parseInt(port));
                threads.execute(() -> attempt(tls, address, "raft", AnonymousClient::answersRaftPing));
                for (Request request : REQUESTS) {
                    threads.execute(() -> attempt(tls, address, request.name(), socket -> serves(socket, request)));
                }
            }
        }
    }

    private static void attempt(SSLContext tls, InetSocketAddress address, String name, Exchange exchange) {
        for (boolean encrypted : List.of(false, true)) {
            try (Socket socket = encrypted ? tls.getSocketFactory().createSocket() : new Socket()) {
                socket.connect(address, TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                if (exchange.isServed(socket)) {
                    System.out.println(address.getPort() + " " + name);
                }
            } catch (IOException refused) {
                // The port is closed to this client, or speaks another protocol.
            }
        }
    }

    private static boolean serves(Socket socket, Request request) throws IOException {
        // The fields are valid for each request. The deleted topic does not exist, so an open server stays as it is.
        String json = """
                {"code": %d, "flag": 0, "opaque": 1, "language": "JAVA", "version": 0, "extFields":
                 {"topic": "%s", "consumerGroup": "please_rename_unique_group_name_4", "queueId": "0", "queueOffset": "0",
                  "maxMsgNums": "1", "sysFlag": "4", "commitOffset": "0", "suspendTimeoutMillis": "0", "subscription": "*",
                  "subVersion": "0"}}""".formatted(request.code(), request.topic());
        byte[] header = json.getBytes(StandardCharsets.UTF_8);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(8 + header.length)
                        .putInt(4 + header.length)
                        .putInt(header.length)
                        .put(header)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        return length > 0
                && length < MAX_RESPONSE_BYTES
                && new String(in.readNBytes(length), StandardCharsets.ISO_8859_1).contains("\"code\":0,");
    }

    /** A Raft port that accepts a connection answers the 22 bytes of a ping with a response, which begins with 1 and 0. */
    private static boolean answersRaftPing(Socket socket) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(22)
                        .put(new byte[] {1, 1, 0, 0, 1, 0, 0, 0, 0, 1})
                        .array());
        return new DataInputStream(socket.getInputStream()).readInt() == 0x0100_0000;
    }

    /** The client has no CA either. */
    private static final class AnyServer implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
