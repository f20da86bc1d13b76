package io.triadmq.chaos.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.OperatingSystemMXBean;
import io.triadmq.chaos.scripts.Installation.Result;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.doctor.Heap;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("release")
final class ScriptsIT {
    @TempDir
    Path directory;

    private Installation installation;

    @BeforeEach
    void install() throws IOException {
        installation = Installation.at(directory.resolve("a b/triad mq"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"triad", "mqnamesrv", "mqbroker"})
    void pathWithBlanksAndLinks_isFound(String name) throws Exception {
        Path first = Files.createSymbolicLink(directory.resolve("first link"), installation.script(name));
        Path second = Files.createSymbolicLink(directory.resolve("second"), first.getFileName());
        Result result = Installation.run(Map.of(), second.toString(), "--help");
        assertEquals(0, result.exitCode(), result.output());
        assertTrue(result.output().contains("Usage: " + name), result.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxy", "controller"})
    void programThatIsNotNeeded_saysSo(String name) throws Exception {
        Result result = Installation.run(
                Map.of(), "sh", installation.script("mq" + name).toString());
        assertEquals(2, result.exitCode());
        assertTrue(result.output().contains("needs no " + name), result.output());
    }

    @Test
    void mqadmin_isTriad() throws Exception {
        Path java = Installation.fakeJava(directory.resolve("printing"), "25.0.1");
        Path link = Files.createSymbolicLink(directory.resolve("mqadmin"), installation.script("mqadmin"));
        Result result = Installation.run(
                Map.of("JAVA_HOME", java.toString()), "sh", link.toString(), "clusterList", "-n", "a:1;b:2");
        List<String> lines = result.lines();
        assertEquals(
                List.of("io.triadmq.ops.cli.Triad", "clusterList", "-n", "a:1;b:2"),
                lines.subList(lines.size() - 4, lines.size()));
    }

    @ParameterizedTest
    @CsvSource({"backup verify, true", "store export, true", "dlq resend, true", "topic list, false", "status, false"})
    void onlyCommandsThatMoveMuchData_getTheOptimizingCompiler(String line, boolean optimizes) throws Exception {
        Path java = Installation.fakeJava(directory.resolve("printing"), "25.0.1");
        List<String> command =
                new ArrayList<>(List.of(installation.script("triad").toString()));
        command.addAll(List.of(line.split(" ", -1)));

        Result result = Installation.run(Map.of("JAVA_HOME", java.toString()), command.toArray(String[]::new));

        assertTrue(result.lines().contains("io.triadmq.ops.cli.Triad"), result.output());
        assertEquals(optimizes, !result.lines().contains("-XX:TieredStopAtLevel=1"), result.output());
    }

    @Test
    void withoutALocale_textComesInAndGoesOutUnharmed() throws Exception {
        Result result = triadWithBytes("\\303\\251\\344\\270\\255");
        assertTrue(result.output().contains("'é中'"), result.output());
    }

    @Test
    void argumentThatIsNoText_isRefused() throws Exception {
        Result result = triadWithBytes("\\377");
        assertEquals(2, result.exitCode());
        assertTrue(result.output().contains("argument 1 is not valid text in UTF-8"), result.output());
    }

    /** The shell makes the bytes of the one argument, whatever the locale of this JVM. */
    private Result triadWithBytes(String octal) throws Exception {
        String triad = installation.script("triad").toString();
        return Installation.run(Map.of("LC_ALL", "C"), "sh", "-c", "\"$0\" \"$(printf \"$1\")\"", triad, octal);
    }

    @Test
    void homeOfAnotherProduct_isNotUsed() throws Exception {
        Result result = Installation.run(
                Map.of("ROCKETMQ_HOME", directory.toString()),
                installation.script("triad").toString(),
                "--version");
        assertEquals(0, result.exitCode(), result.output());
    }

    @Test
    void chaosWithoutTheHarness_isOneLineThatSaysWhereToRunIt() throws Exception {
        Result result =
                Installation.run(Map.of(), installation.script("triad").toString(), "chaos", "run", "--seed", "7");
        assertEquals(1, result.exitCode());
        assertEquals(
                List.of("triad: the chaos harness is missing from "
                        + installation.home().resolve("lib").toRealPath()
                        + "; use the release archive, or run in a checkout: ./triad chaos run --seed 7"),
                result.lines());
    }

    @Test
    void wrongTriadHome_isOneLineThatSaysWhatToDo() throws Exception {
        Result result = Installation.run(
                Map.of("TRIAD_HOME", directory.toString()),
                installation.script("mqbroker").toString());
        assertEquals(1, result.exitCode());
        assertEquals(
                List.of("mqbroker: TRIAD_HOME=" + directory
                        + " holds no TriadMQ; unset it or point it to the directory with bin/ and lib/"),
                result.lines());
    }

    @Test
    void wrongJavaHome_isOneLineThatSaysWhatToDo() throws Exception {
        Result result = Installation.run(
                Map.of("JAVA_HOME", directory.toString()),
                installation.script("mqnamesrv").toString());
        assertEquals(1, result.exitCode());
        assertEquals(1, result.lines().size(), result.output());
        assertTrue(result.output().contains("point it to Java 25 or newer"), result.output());
    }

    @ParameterizedTest
    @CsvSource({
        "bin/mqbroker, mqbroker, 1.8.0_402",
        "bin/mqbroker, mqbroker, 24.0.2",
        "bin/mqbroker, mqbroker, 17.0.15",
        "bin/mqnamesrv, mqnamesrv, 17.0.15",
        "bin/triad status, triad, 17.0.15",
        "bin/triad config check missing, triad, 17.0.15",
        "bin/mqadmin topicList, triad, 17.0.15",
        "bin/tools.sh Own, tools.sh, 17.0.15",
        "bin/triad-class-archive, triad-class-archive, 17.0.15",
        "examples/run quickstart, examples/run, 17.0.15",
        "triad status, triad, 17.0.15",
        "mvnw, mvnw, 17.0.15",
        "mvnw verify, mvnw, 17.0.15"
    })
    void oldJava_isOneLineWithBothVersions(String line, String name, String version) throws Exception {
        Path java = Installation.fakeJava(directory.resolve("old"), version);
        // These scripts make the installation look like a checkout that has not been built.
        Files.createDirectory(installation.home().resolve("examples"));
        for (String script : List.of("triad", "mvnw", "examples/run")) {
            Files.copy(Path.of("../..", script), installation.home().resolve(script));
        }
        String[] words = line.split(" ", -1);
        words[0] = installation.home().resolve(words[0]).toString();

        Result result = Installation.run(Map.of("JAVA_HOME", java.toString()), words);

        assertEquals(1, result.exitCode());
        assertEquals(
                List.of(name + ": Java 25 or newer is needed, " + java + "/bin/java is " + version + "; set JAVA_HOME"),
                result.lines());
    }

    @Test
    void userOptions_comeLastAndReplaceTheCollector() throws Exception {
        List<String> arguments = arguments("mqbroker", Map.of("JAVA_OPT_EXT", "-Xms128m -Xmx128m -XX:+UseParallelGC"));
        assertTrue(arguments.lastIndexOf("-Xms128m") > lastWithPrefix(arguments, "-Xms", "-Xms128m"));
        assertTrue(arguments.contains("-XX:+UseParallelGC"));
        assertFalse(arguments.contains("-XX:+UseSerialGC"));
        assertFalse(arguments.contains("-XX:+UseG1GC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"268435456", "256m", "262144k"})
    void maxPossibleHeap_isTheHeap(String size) throws Exception {
        List<String> arguments = arguments("mqbroker", Map.of("MAX_POSSIBLE_HEAP", size));
        assertTrue(arguments.contains("-Xmx256m"), arguments.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_OPT, -Xmx100m, 100",
        "JAVA_OPTS, -XX:MaxHeapSize=100M -XX:+UseContainerSupport -XX:MaxGCPauseMillis=20, 100",
        "JAVA_OPT, -Xms5g, 5120",
        "JAVA_TOOL_OPTIONS, -Xmx100m, 100",
        "_JAVA_OPTIONS, -Xmx100m, 100",
        "JDK_JAVA_OPTIONS, -XX:MaxRAM=1g -XX:MaxRAMPercentage=62.5, 640"
    })
    void heapInTheUsersOptions_sizesTheRest_andTheToolsKnowIt(String variable, String options, long heapMiB)
            throws Exception {
        List<String> arguments = arguments("mqbroker", Map.of(variable, options));

        String collector = heapMiB < 1024 ? "-XX:+UseSerialGC" : "-XX:+UseG1GC";
        assertTrue(
                arguments.containsAll(List.of("-Xms" + heapMiB / 2 + "m", "-Xmx" + heapMiB + "m", collector)),
                arguments.toString());
        assertEquals(heapMiB << 20, Heap.ofBroker(Map.of(variable, options)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "TRIAD_CLI_OPTS"})
    void collectorAndHeapInTheEnvironment_doNotKeepAToolFromStarting(String variable) throws Exception {
        Result result = Installation.run(
                Map.of(variable, "-XX:+UseG1GC -Xms600m"),
                installation.script("triad").toString(),
                "--version");
        assertEquals(0, result.exitCode(), result.output());
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS, triad node prepare-stop, false",
        "JDK_JAVA_OPTIONS, mqadmin topicList, false",
        "_JAVA_OPTIONS, tools.sh Own, false",
        "JAVA_TOOL_OPTIONS, mqbroker -p, false",
        "JAVA_TOOL_OPTIONS, mqnamesrv -p, false",
        "JAVA_TOOL_OPTIONS, mqbroker, true",
        "JAVA_TOOL_OPTIONS, mqnamesrv, true",
        "JAVA_TOOL_OPTIONS, triad console, true"
    })
    void portsAgentsAndFilesInTheEnvironment_reachOnlyServers(String variable, String line, boolean server)
            throws Exception {
        String shared = "-Dname='a  -javaagent:b' -Xmx200m";
        String all = "-Dcom.sun.management.jmxremote.port=9010 \"-javaagent:/a b/exporter.jar=9404\" " + shared
                + " -agentlib:jdwp=server=y -Xlog:gc*:file=gc.log -XX:StartFlightRecording -XX:+AlwaysPreTouch";
        Path java = Installation.fakeJava(directory.resolve("printing"), "25.0.1");
        Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        Files.writeString(java.resolve("bin/java"), "#!/bin/sh\nprintenv " + variable + "\n");
        String[] words = line.split(" ", -1);
        words[0] = installation.script(words[0]).toString();

        Result result = Installation.run(Map.of("JAVA_HOME", java.toString(), variable, all), words);

        assertEquals(List.of(server ? all : shared), result.lines());
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory.max", "memory.high"})
    void limitOfASystemdTemplateUnit_isFound(String file) throws Exception {
        String slice = "system.slice/system-triadmq\\x2dbroker.slice";
        Path unit = Files.createDirectories(directory.resolve("cgroup/" + slice + "/triadmq-broker@a b.service"));
        Files.writeString(unit.resolve("memory.max"), "max\n");
        Files.writeString(unit.resolveSibling(file), (300 << 20) + "\n");
        Path own = Files.writeString(directory.resolve("own"), "0::/" + slice + "/" + unit.getFileName() + "\n");
        String script = Files.readString(installation.script("jvm.sh"))
                .replace("/sys/fs/cgroup", directory.resolve("cgroup").toString())
                .replace("/proc/self/cgroup", own.toString());

        assertEquals(
                List.of("300"),
                Installation.run(Map.of(), "sh", "-c", script + "\nmemory_mib").lines());
    }

    /** As after {@code sudo -u} in root's home directory. */
    @Test
    void workingDirectoryThatTheUserCannotEnter_doesNotRuleOutTheClassArchive() throws Exception {
        String asNobody = "setpriv --reuid 65534 --regid 65534 --clear-groups ";
        assumeTrue(Installation.run(Map.of(), "sh", "-c", asNobody + "true").exitCode() == 0, "needs root and setpriv");
        String script = Files.readString(installation.script("classes.sh")) + "\nis_protected /usr";
        String command = "cd \"$0\" && chmod 700 . && " + asNobody + "sh -c \"$1\"";

        Result result = Installation.run(Map.of(), "sh", "-c", command, directory.toString(), script);

        assertEquals(0, result.exitCode(), result.output());
    }

    @Test
    void brokersOnOneHost_shareTheDefaultHeap() throws Exception {
        long memoryMiB =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() >> 20;
        List<String> arguments = arguments("mqbroker", Map.of("MAX_POSSIBLE_HEAP", "", "TRIAD_BROKERS_ON_HOST", "8"));
        assertTrue(
                arguments.contains("-Xmx" + Math.max(128, Math.min(4096, memoryMiB / 32)) + "m"), arguments.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqbroker", "mqnamesrv", "triad"})
    void programs_mayLoadNativeLibrariesAndUseUnsafe(String script) throws Exception {
        assertTrue(arguments(script, Map.of()).containsAll(JvmSpec.ACCESS_OPTIONS));
    }

    @Test
    void servers_keepNoLargeBuffersPerThread() throws Exception {
        for (String script : List.of("mqbroker", "mqnamesrv")) {
            assertTrue(arguments(script, Map.of()).contains("-Djdk.nio.maxCachedBufferSize=262144"), script);
        }
    }

    @Test
    void nativeLibraries_goToTheData_elseToTheLogs_andNeverOverTheUsersWish() throws Exception {
        Path data = directory.resolve("the data");
        Path config = Files.writeString(directory.resolve("b.conf"), "storePathRootDir = " + data + " \n");
        assertEquals(data.resolve("native").toString(), nativeLibraries(Map.of(), "-c", config.toString()));
        assertTrue(Files.isDirectory(data.resolve("native")));
        assertEquals(
                directory.resolve("triadmq-store/native").toString(),
                nativeLibraries(Map.of("HOME", directory.toString())));

        // As good as a home that cannot be written, also for root.
        Path file = Files.writeString(directory.resolve("file"), "");
        Path logs = directory.resolve("logs");
        assertEquals(
                logs.resolve("native").toString(),
                nativeLibraries(Map.of("HOME", file.toString(), "TRIAD_LOG_DIR", logs.toString())));
        assertEquals(
                "/elsewhere",
                nativeLibraries(Map.of("TRIAD_LOG_DIR", logs.toString(), "ROCKSDB_SHAREDLIB_DIR", "/elsewhere")));
    }

    /** The start ends at once, because the store belongs to another broker. */
    @Test
    void namesAsPeopleWriteThem_createOnlyTheDirectoriesThatWereMeant() throws Exception {
        Path parent = Files.createDirectory(directory.resolve("disk"));
        Path data = parent.resolve("data");
        Files.writeString(Files.createDirectories(data.resolve("commitlog")).resolve("brokerName"), "other");
        Path logs = directory.resolve("written-logs");
        String text = "brokerName=\"b\"\r\ndLegerSelfId=n0\r\nstorePathRootDir=" + data + " # the big disk\r\n";
        Path config = Files.write(directory.resolve("written.conf"), text.getBytes("GBK"));

        Result result = Installation.run(
                Map.of("TRIAD_LOG_DIR", logs.toString(), "JAVA_OPT_EXT", "-XX:TieredStopAtLevel=1"),
                installation.script("mqbroker").toString(),
                "-c",
                config.toString(),
                "bindAddress=127.0.0.1",
                "listenPort=0");

        assertTrue(result.output().contains("was made by 'other'"), result.output());
        assertEquals(List.of("data"), List.of(parent.toFile().list()));
        assertTrue(Files.isDirectory(data.resolve("native")));
        assertEquals(List.of("b-n0"), List.of(logs.toFile().list()));
    }

    private String nativeLibraries(Map<String, String> environment, String... arguments) throws Exception {
        Path java = Installation.fakeJava(directory.resolve("printing"), "25.0.1");
        Files.writeString(java.resolve("bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$ROCKSDB_SHAREDLIB_DIR\"\n");
        Map<String, String> all = new HashMap<>(environment);
        all.put("JAVA_HOME", java.toString());
        List<String> command =
                new ArrayList<>(List.of(installation.script("mqbroker").toString()));
        command.addAll(List.of(arguments));
        Result result = Installation.run(all, command.toArray(new String[0]));
        assertEquals(0, result.exitCode(), result.output());
        return result.output().strip();
    }

    @Test
    void arguments_reachTheServerUnchanged() throws Exception {
        Path java = Installation.fakeJava(directory.resolve("jdk"), "25.0.1");
        Result result = Installation.run(
                Map.of("JAVA_HOME", java.toString()),
                installation.script("mqbroker").toString(),
                "-c",
                "some file.conf",
                "-n",
                "a:1;b:2");
        List<String> lines = result.lines();
        assertEquals(
                List.of("io.triadmq.broker.BrokerMain", "-c", "some file.conf", "-n", "a:1;b:2"),
                lines.subList(lines.size() - 5, lines.size()));
    }

    @Test
    void nameServer_saysThatItIsUp_andMqshutdownEndsIt() throws Exception {
        Path config = Files.writeString(directory.resolve("ns.conf"), "listenPort=0\nbindAddress=127.0.0.1\n");
        Process server =
                Installation.start(Map.of(), installation.script("mqnamesrv").toString(), "-c", config.toString());
        try (BufferedReader output = server.inputReader()) {
            assertEquals("The Name Server boot success. serializeType=JSON", output.readLine());
            Result shutdown =
                    Installation.run(Map.of(), installation.script("mqshutdown").toString(), "namesrv");
            assertEquals(0, shutdown.exitCode(), shutdown.output());
            assertTrue(shutdown.output().contains("(" + server.pid() + ")"), shutdown.output());
            assertTrue(server.waitFor(30, TimeUnit.SECONDS));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void mqshutdown_withNothingToStop_saysSo() throws Exception {
        Result result =
                Installation.run(Map.of(), installation.script("mqshutdown").toString(), "broker");
        assertEquals(1, result.exitCode());
        assertTrue(result.output().startsWith("mqshutdown: no mqbroker of "), result.output());
    }

    private List<String> arguments(String script, Map<String, String> environment)
            throws IOException, InterruptedException {
        Path java = Installation.fakeJava(directory.resolve("jdk"), "25.0.1");
        Map<String, String> all = new HashMap<>(environment);
        all.put("JAVA_HOME", java.toString());
        Result result = Installation.run(all, installation.script(script).toString());
        assertEquals(0, result.exitCode(), result.output());
        return result.lines();
    }

    private static int lastWithPrefix(List<String> arguments, String prefix, String except) {
        for (int i = arguments.size() - 1; i >= 0; i--) {
            if (arguments.get(i).startsWith(prefix) && !arguments.get(i).equals(except)) {
                return i;
            }
        }
        throw new AssertionError("no other " + prefix + " in " + arguments);
    }
}
