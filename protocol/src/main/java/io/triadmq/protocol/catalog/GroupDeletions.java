package io.triadmq.protocol.catalog;

import io.triadmq.protocol.body.Body;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of DELETE_CLUSTER_GROUPS. */
public record GroupDeletions(List<String> groupNames) implements Body {
    /** The most consumer groups in one request. The audit trail reads the old settings of this many. */
    public static final int MAX_GROUPS = 100;

    public GroupDeletions(@Nullable List<String> groupNames) {
        this.groupNames = groupNames == null ? List.of() : List.copyOf(groupNames);
    }
}
