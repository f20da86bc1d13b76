package io.triadmq.chaos.checker.node;

import java.util.regex.Pattern;

/**
 * Matches the log lines in which a node reports a corrupt file. The node must notice every changed bit of these files.
 */
final class DamageWords {
    private static final Pattern SEGMENT = Pattern.compile("\\d{20}");
    private static final Pattern INDEX = Pattern.compile("(\\d{20})\\.idx");

    /** A node logs this when it replaces its store by the leader's snapshot. It reads none of its old files again. */
    private static final String ANEW = "discards its log";

    private static final String OF_LOG =
            ANEW + "|entries from \\d+ on were corrupt on this node's disk|tail truncated \\("
                    + "|the log of this node is corrupt; it is truncated|its end was corrupt on the disk"
                    + "|own segment \\d+ is corrupt|DamageException";

    private static final String OF_STATE = ANEW + "|the state .*is corrupt";

    private static final Pattern STATE_IS_INTACT = Pattern.compile("all \\d+ tables of the state are intact");

    private DamageWords() {}

    /** @param file path below the store of a node */
    static Pattern of(String file) {
        String name = file.substring(file.lastIndexOf('/') + 1);
        if (SEGMENT.matcher(name).matches()) {
            return Pattern.compile(OF_LOG);
        }
        if (INDEX.matcher(name).matches()) {
            String segment = name.substring(0, name.indexOf('.'));
            return Pattern.compile("segment " + segment + "(: its index file is corrupt| has no usable index file"
                    + "| does not end as its index file says)|" + ANEW);
        }
        return Pattern.compile(isOfState(file) ? OF_STATE : "/" + Pattern.quote(name) + " is corrupt");
    }

    private static boolean isOfState(String file) {
        return file.startsWith("state/");
    }

    /**
     * Whether a line shows that the corruption is harmless. A truncated RocksDB manifest can equal an earlier, valid one. The node
     * then starts from that state and applies the log again.
     */
    static boolean excuse(String file, String line) {
        return isOfState(file)
                && !file.endsWith(".sst")
                && STATE_IS_INTACT.matcher(line).find();
    }
}
