package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.filter.FilterSyntaxException;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.messaging.pull.PullSelections;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the messages that a wider filter takes and a narrower one does not. They are <em>reserved</em> for the
 * wider members. Thread-safe.
 *
 * <p>The members of a consumer group have such different filters during a rolling deployment. A narrower member must
 * not move the shared offset past a reserved message.
 */
public final class ReservedMessages {
    /** @param narrower null if the member lacks the topic, or if its filter is unknown */
    record Difference(
            String topic, TopicFilter wider, @Nullable TopicFilter narrower) {}

    /** Decides about one message. May read from disk. */
    interface Matcher {
        boolean isReserved(QueueId queue, IndexRow row) throws IOException;
    }

    private record Compiled(
            String topic, Selection wider, @Nullable Selection narrower) {
        boolean needsRecord() {
            return wider.properties() != null || (narrower != null && narrower.properties() != null);
        }

        boolean reserves(IndexRow row, byte[] record) {
            return wider.takes(row, record) && (narrower == null || !narrower.takes(row, record));
        }
    }

    private static final byte[] NOT_READ = new byte[0];

    private final MessageReader messages;
    private final PullSelections selections;
    private final Lanes lanes;

    public ReservedMessages(MessageReader messages, PullSelections selections, Lanes lanes) {
        this.lanes = lanes;
        this.messages = messages;
        this.selections = selections;
    }

    /** For messages of the one topic that all these differences name. */
    Matcher inTopic(String group, Collection<Difference> differences) {
        LaneRule lane = differences.isEmpty()
                ? null
                : lanes.ruleOf(group, differences.iterator().next().topic());
        List<Compiled> compiled = compile(differences);
        boolean needsRecord = lane != null || compiled.stream().anyMatch(Compiled::needsRecord);
        return (queue, row) -> {
            byte[] record = needsRecord ? messages.read(queue, List.of(row)) : NOT_READ;
            boolean expired = needsRecord && record.length == 0;
            return !expired
                    && (lane == null
                            || Selection.belongs(lane, row.visibleAt(), new RecordProperties().moveTo(record, 0)))
                    && compiled.stream().anyMatch(each -> each.reserves(row, record));
        };
    }

    /** For a retry or dead-letter topic, whose messages count by their original topic and tag. */
    Matcher inRetries(String group, Collection<Difference> differences) {
        List<Compiled> compiled = compile(differences);
        // A client may name the topic without its consumer group's namespace.
        String namespace = group.substring(0, group.indexOf('%') + 1);
        return (queue, row) -> {
            byte[] record = compiled.isEmpty() ? NOT_READ : messages.read(queue, List.of(row));
            if (record.length == 0) {
                return false;
            }
            String named = MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.RETRY_TOPIC);
            String origin = named == null ? MessageRecord.topic(record, 0) : named;
            return compiled.stream()
                    .filter(each -> each.topic().equals(origin) || each.topic().equals(namespace + origin))
                    .anyMatch(each -> each.reserves(row, record));
        };
    }

    private List<Compiled> compile(Collection<Difference> differences) {
        List<Compiled> compiled = new ArrayList<>();
        for (Difference difference : differences) {
            TopicFilter wider = difference.wider();
            TopicFilter narrower = difference.narrower();
            try {
                compiled.add(new Compiled(
                        difference.topic(),
                        selections.of(wider.type(), wider.expression()),
                        narrower == null ? null : compileNarrower(narrower, wider)));
            } catch (FilterSyntaxException e) {
                // That member gets an error with every request, so it neither takes a message nor passes one over.
            }
        }
        return compiled;
    }

    /** A consumer drops a message whose tag only shares the hash of a wanted tag. The index alone cannot tell such tags apart. */
    private Selection compileNarrower(TopicFilter narrower, TopicFilter wider) throws FilterSyntaxException {
        long hashes = wider.terms().stream().map(String::hashCode).distinct().count();
        boolean hashesSuffice = hashes > 0 && hashes == wider.terms().size();
        return hashesSuffice
                ? selections.of(narrower.type(), narrower.expression())
                : selections.exactly(narrower.type(), narrower.expression());
    }
}
