package io.triadmq.testing.disk;

import java.util.Random;

/** Decides which unsynced changes survive a power cut. */
record Survival(Random random, double rate) {
    /** Most bugs need one file to lose everything while another keeps everything, so the extremes are frequent. */
    private static final double[] RATES = {0, 0, 0.5, 0.5, 0.9, 1};

    static Survival draw(Random random) {
        return new Survival(random, RATES[random.nextInt(RATES.length)]);
    }

    boolean keepsNext() {
        return random.nextDouble() < rate;
    }
}
