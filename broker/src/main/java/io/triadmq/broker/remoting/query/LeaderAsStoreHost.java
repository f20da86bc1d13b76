package io.triadmq.broker.remoting.query;

import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode.MessageField;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.transport.Responder;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the store host of queried messages to the current leader's address. RocketMQ's tools find a message's broker
 * group by matching its store host against the current masters. After a failover they would report every older message
 * as not consumed.
 *
 * <p>The offset message id that tools derive from the new address is valid, because a message has the same position on
 * all nodes. May block on DNS, so it must not run on an event loop.
 */
final class LeaderAsStoreHost {
    private final Leadership leadership;
    private final HostAddress here;

    /** @param here this node's client address */
    LeaderAsStoreHost(Leadership leadership, HostAddress here) {
        this.leadership = leadership;
        this.here = here;
    }

    /** The handler must give the returned responder its own copy of the records, which this class modifies. */
    Responder rewriting(Command request, Responder responder) {
        if (request.fields().booleanOr(MessageField.AS_STORED, false)) {
            return responder;
        }
        return answer -> {
            byte[] records = answer.body();
            if (records != null) {
                rewriteStoreHosts(records);
            }
            responder.respond(answer);
        };
    }

    private void rewriteStoreHosts(byte[] records) {
        HostAddress leader = leader();
        for (int at = 0; leader != null && at < records.length; at += MessageRecord.totalSize(records, at)) {
            MessageRecord.setStoreHost(records, at, leader);
        }
    }

    /** Null while it is not known. */
    private @Nullable HostAddress leader() {
        Leadership.View view = leadership.current();
        String address = view.leaderAddress();
        if (view.leading() || address == null) {
            return view.leading() ? here : null;
        }
        int colon = address.lastIndexOf(':');
        try {
            return HostAddress.of(
                    InetAddress.getByName(address.substring(0, colon)), Integer.parseInt(address.substring(colon + 1)));
        } catch (UnknownHostException e) {
            return null; // tools compare IP addresses, and could not resolve the name either
        }
    }
}
