package io.triadmq.protocol.text.internal;

/** Writes counts in English messages. */
public final class Plurals {
    private Plurals() {}

    /**
     * Returns, for example, {@code 1 message} or {@code 2 messages}.
     *
     * @param noun the singular of a noun whose plural adds an s
     */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
