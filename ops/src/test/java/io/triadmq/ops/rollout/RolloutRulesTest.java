package io.triadmq.ops.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.NodeStatusFixture;
import io.triadmq.ops.rollout.RolloutRules.Step;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A pod is written as "old" or "new", with its state unless it is available. Node n0 leads. */
final class RolloutRulesTest {
    private static final JsonMapper JSON = JsonMappers.plain();

    @ParameterizedTest
    @CsvSource({
        "3, old old old, pod-1",
        "3, old new new, pod-0",
        "3, new new new, done",
        "3, old old old:DOWN, pod-2",
        "3, old old:DOWN new:DOWN, pod-1",
        "3, old old old:UNREADY, pod-2",
        "3, old old:UNREADY old:UNREADY, wait",
        "3, old old new:DOWN, wait",
        "3, old old new:READY, wait",
        "3, old old old:TERMINATING, wait",
        "3, new new new:UNREADY, wait",
        "5, old old old old new:DOWN, wait",
        "5, old old old old:UNREADY new:DOWN, pod-3",
        "3, old old old new:UNREADY new:UNREADY, pod-1",
        "3, new new new new:UNREADY new:UNREADY, done",
        "3, new new new old:UNREADY new:UNREADY, pod-3",
        "3, old old old:UNSCHEDULED, pod-2",
        "3, old old old new:UNSCHEDULED new:UNREADY, wait",
        "3, old old old:UNREADY new:UNSCHEDULED, wait",
        "3, old old old:DOWN new:UNSCHEDULED, wait",
        "3, old old old:DOWN old:UNSCHEDULED, pod-3",
        "3, old old:DOWN new:UNSCHEDULED, pod-1",
        "5, old old old old:UNREADY new:UNSCHEDULED, wait",
        "3, old old old new:DOWN new:UNREADY, wait",
        "3, new new new new:UNSCHEDULED new:DOWN, done",
        "1, old, pod-0",
        "1, old new:UNREADY new:UNREADY, pod-0"
    })
    void broker_isReplacedOnlyWhenItsGroupCanSpareIt(int voters, String pods, String expected) {
        PodSet set = set(pods);

        assertEquals(
                expected, outcome(RolloutRules.forBrokers(set, status("n0", voters, null), statuses(set, voters))));
    }

    /** Nodes n3 to n5 are learners, whose pods are never ready. */
    @ParameterizedTest
    @CsvSource({
        "old old old old:UNREADY old:UNREADY old:UNREADY, pod-3",
        "old old old new:DOWN old:UNREADY old:UNREADY, wait",
        "old old old new:SILENT old:UNREADY old:UNREADY, wait",
        "old old old new:UNREADY old:UNREADY old:UNREADY, pod-4",
        "old old old new:UNREADY new:UNREADY new:SILENT, wait",
        "old old old new:UNREADY new:UNREADY new:UNREADY, pod-1",
        "old old new:DOWN old:UNREADY old:UNREADY old:UNREADY, wait",
        "new new new new:UNREADY new:UNREADY new:SILENT, wait",
        "new new new new:UNREADY new:UNREADY new:UNREADY, done"
    })
    void replacedLearner_mustAnswerBeforeTheNextPodStops(String pods, String expected) throws IOException {
        PodSet set = set(pods.replace("SILENT", "UNREADY"));
        Map<Pod, NodeStatus> statuses = statuses(set, 3);
        statuses.keySet().removeIf(pod -> pods.split(" ", -1)[pod.ordinal()].endsWith("SILENT"));
        ObjectNode leader = (ObjectNode) JSON.readTree(status("n0", 6, null).toJson());
        for (int learner = 3; learner < 6; learner++) {
            ((ObjectNode) leader.get("roster").get(learner)).put("voter", false);
        }

        assertEquals(
                expected,
                outcome(RolloutRules.forBrokers(set, NodeStatus.fromJson(JSON.writeValueAsBytes(leader)), statuses)));
    }

    @Test
    void crashedBroker_keepsItsMachineUntilNewPodsExist_unlessItsGroupHasNoLeader() {
        PodSet growing = new PodSet(true, 6, true, set("old old old:DOWN").pods());
        assertEquals("wait", outcome(RolloutRules.forBrokers(growing, status("n0", 3, null), statuses(growing, 3))));

        PodSet leaderless = set("old old:DOWN old:DOWN new:UNSCHEDULED");
        assertEquals("pod-1", outcome(RolloutRules.forBrokers(leaderless, null, statuses(leaderless, 3))));
    }

