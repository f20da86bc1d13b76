package io.triadmq.bench.load;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Generates order events in JSON, which compress about as well as an application's messages. Every run gets the same bodies.
 * An instance hands out 16 MiB of them in turn, so no batch of any system holds a body twice. Thread-safe.
 */
public final class JsonBodies implements Supplier<byte[]> {
    private static final int POOL_BYTES = 16 << 20;
    private static final long FIRST_MILLIS = 1_767_225_600_000L;
    private static final List<String> TYPES = List.of("created", "paid", "packed", "shipped", "delivered", "returned");
    private static final List<String> CITIES =
            List.of("Berlin", "Hangzhou", "Lagos", "Lima", "Lyon", "Osaka", "Pune", "Seattle", "Sydney", "Toronto");
    private static final List<String> STYLES =
            List.of("black", "compact", "cotton", "large", "light", "red", "steel", "travel", "wireless", "wooden");
    private static final List<String> GOODS =
            List.of("backpack", "bottle", "cable", "chair", "charger", "jacket", "kettle", "lamp", "shelf", "speaker");

    private final byte[][] pool;
    private final AtomicInteger next = new AtomicInteger();

    public JsonBodies(int bytes) {
        pool = new byte[Math.max(1, POOL_BYTES / bytes)][];
        Arrays.setAll(pool, number -> body(number, bytes));
    }

    /** The caller must not change the array. */
    @Override
    public byte[] get() {
        return pool[Math.floorMod(next.getAndIncrement(), pool.length)];
    }

    /** The event with this number. It has as many items as fit, and spaces fill the rest. Below 400 bytes it is cut off. */
    public static byte[] body(long number, int bytes) {
        SplittableRandom random = new SplittableRandom(number);
        StringBuilder json = new StringBuilder(bytes)
                .append("{\"eventId\":\"" + new UUID(random.nextLong(), random.nextLong()))
                .append("\",\"type\":\"order." + pick(TYPES, random))
                .append("\",\"time\":\"" + Instant.ofEpochMilli(FIRST_MILLIS + 3 * number))
                .append("\",\"orderId\":" + (70_000_000 + number))
                .append(",\"customer\":{\"id\":" + random.nextInt(5_000_000))
                .append(",\"city\":\"" + pick(CITIES, random))
                .append("\",\"postalCode\":\"" + random.nextInt(10_000, 100_000))
                .append("\"},\"currency\":\"EUR\",\"items\":[");
        for (String item = item(random); json.length() + item.length() + 2 <= bytes; item = "," + item(random)) {
            json.append(item);
        }
        json.append("]}").append(" ".repeat(Math.max(0, bytes - json.length())));
        return json.substring(0, bytes).getBytes(StandardCharsets.US_ASCII);
    }

    private static String item(SplittableRandom random) {
        return "{\"sku\":\"SKU-" + random.nextInt(10_000_000, 100_000_000)
                + "\",\"name\":\"" + pick(STYLES, random) + " " + pick(GOODS, random)
                + "\",\"quantity\":" + random.nextInt(1, 6)
                + ",\"priceCents\":" + random.nextInt(199, 50_000)
                + ",\"warehouse\":\"" + pick(CITIES, random) + "-" + random.nextInt(1, 20) + "\"}";
    }

    private static String pick(List<String> words, SplittableRandom random) {
        return words.get(random.nextInt(words.size()));
    }
}
