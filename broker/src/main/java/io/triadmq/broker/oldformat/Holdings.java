package io.triadmq.broker.oldformat;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.service.catalog.copy.Inventory;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.protocol.cluster.ClusterSetting;
import java.util.List;
import java.util.Set;

/**
 * What one broker group brings to the import. The record components travel as JSON.
 *
 * @param founded when the broker group was created
 * @param entries its copy of the merged catalog, with the tombstones, and with the users decrypted
 * @param settings its copy of the write bans, order entries and expected broker groups
 * @param subscriptions the consumer groups that read its topics
 * @param committedChanges the ids of the changes of queues that it knows to be committed
 * @param settled whether it refuses changes, and has no unfinished change of queues
 */
public record Holdings(
        Inventory inventory,
        long founded,
        List<CatalogEntry> entries,
        List<ClusterSetting> settings,
        List<CatalogRecord.Subscription> subscriptions,
        Set<Long> committedChanges,
        boolean settled) {

    /** Asks a broker group for its holdings. Changes nothing. */
    public record CollectHoldings() implements PeerCall<Holdings> {
        @Override
        public Class<Holdings> answerType() {
            return Holdings.class;
        }
    }

    /**
     * Makes a broker group apply the changes that it has missed, and end its unfinished changes of queues.
     *
     * @param missed the merged entries that differ from the receiver's, except users and rules
     * @param committedChanges the changes of queues to commit; the receiver aborts any other
     */
    public record SettleHoldings(String importer, List<CatalogEntry> missed, Set<Long> committedChanges)
            implements PeerCall<Boolean> {
        @Override
        public Class<Boolean> answerType() {
            return Boolean.class;
        }
    }

    String group() {
        return inventory.group();
    }
}
