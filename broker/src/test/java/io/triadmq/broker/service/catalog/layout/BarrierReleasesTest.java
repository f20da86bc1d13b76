package io.triadmq.broker.service.catalog.layout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.state.LayoutRows;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.layout.LayoutStatus;
import io.triadmq.protocol.layout.LayoutStatus.Progress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A topic went from broker group a to a and b (barriers 2 and 3), and then to a, b and c (4 and 5). */
final class BarrierReleasesTest {
    private static final LayoutState STATE = LayoutState.NONE
            .after(change(1, "a", "b"), "a:1", List.of(10L), null)
            .after(change(2, "a", "b", "c"), "a:1", List.of(20L, 6L), new LayoutRows.LateQueue(900, 1, 4));

    private static Topic.Move change(long epoch, String... groups) {
        return new Topic.Move(epoch, epoch, List.of(groups), 0, List.of());
    }

    private static Progress progress(Map<String, Integer> passed, long before, String left) {
        Map<String, LayoutStatus> statuses = new HashMap<>();
        passed.forEach((group, number) -> statuses.put(
                group,
                new LayoutStatus(
                        "", 2, 2, 0, 1, 0, false, true, true, true, null, Map.of(), new Progress(number, group))));
        return BarrierReleases.progress(STATE, statuses, LayoutStatus::newcomer, before, left::equals);
    }

    @Test
    void slowestBrokerGroupOfABarrier_decides() {
        assertEquals(new Progress(1, "b"), progress(Map.of("a", 3, "b", 1, "c", 5), 5, ""));
        assertEquals(new Progress(3, "a and c"), progress(Map.of("a", 3, "b", 5, "c", 1), 0, ""));
    }

    @Test
    void silentBrokerGroup_opensNoBarrier_andClosesNone_untilItHasLeft() {
        assertEquals(new Progress(3, "broker group c, which does not answer"), progress(Map.of("a", 5, "b", 5), 0, ""));
        assertEquals(5, progress(Map.of("a", 5, "b", 5), 5, "").passed());
        assertEquals(5, progress(Map.of("a", 5, "b", 5), 0, "c").passed());
    }

    @Test
    void reset_takesBackARelease_unlessAnOperatorForcedIt() {
        assertEquals(5, new LayoutStore.Release(5, 70, 3).after(70));
        assertEquals(3, new LayoutStore.Release(5, 70, 3).after(71));
    }

    @Test
    void storedState_keepsItsFormat() {
        String stored =
                "{'barriers':[{'brokerGroups':['a','b'],'ends':[10],'number':2},{'brokerGroups':['a','b'],'ends':[10],'number':3},"
                        + "{'brokerGroups':['a','b','c'],'ends':[20,4],'number':4},{'brokerGroups':['a','b','c'],'ends':[20,9223372036854775807],'number':5}],"
                        + "'changeId':2,'committed':false,'drainedQueues':0,'epoch':2,'layout':'a:1','pauseMillis':0}";
        assertEquals(STATE, BodyCodec.decode(stored.getBytes(StandardCharsets.UTF_8), LayoutState.class));
        assertEquals(stored, new String(STATE.toJson(), StandardCharsets.UTF_8).replace('"', '\''));
    }

    @Test
    void pullConsumerThatHasNotCommitted_hasConsumedNothing_howeverLongItWaits() {
        assertEquals(0, pull(10, 3_600).after(pull(10, 5).after(pull(0, 0))).start());
    }

    @Test
    void brokerGroupThatLostAChange_holdsItsBarrier_untilItsBacklogIsConsumed() {
        LayoutStatus restored =
                new LayoutStatus("", 0, 0, 0, 1, 0, false, true, true, true, null, Map.of(), Progress.COMPLETE);
        assertEquals(
                1,
                BarrierReleases.progress(STATE, Map.of("b", restored), LayoutStatus::newcomer, 5, group -> false)
                        .passed());
        assertEquals(
                2,
                LayoutState.NONE
                        .after(change(3, "a", "b"), "a:1", List.of(7L), null)
                        .barriers()
                        .get(0)
                        .number());
    }

    private static BarrierGate.Reader pull(long offset, int second) {
        long nanos = TimeUnit.SECONDS.toNanos(second);
        return new BarrierGate.Reader(0, /* mayOmitStart= */ false, offset, Selection.ALL, true, 0, nanos);
    }
}
