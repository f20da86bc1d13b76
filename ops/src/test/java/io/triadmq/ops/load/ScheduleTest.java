package io.triadmq.ops.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    @Test
    void lateSender_getsTheTimesWhenItsSendsWereDue_upToTheLimit() throws InterruptedException {
        Schedule schedule = new Schedule(3, 100_000_000);
        List<Long> due = new ArrayList<>();
        while (!schedule.isExhausted()) {
            schedule.take().ifPresent(due::add);
        }

        assertEquals(
                List.of(0L, 10L, 20L),
                due.stream().map(nanos -> nanos - due.get(0)).toList());
        assertTrue(schedule.take().isEmpty());
        assertEquals(3, schedule.taken());
    }
}
