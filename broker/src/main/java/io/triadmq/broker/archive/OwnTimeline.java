package io.triadmq.broker.archive;

import io.triadmq.broker.archive.ArchiveLayout.Timeline;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.ReplicaIdentity;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.jraft.SealableLog;
import io.triadmq.raftlog.jraft.identity.ForkChain;
import java.io.IOException;
import java.util.List;

/**
 * Finds the timeline to which this broker group writes. A timeline is the archive's directory for one unbroken history
 * of the log; a loss of acknowledged messages, as in a restore, starts a new one. So does a site takeover.
 *
 * <p>The directory's name consists of the broker group's creation time and its last loss. Thread-safe.
 *
 * <p>In an archive, a broker name belongs to the first broker group that wrote under it. Any other writes nothing, and
 * reports an error until it gets another {@code archiveUrl}. That applies to a broker group of the same name in a
 * second cluster, to a wiped or restored one, to a renamed restore whose original is in the archive, and to a copied or
 * rolled-back store whose log differs from the archive's. A file copy of a store must not run beside its original with
 * the same URL.
 *
 * <p>A new timeline begins with a full checkpoint, and a restore to a time chooses the timeline of that moment. A
 * takeover starts a timeline even if it loses nothing, so that two sites never write into one directory. The earlier
 * timeline ends with the old leader's last upload, and the entries after it can be restored only from the new
 * checkpoint on.
 */
final class OwnTimeline {
    private final ArchiveLocations locations;
    private final String group;
    private final TermHistory terms;
    private final Losses losses;
    private final CommitLog<?> log;

    OwnTimeline(ArchiveLocations locations, String group, TermHistory terms, Losses losses, CommitLog<?> log) {
        this.locations = locations;
        this.group = group;
        this.terms = terms;
        this.losses = losses;
        this.log = log;
    }

    Timeline current() throws IOException {
        if (!isKnown()) {
            throw new IOException("the broker group has had no leader yet");
        }
        Lineage lineage = log.identity().map(ReplicaIdentity::lineage).orElseGet(() -> new Lineage("", 0, 0));
        boolean takenOver = !lineage.ancestors().isEmpty();
        return ArchiveLayout.own(
                locations.root(), group, terms.founded(), losses.last(), lineage.generation(), takenOver);
    }

    /** Whether the replicated state names a timeline yet. */
    boolean isKnown() {
        return terms.founded() != 0;
    }

    /** This broker group's timelines before the given one, oldest first. */
    List<Timeline> before(Timeline timeline) throws IOException {
        return ArchiveLayout.timelines(locations.root().child(group)).stream()
                .filter(other -> Timeline.OLDEST_FIRST.compare(other, timeline) < 0)
                .toList();
    }

    /** The site takeovers that have led to the current timeline. */
    ForkChain takeovers() {
        return SealableLog.of(log).map(SealableLog::forks).orElse(ForkChain.NONE);
    }

    /** See {@link ArchiveLayout#requireNoOriginal}. */
    void requireNoOriginal(Roster roster) throws IOException {
        ArchiveLayout.requireNoOriginal(
                locations.root(),
                group,
                new GroupIdentity(roster.groupId(), terms.founded(), 0, /* established= */ false));
    }
}
