package io.triadmq.ops.cli.node;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.store.salvage.StoreSalvage;
import io.triadmq.broker.wiring.StoppedNode;
import io.triadmq.ops.cli.input.BrokerLaunch;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.members.SurvivorSearch;
import io.triadmq.ops.members.Survivors;
import io.triadmq.ops.members.Survivors.State;
import io.triadmq.ops.members.Survivors.Survivor;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.StoredReplica;
import io.triadmq.raftlog.jvm.UnsafeAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad node recover}. After the permanent loss of a majority, it makes one surviving node the only
 * member of its broker group. Acknowledged messages may be lost.
 *
 * <p>Every entry in the survivor's log becomes committed, and the node begins a new generation. The command asks for
 * the broker group's name, unless it gets {@code --yes}. It refuses if it cannot read the state of a node whose Raft
 * port is open. During an upgrade, a recovery limits the rollback.
 *
 * <p>The command also repairs a store with missing files. It drops and counts the delayed messages, retries and open
 * transactions whose messages were in lost segments, and moves a state that it cannot open to {@code state/unreadable}.
 * The loss of the vote file or of other small files loses no message. A lost state beside a whole log needs no repair,
 * because a start rebuilds it. If the state and a part of the log are lost, topics come back by the names in their
 * messages, and the messages get new offsets.
 *
 * <p>With small disks, a repair keeps the archived segments only if the state is intact; otherwise the operator
 * restores the archive instead. If the repair leaves a hole after the archived segments, only nodes with a local limit
 * can restore that archive, and backups are refused until those segments expire.
 */
@Command(
        name = "recover",
        description = {
            "Recover a broker group from its surviving nodes.",
            "It is for a lost majority, and for stores that have all lost parts.",
            "Use this only if the other nodes are permanently lost. Acknowledged messages may be lost.",
            "With only GROUP, the command shows each survivor's log and changes nothing. Stop the"
                    + " survivor with the newest log, then run the command on its machine with -c. After you"
                    + " confirm, that node becomes the only member.",
            "If that store has lost segments or its state, the command says what is gone and keeps the rest.",
            "Exit code 1 when the broker group still has a majority, or another survivor has a newer log."
        },
        footer = {"triad node recover broker-a", "triad node recover -c broker.conf"},
        mixinStandardHelpOptions = true)
