package io.triadmq.broker.oldformat;

import io.triadmq.broker.cluster.catalog.ClusterFounder;
import io.triadmq.broker.cluster.catalog.Importer;
import io.triadmq.broker.cluster.catalog.MemberClient;
import io.triadmq.broker.cluster.catalog.PeerLookup;
import io.triadmq.broker.cluster.catalog.PeerStatus;
import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.store.CatalogKeys.Kind;
import io.triadmq.broker.oldformat.store.LegacyCatalog;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.copy.Inventory;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds a catalog with an owner from the data of an older release, once. The catalog is the cluster-wide metadata, and
 * the owner is the broker group that decides its changes. Until there is an owner, the broker groups refuse clients, so
 * nothing changes meanwhile. Runs on the leader. Thread-safe.
 *
 * <ol>
 *   <li>Every leader collects the {@link Holdings} of all broker groups, and merges them. It waits while a broker group
 *       is missing, or while copies differ.
 *   <li>The first broker group by name has each broker group apply the changes that it has missed, and end its
 *       unfinished changes of queues. Then it collects again.
 *   <li>When nothing is left to settle, that broker group stores the new catalog, as its owner.
 *   <li>The other broker groups find themselves listed in that catalog, and copy it as any member does.
 * </ol>
 *
 * <p>Every step may be repeated, so the next leader continues an interrupted import.
 *
 * <p>A store below feature level 3 does not name the other broker groups, so those must start together. One that starts
 * after the import forms a cluster of its own and keeps its data, and {@code triad broker add} adds it. All broker
 * groups need the same node credentials. If the copies of an entry differ, {@code triad catalog adopt} from a broker
 * group that has no copy deletes that entry. A new broker group creates no topic while another one has other node
 * credentials, or has no catalog yet.
 */
public final class CatalogImport implements Importer {

    /** An obstacle is reported only after this time, because the broker groups of a cluster never start together. */
    private static final Duration REPORT_AFTER = Duration.ofSeconds(3);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(CatalogImport.class);

    /** The parts of the node that the import uses. */
    public record Parts(
            LocalHoldings local,
            MemberClient memberClient,
            PeerLookup lookup,
            ClusterFounder founder,
            CatalogWriter writer) {}

    /** @param sinceNanos when the import first failed to advance */
    private record Obstacle(String problem, String advice, long sinceNanos) {}

    /** The result of the last collection. */
    private record Survey(MergedHoldings merged, SortedSet<String> groups) {}

    private final TopicTable topicTable;
    private final Settings settingTable;
    private final Catalog catalog;
    private final LegacyCatalog legacyCatalog;
    private final Leadership leadership;
    private final MembershipState membershipState;
    private final Parts parts;
    private final @Nullable String firstUserKey;
    private final Consumer<Draft> addInitialLocalRecords;

    private volatile Survey survey = new Survey(new MergedHoldings(List.of()), new TreeSet<>());
    private volatile @Nullable Obstacle obstacle;

    /**
     * @param firstUserKey the key of the user that this node's configuration creates
     * @param addInitialLocalRecords adds the local records of a first catalog
     */
    public CatalogImport(
            TopicTable topicTable,
            Settings settingTable,
            Catalog catalog,
            LegacyCatalog legacyCatalog,
            Leadership leadership,
            MembershipState membershipState,
            Parts parts,
            @Nullable String firstUserKey,
            Consumer<Draft> addInitialLocalRecords) {
        this.topicTable = topicTable;
        this.settingTable = settingTable;
        this.catalog = catalog;
        this.legacyCatalog = legacyCatalog;
        this.leadership = leadership;
        this.membershipState = membershipState;
        this.parts = parts;
        this.firstUserKey = firstUserKey;
        this.addInitialLocalRecords = addInitialLocalRecords;
    }

    @Override
    public boolean isPending() {
        return !catalog.hasOwner() && (legacyCatalog.exists() || hasData());
    }

    @Override
    public boolean hasData() {
        return topicTable.all().stream().anyMatch(topic -> membershipState.isCatalogTopic(topic.name()))
                || CatalogRecord.Rule.PREFIXES.stream()
                        .flatMap(prefix -> settingTable.startingWith(prefix).keySet().stream())
                        .anyMatch(key -> !key.equals(firstUserKey));
    }

    @Override
    public void advance(Map<String, PeerStatus> answers, Optional<Set<String>> registered) {
        try {
            if (registered.isEmpty()) {
                waitBecause(
                        "no NameServer lists this node, so the other broker groups are unknown",
                        "start the NameServers, and check namesrvAddr");
            } else if (answers.values().stream().anyMatch(this::listsThisGroup)) {
                waitBecause(
                        "it has not copied the catalog from its cluster yet",
                        "check that the leaders reach each other");
            } else {
                CatalogFailure.await(parts.local().enterAll());
                attempt(answers, registered.get());
            }
        } catch (RuntimeException e) {
            LOG.debug("the import is repeated", e);
            waitBecause(CatalogFailure.reasonOf(e), "remove that cause");
        }
    }

    private boolean listsThisGroup(PeerStatus peer) {
        return peer.head() != null && peer.head().members().contains(membershipState.group());
    }

