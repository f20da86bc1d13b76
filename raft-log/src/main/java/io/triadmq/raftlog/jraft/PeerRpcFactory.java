package io.triadmq.raftlog.jraft;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import io.triadmq.raftlog.PeerSecurity;
import io.triadmq.raftlog.jraft.rpc.PeerRpcClient;
import io.triadmq.raftlog.jraft.transport.PeerServer;

/**
 * Gives JRaft our own transport. Internal: it is public only because JRaft finds it through a service file. The priority
 * puts it before JRaft's factory, whose library is not on the class path.
 */
@SPI(priority = 1)
public final class PeerRpcFactory implements RaftRpcFactory {
    /** The transport has a fixed list of message types. */
    @Override
    public void registerProtobufSerializer(String className, Object... arguments) {}

    @Override
    public RpcClient createRpcClient(ConfigHelper<RpcClient> helper) {
        RpcClient client = new PeerRpcClient();
        if (helper != null) {
            helper.config(client);
        }
        return client;
    }

    /** A server without TLS. A replica makes its own. */
    @Override
    public RpcServer createRpcServer(Endpoint endpoint, ConfigHelper<RpcServer> helper) {
        RpcServer server = new PeerServer(endpoint, PeerSecurity.NONE, null);
        if (helper != null) {
            helper.config(server);
        }
        return server;
    }
}
