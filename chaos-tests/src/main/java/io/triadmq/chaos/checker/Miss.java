package io.triadmq.chaos.checker;

import java.util.List;

/**
 * A violation of a time limit, with the periods in which {@link OutsideLoad} may explain it.
 *
 * @param overruns one period, except for a limit on a median
 * @param tolerated the number of these overruns that would not have violated the limit yet
 */
public record Miss(String kind, String example, List<Overrun> overruns, int tolerated) {
    public Miss {
        overruns = List.copyOf(overruns);
    }

    /** The line in {@link Result#evidence}. */
    String line() {
        return kind + ": " + example;
    }
}
