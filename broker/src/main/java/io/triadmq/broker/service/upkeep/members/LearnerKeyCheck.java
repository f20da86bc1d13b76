package io.triadmq.broker.service.upkeep.members;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks that learners (new nodes without a vote) have the cluster keys, with which the users' stored passwords are
 * encrypted. A voter without them stops, which can cost the broker group its majority. Thread-safe; never blocks.
 *
 * @param keysInUse the ids of the keys that every member needs
 * @param followerKeys asks the connected followers for their key ids, by node id
 */
public record LearnerKeyCheck(
        Supplier<Set<String>> keysInUse, Supplier<CompletableFuture<Map<String, List<String>>>> followerKeys) {

    /** Continues with {@code next} if all the learners have all keys, and refuses otherwise. */
    <T> CompletableFuture<Outcome<T>> require(List<String> learners, Supplier<CompletableFuture<Outcome<T>>> next) {
        Set<String> needed = keysInUse.get();
        if (needed.isEmpty()) {
            return next.get();
        }
        return followerKeys.get().thenCompose(answers -> {
            for (String id : learners) {
                List<String> held = answers.get(id);
                if (held == null || !held.containsAll(needed)) {
                    return CompletableFuture.completedFuture(held == null ? silent(id) : lacking(id, needed, held));
                }
            }
            return next.get();
        });
    }

    private static <T> Outcome<T> silent(String id) {
        return Outcome.refused(
                Cause.NOT_READY,
                id + " has not reported its cluster keys to the leader; it must run, reach the leader's"
                        + " client port, and have the same clusterKeyFile and innerClientAuthenticationCredentials");
    }

    private static <T> Outcome<T> lacking(String id, Set<String> needed, List<String> held) {
        Set<String> missing = new TreeSet<>(needed);
        held.forEach(missing::remove);
        return Outcome.refused(
                Cause.ILLEGAL_OPERATION,
                id + " lacks the cluster key " + String.join(", ", missing)
                        + ", which encrypts the users, and stays a learner; set its clusterKeyFile to a copy of a member's file,"
                        + " restart it, and run this command again");
    }
}
