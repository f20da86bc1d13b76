package io.triadmq.broker.cluster.upkeep.join;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.JoinMark;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.identity.IdentityRule;
import io.triadmq.protocol.identity.IdentityRule.Verdict;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns a node without {@code dLegerPeers} to its broker group after the node has lost its store. Only the
 * NameServers know that the broker group exists, so the node asks them at its start. If they answer too late, the node
 * has already founded or joined a second broker group; it then sets that store aside and restarts.
 *
 * <p>When the original broker group's first slave registers, the NameServers give the name back to that broker group. A
 * second broker group that has run for more than a day keeps the name, and the NameServers refuse the slaves.
 */
public final class Rejoin {
    private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);

    private static final long PERIOD_MILLIS = 250;

    /** Together longer than the 3 s for which a new NameServer is not ready. */
    private static final int RETRIES = 16;

    private final NodeIdentity identity;
    private final LiveIdentity own;
    private final GroupLookup lookup;
    private final Supplier<List<String>> nameServers;
    private final CompletableFuture<Boolean> due = new CompletableFuture<>();

    public Rejoin(NodeIdentity identity, LiveIdentity own, GroupLookup lookup, Supplier<List<String>> nameServers) {
        this.identity = identity;
        this.own = own;
        this.lookup = lookup;
        this.nameServers = nameServers;
    }

    /**
     * The identity to start with: one that joins, if the store is empty and the broker group is found now. Blocks for a few seconds
     * at most.
     *
     * @param clients makes a client that this method closes
     */
    public static NodeIdentity atStart(BrokerConfig config, Supplier<RpcClient> clients) throws IOException {
        NodeIdentity identity = config.identity();
        Path log = config.store().logDirectory();
        if (identity.joins() || identity.replicated()) {
            return identity;
        }
        if (JoinMark.read(log) == null && !config.nameServers().isEmpty() && !JoinMark.hasLog(log)) {
            try (RpcClient rpc = clients.get()) {
                NodeStatus node =
                        find(new GroupLookup(rpc, identity.group()), config).node();
                if (node != null && lists(node, identity)) {
                    LOG.warn(
                            "the store is empty, but broker group {} has this node as its member {}: this node rejoins it",
                            identity.group(),
                            identity.nodeId());
                    JoinMark.write(log, identity.nodeId());
                }
            } catch (BadRequestException e) {
                LOG.warn("cannot tell whether broker group {} exists: {}", identity.group(), e.getMessage());
            }
        }
        return JoinMark.read(log) == null ? identity : identity.joining();
    }

    /** Only a node that calls itself a master expects slaves. Any other starts at once beside a new NameServer. */
    private static GroupLookup.Result find(GroupLookup lookup, BrokerConfig config) throws InterruptedIOException {
        boolean waits = config.effective().getOrDefault("brokerId", "").equals("0");
        GroupLookup.Result found = lookup.find(config.nameServers());
        for (int i = 0; waits && found.notReady() && i < RETRIES; i++) {
            try {
                Environment.current().sleep(PERIOD_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the NameServers");
            }
            found = lookup.find(config.nameServers());
        }
        return found;
    }

    /** @param thread may block on the network */
    public void start(ScheduledExecutorService thread) {
        if (!identity.replicated()) {
            var unused = thread.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
        }
    }

    /** Completes when this node is to set its store aside and to restart. */
    public CompletionStage<?> due() {
        return due.minimalCompletionStage();
    }

    private void look() {
        if (due.isDone() || !own.isOutranked()) {
            return;
        }
        NodeStatus node = lookup.find(nameServers.get()).node();
        if (node != null && lists(node, identity)) {
            GroupIdentity theirs = node.identity();
            if (theirs == null || IdentityRule.compare(theirs, own.group()) == Verdict.OUTRANKS) {
                due.complete(true);
            }
        }
    }

    private static boolean lists(NodeStatus node, NodeIdentity identity) {
        return node.peers().size() > 1 && GroupLookup.members(node).contains(identity.self());
    }
}