    private void attempt(Map<String, PeerStatus> answers, Set<String> registered) {
        // A broker group that a catalog with an owner lists is new and joins afterwards, or belongs to another cluster.
        Set<String> owned = answers.values().stream()
                .flatMap(peer -> Stream.ofNullable(peer.head()))
                .flatMap(head -> head.members().stream())
                .collect(Collectors.toSet());
        SortedSet<String> groups = new TreeSet<>(registered);
        groups.add(membershipState.group());
        groups.removeAll(owned);
        Map<String, String> missing = new TreeMap<>();
        MergedHoldings merged = new MergedHoldings(collect(groups, missing));

        // The NameServers also remember the broker groups of a cluster that has moved on since this store's backup.
        groups.addAll(CatalogFailure.await(parts.lookup().expected()));
        groups.addAll(merged.knownGroups());
        groups.removeAll(owned);
        Set<String> collected = merged.all().stream().map(Holdings::group).collect(Collectors.toSet());
        groups.removeIf(group -> merged.hasLeft(group) && !collected.contains(group) && !answers.containsKey(group));
        survey = new Survey(merged, groups);

        List<String> awaited =
                groups.stream().filter(group -> !collected.contains(group)).toList();
        List<CatalogStatus.Difference> differences = merged.differences();
        if (!awaited.isEmpty()) {
            String first = awaited.getFirst();
            waitBecause(
                    "it waits for broker group " + String.join(", ", awaited)
                            + (missing.containsKey(first) ? " (" + missing.get(first) + ")" : ""),
                    "start " + first + " with this release, or run triad broker forget " + first
                            + " if it is gone for good");
        } else if (!differences.isEmpty()) {
            waitBecause(
                    differences.getFirst().problem(),
                    "run triad catalog adopt " + differences.getFirst().key()
                            + " --from GROUP; triad catalog status lists all differences");
        } else if (!merged.importer().equals(membershipState.group())) {
            waitBecause(
                    "it waits for the import in broker group " + merged.importer(),
                    "see the conditions of " + merged.importer());
        } else if (settle(merged)) {
            install(merged);
        }
    }

    /** @param missing gets the reason for each other broker group that gives no holdings */
    private List<Holdings> collect(Set<String> groups, Map<String, String> missing) {
        List<Holdings> all =
                new ArrayList<>(List.of(CatalogFailure.await(parts.local().collect())));
        for (String group : groups) {
            try {
                if (!group.equals(membershipState.group())) {
                    all.add(CatalogFailure.await(
                            parts.memberClient().ask(group, new Holdings.CollectHoldings(), CALL_TIMEOUT)));
                }
            } catch (RuntimeException e) {
                missing.put(group, CatalogFailure.reasonOf(e));
            }
        }
        return all;
    }

    /** Returns true if nothing was left to settle, so that the holdings are still current. */
    private boolean settle(MergedHoldings merged) {
        boolean settled = true;
        for (Holdings holdings : merged.all()) {
            List<CatalogEntry> missed = merged.missedBy(holdings);
            if (!holdings.settled() || !missed.isEmpty()) {
                settled = false;
                CatalogFailure.await(parts.memberClient()
                        .ask(
                                holdings.group(),
                                new Holdings.SettleHoldings(membershipState.group(), missed, merged.committedChanges()),
                                CALL_TIMEOUT));
            }
        }
        obstacle = null;
        return settled;
    }

    /** This broker group's holdings come first, which makes it the owner. */
    private void install(MergedHoldings merged) {
        List<Inventory> inventories =
                merged.all().stream().map(Holdings::inventory).toList();
        CatalogFailure.await(parts.writer().install(parts.founder().catalogOf(inventories, merged.rules()), draft -> {
            if (catalog.hasOwner()) {
                throw CatalogFailure.retryable("the catalog has changed");
            }
            addInitialLocalRecords.accept(draft);
        }));
        LOG.info("event=catalog-imported members={}", survey.groups());
    }

    private void waitBecause(String problem, String advice) {
        Obstacle before = obstacle;
        obstacle = new Obstacle(
                problem, advice, before == null ? Environment.current().nanoTime() : before.sinceNanos());
    }

    private Optional<Obstacle> lastingObstacle() {
        return Optional.ofNullable(obstacle)
                .filter(found -> !catalog.hasOwner() && leadership.current().leading())
                .filter(found -> Environment.current().nanoTime() - found.sinceNanos() > REPORT_AFTER.toNanos());
    }

    @Override
    public @Nullable String obstacle() {
        return lastingObstacle()
                .map(found -> found.problem() + "; " + found.advice())
                .orElse(null);
    }

    public List<NodeCondition> conditions() {
        String group = membershipState.group();
        return lastingObstacle().stream()
                .map(found -> ConditionKind.CATALOG_IMPORT.of(
                        group,
                        group + " refuses clients until it has imported the data of an older release: "
                                + found.problem(),
                        found.advice()))
                .toList();
    }

    @Override
    public CatalogStatus status() {
        Survey last = survey;
        return new CatalogStatus(
                0,
                last.merged().size(),
                List.copyOf(last.groups()),
                last.merged().differences(),
                null,
                /* takingOver= */ false);
    }

    @Override
    public CompletableFuture<?> adopt(String key) {
        CatalogEntry entry = survey.merged().get(key);
        if (!MergedHoldings.hasCopies(key) || entry.versions().isEmpty()) {
            throw RefusedException.invalid("the catalog has no user, ACL, quota or consumer group with the key " + key
                    + "; triad catalog status lists the keys that differ");
        }
        return parts.local().adopt(entry);
    }

    @Override
    public CompletableFuture<?> forget(String group) {
        MergedHoldings merged = survey.merged();
        if (group.equals(membershipState.group())
                || merged.all().stream().anyMatch(each -> each.group().equals(group))) {
            throw RefusedException.invalid("broker group " + group + " is running, so it cannot be forgotten");
        }
        return parts.local().replace(merged.get(Kind.MEMBER.key(group)), CatalogEntry.TOMBSTONE);
    }
}
