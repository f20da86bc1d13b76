package io.triadmq.broker.oldformat;

import io.triadmq.broker.cluster.catalog.ClusterFounder;
import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.oldformat.format.CatalogEntry.Version;
import io.triadmq.broker.oldformat.store.CatalogKeys.Kind;
import io.triadmq.broker.oldformat.store.LegacyCatalog;
import io.triadmq.broker.service.access.AclTable;
import io.triadmq.broker.service.access.sealing.StoredUser;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Merges the {@link Holdings} of several broker groups, by the rules of the merged catalog. Immutable.
 *
 * <p>A version of an entry replaces the versions that its writer had seen. Among concurrent versions, the later one
 * wins, except that no user gains a right by the merge. No rule decides between copies that the broker groups had before
 * they shared a catalog, so those are {@link #differences}.
 */
final class MergedHoldings {

    private static final int MAX_DIFFERENCES = 1_000;

    private final List<Holdings> all;
    private final SortedMap<String, CatalogEntry> entries = new TreeMap<>();
    private final ClusterSettings settings;

    MergedHoldings(List<Holdings> all) {
        this.all = List.copyOf(all);
        all.forEach(each -> each.entries().forEach(entry -> entries.merge(entry.key(), entry, CatalogEntry::merge)));
        settings = ClusterSettings.EMPTY.merge(
                all.stream().flatMap(each -> each.settings().stream()).toList());
    }

    List<Holdings> all() {
        return all;
    }

    CatalogEntry get(String key) {
        return entries.getOrDefault(key, CatalogEntry.absent(key));
    }

    int size() {
        return entries.size();
    }

    /** The broker groups that any of the holdings names as a member, or as holding topics. */
    SortedSet<String> knownGroups() {
        SortedSet<String> groups = new TreeSet<>(
                settings.values(ClusterSetting.Kind.EXPECTED_GROUP).keySet());
        entries.values().stream()
                .filter(entry -> Kind.of(entry.key()) == Kind.MEMBER && entry.hasValue())
                .forEach(entry -> groups.add(Kind.MEMBER.nameIn(entry.key())));
        return groups;
    }

    /** Whether a broker group was drained or forgotten, and has not returned since. */
    boolean hasLeft(String group) {
        CatalogEntry member = get(Kind.MEMBER.key(group));
        return member.hasTombstone() && !member.hasValue();
    }

    /**
     * The broker group that builds the catalog: the first by name. A forgotten broker group that returns comes last,
     * because another one may be importing without it.
     */
    String importer() {
        return all.stream()
                .map(Holdings::group)
                .min(Comparator.comparing(
                                (String group) -> get(Kind.MEMBER.key(group)).hasTombstone())
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    /** The entries that a broker group lacks, or has in an older version. Users and rules come with the new catalog. */
    List<CatalogEntry> missedBy(Holdings holdings) {
        Map<String, Long> known =
                holdings.entries().stream().collect(Collectors.toMap(CatalogEntry::key, CatalogEntry::hash));
        return entries.values().stream()
                .filter(entry -> !Kind.of(entry.key()).isSetting())
                .filter(entry -> entry.hash() != known.getOrDefault(entry.key(), 0L))
                .toList();
    }

    /** A change of queues counts as committed if any broker group has recorded that decision. */
    Set<Long> committedChanges() {
        return all.stream().flatMap(each -> each.committedChanges().stream()).collect(Collectors.toSet());
    }

    /** The entries that an operator must choose a copy of. */
    List<CatalogStatus.Difference> differences() {
        return entries.values().stream()
                .filter(entry -> hasCopies(entry.key()) && !isDeleted(entry))
                .flatMap(entry -> differenceIn(entry).stream())
                .limit(MAX_DIFFERENCES)
                .toList();
    }

    /** Whether every broker group has its own copy of what this key describes. */
    static boolean hasCopies(String key) {
        return Kind.of(key) == Kind.GROUP || Kind.of(key).isSetting();
    }

    /** The deletion of a user or an ACL wins against a concurrent change. Any other deletion loses. */
    private static boolean isDeleted(CatalogEntry entry) {
        return !entry.hasValue()
                || (entry.hasTombstone() && Kind.of(entry.key()).grantsAccess());
    }

    private Optional<CatalogStatus.Difference> differenceIn(CatalogEntry entry) {
        String key = entry.key();
        Kind kind = Kind.of(key);
        Origin best = entry.values().getFirst().origin();
        List<Version> copies = entry.values().stream()
                .filter(version -> version.origin() == best || version.origin() == Origin.INHERITED)
                .toList();
        SortedSet<String> groups = copies.stream().map(Version::group).collect(Collectors.toCollection(TreeSet::new));
        String names = String.join(", ", groups);
        // A user, ACL or quota that no request has written must not spread to a broker group that had its own.
        boolean wouldSpread = best != Origin.REQUESTED && (kind.grantsAccess() || kind == Kind.QUOTA);
        List<String> lacking = wouldSpread ? upgradedGroupsWithout(entry) : List.of();
        if (!lacking.isEmpty()) {
            groups.addAll(lacking);
            return Optional.of(new CatalogStatus.Difference(
                    key,
                    List.copyOf(groups),
                    key + " exists in " + names + " and not in " + String.join(", ", lacking)));
        }
        long distinct = copies.stream()
                .map(copy -> kind == Kind.USER ? StoredUser.parse(copy.text()).user() : copy.text())
                .distinct()
                .count();
        return distinct == 1 || copies.stream().allMatch(copy -> copy.origin() == Origin.REQUESTED)
                ? Optional.empty()
                : Optional.of(new CatalogStatus.Difference(
                        key, List.copyOf(groups), "the copies of " + key + " differ in " + names));
    }

    /** The broker groups that have served without a catalog, and have no copy of an entry. */
    private List<String> upgradedGroupsWithout(CatalogEntry entry) {
        return all.stream()
                .map(Holdings::group)
                .filter(group -> get(Kind.MEMBER.key(group)).values().stream()
                        .anyMatch(member -> member.text().equals(LegacyCatalog.UPGRADED)))
                .filter(group ->
                        entry.values().stream().noneMatch(copy -> copy.group().equals(group)))
                .sorted()
                .toList();
    }

    /** The users, rules, bans and subscriptions of the new catalog. Call it only if there are no {@link #differences}. */
    ClusterFounder.InitialRules rules() {
        List<CatalogRecord> records = new ArrayList<>();
        entries.values().stream()
                .filter(entry -> Kind.of(entry.key()).isSetting() && !isDeleted(entry))
                .forEach(entry -> records.add(new CatalogRecord.Rule(entry.key(), resolve(entry))));
        if (all.size() > 1) {
            all.forEach(each -> records.addAll(each.subscriptions()));
        }
        long oldest = all.stream().mapToLong(Holdings::founded).min().orElseThrow();
        return LegacyRules.of(settings, records, new NamespaceDefaults(oldest).separates(settings));
    }

    private static String resolve(CatalogEntry entry) {
        Kind kind = Kind.of(entry.key());
        Origin best = entry.values().getFirst().origin();
        List<String> texts = entry.values().stream()
                .filter(version -> version.origin() == best)
                .map(Version::text)
                .distinct()
                .toList();
        if (texts.size() == 1 || !kind.grantsAccess()) {
            return texts.getFirst();
        }
        return kind == Kind.USER
                ? narrowestUser(texts.stream().map(StoredUser::parse).toList())
                : texts.stream()
                        .map(AclTable::parse)
                        .reduce(AclTable::intersect)
                        .orElseThrow()
                        .json(kind.nameIn(entry.key()));
    }

    private static String narrowestUser(List<StoredUser> users) {
        StoredUser newest = Collections.max(
                users, Comparator.comparingLong(user -> Objects.requireNonNullElse(user.passwordSince(), 0L)));
        boolean isSuper = users.stream().allMatch(user -> UserInfo.SUPER.equalsIgnoreCase(user.userType()));
        boolean disabled = users.stream().anyMatch(user -> UserInfo.DISABLE.equalsIgnoreCase(user.userStatus()));
        UserInfo user = new UserInfo(
                newest.username(),
                newest.password(),
                isSuper ? UserInfo.SUPER : UserInfo.NORMAL,
                disabled ? UserInfo.DISABLE : UserInfo.ENABLE);
        return StoredUser.of(user, newest.passwordSince()).json();
    }
}
