package io.triadmq.sim;

import io.triadmq.sim.StepMenu.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines a run.
 *
 * @param seed decides latencies, the order of tasks and the clients' choices
 * @param steps texts of {@link StepMenu.Step}s; a replay skips those that are impossible at their turn
 */
record History(long seed, Setup setup, List<String> steps) {
    private static final Pattern HEAD = Pattern.compile("seed (\\d+).*\\R.* \\[(.*)] nodes, (\\d+) NameServer(.*)");

    /** Reads a history as {@link Run#describe} prints it. Times are optional, and lines that are no steps are skipped in a replay. */
    static History parse(String text) {
        Matcher head = HEAD.matcher(text);
        if (!head.find()) {
            throw new IllegalArgumentException("a history starts with a line for its seed and one for its cluster");
        }
        List<Integer> sizes =
                Arrays.stream(head.group(2).split(", ")).map(Integer::valueOf).toList();
        return new History(
                Long.parseLong(head.group(1)),
                new Setup(
                        sizes,
                        Integer.parseInt(head.group(3)),
                        head.group(4).contains("authentication"),
                        Archive.in(head.group(4)),
                        Limits.in(head.group(4))),
                text.substring(head.end())
                        .lines()
                        .map(line -> line.strip().replaceFirst("^[0-9.]+ s +", ""))
                        .toList());
    }

    enum Archive {
        NONE(""),
        WHOLE_DISKS(", an archive"),
        SMALL_DISKS(", an archive and small disks");

        private final String text;

        Archive(String text) {
            this.text = text;
        }

        /** Half of the seeds have one. The choice has a random stream of its own, so it changes no other seed. */
        static Archive of(long seed) {
            return List.of(NONE, NONE, NONE, WHOLE_DISKS, SMALL_DISKS, SMALL_DISKS)
                    .get(new SplittableRandom(seed ^ 0x5DEECE66DL << 24).nextInt(6));
        }

        static Archive in(String line) {
            return line.contains(SMALL_DISKS.text) ? SMALL_DISKS : line.contains(WHOLE_DISKS.text) ? WHOLE_DISKS : NONE;
        }
    }

    /**
     * @param sizes the number of nodes of broker-a, broker-b and so on
     * @param everyday null unless the history is one of {@link Everyday} life
     */
    record Setup(
            List<Integer> sizes,
            int nameServers,
            boolean authentication,
            Archive archive,
            @Nullable Limits everyday) {
        Setup(List<Integer> sizes, int nameServers, boolean authentication, Archive archive) {
            this(sizes, nameServers, authentication, archive, null);
        }

        Setup(List<Integer> sizes, int nameServers, boolean authentication) {
            this(sizes, nameServers, authentication, Archive.NONE);
        }

        /** Each node costs CPU, so few broker groups have three unless the steps can tell their nodes apart. */
        static Setup random(Random random, List<Family> families, Archive archive) {
            boolean nodesDiffer = !Collections.disjoint(
                    families,
                    List.of(Family.NODE_FAULTS, Family.PARTITIONS, Family.BAD_LINKS, Family.CLOCKS, Family.USERS));
            List<Integer> sizes = new ArrayList<>();
            for (int left = List.of(1, 2, 2, 2, 3, 3).get(random.nextInt(6)); left > 0; left--) {
                sizes.add(random.nextInt(nodesDiffer ? 3 : 10) == 0 ? 3 : 1);
            }
            return new Setup(sizes, 1 + random.nextInt(2), families.contains(Family.USERS), archive);
        }

        boolean isEveryday() {
            return everyday != null;
        }

        /** Whether each of a broker group's three nodes has a zone of its own. */
        boolean hasZones() {
            return isEveryday() && sizes.stream().allMatch(size -> size == 3);
        }

        Limits limits() {
            return everyday == null ? Limits.DEFAULT : everyday;
        }

        /** The setups that are smaller by one thing. */
        List<Setup> smaller() {
            return List.of(
                            new Setup(
                                    sizes.stream().map(size -> 1).toList(),
                                    nameServers,
                                    authentication,
                                    archive,
                                    everyday),
                            new Setup(
                                    sizes.subList(0, Math.max(1, sizes.size() - 1)),
                                    nameServers,
                                    authentication,
                                    archive,
                                    everyday),
                            new Setup(sizes, 1, authentication, archive, everyday),
                            new Setup(sizes, nameServers, false, archive, everyday),
                            new Setup(sizes, nameServers, authentication, Archive.NONE, everyday))
                    .stream()
                    .filter(other -> !other.equals(this))
                    .toList();
        }

        @Override
        public String toString() {
            return "broker groups of " + sizes + " nodes, " + nameServers + " NameServer(s)"
                    + (authentication ? ", authentication" : "") + archive.text
                    + (everyday == null ? "" : ", everyday life with " + everyday);
        }
    }
}
