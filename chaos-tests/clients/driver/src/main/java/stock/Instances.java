package stock;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.ClientConfig;

/**
 * What clients are set to, and names for the instances of clients. Those of one name share their connections, and no two
 * of them may be of the same group; each of ours is to be like an application of its own.
 */
final class Instances {
    /**
     * How often consumers ask for routes. By default they learn half a minute later of a new leader, and of a route that
     * they did not get, the one of their retry topic too.
     */
    static final int ROUTE_MILLIS = Integer.getInteger("driver.pollNameServerMillis", 30_000);

    private static final int ROUTE_TIMEOUT_MILLIS = 15_000;

    private static final AtomicInteger COUNT = new AtomicInteger();

    private Instances() {}

    static String next() {
        return ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet();
    }

    /** A process that has just started on a busy machine may need most of the usual three seconds to connect. */
    static void waitLongerForRoutes(ClientConfig client) {
        for (Method method : ClientConfig.class.getMethods()) {
            if (method.getName().equals("setMqClientApiTimeout")) { // client 4.3.2 has none
                try {
                    method.invoke(client, ROUTE_TIMEOUT_MILLIS);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("a public setter cannot be called", e);
                }
            }
        }
    }
}
