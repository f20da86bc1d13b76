package io.triadmq.sim;

import io.triadmq.sim.StepMenu.Family;
import io.triadmq.sim.kernel.Simulation;
import io.triadmq.sim.kernel.Trace;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs one history: starts a cluster, takes the steps, ends the faults, and has the {@link Audit} judge. */
final class Run {
    static final Duration STEP_PAUSE = Duration.ofSeconds(1);

    /** Every so many seeds run with exact timers, and the others with {@link #TIMER_SLACK}. */
    private static final int EXACT_EVERY = 10;

    private static final int HEALTHY_STEPS = 4;
    private static final int SUPPORT_STEPS = 16;
    private static final Duration TIMER_SLACK = Duration.ofMillis(500);

    private static final Pattern TABLE_ROW = Pattern.compile("^\\S+  ");

    /** A step that was taken, and what its commands printed. */
    record Taken(String text, long began, long ended, String output) {}

    final List<Taken> steps = new ArrayList<>();
    final List<Violation> violations = new ArrayList<>();
    final Trace trace = new Trace();

    /** The guarantees that the run has exercised, and the kinds of faults that it had during traffic. */
    final Set<Enum<?>> reached = new HashSet<>();

    final ExplainJudge.Answers answers = new ExplainJudge.Answers();

    final long seed;
    final History.Setup setup;
    long nanos;
    boolean readArchive;

    /** What {@code triad status} said if messages did not flow again; else empty. */
    String status = "";

    /** The allowances that the judges have granted. */
    final Set<Allowance> allowances = EnumSet.noneOf(Allowance.class);

    /** Whether the run has passed, and has needed an {@linkplain Allowance#isExcuse excuse}. */
    boolean excused;

    private interface Plan {
        void play(List<StepMenu.Source> sources, StepTaker taker) throws Exception;
    }

    private interface StepTaker {
        void take(Optional<StepMenu.Step> step) throws Exception;
    }

    private Run(long seed, History.Setup setup, Function<Cluster, StepMenu.Source> further, Plan plan) {
        this(seed, setup, further, plan, supportCases(seed));
    }

    /** @param afterAudit takes the steps of {@link SupportCases} */
    private Run(
            long seed, History.Setup setup, Function<Cluster, StepMenu.Source> further, Plan plan, Plan afterAudit) {
        this.seed = seed;
        this.setup = setup;
        try {
            // Every client and command of the run signs with these.
            System.setProperty("triad.accessKey", setup.authentication() ? Cluster.ROOT.accessKey() : "");
            System.setProperty("triad.secretKey", Cluster.ROOT.secretKey());
            Simulation.run(seed, trace, sim -> play(sim, further, plan, afterAudit));
        } catch (Exception | AssertionError e) {
            StringWriter stack = new StringWriter();
            e.printStackTrace(new PrintWriter(stack));
            violations.add(new Violation(Violation.Kind.CRASH, stack.toString(), nanos, null));
        } finally {
            System.clearProperty("triad.accessKey");
            System.clearProperty("triad.secretKey");
        }
    }

    /** These steps have a random stream of their own, so they change no other step. */
    private static Plan supportCases(long seed) {
        Random random = new Random(new SplittableRandom(seed).split().nextLong());
        return (sources, taker) -> {
            for (int left = SupportCases.has(seed) ? SUPPORT_STEPS : 0; left > 0; left--) {
                taker.take(new StepMenu(sources).pick(List.of(Family.SUPPORT_CASES), random));
            }
        };
    }

    /** A focused seed has one topic and one family of faults, and lets faults and the operator's steps take turns. */
    private static boolean isFocused(long seed) {
        return seed % 3 == 0;
    }

    /** Whether a seed enables all families with these names. */
    static boolean enables(long seed, List<String> families) {
        return Stream.concat(
                        familiesOf(seed).stream(),
                        Stream.concat(
                                Stream.ofNullable(SupportCases.has(seed) ? Family.SUPPORT_CASES : null),
                                Stream.ofNullable(ExpiryJudge.has(seed) ? Family.EXPIRY : null)))
                .map(Enum::name)
                .toList()
                .containsAll(families);
    }

    /** The families of the steps before the audit. */
    private static List<Family> familiesOf(long seed) {
        Random random = new Random(new SplittableRandom(~seed).nextLong());
        if (HealthyConsumerJudge.has(seed)) {
            return List.of(Family.HEALTHY_CONSUMERS);
        }
        if (Everyday.has(seed)) {
            return Everyday.families(random);
        }
        List<Family> families = new ArrayList<>(drawFamilies(seed, random));
        if (History.Archive.of(seed) != History.Archive.NONE) {
            families.add(Family.ARCHIVE);
        }
        return families;
    }

