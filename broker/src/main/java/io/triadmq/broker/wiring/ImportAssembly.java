package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.PeerLink;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.oldformat.CatalogImport;
import io.triadmq.broker.oldformat.Holdings;
import io.triadmq.broker.oldformat.LocalHoldings;
import io.triadmq.broker.oldformat.MissedChanges;
import io.triadmq.broker.oldformat.PendingLayouts;
import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.store.state.ReplicaState;
import java.util.List;

/** Assembles the one-time import of an older release's topics, consumer groups and users into the catalog. */
final class ImportAssembly {

    private ImportAssembly() {}

    static CatalogImport create(NodeBase node, ServiceLayer services, CatalogAssembly catalog, PeerLink link) {
        ReplicaState state = node.state();
        CatalogServices own = services.catalog;
        MembershipState membershipState = services.layouts.membershipState();
        LocalHoldings local = new LocalHoldings(
                membershipState,
                state.topics(),
                state.groups(),
                state.offsets(),
                state.settings(),
                state.terms(),
                state.legacyCatalog(),
                own.writer,
                catalog.founder::inventory,
                new MissedChanges(
                        state.topics(),
                        state.index(),
                        state.offsets(),
                        state.settings(),
                        state.terms(),
                        state.legacyCatalog(),
                        own.effects,
                        topic -> services.topics.putting(topic, List.of())),
                new PendingLayouts(
                        membershipState.group(),
                        state.topics(),
                        state.index(),
                        state.settings(),
                        services.layouts.store(),
                        own.layoutReports,
                        services.topics,
                        services.proposer),
                services.proposer);
        link.onLeader(Holdings.CollectHoldings.class, call -> local.collect());
        link.onLeader(Holdings.SettleHoldings.class, local::settle);
        AccessConfig.Login firstUser = node.config().access().firstUser();
        CatalogImport importer = new CatalogImport(
                state.topics(),
                state.settings(),
                state.catalog(),
                state.legacyCatalog(),
                state.leadership(),
                membershipState,
                new CatalogImport.Parts(local, catalog.memberClient, catalog.lookup, catalog.founder, own.writer),
                firstUser == null ? null : UserRecords.settingOf(firstUser.name()),
                catalog::addInitialLocalRecords);
        services.conditions.watch(importer::conditions);
        return importer;
    }
}
