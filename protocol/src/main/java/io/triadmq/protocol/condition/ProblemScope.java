package io.triadmq.protocol.condition;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Says whether the cluster's operators or an application's team must repair a problem. {@link ConditionKind} declares it. */
public enum ProblemScope {
    /** Nodes, disks, replication, certificates and the other parts that all applications share. */
    CLUSTER,
    /** The topics, consumer groups and clients of one application. */
    APPLICATION;

    /** The scope with this {@link #label}. */
    public static Optional<ProblemScope> find(String label) {
        return Stream.of(values()).filter(scope -> scope.label().equals(label)).findFirst();
    }

    /** The scope of a condition's kind. An unknown kind of a later release belongs to the cluster, so that operators see it. */
    public static ProblemScope ofKind(String code) {
        return ConditionKind.find(code).map(ConditionKind::scope).orElse(CLUSTER);
    }

    /** The word in options, metrics and alerts. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
