package io.triadmq.sim;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.OrderlyContext;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The application in one member of a consumer group. It reports each call to the {@link Oracle}, and is slow or fails now and then.
 * With a limit on retries, a few messages fail every time.
 */
final class Listener {
    private static final int POISON_EVERY = 40;
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Reader reader;
    private final Random random;
    private final boolean everyday;

    Listener(Cluster cluster, Oracle oracle, Reader reader) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.reader = reader;
        this.random = SimProcess.current().secureRandom();
        this.everyday = cluster.setup.isEveryday() && !reader.name.startsWith(Audit.PREFIX);
    }

    /** Starts the consumer in the calling process. */
    AutoCloseable start() {
        StartPosition position = reader.startsAtEnd ? StartPosition.last() : StartPosition.first();
        reader.hasFiltered |= reader.filters;
        if (reader.pulls) {
            return startPulling(position);
        }
        if (reader.style == Style.SHARED) {
            return SharedConsumer.builder(reader.name)
                    .nameServers(cluster.addresses())
                    .subscribe(reader.topic, reader.subscription())
                    .startPosition(position)
                    .invisibleTime(Duration.ofSeconds(10))
                    .start(this::consumeShared);
        }
        PushConsumerBuilder builder = PushConsumer.builder(reader.name)
                .zone(zone())
                .nameServers(cluster.addresses())
                .subscribe(reader.topic, reader.subscription())
                .startPosition(position);
        Random settings = sim.random("settings of " + reader);
        if (everyday) {
            builder.batchMessages(1 + settings.nextInt(3))
                    .saveInterval(Duration.ofSeconds(settings.nextBoolean() ? 1 : 5));
        }
        if (reader.style == Style.BROADCASTING) {
            builder.broadcasting(sim.directory().resolve(reader.name));
        }
        if (reader.style != Style.ORDERLY) {
            return builder.startConcurrent(this::consumeConcurrently);
        }
        if (everyday && settings.nextInt(3) == 0) {
            builder.keysInParallel();
        }
        if (reader.maxRetries >= 0) {
            builder.maxReconsumeTimes(reader.maxRetries);
        }
        return builder.start(new OrderlyListener() {
            @Override
            public Result consume(List<ReceivedMessage> messages) {
                throw new AssertionError("the consumer passes a context");
            }

            @Override
            public Result consume(List<ReceivedMessage> messages, OrderlyContext context) {
                Call.Grant grant = new Call.Grant(
                        context.fencingToken(), sim.nanos(), messages.get(0).queueOffset());
                return Result.each(messages, message -> consumeInOrder(message, grant));
            }
        });
    }

    /** Each member has one of the three zones. It has no effect unless the consumer group reads in its zone. */
    private String zone() {
        return Cluster.zone(sim.random("zone of the member of " + reader + " at " + sim.nanos())
                .nextInt(3));
    }

    /** The application commits after each poll, also if it has failed on a message. */
    private PullConsumer startPulling(StartPosition position) {
        PullConsumer consumer = PullConsumer.builder(reader.name)
                .zone(zone())
                .nameServers(cluster.addresses())
                .subscribe(reader.topic, reader.subscription())
                .startPosition(position)
                .build();
        SimProcess.current().execute(() -> poll(consumer));
        return consumer;
    }

    private void poll(PullConsumer consumer) {
        try {
            consumer.poll(POLL_TIMEOUT).forEach(message -> work(message, Call.Grant.NONE));
            consumer.commit();
        } catch (TriadClientException closedOrUnanswered) {
            sim.trace().add(reader + " cannot poll or commit: " + closedOrUnanswered.getMessage());
        }
        SimProcess.current().after(POLL_TIMEOUT, () -> poll(consumer));
    }

    private SharedListener.Result consumeShared(ReceivedMessage message) {
        return switch (work(message, Call.Grant.NONE).outcome) {
            case DONE -> SharedListener.Result.SUCCESS;
            case REJECTED -> SharedListener.Result.DEAD_LETTER;
            default -> SharedListener.Result.later(reader.retryDelay);
        };
    }

    private ConcurrentListener.Result consumeConcurrently(List<ReceivedMessage> batch) {
        List<Call> calls = new ArrayList<>();
        ConcurrentListener.Result result = ConcurrentListener.Result.each(batch, message -> {
            Call call = work(message, Call.Grant.NONE);
            calls.add(call);
            return concurrentResult(call);
        });
        calls.forEach(call -> call.batchEnded = sim.nanos());
        return result;
    }

    private ConcurrentListener.Result concurrentResult(Call call) {
        return switch (call.outcome) {
            case DONE -> ConcurrentListener.Result.SUCCESS;
            case REJECTED -> ConcurrentListener.Result.DEAD_LETTER;
            default -> ConcurrentListener.Result.retryLater(reader.retryDelay);
        };
    }

    private OrderlyListener.Result consumeInOrder(ReceivedMessage message, Call.Grant grant) {
        return switch (work(message, grant).outcome) {
            case DONE -> OrderlyListener.Result.SUCCESS;
            case REJECTED -> OrderlyListener.Result.DEAD_LETTER;
            default -> OrderlyListener.Result.suspend(pauseAfter(message));
        };
    }

    /** A blocking message must not run out of retries before the operator skips it. */
    private Duration pauseAfter(ReceivedMessage failed) {
        boolean blocks = reader.blockedBy != null && reader.blockedBy.id == Producers.idOf(failed.body());
        return blocks && reader.maxRetries >= 0 ? Duration.ofHours(1) : reader.retryDelay;
    }

    private Call work(ReceivedMessage received, Call.Grant grant) {
        Call call = oracle.callBegan(reader, received, grant);
        // A backlog would take minutes at that pace, so only fresh messages are slow.
        boolean fresh = call.began - call.message.began < Duration.ofSeconds(2).toNanos();
        long heldUp = oracle.heldUpUntil.getOrDefault(call.member, 0L) - call.began;
        if (heldUp > 0) {
            sim.sleep(Duration.ofNanos(heldUp));
        } else if (everyday && fresh && random.nextInt(8) == 0) {
            sim.sleep(Duration.ofMillis(random.nextInt(2_500)));
        } else if (random.nextInt(30) == 0) {
            sim.sleep(Duration.ofMillis(random.nextInt(800)));
        }
        oracle.callEnded(call, outcomeOf(call));
        return call;
    }

    private Call.Outcome outcomeOf(Call call) {
        if (reader.style == Style.BROADCASTING) {
            return Call.Outcome.DONE; // the judges know only the retries that brokers deliver
        }
        if (call.message.equals(reader.blockedBy)) {
            return Call.Outcome.FAILED;
        }
        boolean limited = reader.maxRetries >= 0;
        int lot = Math.floorMod(call.message.id + reader.name.hashCode(), 4 * POISON_EVERY);
        if (limited && lot == 1) {
            return Call.Outcome.REJECTED;
        }
        boolean poison = (limited && lot % POISON_EVERY == 0) || (reader.hasBug && call.message.id % 3 == 0);
        if (!poison && random.nextInt(50) > 0) {
            return Call.Outcome.DONE;
        }
        return limited && call.received.reconsumeTimes() >= reader.maxRetries
                ? Call.Outcome.EXHAUSTED
                : Call.Outcome.FAILED;
    }
}