    private static List<Family> drawFamilies(long seed, Random random) {
        List<Family> optional = new ArrayList<>(EnumSet.range(Family.WAITS, Family.ARCHIVE));
        optional.removeAll(List.of(Family.WAITS, Family.CHECKS, Family.NEW_TOPICS, Family.PRODUCERS, Family.ARCHIVE));
        Collections.shuffle(optional, random);
        // A broker group that is away makes most other steps harder, so that family has an extra chance.
        if (isFocused(seed)) {
            Stream<Family> fault = random.nextInt(3) == 0
                    ? Stream.of(Family.GROUP_FAULTS)
                    : optional.stream().filter(Family::isFault).limit(1);
            return Stream.concat(
                            fault, optional.stream().filter(Family::isOperators).limit(1 + random.nextInt(2)))
                    .toList();
        }
        List<Family> families = new ArrayList<>(optional.subList(0, 2 + random.nextInt(4)));
        if (!families.contains(Family.GROUP_FAULTS) && random.nextInt(4) == 0) {
            families.add(Family.GROUP_FAULTS);
        }
        return families;
    }

    /** Draws a cluster, and then each step from those that are possible at its turn. */
    static Run random(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        if (isArchiveDamage()) {
            return archiveDamage(seed, random);
        }
        List<Family> families = familiesOf(seed);
        if (HealthyConsumerJudge.has(seed)) {
            return new Run(seed, HealthyConsumerJudge.setup(random), cluster -> menu -> {}, (sources, taker) -> {
                for (int left = HEALTHY_STEPS; left > 0; left--) {
                    taker.take(new StepMenu(sources).pick(families, random));
                }
            });
        }
        if (Everyday.has(seed)) {
            return new Run(seed, Everyday.setup(random, families), cluster -> menu -> {}, (sources, taker) -> {
                for (Family family : Everyday.plan(random, families)) {
                    taker.take(new StepMenu(sources)
                            .without(Operator.TOPICS.get(1))
                            .pick(List.of(family), random));
                }
                if (ExpiryJudge.has(seed)) {
                    taker.take(new StepMenu(sources).pick(List.of(Family.EXPIRY), random));
                }
            });
        }
        boolean focused = isFocused(seed);
        History.Setup setup = History.Setup.random(random, families, History.Archive.of(seed));
        return new Run(seed, setup, cluster -> menu -> {}, (sources, taker) -> {
            Function<List<Family>, Optional<StepMenu.Step>> draw = allowed -> {
                StepMenu menu = new StepMenu(sources);
                return (focused ? menu.without(Operator.TOPICS.get(1)) : menu).pick(allowed, random);
            };
            for (Family first : List.of(
                    Family.NEW_TOPICS, Family.CONSUMERS, Family.PRODUCERS, Family.CONSUMERS, Family.PRODUCERS)) {
                taker.take(draw.apply(List.of(first)));
            }
            List<Family> previous = families.subList(1, families.size());
            for (int left = 10 + random.nextInt(20); left > 0; left--) {
                List<Family> others = new ArrayList<>(families);
                others.removeAll(previous);
                List<Family> allowed = switch (random.nextInt(15)) {
                    case 0 -> List.of(Family.NEW_TOPICS, Family.PRODUCERS, Family.CONSUMERS);
                    case 1, 2 -> List.of(Family.WAITS);
                    case 3 -> List.of(Family.CHECKS);
                    case 4, 5 -> previous;
                    case 6, 7 -> focused ? others : previous;
                    default -> focused ? others : families;
                };
                Optional<StepMenu.Step> step = draw.apply(allowed);
                previous = step.map(it -> List.of(it.family()))
                        .filter(families::containsAll)
                        .orElse(previous);
                taker.take(step);
            }
            taker.take(draw.apply(List.of(Family.CHECKS)));
        });
    }

    /** Whether every seed is a short history in which objects of an archive are damaged twice. */
    static boolean isArchiveDamage() {
        return Boolean.getBoolean("sim.archiveDamage");
    }

