package io.triadmq.protocol.cluster;

import io.triadmq.protocol.body.Body;
import java.util.List;

/**
 * The body of GROUP_REPORT: what the leader of a broker group tells each NameServer every second.
 *
 * @param digest the {@link ClusterSettings#digest} of the settings that the broker group has stored
 * @param machine the leader's {@code machineName}, or else the host of the leader's Raft address
 * @param candidates the other machines that could take leadership now; empty if the leader must stay
 */
public record GroupReport(String group, long term, long digest, String machine, List<String> candidates)
        implements Body {
    /** Field of the answer: the digest of the NameServer's settings. */
    public static final String DIGEST = "digest";

    /** Optional field of the answer: the candidate that should take leadership. */
    public static final String MOVE_TO = "moveTo";

    private static final int MAX_CANDIDATES = 16;
    private static final int MAX_NAME_CHARS = 255;

    public GroupReport {
        candidates = candidates == null ? List.of() : List.copyOf(candidates);
        if (group == null || machine == null) {
            throw new IllegalArgumentException("a report names its broker group and its machine");
        }
        if (candidates.size() > MAX_CANDIDATES
                || machine.length() > MAX_NAME_CHARS
                || candidates.stream().anyMatch(name -> name.length() > MAX_NAME_CHARS)) {
            throw new IllegalArgumentException("a report has at most " + MAX_CANDIDATES
                    + " candidates, and names of at most " + MAX_NAME_CHARS + " characters");
        }
    }
}
