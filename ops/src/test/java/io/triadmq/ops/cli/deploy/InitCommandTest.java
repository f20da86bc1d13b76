package io.triadmq.ops.cli.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.syntax.PropertiesFile;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.output.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InitCommandTest {
    @TempDir
    Path temporary;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void twoGroupsOnThreeHosts_getProductionSettingsThatABrokerReadsWithoutAWarning() {
        assertEquals(
                ExitCode.OK, init("--groups", "2", "--hosts", "MQ1.example, mq2.example ,10.0.0.3"), err::toString);

        BrokerConfig config = load("mq2.example/broker-b-n1.properties");
        assertEquals(List.of(), config.warnings());
        Map<String, String> values = config.effective();
        assertEquals("n0-mq1.example:10922;n1-mq2.example:10922;n2-10.0.0.3:10922", values.get("dLegerPeers"));
        assertEquals("mq1.example:9876;mq2.example:9876;10.0.0.3:9876", values.get("namesrvAddr"));
        assertEquals("mq2.example", values.get("brokerIP1"));
        assertEquals("10921", values.get("listenPort"));
        assertEquals("8091", values.get("grpcPort"));
        assertTrue(out.toString().contains("GRPC_ENDPOINTS=\"mq1.example:8081\""), out::toString);
        assertTrue(out.toString().contains("only one DNS name"), out::toString);
        assertEquals("SYNC_FLUSH", values.get("flushDiskType"));
        assertEquals("/var/lib/triadmq/broker-b-n1", values.get("storePathRootDir"));
    }

    @Test
    void oneGroup_getsTheAdviceToUseThree_whoseBrokersShareTheHeap() throws IOException {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c"), err::toString);
        assertTrue(out.toString().contains("8 cores or more, use --groups 3"), out::toString);
        assertFalse(Files.readString(file("a/triadmq-broker-a-n0.service")).contains("TRIAD_BROKERS_ON_HOST"));
        out.getBuffer().setLength(0);

        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--groups=3", "--force"), err::toString);

        assertFalse(out.toString().contains("--groups 3"), out::toString);
        assertTrue(Files.readString(file("a/triadmq-broker-a-n0.service"))
                .contains("\nEnvironment=TRIAD_BROKERS_ON_HOST=3\n"));
        assertFalse(Files.readString(file("a/triadmq-namesrv.service")).contains("TRIAD_BROKERS_ON_HOST"));
    }

    @Test
    void broker_stopsBeforeTheNameServerOfItsHost() throws IOException {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--namesrvs=1"), err::toString);

        String after = "\nAfter=triadmq-namesrv.service\n";
        assertTrue(Files.readString(file("a/triadmq-broker-a-n0.service")).contains(after));
        assertFalse(Files.readString(file("a/triadmq-namesrv.service")).contains(after));
        assertFalse(Files.readString(file("b/triadmq-broker-a-n1.service")).contains(after));
    }

    @Test
    void newCluster_isSecureWithoutAnOption_andStaysSo() throws IOException {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c"), err::toString);
        assertTrue(out.toString().contains(". " + file("client/client.env")), out::toString);
        assertTrue(out.toString().contains("-Dtls.config.file=" + file("client/tls.properties")), out::toString);

        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--groups=2", "--force"), err::toString);
        assertEquals(ExitCode.USAGE, init("--hosts=a,b,c", "--no-secure", "--force"));

        for (String node : List.of("a/namesrv", "a/broker-a-n0", "c/broker-b-n2")) {
            Map<String, String> written = PropertiesFile.read(file(node + ".properties"));
            assertEquals("true", written.get("authenticationEnabled"), node);
            assertEquals("enforcing", written.get("tls.server.mode"), node);
        }
    }

    @Test
    void openCluster_saysSoInEveryFile_andStaysOpenUntilAskedOtherwise() throws IOException {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--no-secure"), err::toString);
        // Release 0.8.0 wrote no such line.
        Path old = file("a/broker-a-n0.properties");
        Files.writeString(old, Files.readString(old).replace("authenticationEnabled=false\n", ""));
        out.getBuffer().setLength(0);

        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--groups=2", "--force"), err::toString);

        assertTrue(out.toString().contains("the cluster is open"), out::toString);
        assertFalse(Files.exists(file("secrets")));
        for (String node : List.of("a/namesrv", "a/broker-a-n0", "c/broker-b-n2")) {
            assertEquals(
                    "false", PropertiesFile.read(file(node + ".properties")).get("authenticationEnabled"), node);
        }
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--secure", "--force"), err::toString);
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--force"), err::toString);
        assertTrue(load("a/broker-a-n0.properties").access().authorize());
    }

    @Test
    void openFilesBesideSecrets_areNotReplacedWithoutAnOption() throws IOException {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--no-secure"), err::toString);
        String[] certInit = {"cert", "init", "--dir", file("").toString()};
        assertEquals(ExitCode.OK, Triad.run(Triad.commandLineFor(certInit).setOut(new PrintWriter(out)), certInit));

        assertEquals(ExitCode.USAGE, init("--hosts=a,b,c", "--force"));

        assertTrue(err.toString().contains("add --secure"), err::toString);
        assertFalse(Files.exists(file("a/ca.crt")));
    }

    @Test
    void exceptionsForAMigration_areAcceptedOnlyWithTheCaOfASecureCluster() throws IOException {
        String optional = "tls.server.need.client.auth=optional";
        String permissive = "--set=tls.server.mode=permissive";
        assertEquals(ExitCode.USAGE, init("--no-secure", "--hosts=a,b,c", permissive, "--set", optional));
        assertTrue(err.toString().contains("no CA would verify them"), err::toString);

        int exitCode = init(
                "--secure",
                "--hosts=a,b,c",
                "--broker-name=triad-a",
                "--set=autoCreateSubscriptionGroup=true",
                "--set=tls.server.mode=permissive",
                "--set=" + optional,
                "--set=authenticationEnabled=false",
                "--set=authorizationEnabled=false");

        assertEquals(ExitCode.OK, exitCode, err::toString);
        for (String name : List.of("a/triad-a-n0.properties", "a/namesrv.properties")) {
            List<String> lines = Files.readAllLines(file(name));
            assertTrue(lines.contains(optional), name);
            assertTrue(lines.contains("tls.server.mode=permissive"), name);
            assertTrue(lines.contains("tls.server.trustCertPath=/etc/triadmq/ca.crt"), name);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --zone=x=a,b --zone=y=c --zone=z=d      | xyz    | a c d
                    --zone=x=a,b,c --zone=y=d,e             | xxyy   | a d b e
                    --zone=x=a,b,c --zone=y=d,e,f --nodes=6 | xxxyyy | a d b e
                    """)
    void zones_shareEachBrokerGroupAndTheNameServers_withoutAWarning(String options, String zones, String nameServers)
            throws IOException {
        assertEquals(ExitCode.OK, init((options + " --groups=3").split(" ")), err::toString);
        assertFalse(out.toString().contains("warning"), out::toString);
        for (String group : List.of("broker-a", "broker-b", "broker-c")) {
            try (Stream<Path> files = Files.walk(file(""))) {
                List<BrokerConfig> nodes = files.filter(
                                path -> path.getFileName().toString().matches(group + ".*[.]properties"))
                        .map(path -> load(path.toString()))
                        .toList();
                assertEquals(
                        zones,
                        nodes.stream()
                                .map(node -> node.identity().zone())
                                .sorted()
                                .collect(Collectors.joining()));
                assertEquals(
                        nameServers,
                        String.join(" ", nodes.get(0).nameServers()).replace(":9876", ""));
                assertFalse(nodes.get(0).remarks().toString().contains("no more losses"));
            }
        }
    }

    @Test
    void standby_isNoFounder_andGetsItsCommand() {
        assertEquals(ExitCode.OK, init("--zone=main=a,b,c", "--standby=far=d,e"), err::toString);
        assertEquals(3, load("a/broker-a-n0.properties").identity().peers().size());
        assertEquals(5, load("a/broker-a-n0.properties").nameServers().size());
        assertEquals(5, load("e/broker-a-n4.properties").identity().peers().size());
        assertEquals("far", load("e/broker-a-n4.properties").identity().zone());
        assertTrue(out.toString().contains("triad node add --learner broker-a n3-d:10912 n4-e:10912"), out::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --groups=1                                   | either --hosts or --zone
                    --hosts=a,b,c --zone=x=d                     | either --hosts or --zone
                    --hosts=a,b,c --standby=x=d                  | --standby needs the main site
                    --zone=a,b,c                                 | expected NAME=HOST
                    --zone=x=                                    | --zone x is empty
                    --zone=x=a,b --zone=X=c,d                    | X is named twice
                    --zone=x=a,b --zone=y=b,c                    | b is in both x and y
                    --zone=x=a,b,c --standby=y=localhost         | cannot reach localhost
                    --zone=x=a,b --zone=y=c,d --nodes=3          | x would hold 2 of a broker group's 3 voters
                    --zone=x=a,b,c --zone=y=d                    | x would hold 3 of a broker group's 4 voters
                    --zone=x=a,b --zone=y=c --zone=z=d --nodes=4 | would leave no majority
                    --zone=x=a,b --zone=y=c,d --namesrvs=1       | --namesrvs must be 2 or more
                    --zone=x=a,b --zone=y=c,d --set=zone=x       | leave it out with --zone
                    """)
    void wrongZones_areRefusedWithTheCause(String options, String cause) {
        assertEquals(ExitCode.USAGE, init(options.split(" ")));
        assertTrue(err.toString().contains(cause), err::toString);
        assertFalse(Files.exists(file("")));
    }

    @Test
    void hostsWithIpAddresses_areAllGrpcEndpoints() {
        assertEquals(ExitCode.OK, init("--hosts=10.0.0.1,10.0.0.2,10.0.0.3"), err::toString);

        assertTrue(out.toString().contains("=\"10.0.0.1:8081;10.0.0.2:8081;10.0.0.3:8081\""), out::toString);
    }

    @ParameterizedTest
    @CsvSource({"triad-a, triad-b", "east, east-b"})
    void brokerName_isKeptByALaterRun_andCannotChange(String first, String second) {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--broker-name=" + first), err::toString);
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--groups=2", "--force"), err::toString);
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--groups=2", "--broker-name=" + first), err::toString);

        assertEquals(first, load("a/" + first + "-n0.properties").identity().group());
        assertEquals(second, load("a/" + second + "-n0.properties").identity().group());
        assertFalse(Files.exists(file("a/broker-a-n0.properties")));
        assertEquals(ExitCode.USAGE, init("--hosts=a,b,c", "--broker-name=other", "--force"));
        assertTrue(err.toString().contains("cannot be renamed"), err::toString);
    }

    @Test
    void brokerNameEditedByHand_isKeptWithItsStore() throws IOException {
        assertEquals(ExitCode.OK, init("--hosts=a", "--nodes=1"), err::toString);
        Path settings = file("a/broker-a-n0.properties");
        String edited = Files.readString(settings).replace("brokerName=broker-a", "brokerName=new-a");
        Files.writeString(settings, edited);

        assertEquals(ExitCode.OK, init("--hosts=a", "--nodes=1", "--force"), err::toString);

        assertEquals(edited, Files.readString(settings));
    }

    @Test
    void grpcPortZero_turnsGrpcOffOnEveryBroker() {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--set=grpcPort=0"), err::toString);

        assertEquals("0", load("a/broker-a-n0.properties").effective().get("grpcPort"));
        assertFalse(out.toString().contains("GRPC_ENDPOINTS"), out::toString);
    }

    @Test
    void usersText_reachesTheBrokerUnchanged() throws IOException {
        String user = "{\"username\":\"root\",\"password\":\"a #b\\\\c=${d} 密\"}";
        int exitCode = init(
                "--hosts=a,b,c",
                "--data-dir=/srv//消息 queue/",
                "--set=ZONE=rack #3",
                "--set=initAuthenticationUser=" + user,
                "--set=flushDiskType=ASYNC_FLUSH");
        assertEquals(ExitCode.OK, exitCode, err::toString);

        Map<String, String> written = PropertiesFile.read(file("a/broker-a-n0.properties"));
        assertEquals("/srv/消息 queue/broker-a-n0", written.get("storePathRootDir"));
        assertEquals("rack #3", written.get("zone"));
        assertEquals(user, written.get("initAuthenticationUser"));
        assertEquals("ASYNC_FLUSH", written.get("flushDiskType"));
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(file("a/broker-a-n0.properties"))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    a,b              | --groups=1                | needs 3 hosts, got 2
                    a,b,A            | --groups=1                | names a twice
                    a,,b,c           | --groups=1                | empty entry
                    a,b,c:10911      | --groups=1                | 'c:10911' has a colon
                    a,b,../c         | --groups=1                | '../c' is neither
                    a,b,$(id)        | --groups=1                | '$(id)' is neither
                    a,b,10.0.0.256   | --groups=1                | '10.0.0.256' is neither
                    a,b,localhost    | --groups=1                | cannot reach localhost
                    a,b,c            | --groups=0                | --groups must be 1 to 26
                    a,b,c            | --groups=2000000000       | --groups must be 1 to 26
                    a,b,c            | --namesrvs=4              | --namesrvs must be 1 to 3
                    a,b,c            | --broker-name=../x        | is not a name
                    a,b,c            | --set=brokerName=x        | use --broker-name
                    a,b,c            | --heap=1                  | at least 128 MiB
                    a,b,c            | --data-dir=store          | not an absolute path
                    a,b,c            | --data-dir=/opt/triadmq/d | inside --install-dir
                    a,b,c            | --log-dir=/var/%i         | may contain only
                    a,b,c            | --conf-dir=/etc/../x      | without '..'
                    a,b,c            | --user=a b                | not an account name
                    a,b,c            | --set=LISTENPORT=20000    | listenPort belongs to one node
                    a,b,c            | --set=grpcPort=9090       | grpcPort belongs to one node
                    a,b,c            | --set=flushDisk=x         | flushDisk
                    """)
    void badInput_isOneLineWithTheCause_andNothingIsWritten(String hosts, String option, String cause) {
        assertEquals(ExitCode.USAGE, init("--hosts", hosts, option));

        assertEquals(1, err.toString().lines().count(), err::toString);
        assertTrue(err.toString().contains(cause), err::toString);
        assertFalse(Files.exists(file("")));
    }

    @Test
    void editedFile_isReplacedOnlyWithForce() throws IOException {
        assertEquals(ExitCode.OK, init("--hosts=a,b,c"));
        assertEquals(ExitCode.OK, init("--hosts=a,b,c"), "the same files again are no conflict");
        Path edited = Files.writeString(file("c/broker-a-n2.properties"), "mine");
        Files.delete(file("a/install.sh"));

        assertEquals(ExitCode.FAILED, init("--hosts=a,b,c"));
        assertTrue(err.toString().contains(edited + " exists with other content"), err::toString);
        assertEquals("mine", Files.readString(edited));
        assertFalse(Files.exists(file("a/install.sh")), "a refusal writes nothing");

        assertEquals(ExitCode.OK, init("--hosts=a,b,c", "--force"));
        assertEquals("n2", load("c/broker-a-n2.properties").identity().nodeId());
    }

    @Test
    void fileWhereAHostsDirectoryBelongs_isNamed_beforeAnythingIsWritten() throws IOException {
        Files.createDirectories(file(""));
        Files.writeString(file("c"), "mine");

        assertEquals(ExitCode.FAILED, init("--hosts=a,b,c", "--force"));
        assertTrue(err.toString().contains(file("c") + " is in the way"), err::toString);
        assertFalse(Files.exists(file("a")));
    }

    private Path file(String name) {
        return temporary.resolve("cluster").resolve(name);
    }

    private BrokerConfig load(String name) {
        return BrokerConfig.load(file(name), Map.of(), Map.of(), temporary);
    }

    private int init(String... options) {
        List<String> arguments = new ArrayList<>(List.of("init", "--dir", file("").toString()));
        arguments.addAll(List.of(options));
        return Triad.run(
                Triad.commandLineFor("init").setOut(new PrintWriter(out)).setErr(new PrintWriter(err)),
                arguments.toArray(String[]::new));
    }
}
