package io.triadmq.sim.catalog;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.ClusterFixture;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A simulated cluster with two NameServers, whose broker groups share a catalog. */
abstract class CatalogFixture extends ClusterFixture {
    Admin admin;

    /** Starts the broker groups that every test of the class needs. */
    void setUp() throws Exception {}

    void run(SimProcess.Action script) {
        simulate(2, () -> {
            admin = new Admin(cluster.addresses(), TIMEOUT);
            setUp();
            script.run();
        });
    }

    /** Starts broker groups of one node, and waits for their common catalog. */
    void addAll(String... groups) throws Exception {
        for (String group : groups) {
            add(group, 1);
        }
        awaitOneCatalog(groups);
    }

    /** Starts broker groups of one node on stores of an older feature level, as after an upgrade that is not finalized. */
    void addAtLevel(int level, String... groups) {
        for (String group : groups) {
            Node node = configure(group, 1).nodes.get(0);
            SimProcess release = sim.newProcess("earlier release", node.host);
            release.run(() -> {
                try (Replica replica = Servers.startReplica(node.config(), node.address(), cluster.logs::open)) {
                    until("feature level " + level, () -> {
                        if (replica.state().featureLevel().current() == level) {
                            return true;
                        }
                        replica.proposals().propose(new GroupCommand.RaiseFeatureLevel(level), outcome -> {});
                        return false;
                    });
                }
            });
            release.crash();
        }
        // A node raises the level of a broker group that was founded up to 3 s before its start.
        sim.sleep(Duration.ofSeconds(4));
        cluster.start();
    }

    /** Crashes a broker group, and waits until it has left the routes. */
    void crashAndAwaitRoutes(String group) throws Exception {
        group(group).crash();
        awaitAtEachNameServer("the end of " + group, one -> one.route(group).isEmpty());
    }

    /** Waits until each NameServer routes the topics that have the broker groups' names. */
    void awaitRegistered(String... groups) throws Exception {
        for (String group : groups) {
            awaitAtEachNameServer(
                    "the route of " + group, one -> one.route(group).isPresent());
        }
    }

    private void awaitAtEachNameServer(String description, Predicate<Admin> condition) throws Exception {
        for (String address : cluster.nameServerAddresses()) {
            try (Admin one = new Admin(address, TIMEOUT)) {
                until(description + " at " + address, () -> {
                    try {
                        return condition.test(one);
                    } catch (RequestFailedException e) {
                        assertContains(e.getMessage(), "this NameServer has just started");
                        return false;
                    }
                });
            }
        }
    }

    /** Waits until these broker groups are the catalog's only members, and have the same copy. */
    void awaitOneCatalog(String... groups) throws Exception {
        awaitRegistered(groups);
        until("one catalog", () -> {
            List<CatalogStatus> copies = admin.catalog().status().values().stream()
                    .flatMap(Optional::stream)
                    .toList();
            return copies.size() == groups.length
                    && copies.stream()
                            .allMatch(copy -> copy.ownership() != null
                                    && copy.members().equals(List.of(groups))
                                    && copy.digest() == copies.get(0).digest());
        });
    }

    /** Sends a request to a broker group's leader. */
    Command ask(String group, Command request) {
        try (RpcClient rpc = RpcClients.create()) {
            return sim.join(rpc.invoke(group(group).leader().orElseThrow().address(), request, TIMEOUT));
        }
    }
}