    private static Run archiveDamage(long seed, Random random) {
        History.Archive archive = random.nextBoolean() ? History.Archive.SMALL_DISKS : History.Archive.WHOLE_DISKS;
        History.Setup setup = new History.Setup(List.of(random.nextBoolean() ? 3 : 1), 1, false, archive);
        return new Run(seed, setup, cluster -> menu -> {}, (sources, taker) -> {
            for (Family first : List.of(Family.NEW_TOPICS, Family.CONSUMERS, Family.PRODUCERS)) {
                taker.take(new StepMenu(sources).pick(List.of(first), random));
            }
            for (int waits = random.nextInt(3); waits > 0; waits--) {
                taker.take(new StepMenu(sources).find(Archives.CATCH_UP_STEP));
            }
            for (int round = 0; round < 2; round++) {
                taker.take(new StepMenu(sources).only(RestorableJudge.STEP).pick(List.of(Family.ARCHIVE), random));
            }
        });
    }

    static Run replay(History history) {
        return replay(history, cluster -> menu -> {});
    }

    /** @param further steps of a test's own */
    static Run replay(History history, Function<Cluster, StepMenu.Source> further) {
        // No step is on offer both before and after the audit, so one plan serves both.
        Plan plan = (sources, taker) -> {
            for (String text : history.steps()) {
                taker.take(new StepMenu(sources).find(text));
            }
        };
        return new Run(history.seed(), history.setup(), further, plan, plan);
    }

    History history() {
        return new History(seed, setup, steps.stream().map(Taken::text).toList());
    }

    private void play(Simulation sim, Function<Cluster, StepMenu.Source> further, Plan plan, Plan afterAudit)
            throws Exception {
        sim.setTimerSlack(seed % EXACT_EVERY == 0 && !isArchiveDamage() ? Duration.ZERO : TIMER_SLACK);
        sim.setResources(Greed.HEAP_BYTES, Greed.OPEN_FILES);
        Cluster cluster = new Cluster(sim, setup);
        Oracle oracle = new Oracle(sim);
        sim.network().observeWith(oracle.popResponses);
        if (setup.archive() == History.Archive.SMALL_DISKS) {
            oracle.padding = Archives.PADDING;
        } else if (setup.limits().hours() > 0) {
            oracle.padding = RetentionJudge.PADDING;
        }
        Logins logins = new Logins(cluster, oracle);
        Faults faults = new Faults(cluster);
        Trash trash = new Trash(cluster, oracle);
        Operator operator = new Operator(cluster, oracle, logins, trash);
        Producers producers = new Producers(cluster, oracle, operator.topics);
        Consumers consumers = new Consumers(cluster, oracle, operator.topics);
        Progress progress = new Progress(cluster, oracle, operator, producers, consumers);
        Probe probe = new Probe(cluster, setup.authentication() ? Cluster.ROOT : null);
        RightsJudge rights = new RightsJudge(cluster, oracle);
        RetentionJudge retention = new RetentionJudge(cluster, oracle, probe, producers, consumers);
        Failovers failovers = new Failovers(cluster, oracle);
        Leaders leaders = new Leaders(cluster, probe);
        RolloutJudge rollouts = new RolloutJudge(cluster, oracle, failovers, leaders);
        LaneJudge lanes = new LaneJudge(cluster, oracle, failovers);
        SkipJudge skips = new SkipJudge(cluster, oracle, consumers, new Disturbances(leaders));
        oracle.judges.addAll(judges(cluster, oracle, probe, leaders));
        ExplainJudge explanations = new ExplainJudge(cluster, oracle, leaders, answers);
        oracle.judges.addAll(List.of(rights, retention, rollouts, lanes, skips, producers.names, explanations));
        List<StepMenu.Source> sources = List.of(
                new Archives(cluster, oracle, operator, consumers),
                new RestorableJudge(cluster, oracle),
                faults,
                operator,
                logins,
                producers,
                consumers,
                progress,
                new Greed(cluster),
                failovers,
                new AvailabilityJudge(cluster, oracle, operator.changes, producers, consumers),
                rights,
                retention,
                rollouts,
                lanes,
                new SickMemberJudge(cluster, oracle),
                new HealthyConsumerJudge(cluster, oracle),
                new ExpiryJudge(cluster, oracle),
                skips,
                further.apply(cluster));

        faults.repair();
        sim.sleep(Duration.ofSeconds(5));
        plan.play(sources, step -> {
            if (step.isPresent() && !endsEarly()) {
                if (oracle.hasTraffic()) {
                    FaultKind.of(step.get().text()).forEach(reached::add);
                }
                take(cluster, step.get().text(), step.get().action());
                operator.afterStep();
                collectViolations(oracle, faults);
            }
        });
        if (endsEarly()) {
            return;
        }
        take(cluster, END, text -> {
            for (StepMenu.Source source : sources) {
                source.repair();
            }
        });
        Audit audit = new Audit(cluster, oracle, trash, producers, consumers);
        audit.run(operator::repair);
        status = audit.status;
        collectViolations(oracle, faults);
        afterAudit.play(List.of(new SupportCases(cluster, oracle, explanations)), step -> {
            if (step.isPresent() && !endsEarly()) {
                take(cluster, step.get().text(), step.get().action());
                explanations.askAbout(SupportCases.TOPIC, SupportCases.QUESTIONS_PER_STEP);
                collectViolations(oracle, faults);
            }
        });
        excused = violations.isEmpty() && allowances.stream().anyMatch(Allowance::isExcuse);
        reached.addAll(oracle.exercised);
        nanos = sim.nanos();
        readArchive = sim.bucket().rangeReads > 0;
    }

