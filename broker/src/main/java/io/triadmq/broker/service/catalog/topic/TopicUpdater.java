package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.body.TopicConfig;
import java.util.List;
import java.util.function.Consumer;

/**
 * Creates and changes the topics that the catalog does not list, such as retry topics, on an operator's request.
 * Runs on the leader and never blocks. Each
 * method calls its callback exactly once, either directly or on an internal thread. Thread-safe.
 */
public final class TopicUpdater {

    private final TopicService topics;

    public TopicUpdater(TopicService topics) {
        this.topics = topics;
    }

    /**
     * Creates or changes a topic. Reports the outcome after the NameServers know the change.
     *
     * @param change see {@link TopicValidator#changed}
     * @param awaitedBy consumer groups that wait for the topic and have no member in this broker group
     */
    public void put(TopicConfig change, List<String> awaitedBy, Consumer<Outcome<?>> done) {

        TopicSettings wanted;
        try {
            wanted = topics.changed(topics.find(change.topicName()), change);
            awaitedBy.forEach(GroupValidator::checkName);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        topics.putValidated(List.of(wanted), awaitedBy, done);
    }

    /** As {@link #put} for several topics. Validates all of them before it changes the first. */
    public void putAll(List<TopicConfig> changes, Consumer<Outcome<?>> done) {
        List<TopicSettings> wanted;
        try {
            wanted = topics.changedAll(changes);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        topics.putValidated(wanted, List.of(), done);
    }
}
