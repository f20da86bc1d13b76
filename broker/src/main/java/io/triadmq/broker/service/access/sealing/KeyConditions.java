package io.triadmq.broker.service.access.sealing;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Reports problems with the cluster key, which encrypts ("seals") the stored passwords, in the node's status. Either
 * this node lacks a key that the stored users need, or the node's newest key has not sealed all users yet. Owned by the
 * timer thread.
 */
public final class KeyConditions {

    /** A new broker group adopts its key within a second or two, which is not worth a warning. */
    private static final long FOUNDING_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final UserRecords records;
    private final KeyAdoption adoption;
    private final String nodeId;
    private final LongSupplier nanoClock;
    private final long startNanos;

    public KeyConditions(UserRecords records, KeyAdoption adoption, String nodeId, LongSupplier nanoClock) {
        this.records = records;
        this.adoption = adoption;
        this.nodeId = nodeId;
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    public List<NodeCondition> current() {
        UserRecords.Survey survey = records.survey();
        if (!survey.missingKeys().isEmpty()) {
            return List.of(missing(records, nodeId));
        }
        String wanted = records.keys().firstId();
        if (wanted == null) {
            return List.of();
        }
        boolean done = wanted.equals(survey.adoptedKey()) && survey.stale().isEmpty();
        if (done || (survey.users() == 0 && nanoClock.getAsLong() - startNanos < FOUNDING_NANOS)) {
            return List.of();
        }
        String problem = survey.users() == 0
                ? "no user can be created, because the cluster key " + wanted + " is not in use yet"
                : "not all passwords are encrypted with the cluster key " + wanted + " yet";
        return List.of(ConditionKind.CLUSTER_KEY_PENDING.of(wanted, problem, advice()));
    }

    private String advice() {
        List<String> awaited = adoption.awaited();
        return "start " + (awaited.isEmpty() ? "every member" : String.join(", ", awaited))
                + " with this key as the first line of clusterKeyFile, and keep older keys in the lines below";
    }

    static NodeCondition missing(UserRecords records, String nodeId) {
        List<String> own = records.keys().ids();
        return ConditionKind.CLUSTER_KEY_MISSING.of(
                nodeId,
                "the users of this broker group are encrypted with the cluster key "
                        + String.join(", ", records.survey().missingKeys()) + ", but " + nodeId
                        + (own.isEmpty()
                                ? " has no clusterKeyFile"
                                : "'s clusterKeyFile holds only " + String.join(", ", own)),
                "nothing is lost: set clusterKeyFile to a copy of the cluster's key file and start the node again");
    }
}
