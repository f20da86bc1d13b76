package io.triadmq.bench.features;

/**
 * One row of the table.
 *
 * @param name {@code interface/feature}, for example {@code java/send-sync}
 * @param smallItems the small input; the large one has {@link #SCALE} times as many items
 */
public record Feature(String name, int smallItems, Task task, Baseline baseline) {
    public static final int SCALE = 100;

    public int largeItems() {
        return smallItems * SCALE;
    }
}
