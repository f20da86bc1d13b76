package io.triadmq.testkit.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
class EmptiedOutcomesOnH2IT extends EmptiedOutcomesContract {
    EmptiedOutcomesOnH2IT() {
        super(null);
    }
}
