package io.triadmq.protocol.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class AuditorTest {
    private static final Audit AUDIT = Audit.of(AuditRecord.CHANGE, "topic.put", Audit.named("Topic", "topic"));
    private static final Connection CONNECTION = (Connection) Proxy.newProxyInstance(
            Connection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<AuditRecord> stored = new LinkedBlockingQueue<>();
    private final AtomicBoolean storeWorks = new AtomicBoolean(true);
    private final AuditTrail trail = new AuditTrail("a/n0", timer, request -> {
        if (!storeWorks.get()) {
            return CompletableFuture.failedFuture(new IOException("no leader"));
        }
        stored.addAll(BodyCodec.decodeList(request.body(), AuditRecord.class));
        return CompletableFuture.completedFuture(Command.response(request, ResponseCode.SUCCESS));
    });
    private final Auditor auditor = new Auditor(trail, true, "BrokerGroup:a", (connection, read, responder) -> {});

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void reportsAndRefusals_duringAnOutage_pushNoChangeOutOfTheQueue() throws Exception {
        storeWorks.set(false);
        AuditRecord.Actor actor = new AuditRecord.Actor("ann", true, "127.0.0.1:1", "", "");
        List<String> objects =
                IntStream.range(0, 30).mapToObj(n -> n + "x".repeat(490)).toList();
        var unused = trail.append(trail.start(AuditRecord.CHANGE, actor, "topic.delete", List.of(), Map.of()));
        for (int i = 0; i < 300; i++) {
            unused = trail.append(trail.start(AuditRecord.MESSAGING, actor, "reported.send", objects, Map.of()));
            unused = trail.append(trail.start(AuditRecord.REFUSAL, actor, "login", objects, Map.of()));
        }
        timer.submit(() -> storeWorks.set(true)).get();

        assertEquals("topic.delete", stored.take().action());
    }

    @Test
    void deniedReadsOfManyUsersAtOneAddress_leaveRoomForADeniedChange() {
        RefusalAuditor refusals = new RefusalAuditor(trail);
        for (int i = 0; i < RefusalAuditor.PER_ADDRESS; i++) {
            refusals.refused(new AuditRecord.Actor("team" + i, true, "127.0.0.1:1", "", ""), "no right");
        }
        AuditRecord.Actor ann = new AuditRecord.Actor("team0", true, "127.0.0.1:1", "", "ann@console");
        assertFalse(refusals.permits(ann, "access", false));
        assertTrue(refusals.permits(ann, "topic.delete", false));
    }

    @Test
    void change_isStoredBeforeItsHandlerRuns_andItsResultBeforeTheAnswer() throws Exception {
        List<Integer> storedAtHandler = new CopyOnWriteArrayList<>();
        CompletableFuture<Integer> storedAtAnswer = new CompletableFuture<>();
        auditor.around(AUDIT, (connection, request, responder) -> {
                    storedAtHandler.add(stored.size());
                    responder.respond(Command.response(request, TriadCode.OUTCOME_UNKNOWN));
                })
                .handle(CONNECTION, Command.request(17), answer -> storedAtAnswer.complete(stored.size()));
        assertEquals(2, storedAtAnswer.get(60, TimeUnit.SECONDS));
        assertEquals(List.of(1), storedAtHandler);
        assertEquals(AuditRecord.STARTED, next().result());
        assertEquals(AuditRecord.UNKNOWN, next().result());
    }

    @Test
    void withoutAStore_changesRunInOrder_andTheirRecordsFollow() throws Exception {
        storeWorks.set(false);
        List<String> order = new CopyOnWriteArrayList<>();
        RequestHandler handler = (connection, request, responder) -> {
            order.add(request.fields().get("topic"));
            responder.respond(Command.response(request, ResponseCode.SYSTEM_ERROR));
        };
        CompletableFuture<Command> first = new CompletableFuture<>();
        auditor.around(AUDIT.reading(1), handler)
                .handle(CONNECTION, Command.request(17).with("topic", "slow"), first::complete);
        auditor.around(AUDIT, handler).handle(CONNECTION, Command.request(17).with("topic", "fast"), answer -> {});
        first.get(60, TimeUnit.SECONDS);
        assertEquals(List.of("slow", "fast"), order);

        storeWorks.set(true);
        List<AuditRecord> records = List.of(next(), next(), next(), next());
        assertEquals(
                2,
                records.stream()
                        .filter(it -> it.result().equals(AuditRecord.FAILED))
                        .count());
        assertTrue(records.stream().allMatch(it -> it.before() == null), "an unanswered read is no absent object");
    }

    @Test
    void hugeRequest_hasASmallRecord_andAOneWayRequestAResult() throws Exception {
        String body = "{\"" + "k".repeat(40_000) + "\":[" + "1,".repeat(200_000) + "1],\"a\":[" + "1,".repeat(200_000)
                + "1]}";
        Audit many = Audit.of(AuditRecord.CHANGE, "topic.put", request -> IntStream.range(0, 5_000)
                .mapToObj(i -> i + "x".repeat(900))
                .toList());
        auditor.around(many, (connection, request, responder) -> {
                    if (!request.isOneWay()) {
                        responder.respond(Command.response(request, ResponseCode.SUCCESS));
                    }
                })
                .handle(CONNECTION, Command.oneWay(17).withBody(body.getBytes(StandardCharsets.UTF_8)), answer -> {});
        assertTrue(next().toJson().length < 40_000);
        assertEquals(AuditRecord.DONE, next().result());
    }

    @Test
    void refusals_areLimitedPerCauseAddressAndNode_andTheRestIsCounted() throws Exception {
        RefusalAuditor refusals = new RefusalAuditor(trail);
        for (int i = 0; i < 100; i++) {
            refusals.refused(actor("same", "first"), "wrong");
        }
        for (int i = 0; i < 100; i++) {
            refusals.refused(actor("guess" + i, "second"), "wrong");
        }
        for (int i = 0; i < 99_800; i++) {
            refusals.refused(actor("guess", "host" + i), "wrong");
        }
        refusals.endWindow();
        refusals.refused(actor("same", "first"), "wrong");

        for (int i = 0; i < RefusalAuditor.PER_NODE; i++) {
            assertEquals("login", next().action());
        }
        AuditRecord summary = next();
        assertEquals("99800 more refusals in the last minute", summary.detail());
        assertEquals(Map.of("first", "95", "second", "50", "others", "99655"), summary.request());
        assertEquals("same", next().actor().user());
    }

    @Test
    void floodOfRefusedChanges_leavesFewRecords_andASuccessAmongThemIsRecorded() throws Exception {
        RequestHandler handler = auditor.around(
                AUDIT,
                (connection, request, responder) -> responder.respond(Command.response(
                        request,
                        request.fields().get("topic").equals("good")
                                ? ResponseCode.SUCCESS
                                : ResponseCode.SYSTEM_BUSY)));
        for (int i = 0; i <= 1_000; i++) {
            if (i == 500) {
                auditor.failures.endWindow();
            }
            CompletableFuture<Command> answer = new CompletableFuture<>();
            handler.handle(
                    CONNECTION, Command.request(17).with("topic", i < 1_000 ? "bad" + i : "good"), answer::complete);
            answer.get(60, TimeUnit.SECONDS);
        }

        assertEquals(
                Map.of(
                        "change started",
                        6L,
                        "change failed",
                        6L,
                        "refusal denied",
                        1L,
                        "refusal failed",
                        5L,
                        "change done",
                        1L),
                stored.stream()
                        .collect(Collectors.groupingBy(it -> it.kind() + " " + it.result(), Collectors.counting())));
        assertTrue(stored.stream().anyMatch(it -> it.detail().equals("494 more refusals in the last minute")));
    }

    private static AuditRecord.Actor actor(String user, String host) {
        return new AuditRecord.Actor(user, false, host + ":1", "", "");
    }

    private AuditRecord next() throws InterruptedException {
        return Objects.requireNonNull(stored.poll(60, TimeUnit.SECONDS));
    }
}
