package io.triadmq.raftlog.jraft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.triadmq.raftlog.PeerCompression;
import io.triadmq.raftlog.PeerSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Servers, clients and sockets on the loopback interface, which end with the test. */
final class Wire implements AutoCloseable {
    static final int TIMEOUT_MILLIS = 60_000;

    /** The terms of the requests that the servers have processed. */
    final List<Long> received = new CopyOnWriteArrayList<>();

    final BlockingQueue<Endpoint> connected = new LinkedBlockingQueue<>();
    volatile byte[] lastData = {};

    private final ExecutorService entryThread = Executors.newSingleThreadExecutor();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    static AppendEntriesRequest heartbeat() {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setTerm(0)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .build();
    }

    static AppendEntriesRequest entries(long term, int dataBytes) {
        return heartbeat().toBuilder()
                .setTerm(term)
                .setData(ByteString.copyFrom(new byte[dataBytes]))
                .build();
    }

    static Endpoint addressOf(PeerServer server) {
        return new Endpoint("127.0.0.1", server.boundPort());
    }

    /** Answers with the request's term and the size of its data. Leaves a negative term unanswered. */
    PeerServer server(PeerSecurity security) {
        return server(security, null);
    }

    PeerServer server(PeerSecurity security, @Nullable PeerCompression compression) {
        PeerServer server = new PeerServer(new Endpoint("127.0.0.1", 0), security, compression);
        server.registerProcessor(new RpcProcessor<AppendEntriesRequest>() {
            @Override
            public void handleRequest(RpcContext context, AppendEntriesRequest request) {
                lastData = request.getData().toByteArray();
                received.add(request.getTerm());
                if (request.getTerm() >= 0) {
                    context.sendResponse(AppendEntriesResponse.newBuilder()
                            .setTerm(request.getTerm())
                            .setSuccess(true)
                            .setLastLogIndex(request.getData().size())
                            .build());
                }
            }

            @Override
            public String interest() {
                return AppendEntriesRequest.class.getName();
            }

            @Override
            public Executor executor() {
                return entryThread;
            }
        });
        server.init(null);
        open.push(server::shutdown);
        return server;
    }

    PeerClient client(PeerNetwork network) {
        return closing(new PeerClient(network, connected::add));
    }

    PeerClient client(PeerSecurity security) {
        return client(new PeerNetwork(name -> name, name -> false, security));
    }

    Socket socket(PeerServer server) throws IOException {
        Socket socket = closing(new Socket(InetAddress.getLoopbackAddress(), server.boundPort()));
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    <T extends AutoCloseable> T closing(T resource) {
        open.push(resource);
        return resource;
    }

    static CompletableFuture<Object> send(PeerClient client, Endpoint to, Message request, int timeoutMillis)
            throws RemotingException {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        InvokeCallback callback = (response, failure) -> {
            if (Thread.currentThread().getName().startsWith("raft-client")) {
                answer.completeExceptionally(new AssertionError("the callback ran on the event loop"));
            } else if (failure != null) {
                answer.completeExceptionally(failure);
            } else {
                answer.complete(response);
            }
        };
        client.call(to, request, callback, timeoutMillis);
        return answer;
    }

    static AppendEntriesResponse ask(PeerClient client, Endpoint to, Message request) throws Exception {
        return (AppendEntriesResponse)
                send(client, to, request, TIMEOUT_MILLIS).get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
        entryThread.shutdownNow();
    }
}
