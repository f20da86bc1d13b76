package io.triadmq.house;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks the structural rules that a compiler does not know, such as which package may import which.
 *
 * <p>Modules and layers import one way, and the broker's {@code config} and {@code store} do not import each other.
 * There are no package cycles, no mutable statics, and no classes whose names end in Manager, Helper or Util. Every
 * package is {@code @NullMarked}. A broker class takes the tables that it uses, not {@code ReplicaState}. Code that
 * reads old data lives in {@code oldformat}, behind an interface that its caller declares. Types of packages named
 * {@code internal} stay out of the public signatures of {@code client} and {@code protocol}. Netty, gRPC, SOFAJRaft,
 * RocksDB and the other large libraries are each confined to the packages that their rule lists.
 *
 * <p>Two rules have no test. Split a class that has several jobs, and do not hide its arguments in a record. Do not
 * connect two classes that need each other with a setter, because they hide a third class; a listener may subscribe to
 * an event source.
 */
final class HouseRulesTest {
    private static JavaClasses production;

    @BeforeAll
    static void importClasses() {
        production = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.triadmq");
    }

    private static void check(ArchRule rule) {
        rule.allowEmptyShould(true).check(production);
    }

    @Test
    void modules_importOneWay() {
        check(layeredArchitecture()
                .consideringOnlyDependenciesInAnyPackage("io.triadmq..")
                .withOptionalLayers(true)
                .layer("protocol")
                .definedBy("io.triadmq.protocol..")
                .layer("raftlog")
                .definedBy("io.triadmq.raftlog..")
                .layer("metrics")
                .definedBy("io.triadmq.metrics..")
                .layer("nameserver")
                .definedBy("io.triadmq.nameserver..")
                .layer("client")
                .definedBy("io.triadmq.client..")
                .layer("broker")
                .definedBy("io.triadmq.broker..")
                .layer("ops")
                .definedBy("io.triadmq.ops..")
                .layer("chaos")
                .definedBy("io.triadmq.chaos..")
                .layer("bench")
                .definedBy("io.triadmq.bench..")
                .whereLayer("protocol")
                .mayNotAccessAnyLayer()
                .whereLayer("raftlog")
                .mayNotAccessAnyLayer()
                .whereLayer("metrics")
                .mayNotAccessAnyLayer()
                .whereLayer("nameserver")
                .mayOnlyAccessLayers("protocol", "metrics")
                .whereLayer("client")
                .mayOnlyAccessLayers("protocol")
                .whereLayer("broker")
                .mayOnlyAccessLayers("protocol", "raftlog", "metrics")
                .whereLayer("chaos")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("bench")
                .mayNotBeAccessedByAnyLayer());
    }

    /** Without this a module that is missing on the class path would obey every rule. */
    @Test
    void everyModule_isLookedAt() {
        for (String module : List.of("protocol", "raftlog", "metrics", "nameserver", "client", "broker", "ops")) {
            assertTrue(
                    production.stream().anyMatch(type -> type.getPackageName().startsWith("io.triadmq." + module)),
                    "no class of " + module + " on the class path");
        }
    }

    @Test
    void packages_formNoCycles() {
        check(slices().matching("io.triadmq.(**)").should().beFreeOfCycles());
    }

    /** The other direction is released: {@code JdbcProducer.once} returns a listener of {@code consume.dedup}. */
    @Test
    void consume_doesNotImportJdbc() {
        check(noClasses()
                .that()
                .resideInAPackage("io.triadmq.client.consume..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.triadmq.client.jdbc.."));
    }

