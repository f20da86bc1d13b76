package io.triadmq.broker.compat.settings;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.upkeep.drain.DrainState;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSetting.Kind;
import io.triadmq.protocol.cluster.ClusterSettings;
import io.triadmq.protocol.cluster.UserTopics;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this broker group's entry in the NameServers' list of expected broker groups. The entry exists while the
 * broker group holds topics and is not drained. The other broker groups store the entry too, so tools can tell when
 * this broker group is missing. Owned by the registration thread.
 */
public final class OwnEntry {
    /** How many topics the entry names. A full list would change with every new topic. */
    private static final int NAMED_TOPICS = 3;

    private final NodeIdentity identity;
    private final TopicTable topics;
    private final DrainState drain;
    private final Clock clock;
    private long topicsVersion = -1;
    private @Nullable String someTopics;

    public OwnEntry(NodeIdentity identity, TopicTable topics, DrainState drain, Clock clock) {
        this.identity = identity;
        this.topics = topics;
        this.drain = drain;
        this.clock = clock;
    }

    /** Returns the version that corrects the entry; empty if the entry is right. */
    Optional<ClusterSetting> correction(ClusterSettings stored) {
        String wanted = drain.isDrained() ? null : someTopics();
        return Objects.equals(wanted, stored.value(Kind.EXPECTED_GROUP, identity.group()))
                ? Optional.empty()
                : Optional.of(stored.nextVersion(Kind.EXPECTED_GROUP.key(identity.group()), wanted, clock.instant()));
    }

    private @Nullable String someTopics() {
        long version = topics.version();
        if (version != topicsVersion) {
            topicsVersion = version;
            List<String> names = topics.all().stream()
                    .map(TopicSettings::name)
                    .filter(name -> UserTopics.includes(name, identity.cluster(), identity.group()))
                    .sorted()
                    .toList();
            String first = String.join(", ", names.subList(0, Math.min(NAMED_TOPICS, names.size())));
            someTopics = names.isEmpty() ? null : first + (names.size() > NAMED_TOPICS ? " and more" : "");
        }
        return someTopics;
    }
}
