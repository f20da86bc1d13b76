package io.triadmq.bench.site.process;

import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Makes threads whose {@link Environment} counts requests. A client or server that starts on such a thread is counted for life. */
final class CountingTransport {
    private static final Set<Integer> REFUSALS = Set.of(
            ResponseCode.SYSTEM_BUSY,
            ResponseCode.SERVICE_NOT_AVAILABLE,
            ResponseCode.NO_PERMISSION,
            ResponseCode.POLLING_FULL,
            ResponseCode.FLOW_CONTROL);

    private CountingTransport() {}

    static ThreadFactory forServer(RequestCounter received) {
        Environment system = Environment.current();
        return threadsIn(proxy(Environment.class, (self, method, arguments) -> {
            if (method.getName().equals("startRpcServer")) {
                RequestHandler handler = (RequestHandler) arguments[2];
                arguments[2] = (RequestHandler) (connection, request, responder) -> {
                    received.add(request.code());
                    handler.handle(connection, request, responder);
                };
            }
            return call(system, method, arguments);
        }));
    }

    static ThreadFactory forClients(String nameServer) {
        Environment system = Environment.current();
        Attempts attempts = new Attempts(nameServer);
        return threadsIn(proxy(Environment.class, (self, method, arguments) -> {
            Object result = call(system, method, arguments);
            return result instanceof RpcClient client ? attempts.counted(client) : result;
        }));
    }

    private static final class Attempts {
        private final RequestCounter all = RequestCounter.of(Subject.ATTEMPTED);
        private final RequestCounter atNameServers = RequestCounter.of(Subject.ATTEMPTED_AT_NAME_SERVERS);
        private final RequestCounter refused = RequestCounter.of(Subject.REFUSED);
        private final RefusalLog remarks = new RefusalLog(Path.of(System.getProperty(RequestCounter.DIRECTORY)));
        private final String nameServer;

        Attempts(String nameServer) {
            this.nameServer = nameServer;
        }

        RpcClient counted(RpcClient client) {
            return proxy(RpcClient.class, (self, method, arguments) -> {
                Object result = call(client, method, arguments);
                if (result instanceof CompletableFuture<?> response
                        && arguments.length > 1
                        && arguments[1] instanceof Command request) {
                    count((String) arguments[0], request.code(), response);
                }
                return result;
            });
        }

        private void count(String address, int code, CompletableFuture<?> response) {
            all.add(code);
            if (address.equals(nameServer)) {
                atNameServers.add(code);
            }
            var unused = response.thenAccept(value -> {
                if (value instanceof Command answer && REFUSALS.contains(answer.code())) {
                    refused.add(code);
                    remarks.add(code, answer);
                }
            });
        }
    }

    private static ThreadFactory threadsIn(Environment counting) {
        return task -> new Environment.BoundThread() {
            @Override
            protected Environment environment() {
                return counting;
            }

            @Override
            public void run() {
                task.run();
            }
        };
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }
}
