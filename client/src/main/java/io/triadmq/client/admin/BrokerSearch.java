package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.internal.explain.ExplainCode;
import io.triadmq.protocol.internal.explain.SearchSource;
import io.triadmq.protocol.internal.explain.SearchStep;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches one broker group for one page of a key's messages. It asks the index, and then scans the log. If the log is too long for
 * the time, it also scans the queue to which the key hashes. Its steps run one after the other, on the client's threads.
 */
final class BrokerSearch {
    private static final int PAGE = 20;

    /** No step of a source starts later than this after the search began. A step takes up to 0.4 s. */
    private static final Map<SearchSource, Long> LAST_START_MILLIS =
            Map.of(SearchSource.INDEX, 500L, SearchSource.LOG, 1_400L, SearchSource.QUEUE, 2_000L);

    private final long startMillis = ClientRuntime.monotonicMillis();
    private final AdminCalls calls;
    private final String brokerName;
    private final String key;
    private final @Nullable String topic;

    /** The queue to which the key hashes; -1 if the search names no topic, or another broker group has that queue. */
    private final int queueId;

    private final SearchCursor from;

    /** For each message's position, the newest position at which it matched. */
    private final Map<Long, Long> foundAt = new HashMap<>();

    private final Set<KeyStory.Gap> gaps = EnumSet.noneOf(KeyStory.Gap.class);
    private final Set<String> otherTopics = new TreeSet<>();
    private SearchCursor reached;

    /** The store time that the scan of the log had reached at {@link #timedPosition}; 0 if it has reported none. */
    private long reachedMillis;

    private long timedPosition;

    /** One broker group's part of a page. */
    record Result(
            List<MessageStory> messages, Set<String> otherTopics, KeyStory.Searched searched, SearchCursor next) {}

    BrokerSearch(
            AdminCalls calls, String brokerName, String key, @Nullable String topic, int queueId, SearchCursor from) {
        this.calls = calls;
        this.brokerName = brokerName;
        this.key = key;
        this.topic = topic;
        this.queueId = queueId;
        this.from = from;
        this.reached = from;
    }

    CompletableFuture<Result> start() {
        return search(SearchSource.INDEX, PAGE)
                .thenCompose(done -> search(SearchSource.LOG, PAGE))
                .thenCompose(done -> searchQueue())
                .thenCompose(done -> explainPage());
    }

    private CompletableFuture<Void> searchQueue() {
        // The queue has nothing that the scan of the log has not seen, except in the archive.
        boolean beyondLog = reached.log() == 0 && gaps.contains(KeyStory.Gap.ARCHIVED);
        long before = beyondLog || from.log() == 0 ? reached.queue() : Math.min(reached.queue(), reached.log());
        reached = reached.with(SearchSource.QUEUE, queueId < 0 ? 0 : before);
        return foundAt.size() >= PAGE ? CompletableFuture.completedFuture(null) : search(SearchSource.QUEUE, PAGE);
    }

    private CompletableFuture<Void> search(SearchSource source, int wanted) {
        long before = reached.of(source);
        if (before == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return call(
                        calls,
                        brokerName,
                        () -> Command.request(ExplainCode.SEARCH_KEY)
                                .with("key", key)
                                .with("topic", topic)
                                .with("source", source.name())
                                .with("queueId", queueId)
                                .with("before", before)
                                .with("max", wanted))
                .thenCompose(answer -> {
                    SearchStep step = BodyCodec.decode(
                            AdminCalls.require(answer, "the search in " + brokerName)
                                    .body(),
                            SearchStep.class);
                    take(source, step);
                    boolean hasTime =
                            ClientRuntime.monotonicMillis() - startMillis < LAST_START_MILLIS.getOrDefault(source, 0L);
                    return hasTime && step.hits().size() < wanted
                            ? search(source, wanted - step.hits().size())
                            : CompletableFuture.completedFuture(null);
                });
    }

    private void take(SearchSource source, SearchStep step) {
        step.hits().forEach(hit -> foundAt.merge(hit.position(), hit.foundAt(), Math::max));
        otherTopics.addAll(step.otherTopics());
        reached = reached.with(source, step.reached());
        if (step.reachedMillis() > 0) {
            reachedMillis = step.reachedMillis();
            timedPosition = step.reached();
        }
        if (step.expired()) {
            gaps.add(KeyStory.Gap.EXPIRED);
        }
        if (step.archived()) {
            gaps.add(KeyStory.Gap.ARCHIVED);
        }
        if (step.restricted()) {
            gaps.add(KeyStory.Gap.RESTRICTED);
        }
    }

    private CompletableFuture<Result> explainPage() {
        List<Map.Entry<Long, Long>> page = foundAt.entrySet().stream()
                .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                .limit(PAGE)
                .toList();
        if (foundAt.size() > PAGE) {
            continueBefore(page.get(PAGE - 1).getValue());
        }
        if (!reached.equals(SearchCursor.FINISHED)) {
            gaps.add(KeyStory.Gap.STOPPED_EARLY);
        }
        List<CompletableFuture<Optional<MessageStory>>> stories = page.stream()
                .map(hit -> explain(calls, brokerName, hit.getKey()))
                .toList();
        return CompletableFuture.allOf(stories.toArray(CompletableFuture[]::new))
                .thenApply(done -> new Result(
                        stories.stream()
                                .flatMap(story -> story.getNow(Optional.empty()).stream())
                                .toList(),
                        otherTopics,
                        new KeyStory.Searched(brokerName, backToMillis(), List.copyOf(gaps), null),
                        reached));
    }

    /** A time holds for the whole search only if the index and the log have both been searched that far. */
    private long backToMillis() {
        return Math.max(reached.index(), reached.log()) <= timedPosition ? reachedMillis : 0;
    }

    /** The next page must find the matches again that do not fit into this one. */
    private void continueBefore(long position) {
        for (SearchSource source : SearchSource.values()) {
            reached = reached.with(source, Math.min(from.of(source), Math.max(reached.of(source), position)));
        }
    }

    static CompletableFuture<Optional<MessageStory>> explain(AdminCalls calls, String brokerName, long position) {
        return call(
                        calls,
                        brokerName,
                        () -> Command.request(ExplainCode.EXPLAIN_MESSAGE).with("position", position))
                .thenApply(answer -> answer.code() == ResponseCode.QUERY_NOT_FOUND
                        ? Optional.empty()
                        : Optional.of(BodyCodec.decode(
                                AdminCalls.require(answer, "the story of a message in " + brokerName)
                                        .body(),
                                MessageStory.class)));
    }

    /** Fails with REQUEST_CODE_NOT_SUPPORTED if the broker is RocketMQ's. */
    private static CompletableFuture<Command> call(AdminCalls calls, String brokerName, Supplier<Command> request) {
        ClientRuntime runtime = calls.runtime();
        return runtime.calls()
                .call(runtime.routes().group(brokerName), request, calls.timeout())
                .thenApply(answer -> {
                    if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                        throw new RequestFailedException(
                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED, brokerName + " cannot explain messages");
                    }
                    return answer;
                });
    }
}
