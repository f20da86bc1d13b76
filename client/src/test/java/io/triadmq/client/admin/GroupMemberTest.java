package io.triadmq.client.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupMemberTest {
    private static GroupMember member(boolean pops, String topic, String filter) {
        return new GroupMember("id", "127.0.0.1:1", "JAVA", "CLUSTERING", Map.of(topic, filter), pops);
    }

    @Test
    void differentTopics_agreeOnlyIfNoMemberDividesQueues() {
        assertTrue(GroupMember.agree(List.of(member(true, "orders", "*"), member(true, "refunds", "paid"))));
        assertFalse(GroupMember.agree(List.of(member(false, "orders", "*"), member(true, "refunds", "*"))));
    }

    @Test
    void differentFiltersOfOneTopic_neverAgree() {
        assertFalse(GroupMember.agree(List.of(member(true, "orders", "*"), member(true, "orders", "paid"))));
    }
}
