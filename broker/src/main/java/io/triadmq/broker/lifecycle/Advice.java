package io.triadmq.broker.lifecycle;

import io.triadmq.broker.store.model.NeedsUpgrade;
import io.triadmq.broker.store.replica.StateLostException;
import io.triadmq.raftlog.jraft.StateAheadOfLogException;
import io.triadmq.raftlog.segment.DamageException;
import java.nio.file.FileSystemException;

/**
 * Classifies the failures that stop a broker, and supplies the advice that the operator sees. {@code BrokerMain}
 * derives its exit code from the classification, so that a supervisor restarts only a node that can recover.
 */
public final class Advice {
    /** Printed at the start of a broker group with a single member. */
    public static final String HOW_TO_REPLICATE =
            "To replicate them, start nodes with the same brokerName and brokerRole=SLAVE, or start two more nodes whose dLegerPeers"
                    + " lists all three and run triad node add";

    static final String AFTER_REMOVAL = "stop it and delete its store; with an empty store it can be added again";

    private static final String DAMAGED =
            "; nothing was changed. Start this node again while the other members of the group are"
                    + " up: they send the missing entries. If their logs are corrupt too, triad node recover -c FILE keeps what is left";
    private static final String DAMAGED_ALONE =
            "; nothing was changed. This group has no other member that could fill an empty store: keep storePathRootDir,"
                    + " and put its last good copy in its place. Without one, triad node recover -c FILE keeps what is left";
    private static final String FULL = "; free space and start it again: no acknowledged message is lost";
    private static final String FILES = " (check that the path is a directory that this user may write)";

    private Advice() {}

    /**
     * Whether the failure of a running broker needs an operator, because it would recur at every restart.
     *
     * @param replicated whether the broker group has other members, which can repair a corrupt log
     */
    public static boolean needsOperator(Throwable failure, boolean replicated) {
        return failure instanceof StateLostException
                || (failure instanceof DamageException && !replicated)
                || needsUpgrade(failure);
    }

    private static boolean needsUpgrade(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NeedsUpgrade) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a supervisor should retry a failed start, because free disk space or the other members can resolve the
     * failure.
     *
     * @param replicated whether the broker group has other members
     */
    public static boolean isRetriableStart(Throwable failure, boolean replicated) {
        String advice = after(failure, replicated);
        boolean logIsShort =
                failure.getCause() instanceof StateAheadOfLogException ahead && ahead.lastIndex() > 0 && replicated;
        return advice.equals(FULL) || advice.equals(DAMAGED) || logIsShort;
    }

    /**
     * The advice to append to the failure's message; empty if there is none.
     *
     * @param replicated whether the broker group has other members
     */
    public static String after(Throwable failure, boolean replicated) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof DamageException) {
                return replicated ? DAMAGED : DAMAGED_ALONE;
            }
            if (message.contains("no space left") || message.contains("No space left")) {
                return FULL;
            }
            if (cause instanceof FileSystemException) {
                return FILES;
            }
        }
        return "";
    }
}
