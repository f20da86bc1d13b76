package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.store.model.RetryCount;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Follows one consumer group from look to look, and makes its {@link Observation}. No clock and no I/O. Not thread-safe. */
final class GroupWatch {
    private final RecentMessages messages;
    private final Map<String, TopicWatch> topics = new TreeMap<>();

    private Reading last;
    private Observation observation;
    private long lastCameBack;

    /** @param lastMinute a topic's traffic before the first look, which may have caused the failures */
    GroupWatch(Reading first, Function<String, Flow> lastMinute) {
        last = first;
        first.topics().forEach((name, topic) -> topics.put(name, new TopicWatch(topic, lastMinute.apply(name))));
        Flow before = topics.keySet().stream().map(lastMinute).reduce(Flow.NONE, Flow::plus);
        messages = new RecentMessages(before, first.inFlight());
        observation = observe(first.retries());
    }

    Observation observation() {
        return observation;
    }

    boolean needsMembersAnswer() {
        return topics.values().stream().anyMatch(TopicWatch::needsMembersAnswer);
    }

    /** @param elapsed since the last look */
    void look(Duration elapsed, Reading now, MemberPoll answers) {
        topics.keySet().retainAll(now.topics().keySet());
        boolean finished = now.totals().finished() != last.totals().finished();
        now.topics().forEach((name, topic) -> {
            TopicWatch known = topics.putIfAbsent(name, new TopicWatch(topic, Flow.NONE));
            if (known != null) {
                known.look(elapsed, topic, answers.of(name), finished);
            }
        });
        Flow flow = now.totals().since(last.totals());
        messages.look(elapsed, flow, now.inFlight());
        last = now;
        observation = observe(retriesOf(now, flow));
        lastCameBack = flow.cameBack();
    }

    private Observation observe(RetryCount retries) {
        Map<String, Observation.Topic> seen = new TreeMap<>();
        topics.forEach((name, topic) -> seen.put(name, topic.observation()));
        return new Observation(retries, last.deadLetters(), messages.verdict(), seen);
    }

    /**
     * A retry that is due has no timer any more, but still waits until the consumer has finished it. One that has just failed again
     * has a new timer, and stays in the retry topic's backlog until the next commit.
     */
    private RetryCount retriesOf(Reading now, Flow flow) {
        long failedOften = now.retries().failedOften();
        long due = Math.min(now.dueRetries(), Math.max(0, observation.retries().failedOften() - failedOften));
        long unfinished = Math.max(due, now.dueRetries() - flow.cameBack() - lastCameBack);
        return now.retries().plus(new RetryCount(unfinished, due));
    }
}
