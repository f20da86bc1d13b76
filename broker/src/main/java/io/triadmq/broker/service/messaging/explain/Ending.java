package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event that has ended a consumer group's attempts on a message without a known success. The consumer offset passes the message after
 * such an event, just as it does after a success.
 *
 * @param state what the event makes of the message, until a resend or a reset delivers it again
 * @param position of the event in the log
 */
record Ending(GroupState state, long position) {
    /** The consumer group's newest ending; null if it has none. */
    static @Nullable Ending newest(String group, Trail trail, FailureHistory history, TopicTable topics) {
        return all(group, trail, history, topics).stream()
                .max(Comparator.comparingLong(Ending::position))
                .orElse(null);
    }

    static List<Ending> all(String group, Trail trail, FailureHistory history, TopicTable topics) {
        String letterTopic = SystemTopic.deadLetterTopic(group);
        List<Ending> endings = new ArrayList<>();
        long previousLetter = 0;
        for (MessageLookup.Located letter : trail.rowsIn(topics.get(letterTopic))) {
            long position = letter.row().visibleAt();
            endings.add(new Ending(
                    history.skippedAfter(previousLetter) ? GroupState.SKIPPED : GroupState.DEAD_LETTER, position));
            previousLetter = position;
        }
        for (Trail.Removed row : trail.removed()) {
            if (wasIn(letterTopic, row, topics)) {
                endings.add(new Ending(GroupState.PURGED, row.position()));
            } else if (wasIn(SystemTopic.retryTopic(group), row, topics)) {
                endings.add(new Ending(GroupState.PASSED, row.position()));
            }
        }
        for (FailureTable.Note note : history.notes()) {
            switch (note.kind()) {
                case DROP -> endings.add(new Ending(GroupState.DROPPED, note.position()));
                case UNCONFIRMED_ACK -> endings.add(new Ending(GroupState.ACKNOWLEDGED, note.position()));
                case UNWANTED -> endings.add(new Ending(GroupState.PASSED, note.position()));
                case RESET -> endings.add(new Ending(GroupState.RESET_PAST, note.position()));
                case ERROR, SKIP, COUNT, OVERDUE -> {}
            }
        }
        return endings;
    }

    /** A command that was in flight during a topic's deletion enters the log after it, and still puts its row into that topic. */
    private static boolean wasIn(String topic, Trail.Removed row, TopicTable topics) {
        return row.topicId() == topics.idOfRecord(topic, row.position())
                || topics.trash().wasDeletedAs(row.topicId(), topic);
    }

    boolean madeDeadLetter() {
        return state == GroupState.DEAD_LETTER || state == GroupState.SKIPPED || state == GroupState.PURGED;
    }

    /** Such a note enters the log before the commit or the acknowledgement. If that is lost, the message comes again. */
    boolean awaitsCommit() {
        return state == GroupState.DROPPED || state == GroupState.ACKNOWLEDGED;
    }
}