    /** Runs after each step, so that a later fault excuses nothing. */
    private void collectViolations(Oracle oracle, Faults faults) {
        oracle.violations.removeIf(it -> oracle.allows(Allowance.EARLY_BY_WRONG_CLOCKS, faults.excuses(it)));
        allowances.addAll(oracle.allowances);
        violations.addAll(oracle.violations);
        oracle.violations.clear();
    }

    private boolean endsEarly() {
        return !violations.isEmpty() && Boolean.getBoolean("sim.failFast");
    }

    /** The judges that offer no steps. */
    private static List<Judge> judges(Cluster cluster, Oracle oracle, Probe probe, Leaders leaders) {
        List<Judge> judges = new ArrayList<>(List.of(
                new DeliveryJudge(oracle),
                new ContentJudge(oracle),
                new OrderJudge(oracle),
                new StoredOnceJudge(oracle),
                new OwnershipJudge(oracle, probe),
                new OffsetJudge(cluster.sim, oracle, probe, leaders),
                new ResetJudge(cluster, oracle),
                new BatchJudge(oracle),
                new StrictOrderJudge(oracle),
                new RecallJudge(cluster, oracle),
                new ReplicaJudge(cluster, oracle, probe)));
        if (cluster.setup.isEveryday()) {
            Disturbances disturbances = new Disturbances(leaders);
            judges.add(new RedeliveryJudge(oracle, disturbances));
            judges.add(new RetryJudge(oracle, probe, disturbances, new SharedAttempts(oracle, leaders, disturbances)));
            judges.add(new TransactionJudge(cluster, oracle, probe, leaders));
        }
        return judges;
    }

    static final String END = "end the faults";

    private void take(Cluster cluster, String text, StepMenu.Action action) throws Exception {
        Simulation sim = cluster.sim;
        long began = sim.nanos();
        sim.trace().add("STEP " + text);
        steps.add(new Taken(text, began, began, "")); // shown if the step ends the run
        cluster.output.setLength(0);
        action.run(text);
        steps.set(
                steps.size() - 1,
                new Taken(text, began, sim.nanos(), cluster.output.toString().strip()));
        sim.sleep(STEP_PAUSE);
    }

    /** Checks the condition once a second, and returns whether it holds. */
    static boolean await(Simulation sim, Duration timeout, BooleanSupplier condition) {
        long deadline = sim.nanos() + timeout.toNanos();
        while (!condition.getAsBoolean() && sim.nanos() < deadline) {
            sim.sleep(Duration.ofSeconds(1));
        }
        return condition.getAsBoolean();
    }

    /** The first violation of each kind. */
    Map<String, Violation> findings() {
        Map<String, Violation> findings = new TreeMap<>();
        for (Violation violation : violations) {
            findings.putIfAbsent(violation.kind().name(), violation);
        }
        return findings;
    }

    /** The history and one finding, for a person. */
    String describe(String cause) {
        StringBuilder text = new StringBuilder("seed " + seed + ": " + cause + "\n  " + setup + "\n");
        for (Taken step : steps) {
            text.append("  %7s  %s\n".formatted(Oracle.seconds(step.began()), step.text()));
            step.output()
                    .lines()
                    .filter(line -> !TABLE_ROW.matcher(line).find())
                    .forEach(line -> text.append("             > " + line + "\n"));
        }
        Optional.ofNullable(findings().get(cause))
                .ifPresent(found -> text.append("  " + found.kind() + ": " + found.text() + "\n"));
        return text.append(status.isEmpty() ? "" : "  triad status:\n" + status.indent(4))
                .toString();
    }
}
