package io.triadmq.ops.rollout;

import java.time.Instant;
import tools.jackson.databind.JsonNode;

/**
 * A pod of a StatefulSet, as Kubernetes reports it.
 *
 * @param ip empty while it has none
 * @param outdated it was created from another template than the StatefulSet's current one
 */
record Pod(String name, String uid, String ip, boolean outdated, State state) {
    enum State {
        /** The scheduler has not given it a machine. */
        UNSCHEDULED,
        /** It has a machine, but the server's container does not run: it starts, has no image, or has crashed. */
        DOWN,
        UNREADY,
        READY,
        /** Ready for the StatefulSet's {@code minReadySeconds}. */
        AVAILABLE,
        TERMINATING
    }

    static Pod of(JsonNode pod, JsonNode set, Instant now) {
        return new Pod(
                pod.at("/metadata/name").asString(""),
                pod.at("/metadata/uid").asString(""),
                pod.at("/status/podIP").asString(""),
                !pod.at("/metadata/labels/controller-revision-hash").equals(set.at("/status/updateRevision")),
                state(pod, set, now));
    }

    private static State state(JsonNode pod, JsonNode set, Instant now) {
        if (pod.path("metadata").hasNonNull("deletionTimestamp")) {
            return State.TERMINATING;
        }
        if (!pod.path("spec").hasNonNull("nodeName")) {
            return State.UNSCHEDULED;
        }
        for (JsonNode condition : pod.at("/status/conditions")) {
            if (condition.path("type").asString("").equals("Ready")
                    && condition.path("status").asString("").equals("True")) {
                Instant available = Instant.parse(
                                condition.path("lastTransitionTime").asString(""))
                        .plusSeconds(set.at("/spec/minReadySeconds").asLong(0));
                return now.isBefore(available) ? State.READY : State.AVAILABLE;
            }
        }
        // An injected sidecar may run while the server does not.
        JsonNode server = set.at("/spec/template/spec/containers/0/name");
        for (JsonNode container : pod.at("/status/containerStatuses")) {
            if (container.path("name").equals(server) && container.path("state").has("running")) {
                return State.UNREADY;
            }
        }
        return State.DOWN;
    }

    int ordinal() {
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    }

    /** The id that the chart gives this pod's broker. */
    String nodeId() {
        return "n" + ordinal();
    }

    boolean available() {
        return state == State.AVAILABLE;
    }

    String address(int port) {
        return (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + port;
    }
}
