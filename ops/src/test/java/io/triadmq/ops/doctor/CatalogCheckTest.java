package io.triadmq.ops.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.GroupMembers;
import io.triadmq.protocol.catalog.CatalogStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CatalogCheckTest {
    private static List<Finding> judge(String memberAtA, String memberAtB) {
        return CatalogCheck.judge(
                Stream.of("a", "b")
                        .map(name -> new GroupMembers(name, "C", new TreeMap<>()))
                        .toList(),
                new TreeMap<>(Map.of("a", copy(memberAtA), "b", copy(memberAtB))));
    }

    private static Optional<CatalogStatus> copy(String member) {
        return Optional.of(
                new CatalogStatus(member.hashCode(), 1, List.of(member), List.of(), null, /* takingOver= */ false));
    }

    @Test
    void drainedBrokerGroupThatStillRuns_causesNoWarning() {
        assertEquals(List.of(Finding.ok("catalog", "no copies differ")), judge("a", "a"));
    }

    @Test
    void brokerGroupWithItsOwnCatalog_isNamed() {
        assertTrue(judge("a", "b").toString().contains("is not shared with b"));
    }
}
