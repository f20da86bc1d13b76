package io.triadmq.ops.cluster;

import java.util.List;
import java.util.Locale;

/**
 * What the loss of one zone would mean for one broker group. {@link ZoneOutlook} computes it.
 *
 * <p>The outcome is {@code nothing} if the other zones have more than half of all voters intact, {@code takeover} with
 * exactly half, and {@code lost-messages} with fewer. It is {@code unknown} if it depends on a voter that reports no
 * zone. A voter is intact if it answers and has its vote. A silent node is listed in no zone. If only one zone answers
 * and has no majority, status names the takeover command instead of judging that zone. In JSON and YAML, each node has
 * {@code zone} and {@code zoneLoss}, which has {@code outcome}, {@code proofLacks}, {@code votersAfterTakeover} and
 * {@code meaning}. Both are null for a node that is silent or has no zone.
 *
 * @param nodes ids of the members that report this zone
 * @param proofLacks ids of the missing voters with which a takeover could prove that nothing is lost; empty if the proof needs none,
 *     or would fail with them too
 * @param withoutZone ids of the voters that make the outcome {@link Outcome#UNKNOWN}; else empty
 * @param votersAfterTakeover 0 if no takeover is needed, or no other zone could take over
 */
public record ZoneLoss(
        String zone,
        String group,
        List<String> nodes,
        Outcome outcome,
        List<String> proofLacks,
        List<String> withoutZone,
        int votersAfterTakeover) {

    public enum Outcome {
        /** A majority of the voters remains. */
        NOTHING,
        /** Half of the voters remain. They elect no leader, but they intersect every majority, and so hold every message. */
        TAKEOVER,
        /** Fewer remain, so a message may have been acknowledged without any of them. */
        LOST_MESSAGES,
        /** The outcome depends on a running voter that reports no zone. */
        UNKNOWN;

        static Outcome of(int remaining, int voters) {
            if (2 * remaining == voters) {
                return TAKEOVER;
            }
            return 2 * remaining > voters ? NOTHING : LOST_MESSAGES;
        }

        /** The value in JSON, such as {@code lost-messages}. */
        public String code() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Whether a takeover would leave voters that survive no failure. */
    public boolean leavesNoSpareVoter() {
        return survivesNoFailure(votersAfterTakeover);
    }

    static boolean survivesNoFailure(int voters) {
        return voters == 1 || voters == 2;
    }

    /** One line in English, without a final full stop. */
    public String meaning() {
        String meaning = switch (outcome) {
            case NOTHING -> "nothing";
            case TAKEOVER -> "a takeover, without loss";
            case LOST_MESSAGES -> "lost messages" + lackingClause();
            case UNKNOWN -> "unknown; no zone is reported by " + String.join(", ", withoutZone);
        };
        return leavesNoSpareVoter()
                ? meaning + "; " + voters(votersAfterTakeover) + " would remain, and survive no failure"
                : meaning;
    }

    String lackingClause() {
        return proofLacks.isEmpty() ? "" : "; a takeover's proof would lack " + String.join(", ", proofLacks);
    }

    static String voters(int count) {
        return count + (count == 1 ? " voter" : " voters");
    }
}
