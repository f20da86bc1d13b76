package io.triadmq.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.protocol.command.NodeStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A layout has one word for each node, from n0 on: its zone, or "_" for none. After that, "?" means silent, "!" wiped, "L" a learner,
 * and "O" of an older generation.
 */
final class ZoneOutlookTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            _ _ _?          | ''                                                      | ''
            _ _L            | ''                                                      | ''
            a b c           | a nothing [] 0; b nothing [] 0; c nothing [] 0          | ''
            a b c?          | a lost-messages [n2] 1; b lost-messages [n2] 1          | a b
            a a b b         | a takeover [] 2; b takeover [] 2                        | ''
            a a b b?        | a lost-messages [n3] 1; b takeover [] 2                 | a
            a a b b!        | a lost-messages [n3] 1; b takeover [] 2                 | a
            a a b bO        | a lost-messages [n3] 1; b takeover [] 2                 | a
            a? a? b b       | ''                                                      | ''
            a a b           | a lost-messages [] 1; b nothing [] 0                    | a
            a a a b b b     | a takeover [] 3; b takeover [] 3                        | ''
            a a a b b b?    | a lost-messages [n5] 2; b takeover [] 3                 | a
            a a a?          | a lost-messages [] 0                                    | ''
            a a a bL bL bL  | a lost-messages [] 3; b nothing [] 0                    | ''
            aL? aL? b b     | b lost-messages [] 0                                    | g
            a a b c         | a takeover [] 1; b nothing [] 0; c nothing [] 0         | g
            a a b b c       | a nothing [] 0; b nothing [] 0; c nothing [] 0          | ''
            a a b b c c?    | a takeover [] 2; b takeover [] 2; c nothing [] 0        | ''
            a a a bL bL cL  | a lost-messages [] 2; b nothing [] 0; c nothing [] 0    | g
            a a a bL cL     | a lost-messages [] 1; b nothing [] 0; c nothing [] 0    | ''
            a b _           | a unknown [] 0; b unknown [] 0                          | ''
            """)
    void eachZone_isJudgedByThePresentState(String layout, String losses, String warnedOf) {
        ZoneOutlook outlook = outlook(layout);
        assertEquals(
                losses,
                outlook.losses().stream()
                        .map(loss -> loss.zone() + " " + loss.outcome().code() + " " + loss.proofLacks() + " "
                                + loss.votersAfterTakeover())
                        .collect(Collectors.joining("; ")));
        assertEquals(
                warnedOf,
                outlook.warnings().stream().map(ClusterProblem::subject).collect(Collectors.joining(" ")));
        assertFalse(outlook.warnings().stream().anyMatch(ClusterProblem::fails));
    }

    @Test
    void stop_warnsOnlyIfAProofNeedsTheNode() {
        assertEquals(
                List.of("the loss of zone a could lose messages of g; a takeover's proof would lack n3"),
                outlook("a a b b").without("n3").warnings().stream()
                        .map(ClusterProblem::fact)
                        .toList());
        assertEquals(List.of(), outlook("a a a bL").without("n0").warnings());
        assertEquals(List.of(), outlook("a b c dL").without("n3").warnings());
    }

    private static ZoneOutlook outlook(String layout) {
        List<String> nodes = List.of(layout.split(" "));
        List<String> roster = new ArrayList<>();
        nodes.forEach(node -> roster.add("{\"id\":\"n" + roster.size() + "\",\"voter\":" + !node.contains("L") + "}"));
        List<NodeStatus> statuses = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            String node = nodes.get(i);
            String json = """
                    {"nodeId":"n%s","zone":"%s","role":"%s","featureLevel":%s,"roster":%s,"identity":{"groupId":"x","recovered":%s}}
                    """.formatted(
                            i,
                            node.substring(0, 1).replace("_", ""),
                            node.matches(".[L!]") ? "LEARNER" : "FOLLOWER",
                            node.contains("7") ? 7 : 8,
                            roster,
                            node.contains("O") ? 1 : 2);
            if (!node.contains("?")) {
                statuses.add(NodeStatus.fromJson(json.getBytes(StandardCharsets.UTF_8)));
            }
        }
        return ZoneOutlook.of("g", statuses);
    }
}
