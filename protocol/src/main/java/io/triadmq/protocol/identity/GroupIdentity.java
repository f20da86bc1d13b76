package io.triadmq.protocol.identity;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Distinguishes a broker group from all others of its name. {@link IdentityRule} compares two. Times are milliseconds since
 * 1970.
 *
 * @param groupId the fingerprint of the founding members, or the id that a restore assigned; empty while unknown
 * @param founded log time of the first term under this id; 0 while unknown
 * @param recovered time of the last recovery or site takeover; 0 if there was none, {@link #NOT_REPORTED} from a release before 0.3.0
 * @param established whether the {@link #origin} is at least a day ago
 * @param ancestors the values of {@link #recovered} that site takeovers have continued or given up; empty if no takeover made this
 *     generation
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record GroupIdentity(
        String groupId,
        long founded,
        long recovered,
        boolean established,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Long> ancestors) {
    public static final long NOT_REPORTED = -1;

    /** Longer than machines take to come back from an outage. A broker group that is older holds more than a few messages. */
    private static final Duration ESTABLISHED_AGE = Duration.ofDays(1);

    private static final String COPY_OF = "-copy-";

    /** Two more digits than the 16 of any other restore, so older releases still see a successor. */
    private static final String REPLACING = "ff";

    /** Twelve more digits of the hash, so older releases still see a successor: the generation that the restore knew of. */
    private static final String PREDECESSOR = "(\\p{XDigit}{12})";

    private static final Pattern REPLACEMENT =
            Pattern.compile("restored-" + REPLACING + "\\p{XDigit}{16}" + PREDECESSOR + "?-\\d+");

    private static final Pattern SUCCESSOR = Pattern.compile("restored-\\p{XDigit}+-(\\d{1,18})");

    private static final Pattern WITH_PREDECESSOR =
            Pattern.compile("restored-(?:" + REPLACING + ")?\\p{XDigit}{16}" + PREDECESSOR + "-\\d+");

    public GroupIdentity {
        ancestors = ancestors == null ? List.of() : List.copyOf(ancestors);
    }

    /** An identity that no site takeover has made. */
    public GroupIdentity(String groupId, long founded, long recovered, boolean established) {
        this(groupId, founded, recovered, established, List.of());
    }

    public GroupIdentity withAncestors(List<Long> ancestors) {
        return new GroupIdentity(groupId, founded, recovered, established, ancestors);
    }

    /** An identity as of {@code nowMillis}. */
    public static GroupIdentity at(long nowMillis, String groupId, long founded, long recovered) {
        long origin = new GroupIdentity(groupId, founded, recovered, false).origin();
        return new GroupIdentity(
                groupId, founded, recovered, origin != 0 && nowMillis - origin >= ESTABLISHED_AGE.toMillis());
    }

    /** The id of a restored broker group that replaces its original. */
    public static String successorId(String hexHash, long origin) {
        return "restored-" + hexHash + "-" + origin;
    }

    /** As {@link #successorId(String, long)}, for a broker group that supersedes this generation whatever the clocks say. */
    public static String successorId(String hexHash, long origin, long predecessor) {
        return successorId(
                predecessor == 0 ? hexHash : hexHash + String.format(Locale.ROOT, "%012x", predecessor), origin);
    }

    /** The generation that was given to {@link #successorId(String, long, long)}; else 0. */
    public static long predecessorOf(String groupId) {
        Matcher id = WITH_PREDECESSOR.matcher(groupId);
        return id.matches() ? Long.parseLong(id.group(1), 16) : 0;
    }

    /** The id of a restored broker group that exists beside its original. */
    public static String copyId(String hexHash, long origin) {
        return "restored-" + hexHash + COPY_OF + origin;
    }

    /** Whether {@link #copyId} made this id. */
    public static boolean isCopyId(String groupId) {
        return groupId.contains(COPY_OF);
    }

    /** The hash for the {@link #successorId} of a restore with {@code --replace}. */
    public static String replacing(String hexHash) {
        return REPLACING + hexHash;
    }

    /** Whether a broker group with this id was restored with {@code --replace}, so it may take the name from a serving original. */
    public static boolean replaces(String groupId) {
        return REPLACEMENT.matcher(groupId).matches();
    }

    /** This identity as a copy of its original, if it is a successor. */
    public GroupIdentity asCopy() {
        return SUCCESSOR.matcher(groupId).matches()
                ? new GroupIdentity(
                        groupId.substring(0, groupId.lastIndexOf('-')) + COPY_OF + origin(),
                        founded,
                        recovered,
                        false,
                        ancestors)
                : this;
    }

    /** Whether this broker group was restored to exist beside the other one. */
    public boolean isCopyOf(GroupIdentity other) {
        return groupId.endsWith(COPY_OF + other.origin());
    }

    /** When the first generation was founded. All generations of a broker group have the same origin. */
    public long origin() {
        Matcher successor = SUCCESSOR.matcher(groupId);
        return successor.matches() ? Long.parseLong(successor.group(1)) : founded;
    }

    /**
     * The time of the last recovery or restore; 0 if there was none. A counter would not do, because a backup does not know of the
     * recoveries and restores that followed it. It exceeds every generation that the recovery or restore knew of.
     */
    public long generation() {
        boolean restored = founded != 0 && SUCCESSOR.matcher(groupId).matches();
        return Math.max(recovered, restored ? Math.max(founded, predecessorOf(groupId) + 1) : 0);
    }

    /** The generation that a recovery gives to this broker group. */
    public long nextGeneration(long nowMillis) {
        return Math.max(nowMillis, Math.max(generation(), founded) + 1);
    }

    /** For operators. */
    public String describe() {
        return "id " + groupId + (origin() == 0 ? "" : ", founded " + Instant.ofEpochMilli(origin())) + ", generation "
                + generation();
    }
}