    /** A type in a signature that the manual shows must stay, so an internal type must not get there. */
    @Test
    void apiSignatures_nameNoInternalType() {
        List<String> leaks = production.stream()
                .filter(type -> type.getName().matches("io[.]triadmq[.](client|protocol)[.].*") && !isInternal(type))
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC)
                        || member.getModifiers().contains(JavaModifier.PROTECTED))
                .filter(member -> member.getAllInvolvedRawTypes().stream().anyMatch(HouseRulesTest::isInternal))
                .map(member -> member.getFullName())
                .toList();
        assertEquals(List.of(), leaks);
    }

    private static boolean isInternal(JavaClass type) {
        return type.getName().contains(".internal.");
    }

    /** NullAway looks only at packages that say so. */
    @Test
    void packages_areNullMarked() {
        List<String> unmarked = production.stream()
                .map(type -> type.getPackage())
                .distinct()
                .filter(inPackage -> !inPackage.isAnnotatedWith(NullMarked.class))
                .map(inPackage -> inPackage.getName())
                .sorted()
                .toList();
        assertEquals(List.of(), unmarked, "packages without @NullMarked in package-info.java");
    }

    /** Mains and the classes beside them build everything; who imported them could help himself to anything. */
    @Test
    void nameServerParts_doNotKnowTheWhole() {
        check(noClasses()
                .that()
                .resideInAPackage("io.triadmq.nameserver.*..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.triadmq.nameserver"));
    }

    @Test
    void mains_areImportedByNobody() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.triadmq.ops..", "io.triadmq.chaos..", "io.triadmq.bench..")
                .should()
                .dependOnClassesThat()
                .haveSimpleNameEndingWith("Main"));
    }

    @Test
    void netty_staysInTheTransport() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.triadmq.protocol.transport..",
                        "io.triadmq.protocol.tls..",
                        "io.triadmq.metrics..",
                        "io.triadmq.raftlog.jraft.transport..",
                        "io.triadmq.broker.grpc.transport..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty.."));
    }

    /** So a broker without a gRPC port loads none of these classes. */
    @Test
    void grpc_staysInItsFrontEnd() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.triadmq.broker.grpc..", "io.triadmq.examples..")
                .and()
                .haveNameNotMatching("io[.]triadmq[.]broker[.]wiring[.]Grpc[A-Za-z]*(Layer|Assembly).*")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc..", "apache.rocketmq.v2.."));
    }

    /** The published client has no Jackson: the protocol's copy is relocated. */
    @Test
    void client_usesNoJackson() {
        check(noClasses()
                .that()
                .resideInAPackage("io.triadmq.client..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.fasterxml.jackson..", "tools.jackson.."));
    }

    /**
     * The test disk of tests/README.md sees only what goes through the file system of a {@code Path}. Allocation just
     * extends a file, which that disk notices. A merged file is a cache with checksums.
     */
    @Test
    void files_areWrittenOnlyThroughTheirPaths() {
        forbidInStorage(
                List.of(
                        "java.io.(FileOutputStream|FileWriter|FileDescriptor)[.]",
                        "java.io.Print(Writer|Stream).<init>[(]java.(io.File|lang.String)",
                        "java.io.RandomAccessFile.(write|setLength|getChannel|getFD)",
                        "java.io.File.(create|delete|mkdir|renameTo|toPath)",
                        "java.nio.channels.(AsynchronousFileChannel.(write|truncate)|FileChannel.map)",
                        "java.lang.foreign.Linker"),
                "Allocation",
                "SystemLibC",
                "MergedFileWriter");
    }

    /** The exempt classes parse the locations that an operator gives, or paths outside the store. */
    @Test
    void storePaths_areDerivedFromTheConfiguredOnes() {
        forbidInStorage(
                List.of("java.nio.file.(Path.of|Paths.get|FileSystems.getDefault)"),
                "BrokerMain",
                "AccessConfig",
                "ArchiveConfig",
                "RaftTlsConfig",
                "StoreUrl",
                "S3Keys",
                "S3Clients",
                "StorePlatform",
                "InstallManifest");
    }

    private static void forbidInStorage(List<String> members, String... exemptClasses) {
        Pattern forbidden = Pattern.compile(String.join("|", members));
        check(noClasses()
                .that()
                .resideInAnyPackage("io.triadmq.raftlog..", "io.triadmq.broker..", "io.triadmq.ops.backup..")
                .and()
                .haveNameNotMatching(".*[.](" + String.join("|", exemptClasses) + ")([$].*)?")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "it bypasses the path's file system",
                        access -> forbidden
                                .matcher(access.getTarget().getFullName())
                                .lookingAt())));
    }

    @Test
    void prometheus_staysInItsPackage() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.triadmq.metrics..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.prometheus.."));
    }

    /** It is there only when the application brings it. */
    @Test
    void openTelemetry_staysInItsPackage() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.triadmq.client.opentelemetry..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.opentelemetry.."));
    }

    /** It is optional too. */
    @Test
    void micrometer_staysInItsPackage() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.triadmq.client.micrometer..", "io.triadmq.examples..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.micrometer.."));
    }

    @Test
    void sofaJRaft_staysInItsPackage() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.triadmq.raftlog.jraft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alipay.."));
    }

    /** Only this package may import JRaft, so the rule covers every use of JRaft's private members. */
    @Test
    void reflectionOnJRaft_staysInOneClass() {
        check(noClasses()
                .that()
                .resideInAPackage("io.triadmq.raftlog.jraft..")
                .and()
                .haveNameNotMatching(".*[.]reflect[.]PrivateMember([$].*)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "java[.]lang[.](reflect[.](Field|Constructor|AccessibleObject)|invoke[.]MethodHandles)|.*[.](Unsafe|UnsafeUtil|Updaters)")
                .orShould()
                .callMethodWhere(target(nameMatching("setAccessible|trySetAccessible|getDeclaredMethods?"))));
    }

    @Test
    void bouncyCastle_staysInItsPackage() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.triadmq.ops.security..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.bouncycastle.."));
    }

    @Test
    void nimbus_staysInItsPackage() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.triadmq.ops.console.sso..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.nimbusds..", "net.minidev.."));
    }

    /** So a broker without a bucket loads none of it. */
    @Test
    void awsSdk_staysInTheClassesOfS3Store() {
        check(noClasses()
                .that()
                .haveNameNotMatching(
                        ".*[.]archive[.]objects[.](S3Store|S3Clients|S3Errors|S3Keys|CredentialsFile)([$].*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon.."));
    }

    @Test
    void rocksDb_staysInItsPackage() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.triadmq.broker.store.kv..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb.."));
    }

    /** Apply runs code of the whole store, except for the leader's sequencer and the replica's wiring. */
    @Test
    void apply_readsNoClockAndNoRandom() {
        String clocksAndRandom = String.join(
                "|",
                "java[.]lang[.]System[.](currentTimeMillis|nanoTime)[(].*",
                "java[.]time[.].*[.](now|dateNow|systemDefault)[(].*",
                "java[.]time[.](Clock|InstantSource)[.].*",
                "java[.]util[.](Date[.]<init>[(][)]|\\w*Calendar[.].*)",
                "java[.]lang[.](Strict)?Math[.]random[(][)]",
                "java[.]util[.](UUID[.]randomUUID|Collections[.]shuffle)[(].*",
                "java[.].*(Random|RandomGenerator)[.].*",
                "io[.]triadmq[.].*Environment[.](currentTimeMillis|nanoTime|clock|random|secureRandom|randomUuid)[(].*",
                "io[.]triadmq[.].*[.]Environment[.](nanoTime|currentTimeMillis|clock|\\w*[rR]andom\\w*)[(].*",
                "io[.]triadmq[.].*Clock[.].*");
        noClasses()
                .that()
                .resideInAPackage("io.triadmq.broker.store..")
                .and()
                .resideOutsideOfPackages("io.triadmq.broker.store.sequencer..", "io.triadmq.broker.store.replica..")
                .should()
                .accessTargetWhere(describe(
                        "the target is a clock or a random source",
                        access -> access.getTarget().getFullName().matches(clocksAndRandom) && !timesAWait(access)))
                .check(production);
    }

    /** These classes time flushes and background merges, which change no row. */
    private static boolean timesAWait(JavaAccess<?> access) {
        return access.getName().equals("nanoTime")
                && List.of("StateStore", "Unflushed", "KeyMergeThread")
                        .contains(access.getOriginOwner().getSimpleName());
    }

    /** The simulation cannot replace these calls, so it would hang or fail to replay. */
    @Test
    void brokerNameServerAndClient_useTheEnvironment() {
        String direct = String.join(
                "|",
                "java[.]lang[.]System[.](currentTimeMillis|nanoTime)[(].*",
                "java[.]time[.]\\w+[.]now[(](java[.]time[.]ZoneId)?[)]|java[.]time[.](Clock|InstantSource)[.]system.*",
                "java[.]lang[.]Math[.]random[(][)]|java[.]util[.]UUID[.]randomUUID[(][)]",
                "java[.].*Random[.](<init>|current)[(][)]|java[.]util[.]Collections[.]shuffle[(][^,]*",
                "java[.]lang[.](Thread[.](<init>|sleep|join)|ProcessHandle[.]current)[(].*",
                "java[.]util[.]concurrent[.](Executors[.]new|\\w*(PoolExecutor|ForkJoinPool)[.](<init>|commonPool)).*",
                ".*[.](wait|notify|notifyAll)[(](long)?[)]|java[.]util[.]concurrent[.]TimeUnit[.](sleep|timed).*",
                "java[.]util[.]concurrent[.]\\w*Future[.](get|join|orTimeout|completeOnTimeout|delayedExecutor)[(].*",
                "java[.]util[.]concurrent[.]Complet\\w+[.]\\w+Async[(](?!.*Executor).*",
                "java[.]util[.]concurrent[.](locks[.](LockSupport|Condition)[.]|CountDownLatch[.]await).*",
                "java[.]util[.]concurrent[.](Semaphore[.]acquire|\\w*Blocking\\w+[.](take|put|poll[(]long)).*",
                "io[.]triadmq[.]protocol[.]transport[.]NettyRpc(Client[.]<init>|Server[.]start).*");
        String exempt = String.join(
                "|",
                // The simulation runs no main class, gRPC port, database or message trace.
                ".*Main|.*[.]lifecycle[.]Deadline|.*[.]grpc[.].*|.*[.]Grpc\\w+|.*[.]jdbc[.].*|.*[.]Jdbc\\w+",
                ".*[.]TraceWriter",
                // These wait for RocksDB's own threads, which run in real time.
                ".*[.]kv[.](StateStore|Unflushed)",
                // An encryption key must be unpredictable everywhere.
                ".*[.]KeyRing",
                // It takes back a permit that no task holds across a wait.
                ".*[.]Doze");
        noClasses()
                .that()
                .resideInAnyPackage("io.triadmq.broker..", "io.triadmq.nameserver..", "io.triadmq.client..")
                .and()
                .haveNameNotMatching("(" + exempt + ")([$].*)?")
                .should()
                .accessTargetWhere(describe(
                        "the Environment offers the same",
                        access -> access.getTarget().getFullName().matches(direct)))
                .check(production);
    }

    @Test
    void brokerParts_doNotKnowTheWhole() {
        check(noClasses()
                .that()
                .resideInAPackage("io.triadmq.broker.*..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.triadmq.broker"));
    }

    @Test
    void brokerParts_knowNeitherWiringNorLifecycle() {
        noClasses()
                .that()
                .resideInAPackage("io.triadmq.broker.*..")
                .and()
                .resideOutsideOfPackage("io.triadmq.broker.wiring..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.triadmq.broker.wiring..")
                .check(production);
        noClasses()
                .that()
                .resideInAPackage("io.triadmq.broker.*..")
                .and()
                .resideOutsideOfPackages("io.triadmq.broker.wiring..", "io.triadmq.broker.lifecycle..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.triadmq.broker.lifecycle..")
                .check(production);
    }

    /** Any other class takes the tables that it uses, so its constructor shows what it reads. */
    @Test
    void replicaState_isSeenOnlyByWiringAndApply() {
        noClasses()
                .that()
                .resideInAPackage("io.triadmq.broker..")
                .and()
                .resideOutsideOfPackages(
                        "io.triadmq.broker.wiring..",
                        "io.triadmq.broker.store.apply..",
                        "io.triadmq.broker.store.salvage..")
                .and()
                .haveNameNotMatching(".*[.](Replica|ReplicaState)")
                .should()
                .dependOnClassesThat()
                .haveSimpleName("ReplicaState")
                .check(production);
    }

    /** The compiler inlines a constant, so only the source shows its use. */
    @Test
    void configAndStore_doNotImportEachOther() throws IOException {
        assertNoImport("config", "io[.]triadmq[.]broker[.]store[.].*");
        assertNoImport("store", "io[.]triadmq[.]broker[.]config[.].*");
    }

    private static void assertNoImport(String brokerPackage, String forbidden) throws IOException {
        List<Path> sources = sourcesBelow(Path.of("../../broker/src/main/java/io/triadmq/broker", brokerPackage));
        assertTrue(sources.size() > 20, "the sources of " + brokerPackage + " were not found");
        for (Path source : sources) {
            List<String> imports = Files.readAllLines(source).stream()
                    .filter(line -> line.matches("import (static )?" + forbidden))
                    .toList();
            assertEquals(List.of(), imports, source.toString());
        }
    }

    /** Other code declares an interface for what it needs of the import. Only the log's formats and apply must know old commands. */
    @Test
    void oldformat_isKnownOnlyToWiringAndTheLog() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.triadmq.broker.oldformat..",
                        "io.triadmq.broker.wiring..",
                        "io.triadmq.broker.store.apply..",
                        "io.triadmq.broker.store.entry..")
                .and()
                .doNotHaveSimpleName("ReplicaState")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.triadmq.broker.oldformat..")
                .check(production);
    }

    /** Every serving broker group has the floor. Only the log's formats and the readers of old data can meet a lower level. */
    @Test
    void featuresUpToTheFloor_areCheckedOnlyWhereOldDataIsRead() throws ReflectiveOperationException {
        Set<String> old = new TreeSet<>();
        for (Field field : Feature.class.getFields()) {
            if (((Feature) field.get(null)).level() <= FeatureLevel.FLOOR) {
                old.add(field.getName());
            }
        }
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.triadmq.broker.oldformat..",
                        "io.triadmq.broker.store.apply..",
                        "io.triadmq.broker.store.entry..")
                .should()
                .getFieldWhere(DescribedPredicate.describe(
                        "a feature up to the floor",
                        access -> access.getTargetOwner().isEquivalentTo(Feature.class)
                                && old.contains(access.getName())))
                .check(production);
    }

    @Test
    void brokerRootPackage_holdsOnlyTheEntryPoints() {
        classes()
                .that()
                .resideInAPackage("io.triadmq.broker")
                .and()
                .areTopLevelClasses()
                .should()
                .haveNameMatching(".*[.](Broker|BrokerMain|package-info)")
                .check(production);
    }

    @Test
    void brokerLayers_importDownwardsOnly() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("remoting")
                .definedBy("io.triadmq.broker.remoting..")
                .layer("grpc")
                .definedBy("io.triadmq.broker.grpc..")
                .layer("cluster")
                .definedBy("io.triadmq.broker.cluster..")
                .layer("service")
                .definedBy("io.triadmq.broker.service..")
                .layer("store")
                .definedBy("io.triadmq.broker.store..")
                .layer("base")
                .definedBy("io.triadmq.broker.config..", "io.triadmq.broker.state..", "io.triadmq.broker.threads..")
                .layer("metrics")
                .definedBy("io.triadmq.broker.metrics..")
                .whereLayer("metrics")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("remoting")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("grpc")
                .mayOnlyBeAccessedByLayers("metrics")
                .whereLayer("cluster")
                .mayOnlyBeAccessedByLayers("remoting", "grpc", "metrics")
                .whereLayer("service")
                .mayOnlyBeAccessedByLayers("remoting", "grpc", "cluster", "metrics")
                .whereLayer("store")
                .mayOnlyBeAccessedByLayers("remoting", "grpc", "cluster", "service", "metrics")
                .check(production);
    }

    /** A node's status and its conditions are plain records, although they live beside the frames. */
    @Test
    void serviceAndStore_knowNoFrameAndNoConnection() {
        noClasses()
                .that()
                .resideInAnyPackage("io.triadmq.broker.service..", "io.triadmq.broker.store..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io[.]triadmq[.]protocol[.](transport[.]|command[.](?!NodeStatus|NodeCondition)).*")
                .check(production);
    }

    /** The two exceptions copy a condition with less text. */
    @Test
    void conditions_comeFromTheirDeclarations() {
        noClasses()
                .that()
                .haveNameNotMatching(".*[.](ConditionKind|NodeCondition|NodeConditions|AnonymousStatus)")
                .should()
                .callCodeUnitWhere(DescribedPredicate.describe(
                        "a condition is made without ConditionKind",
                        call -> call.getTarget()
                                .getFullName()
                                .matches(".*[.]NodeCondition[.](<init>|error|warning)[(].*")))
                .check(production);
    }

    /** The compiler inlines a response code, so only the source shows its use. */
    @Test
    void serviceAndStore_useNoWireCode() throws IOException {
        for (String layer : List.of("service", "store")) {
            assertNoImport(layer, ".*[.](Request|Response|Triad)Code\\b.*");
        }
    }

    @Test
    void upperBrokerLayers_startNoThreads() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.triadmq.broker.remoting..",
                        "io.triadmq.broker.grpc..",
                        "io.triadmq.broker.cluster..",
                        "io.triadmq.broker.service..")
                .should()
                .callConstructorWhere(target(owner(assignableTo(Thread.class).or(assignableTo(Executor.class)))))
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Executors.class)
                .orShould()
                .callMethodWhere(target(nameMatching("new(Thread|Scheduler|Pool|ElasticPool)")))
                .check(production);
    }

    private static List<Path> sourcesBelow(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    @Test
    void statics_doNotChange() {
        check(fields().that().areStatic().should().beFinal());
    }

    @Test
    void names_sayWhatAThingIs() {
        check(classes()
                .should()
                .haveNameNotMatching(".*(Manager|Helper|Util|Utils)")
                .because("the noun that was missed is a better name"));
    }

    /** A search for a name, or a stack trace, must lead a reader to one class. */
    @Test
    void topLevelClasses_haveUniqueNamesWithinAModule() throws IOException {
        List<Path> modules;
        try (Stream<Path> product = Files.list(Path.of("../.."));
                Stream<Path> tests = Files.list(Path.of(".."))) {
            modules = Stream.concat(product, tests)
                    .filter(directory -> Files.isDirectory(directory.resolve("src")))
                    .toList();
        }
        assertTrue(modules.size() > 5, "the modules were not found");
        for (Path module : modules) {
            Map<Path, List<Path>> sourcesByName = sourcesBelow(module.resolve("src")).stream()
                    .filter(source ->
                            module.relativize(source).getName(2).toString().equals("java"))
                    .filter(source -> !source.endsWith("package-info.java"))
                    .collect(Collectors.groupingBy(Path::getFileName));
            sourcesByName.values().forEach(sources -> assertEquals(1, sources.size(), "rename one of " + sources));
        }
    }
}
