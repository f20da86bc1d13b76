package io.triadmq.broker.store.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The root record of the catalog, the metadata that a cluster's broker groups (its members) share. It has the cluster's
 * identity, its members and the catalog's version. Every change of the catalog rewrites this record.
 *
 * <p>One member, the owner, decides all changes. In a takeover, another member becomes the owner without the old
 * owner's help, under a higher epoch. A forgotten member is one that an operator has declared lost.
 *
 * @param id random at the founding; a rename or a restore elsewhere derives a new id
 * @param founded the founding time in milliseconds since 1970. Of two unused clusters with the same first member, the
 *     older one stays
 * @param used whether the cluster has ever held a topic or an operator's change. Only an unused cluster dissolves to
 *     join another
 * @param owner the broker group that decides all changes
 * @param epoch see {@link Version#epoch}
 * @param sequence see {@link Version#sequence}
 * @param runs the most recent runs, oldest first. They show whether two copies share one history
 * @param namespaces whether the namespaces of gRPC clients are separate
 * @param foundingLevel the feature level at which the cluster began; 0 if that level did not record it. Only nodes
 *     of 0.8.0 read it, for their default of conflicting subscriptions, so a rollback needs it
 */
public record Cluster(
        String id,
        String name,
        long founded,
        boolean used,
        String owner,
        long epoch,
        long sequence,
        List<Run> runs,
        SortedMap<String, Member> members,
        boolean namespaces,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int foundingLevel)
        implements CatalogRecord {

    public static final String KEY = "cluster";

    private static final int MAX_RUNS = 16;

    /**
     * The consecutive changes that one leader of the owner made in one Raft term.
     *
     * @param id random, so a restored owner that reuses sequence numbers still writes other versions
     */
    public record Run(long id, long firstSequence) {}

    @Override
    public String key() {
        return KEY;
    }

    public Version version() {
        return new Version(
                epoch, sequence, runs.isEmpty() ? 0 : runs.get(runs.size() - 1).id());
    }

    /**
     * Whether the history of this copy passes through a version. A version that is older than all remembered runs is
     * presumed to be part of the history.
     */
    public boolean descendsFrom(Version other) {
        long end = sequence;
        for (int i = runs.size() - 1; i >= 0; i--) {
            if (runs.get(i).id() == other.run()) {
                return other.sequence() <= end;
            }
            end = runs.get(i).firstSequence() - 1;
        }
        return other.sequence() <= end;
    }

    /**
     * Whether this copy may replace a member's older copy. The replacement must not undo a change that the member has.
     * The exception is a takeover: a higher epoch wins if the member has promised that epoch, or is drained or
     * forgotten.
     *
     * @param theirs the member's version
     * @param promised the highest epoch that the member has promised
     */
    public boolean mayReplace(String group, Version theirs, long promised) {
        return descendsFrom(theirs)
                || (epoch > theirs.epoch() && (promised == epoch || memberMatches(group, member -> !member.active())));
    }

    /** Returns this record with the next sequence number, written in the given run. */
    public Cluster next(long run) {
        List<Run> all = new ArrayList<>(runs.subList(Math.max(0, runs.size() - MAX_RUNS), runs.size()));
        if (version().run() != run) {
            all.add(new Run(run, sequence + 1));
        }
        return new Cluster(
                id, name, founded, used, owner, epoch, sequence + 1, all, members, namespaces, foundingLevel);
    }

    /** The members that are neither drained nor forgotten. The caller may change the set. */
    public SortedSet<String> active() {
        SortedSet<String> names = new TreeSet<>(members.keySet());
        names.removeIf(group -> !memberMatches(group, Member::active));
        return names;
    }

    /**
     * Whether the catalog lists a broker group, and its record meets the condition. A forgotten broker group is still
     * listed.
     */
    public boolean memberMatches(String group, Predicate<Member> condition) {
        Member member = members.get(group);
        return member != null && condition.test(member);
    }

    /** Whether a broker group is a member and not forgotten. */
    public boolean hasMember(String group) {
        return memberMatches(group, member -> member.state() != Member.State.FORGOTTEN);
    }

    public boolean isDrained(String group) {
        return memberMatches(group, member -> member.state() == Member.State.DRAINED);
    }

    public Cluster with(String group, Member member) {
        SortedMap<String, Member> changed = new TreeMap<>(members);
        changed.put(group, member);
        return new Cluster(id, name, founded, used, owner, epoch, sequence, runs, changed, namespaces, foundingLevel);
    }

    public Cluster withChangedMember(String group, UnaryOperator<Member> change) {
        Member member = members.get(group);
        return member == null ? this : with(group, change.apply(member));
    }

    public Cluster withOwner(String group, long newEpoch) {
        return new Cluster(
                id, name, founded, used, group, newEpoch, sequence, runs, members, namespaces, foundingLevel);
    }

    public Cluster withNamespaces(boolean separate) {
        return new Cluster(id, name, founded, used, owner, epoch, sequence, runs, members, separate, foundingLevel);
    }

    public Cluster markedUsed() {
        return new Cluster(id, name, founded, true, owner, epoch, sequence, runs, members, namespaces, foundingLevel);
    }

    /**
     * Returns this record under another cluster id and name. The members' addresses are dropped, because they belong to
     * the original cluster.
     */
    public Cluster forkedAs(String newId, String newName) {
        SortedMap<String, Member> unknown = new TreeMap<>(members);
        unknown.replaceAll((group, member) ->
                new Member(member.state(), member.ban(), member.store(), List.of(), member.templateQueues()));
        return new Cluster(
                newId, newName, founded, used, owner, epoch, sequence, runs, unknown, namespaces, foundingLevel);
    }
}
