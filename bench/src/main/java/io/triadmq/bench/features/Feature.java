package io.triadmq.bench.features;

/**
 * One row of the table.
 *
 * @param name {@code interface/feature}, for example {@code java/send-sync}
 * @param smallItems the small input; the large one has {@link #SCALE} times as many items
 */
public record Feature(String name, int smallItems, Task task, Baseline baseline) {
    public static final int SCALE = 100;

    /** A row whose task also runs on RocketMQ's pair. */
    public static Feature besidePeer(String name, int smallItems, Task task) {
        return new Feature(name, smallItems, task, new Baseline.Peer(task));
    }

    public String interfaceName() {
        return name.substring(0, name.indexOf('/'));
    }

    public int largeItems() {
        return smallItems * SCALE;
    }
}
