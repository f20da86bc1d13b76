package io.triadmq.protocol.internal;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import java.util.Objects;

/**
 * Tells a producer which cluster a broker group belongs to. The response to GET_OLDEST_MESSAGE_TIME carries these fields, because
 * every producer may send that request. An older broker with access control would refuse a new request code as it refuses a wrong
 * password.
 *
 * @param id the cluster's id; empty if the broker group has none, or does not tell it
 * @param settled false while the id may still change by itself, as when a new broker group joins a cluster
 * @param development whether the leader runs in development mode
 * @param finalized whether the feature level keeps out all releases that do not tell their cluster
 */
public record ClusterDescription(String id, String name, boolean settled, boolean development, boolean finalized) {
    /** In a send or a fence, the only cluster that may execute the request. In a response, the leader's cluster. */
    public static final String ID = "clusterId";

    /** A field of GET_OLDEST_MESSAGE_TIME. If it is true, the leader only describes its cluster, and searches no messages. */
    public static final String ONLY = "clusterOnly";

    private static final String NAME = "clusterName";
    private static final String SETTLED = "clusterSettled";
    private static final String DEVELOPMENT = "developmentMode";
    private static final String FINALIZED = "clusterFinalized";

    /** The response of an older broker gives a description without an id. */
    public static ClusterDescription of(Command response) {
        HeaderFields fields = response.fields();
        return new ClusterDescription(
                Objects.requireNonNullElse(fields.get(ID), ""),
                Objects.requireNonNullElse(fields.get(NAME), ""),
                fields.booleanOr(SETTLED, false),
                fields.booleanOr(DEVELOPMENT, false),
                fields.booleanOr(FINALIZED, false));
    }

    public boolean hasId() {
        return !id.isEmpty();
    }

    public Command addTo(Command response) {
        return response.with(ID, hasId() ? id : null)
                .with(NAME, name)
                .with(SETTLED, Boolean.toString(settled))
                .with(DEVELOPMENT, Boolean.toString(development))
                .with(FINALIZED, Boolean.toString(finalized));
    }
}
