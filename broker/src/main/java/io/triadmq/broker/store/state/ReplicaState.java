package io.triadmq.broker.store.state;

import io.triadmq.broker.oldformat.store.LegacyCatalog;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.StoreId;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.message.DelayLevels;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All tables of a replica, gathered for the wiring. Any other class takes the tables that it uses.
 *
 * <p>Each table is one object for the life of the replica. A snapshot install reloads the table in place, so a class may keep it.
 *
 * @param levels the delays that levels stand for; null while no leader has set them
 * @param producers how many pairs of idempotent producer and queue are remembered
 * @param forgottenKeys how many UNIQ_KEYs had to be forgotten before their time, since the start of this node
 */
public record ReplicaState(
        TopicTable topics,
        GroupTable groups,
        ConsumeQueueIndex index,
        ConsumerOffsets offsets,
        GroupStarts starts,
        QueueLocks locks,
        SharedQueues shared,
        DeadLetterRows deadLetters,
        HalfMessages halves,
        Timers timers,
        Supplier<@Nullable DelayLevels> levels,
        MessageKeys keys,
        Settings settings,
        Catalog catalog,
        LegacyCatalog legacyCatalog,
        Leadership leadership,
        TermHistory terms,
        Losses losses,
        LongSupplier producers,
        LongSupplier forgottenKeys,
        FeatureLevel featureLevel) {

    public TopicEpochs epochs() {
        return new TopicEpochs(topics, terms);
    }

    public StoreId store() {
        return new StoreId(terms.founded(), losses.lastOfCatalog());
    }
}
