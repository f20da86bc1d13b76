package io.triadmq.ops.perf;

import io.triadmq.client.Message;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.ProducerBuilder;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.load.AsyncSends;
import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Schedule;
import io.triadmq.ops.load.SyncSends;
import io.triadmq.ops.load.Workload;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the messages of a run with the producer of their type, and counts the outcomes. */
final class PerfSender implements AutoCloseable {
    private final PerfSpec spec;
    private final PerfResources resources;
    private final byte[] body;
    private final Meter meter = new Meter();
    private final Schedule schedule;
    private final Workload workload;
    private final Runnable closeProducer;
    private final AtomicLong nextKey = new AtomicLong();
    private final LongAdder refused = new LongAdder();
    private final AtomicReference<@Nullable String> firstError = new AtomicReference<>();

    PerfSender(String nameServers, PerfSpec spec, PerfResources resources) {
        this.spec = spec;
        this.resources = resources;
        body = Bodies.random(spec.bodyBytes());
        schedule = new Schedule(spec.messages(), spec.perSecond());
        if (spec.type() == PerfSpec.Type.TRANSACTIONAL) {
            // Brokers check only transactions that the run has counted as unknown.
            TransactionProducer producer = TransactionProducer.builder(resources.name())
                    .nameServers(nameServers)
                    .check((message, id) -> Resolution.ROLLBACK)
                    .build();
            closeProducer = producer::close;
            workload = new SyncSends(due -> transact(producer, due), meter, schedule, spec.inFlight());
        } else {
            ProducerBuilder builder = Producer.builder(resources.name()).nameServers(nameServers);
            Producer producer = (spec.type() == PerfSpec.Type.ORDERED ? builder.strictOrder() : builder).build();
            closeProducer = producer::close;
            workload = new AsyncSends((due, done) -> send(producer, due, done), meter, schedule, spec.inFlight());
        }
    }

    private Message message(long dueNanos) {
        Message message = spec.test() == PerfSpec.Test.LATENCY
                ? new Message(resources.topic(), Bodies.stamped(body, dueNanos)).withTag(resources.name())
                : new Message(resources.topic(), body);
        return spec.type() == PerfSpec.Type.ORDERED
                ? message.withShardingKey("key-" + nextKey.getAndIncrement() % spec.keys())
                : message;
    }

    private void send(Producer producer, long dueNanos, Consumer<@Nullable Throwable> done) {
        try {
            var unused = producer.sendAsync(message(dueNanos)).handle((result, error) -> {
                if (error != null) {
                    failed(error);
                    producer.resumeAll();
                }
                done.accept(error);
                return result;
            });
        } catch (RuntimeException e) {
            failed(e);
            throw e;
        }
    }

    private void transact(TransactionProducer producer, long dueNanos) {
        try {
            if (producer.send(message(dueNanos), (message, id) -> Resolution.COMMIT)
                            .confirmed()
                    != Resolution.COMMIT) {
                throw new SendUnknownException("the brokers did not confirm a commit");
            }
        } catch (RuntimeException e) {
            failed(e);
            throw e;
        }
    }

    private void failed(Throwable error) {
        if (error instanceof SendRefusedException || error instanceof IllegalArgumentException) {
            refused.increment();
        }
        firstError.compareAndSet(null, Objects.toString(error.getMessage(), error.toString()));
    }

    Workload workload() {
        return workload;
    }

    Meter meter() {
        return meter;
    }

    long begun() {
        return schedule.taken();
    }

    /** True when every send has begun, or when the first outcome is a failure. */
    boolean isFinished() {
        return schedule.isExhausted() || (firstError.get() != null && meter.messages() == 0);
    }

    /** A send that is still in flight counts as unknown. */
    PerfResult.Sends outcomes() {
        long acknowledged = meter.messages();
        long notStored = refused.sum();
        return new PerfResult.Sends(acknowledged, notStored, begun() - acknowledged - notStored, firstError.get());
    }

    @Override
    public void close() {
        closeProducer.run();
    }
}
