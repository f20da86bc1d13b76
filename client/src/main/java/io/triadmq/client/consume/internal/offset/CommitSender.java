package io.triadmq.client.consume.internal.offset;

import io.triadmq.client.internal.RequestBatcher;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.internal.OffsetCommits;
import io.triadmq.protocol.internal.OffsetCommits.Commit;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Sends a consumer's offset commits, in batches once a broker group has said that it takes them. A commit that a batch
 * did not save is sent again alone, and so gets its own retries and error. Thread-safe; never blocks.
 */
final class CommitSender {
    /** Keeps a full batch near 1 MiB. */
    private static final int MAX_BATCHED_FINISHED_CHARS = 4_096;

    /** @param sought whether the commit follows a seek. Brokers must drop it when it is late, so it travels alone. */
    private record Pending(Commit commit, boolean sought) {
        boolean fitsBatch() {
            String finished = commit.finished();
            return !sought && (finished == null || finished.length() <= MAX_BATCHED_FINISHED_CHARS);
        }
    }

    private final ClientRuntime runtime;
    private final String consumerGroup;
    private final Duration timeout;
    private final RequestBatcher<Pending, Command> batcher;
    private final Set<String> takingBatches = ConcurrentHashMap.newKeySet();

    /** @param timeout of each commit, all attempts together */
    CommitSender(ClientRuntime runtime, String consumerGroup, Duration timeout) {
        this.runtime = runtime;
        this.consumerGroup = consumerGroup;
        this.timeout = timeout;
        this.batcher = new RequestBatcher<>(
                runtime.timer(),
                OffsetCommits.MAX_COMMITS,
                (one, next) -> one.fitsBatch() && next.fitsBatch(),
                this::sendBatch);
    }

    /** Completes with the broker's response, which may have any code. */
    CompletableFuture<Command> send(String brokerName, Commit commit, boolean sought, long lingerMillis) {
        return batcher.add(brokerName, new Pending(commit, sought), lingerMillis);
    }

    private List<CompletableFuture<Command>> sendBatch(String brokerName, List<Pending> batch) {
        long start = ClientRuntime.monotonicMillis();
        if (batch.size() == 1 || !takingBatches.contains(brokerName)) {
            return batch.stream()
                    .map(each -> sendAlone(brokerName, each, start))
                    .toList();
        }
        byte[] body = new OffsetCommits(batch.stream().map(Pending::commit).toList()).toJson();
        Supplier<Command> request = () -> Command.request(TriadCode.UPDATE_CONSUMER_OFFSETS)
                .with("consumerGroup", consumerGroup)
                .withBody(body);
        CompletableFuture<Command> response = call(brokerName, request, start);
        CompletableFuture<List<Boolean>> saved = response.thenApply(answer -> savedIn(answer, batch.size()));
        return IntStream.range(0, batch.size())
                .mapToObj(i ->
                        saved.thenCompose(each -> each.get(i) ? response : sendAlone(brokerName, batch.get(i), start)))
                .toList();
    }

    private static List<Boolean> savedIn(Command answer, int count) {
        String[] codes = answer.code() == ResponseCode.SUCCESS
                ? answer.fields().required(OffsetCommits.CODES_FIELD).split(",", -1)
                : new String[0];
        return IntStream.range(0, count)
                .mapToObj(i -> i < codes.length && Integer.parseInt(codes[i]) == ResponseCode.SUCCESS)
                .toList();
    }

    private CompletableFuture<Command> sendAlone(String brokerName, Pending pending, long startMillis) {
        Supplier<Command> request = () ->
                pending.commit().toRequest(consumerGroup).with(OffsetField.SOUGHT, pending.sought() ? "true" : null);
        return call(brokerName, request, startMillis).thenApply(answer -> {
            if (answer.fields().booleanOr(OffsetCommits.SUPPORTED_FIELD, false)) {
                takingBatches.add(brokerName);
            } else if (answer.code() == ResponseCode.SUCCESS) {
                takingBatches.remove(brokerName);
            }
            return answer;
        });
    }

    private CompletableFuture<Command> call(String brokerName, Supplier<Command> request, long startMillis) {
        Duration left = timeout.minusMillis(ClientRuntime.monotonicMillis() - startMillis);
        return runtime.calls().call(runtime.routes().group(brokerName), request, left);
    }
}
