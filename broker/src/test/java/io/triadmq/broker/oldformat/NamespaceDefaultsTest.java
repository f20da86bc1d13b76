package io.triadmq.broker.oldformat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSettings;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The oldest broker group decides the default, and an operator overrides it. */
final class NamespaceDefaultsTest {
    private static final long START = 1_800_000_000_000L;

    private final NamespaceDefaults older = new NamespaceDefaults(START);
    private final NamespaceDefaults younger = new NamespaceDefaults(START + 1_000);

    private static ClusterSettings settings(ClusterSetting... versions) {
        return ClusterSettings.EMPTY.merge(List.of(versions));
    }

    @Test
    void upgradedCluster_ignoresNamespaces() {
        assertFalse(older.separates(settings()));
    }

    @Test
    void newCluster_separates() {
        assertTrue(older.separates(settings(older.atFounding(), younger.atFounding())));
    }

    @Test
    void addedBrokerGroup_neverSwitchesAnUpgradedOne() {
        assertFalse(older.separates(settings(younger.atFounding())));
    }

    @Test
    void restore_whichRenewsTheFoundingTime_keepsTheDefault() {
        NamespaceDefaults restored = new NamespaceDefaults(START + 60_000);
        assertTrue(restored.separates(settings(older.atFounding())));
        assertFalse(restored.separates(settings()));
    }

    @Test
    void operatorsChoice_beatsEveryDefault() {
        for (boolean choice : List.of(true, false)) {
            ClusterSetting chosen = settings()
                    .nextVersion(NamespaceDefaults.KEY, Boolean.toString(choice), Instant.ofEpochMilli(START));
            ClusterSettings all = settings(chosen, younger.atFounding());
            assertEquals(choice, older.separates(all));
            assertEquals(choice, younger.separates(all));
        }
    }
}
