package io.triadmq.ops.cli;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.admin.Admin;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.testing.Waiter;
import java.util.List;
import java.util.Optional;

/** Waits until an operator's tools see the broker groups of a {@link TestCluster}. */
public final class ClusterWaits {
    private static final Waiter WAIT = Waiter.within(Waits.TIMEOUT).everyMillis(50);

    private ClusterWaits() {}

    /** Waits until each NameServer routes the topic of the broker group's name. */
    public static void awaitRegistered(TestCluster cluster, String... groups) {
        for (String address : cluster.eachNameServer()) {
            try (Admin admin = new Admin(address, Waits.TIMEOUT)) {
                for (String group : groups) {
                    WAIT.until(
                            group + " at " + address, () -> admin.route(group).isPresent());
                }
            }
        }
    }

    /** Waits until these broker groups are the catalog's only members, and have the same copy. */
    public static void awaitOneCatalog(TestCluster cluster, String... groups) {
        awaitRegistered(cluster, groups);
        try (Admin admin = new Admin(cluster.nameServers(), Waits.TIMEOUT)) {
            WAIT.until("one catalog", () -> {
                List<CatalogStatus> copies = admin.catalog().status().values().stream()
                        .flatMap(Optional::stream)
                        .toList();
                return copies.size() == groups.length
                        && copies.stream()
                                .allMatch(copy -> copy.members().equals(List.of(groups))
                                        && copy.digest() == copies.get(0).digest());
            });
        }
    }
}
