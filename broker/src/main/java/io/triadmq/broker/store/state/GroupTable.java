package io.triadmq.broker.store.state;

import io.triadmq.broker.store.model.GroupSettings;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Settings of consumer groups as of the last applied entry. Thread-safe, never blocks. */
public interface GroupTable {
    @Nullable
    GroupSettings get(String name);

    Collection<GroupSettings> all();

    /** Log index of the last change. */
    long version();

    /** Log index of the consumer group's last deletion; 0 unless this node has applied one recently. Not for use in apply. */
    default long lastDeletion(String name) {
        return 0;
    }

    default Lanes lanes() {
        return Lanes.NONE;
    }
}
