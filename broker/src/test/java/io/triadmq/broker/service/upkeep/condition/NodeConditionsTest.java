package io.triadmq.broker.service.upkeep.condition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeConditionsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final AtomicLong nanos = new AtomicLong();
    private final NodeConditions conditions = new NodeConditions(nanos::get);

    @Test
    void report_expiresUnlessItIsRepeated() {
        conditions.report(error("log-held", "once"), MINUTE);
        conditions.report(error("log-held", "twice"), MINUTE);
        nanos.addAndGet(MINUTE.toNanos() - 1);
        conditions.report(error("log-held", "twice"), MINUTE);
        assertEquals(List.of("once", "twice"), subjects());

        nanos.incrementAndGet();
        assertEquals(List.of("twice"), subjects());

        conditions.clear(ConditionKind.LOG_HELD, "twice");
        assertEquals(List.of(), subjects());
    }

    @Test
    void watchedCondition_endsWithItsCause_andErrorsComeFirst() {
        List<NodeCondition> causes =
                new ArrayList<>(List.of(NodeCondition.warning("a", "paused", "p", "a"), error("b", "stuck")));
        conditions.watch(() -> causes);
        assertEquals(List.of("stuck", "paused"), subjects());

        causes.clear();
        assertEquals(List.of(), subjects());
    }

    @Test
    void floodOfOneKind_isBounded_andHidesNoOtherKind() {
        IntStream.range(0, 1000).forEach(i -> conditions.report(error("reported", "r" + i), MINUTE));
        conditions.watch(() ->
                IntStream.range(0, 1000).mapToObj(i -> error("polled", "p" + i)).toList());
        conditions.report(error("the-other", "single"), MINUTE);

        List<String> subjects = subjects();

        assertEquals(2 * NodeConditions.MAX_PER_KIND + 1, subjects.size());
        assertEquals("single", subjects.get(subjects.size() - 1));
    }

    @Test
    void floodOfOneTeam_hidesNoOtherTeam() {
        NodeConditions owned =
                new NodeConditions(nanos::get, condition -> condition.subject().substring(0, 1));
        for (String team : List.of("a", "b")) {
            IntStream.range(0, 100).forEach(i -> owned.report(error("reported", team + i), MINUTE));
        }
        owned.refresh();

        assertEquals(NodeConditions.MAX_PER_KIND + 1, owned.current().size());
        assertEquals("b", owned.current().get(NodeConditions.MAX_PER_KIND).team());
    }

    @Test
    void longSubjectWithALineBreak_isCut_andCanBeCleared() {
        String subject = "a\n" + "b".repeat(5000);
        conditions.report(error("log-held", subject), MINUTE);
        assertEquals(List.of("a?" + "b".repeat(NodeConditions.MAX_TEXT_CHARS - 2)), subjects());

        conditions.clear(ConditionKind.LOG_HELD, subject);
        assertEquals(List.of(), subjects());
    }

    private List<String> subjects() {
        conditions.refresh();
        return conditions.current().stream().map(NodeCondition::subject).toList();
    }

    private static NodeCondition error(String kind, String subject) {
        return NodeCondition.error(kind, subject, "problem", "advice");
    }

    @Test
    void longAdvice_hasWholeCommandsOnly() {
        String command = "triad topic purge " + "t".repeat(NodeConditions.MAX_ADVICE_CHARS / 2) + " --id 17";
        conditions.watch(() ->
                List.of(ConditionKind.ACKNOWLEDGED_AFTER_DELETION.of("t", "problem", command + ", or " + command)));
        conditions.refresh();

        assertEquals(command + ", or ...", conditions.current().get(0).advice());
    }
}
