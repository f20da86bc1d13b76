package io.triadmq.chaos.stock;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A released version of the stock client. */
public enum StockVersion {
    /**
     * Uses the VIP channel (the listen port minus 2) by default. Its Netty predates Java modules, and needs {@code
     * --add-opens}.
     */
    V4_3_2("4.3.2", "--add-opens=java.base/java.nio=ALL-UNNAMED"),
    V4_9_8("4.9.8"),
    V5_5_1("5.5.1");

    private final String number;
    private final List<String> jvmOptions;

    StockVersion(String number, String... jvmOptions) {
        this.number = number;
        this.jvmOptions = List.of(jvmOptions);
    }

    /**
     * Looks up a version such as {@code 4.9.8}.
     *
     * @throws IllegalArgumentException if no version has this number
     */
    public static StockVersion numbered(String number) {
        List<String> numbers = Stream.of(values()).map(StockVersion::number).toList();
        if (!numbers.contains(number)) {
            throw new IllegalArgumentException(
                    "no client version '" + number + "'; choose from " + String.join(", ", numbers));
        }
        return values()[numbers.indexOf(number)];
    }

    public String number() {
        return number;
    }

    List<String> jvmOptions() {
        return new ArrayList<>(jvmOptions);
    }
}
