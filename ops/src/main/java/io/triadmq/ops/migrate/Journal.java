package io.triadmq.ops.migrate;

import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.Migration;
import io.triadmq.protocol.migration.MigrationSource;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the progress of a migration, which every TriadMQ broker group stores. Writes go to the broker groups
 * in name order. After an interruption, the first broker group that has a record therefore has its newest version.
 */
final class Journal {
    private final Brokers triad;

    Journal(Brokers triad) {
        this.triad = triad;
    }

    Migration at(String group) {
        Command answer = triad.calls().ask(group, Command.request(TriadCode.GET_MIGRATION));
        if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            throw new ClusterException("broker group " + group + " cannot take part in a migration. Check that -n names"
                    + " TriadMQ's NameServers, and not RocketMQ's");
        }
        return triad.calls().decode(triad.calls().require(answer, "the migration in " + group), Migration.class);
    }

    @Nullable
    MigrationSource source() {
        for (String group : triad.names()) {
            MigrationSource source = at(group).source();
            if (source != null) {
                return source;
            }
        }
        return null;
    }

    SortedMap<String, MigratedTopic> topics() {
        SortedMap<String, MigratedTopic> topics = new TreeMap<>();
        triad.names().forEach(group -> at(group).topics().forEach(topic -> topics.putIfAbsent(topic.topic(), topic)));
        return topics;
    }

    void put(MigrationSource source) {
        put(new Migration(source, List.of()));
    }

    void put(List<MigratedTopic> topics) {
        for (int from = 0; from < topics.size(); from += Migration.MAX_CHANGED_TOPICS) {
            put(new Migration(
                    null, topics.subList(from, Math.min(topics.size(), from + Migration.MAX_CHANGED_TOPICS))));
        }
    }

    private void put(Migration change) {
        Command request = Command.request(TriadCode.PUT_MIGRATION).withBody(change.toJson());
        triad.names().forEach(group -> triad.calls().call(group, request, "the migration"));
    }

    /** Removes the migration. The nodes then leave RocketMQ's NameServers. */
    void end() {
        for (String group : triad.names()) {
            for (Migration left = at(group);
                    left.source() != null || !left.topics().isEmpty();
                    left = at(group)) {
                triad.calls().call(group, Command.request(TriadCode.END_MIGRATION), "the end of the migration");
            }
        }
    }
}