final class NodeRecoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(
            arity = "0..1",
            paramLabel = "GROUP",
            description = "Broker group. Default: brokerName in the configuration file.")
    private @Nullable String group;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Configuration file of the stopped survivor. Its namesrvAddr is the default of -n.")
    private @Nullable Path configFile;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt.")
    private boolean yes;

    @Override
    public Integer call() throws InterruptedException {
        if (configFile != null) {
            try {
                recover(BrokerLaunch.of(configFile).load());
            } catch (ConfigException e) {
                throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
            }
        } else if (group != null) {
            survey(group);
        } else {
            throw new CommandFailure(ExitCode.USAGE, "name the broker group, or give a survivor's file with -c");
        }
        return ExitCode.OK;
    }

    private void survey(String name) throws InterruptedException {
        Survivors survivors;
        try (RpcClient rpc = RpcClients.create()) {
            survivors = new SurvivorSearch(rpc, nameServers.addresses()).of(name);
        }
        output.show(listing(survivors));
        survivors.majority().ifPresent(NodeRecoverCommand::refuse);
        String best = survivors
                .newest()
                .orElseThrow(() -> new CommandFailure("no running node of " + name + " has a log; start every node that"
                        + " still has its store, or restore a backup"))
                .id();
        String next = "To recover from " + best
                + ", which has the newest log, stop it and run on its machine: triad node" + " recover -c FILE";
        if (yes) {
            throw new CommandFailure(ExitCode.USAGE, "nothing was changed, because --yes needs -c. " + next);
        }
        output.warn("Nothing was changed. If a missing node can be started again, start it: that loses nothing.");
        output.warn(next);
    }

    private void recover(BrokerConfig config) throws InterruptedException {
        String name = config.identity().group();
        String self = config.identity().nodeId();
        if (group != null && !group.equals(name)) {
            throw new CommandFailure(ExitCode.USAGE, configFile + " is a file of " + name + ", not of " + group);
        }
        UnsafeAccess.require();
        StoppedNode node = new StoppedNode(config);
        StoreSalvage salvage;
        StoredReplica stored;
        GroupIdentity identity;
        boolean superseded;
        try {
            salvage = node.salvage();
            stored = salvage == null ? node.inspect() : salvage.result();
            identity = node.identity();
            superseded = node.successor() != null;
        } catch (IOException e) {
            throw new CommandFailure("cannot read the store of " + self + ", which must be stopped: " + e.getMessage());
        }
        List<Survivor> roster = roster(stored, self);
        if (roster.stream().noneMatch(member -> member.id().equals(self))) {
            refuse(self + " was removed from " + name + ", so its log is out of date; use another survivor");
        }
        if (roster.size() == 1 && !superseded && salvage == null) {
            output.show(listing(new Survivors(name, roster)));
            output.warn("Nothing had to be changed: " + self + " is the only member of " + name + ". Start it.");
            return;
        }
        Survivors survivors = search(config, identity, roster);
        output.show(listing(survivors));
        // Skip the majority check where no leader can be elected anyway: in a broker group that a later recovery or
        // restore has replaced (superseded), and on a corrupt single node.
        boolean cannotElect = superseded || roster.size() == 1;
        refusal(survivors, self, cannotElect).ifPresent(NodeRecoverCommand::refuse);
        if (superseded) {
            output.warn("A newer generation of " + name
                    + " has superseded this store. Everything that it has stored since will be lost.");
            output.warn(
                    "Run this command on every superseded member. Confirm only where the last term, and then the last index, is highest.");
        }
        warnOfLoss(survivors, self, stored.lastIndex());
        if (salvage != null) {
            output.warn(
                    "This store has lost parts. If another node or a backup has the missing files, copy them here first.");
            salvage.losses().forEach(loss -> output.warn("- " + loss));
            output.warn("- Keeping the rest finalizes any upgrade.");
        }
        if (!yes) {
            Confirmation.require(spec, nameServers, "broker group", name);
            // The question can stay open for long. A missing node may have returned, or this one may have run.
            requireSameStore(node, stored, self);
            refusal(search(config, identity, roster), self, cannotElect)
                    .ifPresent(reason -> refuse("the broker group has changed since the question: " + reason));
        }
        try {
            int dropped = salvage == null ? 0 : salvage.run(identity.founded());
            if (dropped > 0) {
                output.warn(
                        dropped
                                + " delayed messages, retries and open transactions have lost their records, and were dropped.");
            }
            node.makeOnlyMember();
        } catch (IOException e) {
            throw new CommandFailure("the store of " + self + " could not be changed: " + e.getMessage()
                    + "; it is safe to run this command again");
        }
        output.warn(
                self + " is now the only member of " + name + ". Stop "
                        + (roster.size() == 1 ? "all other nodes" : survivors.othersThan(self)) + ", and start " + self
                        + ". Run triad store export on each old store before you delete it, then add nodes with triad node add.");
    }

    private Survivors search(BrokerConfig config, GroupIdentity identity, List<Survivor> roster)
            throws InterruptedException {
        try (RpcClient rpc = RpcClients.create()) {
            return new SurvivorSearch(rpc, nameServers.addressesOr(config.nameServers()))
                    .around(config.identity().group(), identity, roster);
        }
    }

    private static Optional<String> refusal(Survivors survivors, String self, boolean cannotElect) {
        return cannotElect ? survivors.betterSurvivorThan(self) : survivors.refusalOf(self);
    }

    private static void requireSameStore(StoppedNode node, StoredReplica shown, String self) {
        StoredReplica now;
        try {
            StoreSalvage salvage = node.salvage();
            now = salvage == null ? node.inspect() : salvage.result();
        } catch (IOException e) {
            throw new CommandFailure(
                    "nothing was changed: cannot read the store of " + self + " again: " + e.getMessage());
        }
        if (!now.equals(shown)) {
            refuse("the store of " + self + " has changed since the question: its log ended at entry "
                    + shown.lastIndex() + ", and now ends at entry " + now.lastIndex() + "; run the command again");
        }
    }

    private static List<Survivor> roster(StoredReplica stored, String self) {
        return stored.roster().members().stream()
                .map(member -> {
                    boolean here = member.id().equals(self);
                    return new Survivor(
                            member.id(),
                            member.host() + ":" + member.port(),
                            member.voter(),
                            here ? State.STOPPED_HERE : State.LOST,
                            here ? stored.lastTerm() : 0,
                            here ? stored.lastIndex() : 0);
                })
                .toList();
    }

    private void warnOfLoss(Survivors survivors, String self, long lastIndex) {
        output.warn(self + " would become the only member of " + survivors.group() + ", with its log up to entry "
                + lastIndex + ".");
        output.warn("- Data that only the missing nodes have is lost: acknowledged messages, consumer"
                + " offsets, and changes of topics and users. No survivor can tell how much that is.");
        output.warn("- Sends whose outcome was unknown may be delivered, and consumers may get messages again.");
        output.warn(
                "- Any other store of " + survivors.group()
                        + " serves no clients once it hears of this recovery. Until then, a majority of them could still take messages.");
    }

    private static void refuse(String reason) {
        throw new CommandFailure("nothing was changed: " + reason);
    }

    private static Listing listing(Survivors survivors) {
        Listing listing = new Listing("node", "role", "raft address", "state", "last term", "last index");
        for (Survivor member : survivors.members()) {
            boolean known = member.state() != State.LOST && member.state() != State.PORT_OPEN;
            listing.row(
                    member.id(),
                    member.voter() ? "voter" : "learner",
                    member.raftAddress(),
                    member.state().words(),
                    known ? member.lastTerm() : null,
                    known ? member.lastIndex() : null);
        }
        return listing;
    }
}
