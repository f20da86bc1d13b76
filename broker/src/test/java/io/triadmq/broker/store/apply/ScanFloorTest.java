package io.triadmq.broker.store.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ScanFloorTest {
    private final ScanFloor floor = new ScanFloor();

    @Test
    void walk_raisesTheFloorToTheFirstRow() {
        walkThatFinds(100);
        assertEquals(100, floor.get());
        floor.added(70);
        assertEquals(70, floor.get());
    }

    @Test
    void rowAddedDuringAWalk_staysAboveTheFloor() {
        walkThatFinds(100);
        try (ScanFloor.Walk walk = floor.walk()) {
            floor.added(150); // above the floor of now, and below the one that the walk is about to set
            walk.found(200);
        }
        assertEquals(150, floor.get());
        walkThatFinds(200);
        assertEquals(200, floor.get(), "the walk is over, and what was added is gone");
    }

    @Test
    void manyRowsOfOneKey_areWalkedFromTheFirstThatIsLeft_untilAnotherIsAdded() {
        try (ScanFloor.Walk walk = floor.walk()) {
            walk.found(100, 7);
        }
        floor.added(101);
        try (ScanFloor.Walk walk = floor.walk()) {
            assertEquals(7, walk.fromSecond());
            floor.added(100);
            walk.found(100, 9);
        }

        try (ScanFloor.Walk walk = floor.walk()) {
            assertEquals(100, walk.from());
            assertEquals(0, walk.fromSecond());
        }
    }

    @Test
    void otherState_isWalkedFromItsBeginning() {
        walkThatFinds(100);
        try (ScanFloor.Walk walk = floor.walk()) {
            floor.reset();
            walk.found(200);
        }
        assertEquals(0, floor.get());
    }

    private void walkThatFinds(long key) {
        try (ScanFloor.Walk walk = floor.walk()) {
            walk.found(key);
        }
    }
}
