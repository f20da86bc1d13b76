package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.CLIENT_FAULTS;
import static io.triadmq.sim.StepMenu.Family.CONSUMERS;
import static io.triadmq.sim.StepMenu.Family.RESETS;
import static io.triadmq.sim.StepMenu.Family.TRASH;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/** Offers consumer groups, their members' faults, and what an operator does to their offsets. Listeners fail now and then. */
final class Consumers implements StepMenu.Source {
    private static final Duration RETRY = Duration.ofSeconds(1);

    enum Style {
        ORDERLY,
        CONCURRENT,
        SHARED,
        BROADCASTING
    }

    private record Member(SimProcess process, AutoCloseable consumer) {}

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Set<String> topics;
    private final Map<Reader, List<Member>> members = new LinkedHashMap<>();

    /** The last deletion of each consumer group, while it is in the trash. */
    private final Map<Reader, Oracle.Saved> deleted = new HashMap<>();

    /** The names under which that deletion may be back, although the command failed. */
    private final Map<Reader, Set<String>> failedUndeletes = new HashMap<>();

    Consumers(Cluster cluster, Oracle oracle, Set<String> topics) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.topics = topics;
    }

    @Override
    public void offer(StepMenu menu) {
        for (String topic : topics) {
            for (Style style : Style.values()) {
                for (String position : List.of("first", "last")) {
                    String name = style.name().toLowerCase(Locale.ROOT) + "-" + topic + "-from-" + position;
                    if (oracle.readers.stream().noneMatch(it -> it.name.equals(name))) {
                        // Orderly consumers test the most promises, so they have a template of their own.
                        menu.offer(
                                CONSUMERS,
                                text -> add(new Reader(name, topic, style, position.equals("last"))),
                                style == Style.ORDERLY ? "start consumer group %s" : "start consumer group %1$s",
                                name);
                    }
                }
            }
        }
        members.forEach((reader, running) -> offer(menu, reader, running));
    }

    private void offer(StepMenu menu, Reader reader, List<Member> running) {
        if (running.size() < (reader.style == Style.BROADCASTING ? 1 : 2)) {
            menu.offer(CLIENT_FAULTS, text -> startMember(reader), "start a member of %s", reader);
        }
        if (!running.isEmpty()) {
            Member member = running.get(0);
            menu.offer(CLIENT_FAULTS, text -> end(reader, member), "crash a member of %s", reader);
            menu.offer(CLIENT_FAULTS, text -> close(reader, member), "close a member of %s", reader);
            Duration pause = Duration.ofSeconds(20);
            menu.offer(CLIENT_FAULTS, text -> member.process().pause(pause), "freeze a member of %s for 20 s", reader);
        }
        if (reader.style != Style.BROADCASTING) {
            StepMenu.Action skip = text -> {
                cluster.triad(text);
                skipAll(reader);
            };
            menu.offer(RESETS, cluster::triad, "triad group reset %s -t %s --to begin", reader, reader.topic);
            menu.offer(RESETS, skip, "triad group reset %s -t %s --to now", reader, reader.topic);
            if (running.isEmpty()) {
                menu.offer(RESETS, text -> delete(reader), "triad group delete %s", reader);
            } else {
                StepMenu.Action retire = text -> {
                    List.copyOf(running).forEach(member -> close(reader, member));
                    delete(reader);
                };
                menu.offer(TRASH, retire, "close the members of %s, and delete it", reader);
            }
        }
        if (deleted.containsKey(reader)) {
            String other = reader + "-" + oracle.readers.size();
            StepMenu.Action purge = text -> {
                deleted.remove(reader);
                cluster.triad(text);
            };
            for (StepMenu.Family family : List.of(RESETS, TRASH)) {
                menu.offer(family, text -> undelete(text, reader, reader.name), "triad group undelete %s", reader);
                menu.offer(
                        family,
                        text -> undelete(text, reader, other),
                        "triad group undelete %s --as %s",
                        reader,
                        other);
                menu.offer(family, purge, "triad group purge %s", reader);
            }
        }
    }

    private void skipAll(Reader reader) {
        reader.skipsBelow = oracle.messages.size();
        Oracle.mayHaveLostOffsets(reader);
    }

    private void delete(Reader reader) {
        Oracle.Saved saved = reader.save();
        if (cluster.triad("triad group delete " + reader).ok()) {
            deleted.put(reader, saved);
            failedUndeletes.remove(reader);
        }
        skipAll(reader);
    }

    /** After a failure, only the same command certainly means the same deletion. */
    private void undelete(String command, Reader reader, String name) {
        Oracle.Saved saved = deleted.get(reader);
        boolean sameName = name.equals(reader.name);
        if (!cluster.triad(command).ok()) {
            failedUndeletes.computeIfAbsent(reader, unused -> new HashSet<>()).add(name);
            return;
        }
        deleted.remove(reader);
        if (saved.isCurrent() && Set.of(name).containsAll(failedUndeletes.getOrDefault(reader, Set.of()))) {
            Reader heir = sameName ? reader : new Reader(name, reader.topic, reader.style, reader.startsAtEnd);
            saved.restoreIn(heir);
            if (!sameName) {
                add(heir);
            }
        }
    }

    boolean hasMember(Reader reader) {
        return !members.get(reader).isEmpty();
    }

    /** Starts the first member of a new consumer group. */
    Reader add(Reader reader) {
        oracle.readers.add(reader);
        members.put(reader, new ArrayList<>());
        startMember(reader);
        return reader;
    }

    private void startMember(Reader reader) {
        SimProcess process = sim.newProcess(reader.name, Cluster.CONSUMER_HOST);
        members.get(reader).add(new Member(process, process.call(() -> consumerOf(reader))));
        reader.owedFrom = Math.min(reader.owedFrom, sim.nanos());
    }

    private void close(Reader reader, Member member) {
        member.process().run(member.consumer()::close);
        end(reader, member);
    }

    /** A member that has got nothing may not have told any broker where its consumer group starts. */
    private void end(Reader reader, Member member) {
        member.process().crash();
        members.get(reader).remove(member);
        if (reader.firstDelivery == Oracle.NEVER) {
            Oracle.mayHaveLostOffsets(reader);
        }
    }

    private AutoCloseable consumerOf(Reader reader) {
        Random random = sim.random(reader.name);
        Predicate<ReceivedMessage> work = received -> {
            Oracle.Sent message = oracle.messages.get(Producers.idOf(received.body()));
            oracle.arrived(reader, message);
            if (random.nextInt(30) == 0) {
                sim.sleep(Duration.ofMillis(random.nextInt(800)));
            }
            // A broadcasting consumer has no retries.
            boolean done = reader.style == Style.BROADCASTING || random.nextInt(50) > 0;

            if (done) {
                oracle.consumed(reader, message);
            }
            return done;
        };
        StartPosition position = reader.startsAtEnd ? StartPosition.last() : StartPosition.first();
        if (reader.style == Style.SHARED) {
            return SharedConsumer.builder(reader.name)
                    .nameServers(cluster.addresses())
                    .subscribe(reader.topic, "*")
                    .startPosition(position)
                    .invisibleTime(Duration.ofSeconds(10))
                    .start(it -> work.test(it) ? SharedListener.Result.SUCCESS : SharedListener.Result.later(RETRY));
        }
        PushConsumerBuilder builder = PushConsumer.builder(reader.name)
                .nameServers(cluster.addresses())
                .subscribe(reader.topic, "*")
                .startPosition(position);
        if (reader.style == Style.ORDERLY) {
            return builder.startOrderly(all ->
                    all.stream().allMatch(work) ? OrderlyListener.Result.SUCCESS : OrderlyListener.Result.SUSPEND);
        }
        if (reader.style == Style.BROADCASTING) {
            builder.broadcasting(sim.directory().resolve(reader.name));
        }
        return builder.startConcurrent(all -> all.stream().allMatch(work)
                ? ConcurrentListener.Result.SUCCESS
                : ConcurrentListener.Result.retryLater(RETRY));
    }

    @Override
    public void repair() {
        members.forEach((reader, running) -> {
            if (running.isEmpty()) {
                startMember(reader);
            }
        });
    }
}