    @Test
    void pod_isUnscheduledUntilItHasAMachine() throws IOException {
        JsonNode set = JSON.readTree("{}");

        assertEquals(
                Pod.State.UNSCHEDULED,
                Pod.of(JSON.readTree("{\"spec\":{}}"), set, Instant.EPOCH).state());
        assertEquals(
                Pod.State.DOWN,
                Pod.of(JSON.readTree("{\"spec\":{\"nodeName\":\"a\"}}"), set, Instant.EPOCH)
                        .state());
    }

    @Test
    void readyBrokerWithAFullDisk_doesNotCount() {
        PodSet set = set("old old new");
        Map<Pod, NodeStatus> statuses = statuses(set, 3);
        statuses.put(set.pods().get(2), status("n2", 3, "SENDS"));

        Step step = RolloutRules.forBrokers(set, status("n0", 3, null), statuses);

        assertEquals("wait", outcome(step));
        assertTrue(step.reason().contains("n2 has a nearly full disk"), step.reason());
    }

    @Test
    void unknownState_stopsNoBroker_andIsNotDone() {
        assertEquals("wait", outcome(RolloutRules.forBrokers(set("old old old:UNREADY"), null, Map.of())));
        List<Pod> updated = set("new new new").pods();
        assertEquals("wait", outcome(RolloutRules.forBrokers(new PodSet(true, 3, false, updated), null, Map.of())));
        assertEquals("wait", outcome(RolloutRules.forBrokers(new PodSet(true, 5, true, updated), null, Map.of())));
    }

    @ParameterizedTest
    @CsvSource({
        "old new, a b, a b, pod-0",
        "old new, a b, a, wait",
        "old new, a b, , wait",
        "old new, , a, wait",
        "old new:READY, a, a, wait",
        "old:UNREADY new:UNSCHEDULED, , , wait",
        "old:DOWN new:UNSCHEDULED, , , pod-0",
        "old old, a b, a, pod-1",
        "old old:UNREADY, a, , pod-1"
    })
    void nameServer_isReplacedOnlyWhenAnotherHasItsRoutes(String pods, String first, String second, String expected) {
        PodSet set = set(pods);
        Map<Pod, Set<String>> known = new HashMap<>();
        Optional.ofNullable(first).ifPresent(nodes -> known.put(set.pods().get(0), Set.of(nodes.split(" "))));
        Optional.ofNullable(second).ifPresent(nodes -> known.put(set.pods().get(1), Set.of(nodes.split(" "))));

        assertEquals(expected, outcome(RolloutRules.forNameServers(set, known)));
    }

    @Test
    void brokerGroup_shrinksOnlyByPodsThatAreKnownNotToVote() {
        assertEquals(Optional.empty(), RolloutRules.refusalToShrink(5, 3, status("n0", 3, null)));
        assertTrue(RolloutRules.refusalToShrink(5, 3, status("n0", 4, null))
                .orElseThrow()
                .startsWith("n3 still votes"));
        assertTrue(RolloutRules.refusalToShrink(5, 3, null).isPresent());
    }

    private static String outcome(Step step) {
        return step.replace() != null ? step.replace().name() : step.equals(Step.DONE) ? "done" : "wait";
    }

    private static PodSet set(String description) {
        List<Pod> pods = new ArrayList<>();
        for (String word : description.split(" ", -1)) {
            Pod.State state = word.contains(":") ? Pod.State.valueOf(word.substring(4)) : Pod.State.AVAILABLE;
            pods.add(new Pod("pod-" + pods.size(), "uid", "", word.startsWith("old"), state));
        }
        return new PodSet(true, pods.size(), true, pods);
    }

    private static Map<Pod, NodeStatus> statuses(PodSet set, int voters) {
        Map<Pod, NodeStatus> statuses = new HashMap<>();
        set.pods().stream()
                .filter(pod -> pod.state() != Pod.State.DOWN && pod.state() != Pod.State.UNSCHEDULED)
                .forEach(pod -> statuses.put(pod, status(pod.nodeId(), voters, null)));
        return statuses;
    }

    private static NodeStatus status(String id, int voters, String refuses) {
        Map<String, String> peers = new TreeMap<>();
        for (int i = 0; i < voters; i++) {
            peers.put("n" + i, "host" + i + ":10912");
        }
        boolean leads = id.equals("n0");
        String role = leads ? "LEADER" : "FOLLOWER";
        return NodeStatusFixture.of(id, role)
                .with("address", id)
                .with("serving", leads)
                .with("leaderId", "n0")
                .with("peers", peers)
                .with("refuses", refuses)
                .with("lastIndex", 9)
                .with("durableIndex", 9)
                .with("committedIndex", 9)
                .with("appliedIndex", 9)
                .build();
    }
}
