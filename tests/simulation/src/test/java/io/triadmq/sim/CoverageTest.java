package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.sim.Coverage.Histories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CoverageTest {
    private static final List<Enum<?>> EVERYTHING = Stream.<Enum<?>[]>of(Guarantee.values(), FaultKind.values())
            .flatMap(Stream::of)
            .toList();

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, UTF_8);

    private static Coverage batch(Histories histories, int seeds, Collection<? extends Enum<?>> reached) {
        Coverage coverage = new Coverage();
        for (int i = 0; i < seeds; i++) {
            coverage.addSeed(histories, reached, List.of());
        }
        return coverage;
    }

    /** A batch of 100 seeds that reaches everything. */
    private static Coverage batchNeeding(Histories histories, Allowance allowance, int seeds) {
        Coverage coverage = batch(histories, 100 - seeds, EVERYTHING);
        for (int i = 0; i < seeds; i++) {
            coverage.addSeed(histories, EVERYTHING, List.of(allowance));
        }
        return coverage;
    }

    private void assertFails(Coverage batch, String reason) {
        assertFalse(batch.report(out));
        assertPrinted("the batch fails, because " + reason);
    }

    private void assertPrinted(String text) {
        assertTrue(printed.toString(UTF_8).contains(text), printed.toString(UTF_8));
    }

    @Test
    void countOfZero_failsFrom100Seeds() {
        assertTrue(batch(Histories.USUAL, 99, List.of(Guarantee.values())).report(out));
        assertFails(batch(Histories.USUAL, 100, List.of(Guarantee.values())), "no seed reached NODE_CRASH, ");
    }

    @ParameterizedTest
    @EnumSource(Allowance.class)
    void allowance_passesAtItsCap_andFailsOneSeedAbove(Allowance allowance) {
        int cap = allowance.capPercent;
        assertTrue(batchNeeding(Histories.USUAL, allowance, cap).report(out));
        assertFails(
                batchNeeding(Histories.USUAL, allowance, cap + 1),
                "more than " + cap + " % of the seeds needed the allowance " + allowance);
    }

    @Test
    void batchWithArchiveDamage_hasCapsOfItsOwn() {
        Allowance allowance = Allowance.SLOW_ARCHIVE_REPAIR;
        int cap = allowance.archiveDamageCapPercent;
        assertTrue(batchNeeding(Histories.ARCHIVE_DAMAGE, allowance, cap).report(out));
        assertFails(batchNeeding(Histories.ARCHIVE_DAMAGE, allowance, cap + 1), "more than " + cap + " %");
    }

    @Test
    void differentExcuses_shareOneCap() {
        Coverage batch = batchNeeding(Histories.USUAL, Allowance.REMEDY, 2);
        batch.addSeed(Histories.USUAL, EVERYTHING, List.of(Allowance.TRASH));
        assertFails(batch, "more than 2 % of the seeds passed by an excuse");
    }

    @Test
    void unsureAnswers_failAboveTheirCap() {
        Coverage batch = batch(Histories.USUAL, 100, EVERYTHING);
        batch.addAnswers(1000, 10L * Coverage.UNSURE_CAP_PERCENT);
        assertTrue(batch.report(out));
        batch.addAnswers(1, 1);
        assertFails(batch, "more than " + Coverage.UNSURE_CAP_PERCENT + " % of the answers of explain were unsure");
    }

    @Test
    void smallBatch_hasNoCaps() {
        Coverage batch = batch(Histories.USUAL, 0, EVERYTHING);
        batch.addSeed(Histories.USUAL, EVERYTHING, List.of(Allowance.values()));
        batch.addAnswers(1, 1);
        assertTrue(batch.report(out));
    }

    @ParameterizedTest
    @EnumSource(names = {"ARCHIVE_DAMAGE", "ONE_PRODUCER_STYLE"})
    void otherHistories_needNotReachEverything(Histories histories) {
        assertTrue(batch(histories, 100, List.of()).report(out));
    }

    @Test
    void filteredBatch_needNotReachEverything_andHasTheCapsOfItsWholeRange() {
        Coverage batch = batch(Histories.USUAL, 96, List.of());
        for (int i = 0; i < 100; i++) {
            batch.addSkippedSeed();
        }
        for (int i = 0; i < 4; i++) {
            batch.addSeed(Histories.USUAL, List.of(), List.of(Allowance.TRASH));
        }
        assertTrue(batch.report(out));
        batch.addSeed(Histories.USUAL, List.of(), List.of(Allowance.TRASH));
        assertFails(batch, "more than 2 % of the seeds passed by an excuse");
    }

    @Test
    void countsOfSeveralJvms_addUp(@TempDir Path directory) throws IOException {
        batch(Histories.USUAL, 50, List.of(Guarantee.values())).writeTo(directory.resolve("0"));
        Coverage second = batch(Histories.USUAL, 49, List.of(FaultKind.values()));
        second.addSeed(Histories.USUAL, List.of(), List.of(Allowance.REMEDY));
        second.writeTo(directory.resolve("1"));
        assertTrue(Coverage.sumOf(directory).report(out));
        assertPrinted("1 of 100 seeds (1.0 %) passed by an excuse");
    }
}
