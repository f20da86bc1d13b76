package io.triadmq.bench.run;

import io.triadmq.bench.report.Result;
import io.triadmq.bench.report.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Two builds measure a row in turn, a few seconds each. A shared machine changes its speed by a fifth within minutes,
 * which is more than most changes do; within one round it hardly does. Used by one thread.
 */
public final class Turns {
    private final Session ours;
    private final Session baseline;
    private final int rounds;

    /** Both sessions have the same clients in the same order. */
    public Turns(Session ours, Session baseline, int rounds) {
        this.ours = ours;
        this.baseline = baseline;
        this.rounds = rounds;
    }

    /**
     * @param withStockClient false: our own client alone is to load the clusters
     * @throws IllegalArgumentException if that cannot be measured in turns, saying why
     */
    public static void check(List<Row> rows, int rounds, boolean withStockClient) {
        for (Row row : rows) {
            if (!row.takesTurns()) {
                throw new IllegalArgumentException(
                        "row " + row.key() + " cannot take turns; use bench/run in both checkouts");
            }
        }
        checkClient(rows, withStockClient);
        if (rounds < Rounds.LEAST) {
            throw new IllegalArgumentException("fewer than " + Rounds.LEAST + " rounds decide nothing; got " + rounds);
        }
    }

    /** @throws IllegalArgumentException if a row needs the stock client, and that is left out */
    public static void checkClient(List<Row> rows, boolean withStockClient) {
        for (Row row : rows) {
            if ((row.needsStockClient() || row.isGrpc()) && !withStockClient) {
                throw new IllegalArgumentException("row " + row.key() + " needs the stock client; leave --client out");
            }
        }
    }

    /** @param progress told the rounds of each client as soon as they are over */
    public void measure(Row row, Consumer<Rounds> progress) throws Exception {
        for (int client : ours.clientsOf(row)) {
            progress.accept(alternate(prepare(ours, row, client), prepare(baseline, row, client), rounds));
        }
    }

    /** Each turn's result also says how the warm-up ended. */
    private static RowTrial prepare(Session session, Row row, int client) throws Exception {
        Result warmUp = session.newResult(row, client);
        RowTrial trial = session.prepare(row, client, warmUp);
        return () -> trial.turn().afterWarmUp(warmUp);
    }

    /** Who was second begins the next round: a machine that slows down steadily then favours neither. */
    static Rounds alternate(RowTrial ours, RowTrial baseline, int rounds) throws Exception {
        List<Rounds.Round> all = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            boolean oursFirst = i % 2 == 0;
            Result first = take(oursFirst ? ours : baseline);
            Result second = take(oursFirst ? baseline : ours);
            all.add(oursFirst ? new Rounds.Round(first, second) : new Rounds.Round(second, first));
        }
        return new Rounds(all);
    }

    /** A cluster that does nothing has no speed to compare: its round would pass for one that chance spoilt. */
    private static Result take(RowTrial trial) throws Exception {
        Result result = trial.turn();
        if (result.figure("messagesPerSecond").orElse(0) <= 0) {
            throw new IllegalStateException("no message got through in a turn of " + result.row() + " on the cluster '"
                    + result.system() + "'. Brokers refuse sends when the disk is 90 % full: use --dir, or fewer rows");
        }
        return result;
    }
}
