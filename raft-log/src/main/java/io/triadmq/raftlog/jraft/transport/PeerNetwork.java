package io.triadmq.raftlog.jraft.transport;

import com.alipay.sofa.jraft.util.Endpoint;
import io.triadmq.raftlog.PeerCompression;
import io.triadmq.raftlog.PeerSecurity;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * How a node reaches the other members. JRaft knows a member by a name that looks like an address and never changes. Both
 * functions take that name. Any thread calls them, event loops included, so they must not block.
 *
 * @param addressOf the member's current address; when it changes, the connections to the old one are closed
 * @param isMember whether the node is in the group; only a member is redialled, and only a member may send a snapshot
 * @param compression null: this node neither sends nor accepts compressed entries
 */
public record PeerNetwork(
        UnaryOperator<Endpoint> addressOf,
        Predicate<Endpoint> isMember,
        PeerSecurity security,
        @Nullable PeerCompression compression) {
    /** Names are addresses, no node is a member, and there is no TLS. */
    public static final PeerNetwork DIRECT = new PeerNetwork(name -> name, name -> false, PeerSecurity.NONE);

    /** Without compression. */
    public PeerNetwork(UnaryOperator<Endpoint> addressOf, Predicate<Endpoint> isMember, PeerSecurity security) {
        this(addressOf, isMember, security, null);
    }
}
