package stock;

import java.io.PrintStream;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/** Records the request code, response code and remark of each response that {@link Mqadmin} receives. */
final class Answers implements RPCHook {
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    @Override
    public void doBeforeRequest(String address, RemotingCommand request) {
        // Only responses are recorded.
    }

    @Override
    public void doAfterResponse(String address, RemotingCommand request, RemotingCommand response) {
        if (response != null) {
            String remark = response.getRemark() == null ? "" : response.getRemark();
            lines.add("CODE " + request.getCode() + " " + response.getCode() + " " + remark.replaceAll("\\s+", " "));
        }
    }

    void drainTo(PrintStream out) {
        for (String line = lines.poll(); line != null; line = lines.poll()) {
            out.println(line);
        }
    }
}
