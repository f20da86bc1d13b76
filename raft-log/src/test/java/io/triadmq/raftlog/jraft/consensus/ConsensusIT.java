package io.triadmq.raftlog.jraft.consensus;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests Raft's guarantees on 3 or 5 real nodes under faults. Needs Linux. A relay before each Raft port holds or delays
 * frames by sender, receiver and lane. One thread appends and reads on all nodes, and the judge uses only what callers
 * and state machines are told:
 *
 * <ul>
 *   <li>Appends: each has exactly one outcome. An acknowledged entry stays, and a refused one never appears. Entries
 *       keep their order and their term.
 *   <li>Reads: after a Raft read, a node shows every entry that any node had applied before the call.
 *   <li>Quorums: a node that reaches no majority confirms no append, read or change of the members.
 *   <li>Leaders: a term has one leader, which starts with all entries of earlier terms.
 *   <li>Replicas: all apply the same entries at the same positions, and read the same bytes there.
 *   <li>Recovery: no node breaks or refuses to start. Each wait for a leader or a catch-up ends within 60 s.
 * </ul>
 *
 * <p>A seed runs every {@code Episode} once: partitions in one or both directions, crashes, slow disks, transfers,
 * wiped nodes, snapshots, interrupted changes of members, and a storm of random faults. The seed chooses the group, and
 * the episodes' order and details. Threads and sockets are real, so a seed repeats its kinds of faults but not their
 * exact timing. Even seeds fsync every entry, and every third seed has 5 nodes. A failure prints the steps before it.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the proxies need a second loopback address")
final class ConsensusIT {
    @TempDir
    private Path root;

    @Test
    void leaderFaults_breakNoPromise() throws IOException {
        run(1, List.of(Episode.DEPOSED_LEADER, Episode.UNHEARD_FOLLOWERS, Episode.LAGGING_SUCCESSOR));
    }

    @Tag("system")
    @Test
    void forgottenVote_electsNoLeaderThatLacksAnAcknowledgedEntry() throws IOException {
        runScript(5, ForgottenVotes::wakeFrozenCandidate);
    }

    @Tag("release")
    @Test
    void wipedVoterOfFive_joinsAfterTheRemovalThatItAdvises() throws IOException {
        runScript(5, ForgottenVotes::removeLostVoter);
    }

    @Tag("release")
    @Test
    void wipedVoterOfFour_joinsWithTheFileThatItAdvises_andNothingIsLost() throws IOException {
        runScript(4, ForgottenVotes::joinWithoutLostVoter);
    }

    static LongStream seeds() {
        long first = Long.getLong("consensus.first", 1);
        return LongStream.range(first, first + Integer.getInteger("consensus.seeds", 1));
    }

    @Tag("release")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void allEpisodes_breakNoPromise(long seed) throws IOException {
        List<Episode> episodes = new ArrayList<>(List.of(Episode.values()));
        if (seed != 1) { // The declared order has the short episodes first.
            Collections.shuffle(episodes, new Random(seed));
        }
        episodes.removeIf(episode -> !episode.name().matches(System.getProperty("consensus.episodes", ".*")));
        run(seed, episodes);
    }

    private void runScript(int voters, Episode.Script script) throws IOException {
        try (JudgedGroup group = new JudgedGroup(root, 1, FlushMode.SYNC, ForgottenVotes.STEADY_TIMEOUT)) {
            group.found(voters);
            script.run(group);
            group.conclude();
        }
    }

    private void run(long seed, List<Episode> episodes) throws IOException {
        try (JudgedGroup group = new JudgedGroup(root, seed, seed % 2 == 0 ? FlushMode.SYNC : FlushMode.ASYNC)) {
            group.found(seed % 3 == 0 ? 5 : 3);
            for (Episode episode : episodes) {
                episode.run(group);
            }
            group.conclude();
            System.out.println(group.verdict.steps() + "\nseed " + seed + ": " + group.history.summary());
        }
    }
}
