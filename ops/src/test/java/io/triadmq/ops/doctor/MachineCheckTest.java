package io.triadmq.ops.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.GrpcConfig;
import io.triadmq.broker.config.LocalAddresses.Candidate;
import io.triadmq.broker.config.NetworkConfig;
import io.triadmq.broker.config.RetentionConfig;
import io.triadmq.broker.service.upkeep.retention.DiskSpace;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.AddressAliases;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MachineCheckTest {
    private static final RetentionConfig LIMITS =
            new RetentionConfig(Duration.ofDays(3), Set.of(4), 0.75, 0.85, true, 0.90, /* deleteEarly= */ true);

    @TempDir
    Path root;

    private void file(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    @Test
    void openFiles_areEnoughForTheConnections() throws IOException {
        Kernel kernel = new Kernel(root);
        file("proc/self/limits", "Limit  Soft  Hard  Units\nMax open files            65536      65536     files\n");
        assertEquals(Verdict.OK, kernel.openFiles(10_000).verdict());
        assertEquals(Verdict.WARN, kernel.openFiles(65_000).verdict());
        file("proc/self/limits", "Max open files            1024      1024     files\n");
        Finding few = kernel.openFiles(10_000);
        assertEquals(Verdict.FAIL, few.verdict());
        assertTrue(String.valueOf(few.advice()).contains("LimitNOFILE=11000"), few.toString());
    }

    @Test
    void swap_isBadWhenTheKernelLikesIt() throws IOException {
        Kernel kernel = new Kernel(root);
        file("proc/swaps", "Filename Type Size Used Priority\n");
        file("proc/sys/vm/swappiness", "60\n");
        assertEquals(Verdict.OK, kernel.swap().verdict());
        file("proc/swaps", "Filename Type Size Used Priority\n/swapfile file 1 0 -2\n");
        assertEquals(Verdict.WARN, kernel.swap().verdict());
        file("proc/sys/vm/swappiness", "1\n");
        assertEquals(Verdict.OK, kernel.swap().verdict());
    }

    @Test
    void diskOfADeviceNumber_isFoundForAPartitionToo() throws IOException {
        file("sys/dev/block/259:300/size", "1");
        file("sys/dev/block/queue/rotational", "1\n"); // above the partition
        long device = (259L << 8) | (300 & 0xff) | ((300L & ~0xff) << 12);
        assertEquals(List.of("1"), new Kernel(root).ofDisk(device, "rotational").toList());
    }

    @Test
    void disk_isJudgedByItsKindAndSpace() {
        assertEquals(Verdict.FAIL, StoreDiskCheck.kind("tmpfs", "").verdict());
        assertEquals(Verdict.WARN, StoreDiskCheck.kind("nfs4", "").verdict());
        assertEquals(
                Verdict.WARN, StoreDiskCheck.kind("ext4", " on a hard disk").verdict());
        assertEquals(
                Verdict.OK,
                StoreDiskCheck.kind("ext4", " on flash, scheduler none").verdict());
        assertEquals(
                Verdict.OK,
                StoreDiskCheck.space(new DiskSpace(50, 50), LIMITS, false).verdict());
        assertEquals(
                Verdict.WARN,
                StoreDiskCheck.space(new DiskSpace(80, 20), LIMITS, false).verdict());
        assertEquals(
                Verdict.FAIL,
                StoreDiskCheck.space(new DiskSpace(91, 9), LIMITS, false).verdict());
    }

    @Test
    void heap_leavesMemoryForTheCache() {
        long memory = 4L << 30;
        assertEquals(Verdict.OK, Heap.look(memory, Map.of()).verdict());
        assertEquals(
                Verdict.FAIL,
                Heap.look(memory, Map.of("MAX_POSSIBLE_HEAP", "8g")).verdict());
        assertEquals(
                Verdict.WARN,
                Heap.look(memory, Map.of("JAVA_OPT", "-Xmx8g", "JAVA_OPT_EXT", "-Xms1g -Xmx3g"))
                        .verdict());
    }

    @Test
    void clock_isJudgedByWhatTheSystemSays() throws InterruptedException {
        assertEquals(Verdict.OK, new ClockCheck(List.of("echo", "yes")).look().verdict());
        assertEquals(
                "not synchronised", new ClockCheck(List.of("echo", "no")).look().found());
        assertEquals(
                "cannot be checked here",
                new ClockCheck(List.of("no-such-command")).look().found());
    }

    @Test
    void portOfSomebodyElse_isNamed() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RpcClient rpc = RpcClients.create()) {
            BrokerConfig config = BrokerConfig.of(
                    Map.of("bindAddress", "127.0.0.1", "listenPort", Integer.toString(taken.getLocalPort())), root);
            Finding finding = new PortCheck(new NodeProbe(rpc, Duration.ofMillis(200))).look(config);
            assertEquals(Verdict.FAIL, finding.verdict());
            assertTrue(finding.found().contains("listenPort " + taken.getLocalPort()), finding.toString());
        }
    }

    @Test
    void configuredGrpcPortOfAnotherProcess_isAFailure() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RpcClient rpc = RpcClients.create()) {
            BrokerConfig config = BrokerConfig.of(
                    Map.of(
                            "bindAddress", "127.0.0.1",
                            "listenPort", Integer.toString(silent.getLocalPort()),
                            "raftPort", "1",
                            "vipChannelEnable", "false",
                            "grpcPort", Integer.toString(taken.getLocalPort())),
                    root);
            Finding finding = new PortCheck(new NodeProbe(rpc, Duration.ofMillis(200))).lookAtGrpc(config);
            assertEquals(Verdict.FAIL, finding.verdict());
            assertEquals("not free: grpcPort " + taken.getLocalPort(), finding.found());
        }
    }

    @Test
    void advertisedAddress_mustBeOneThatClientsReach() {
        Candidate docker = new Candidate("docker0", "172.17.0.1", false, true);
        Candidate inside = new Candidate("eth0", "172.17.0.2", false, false);
        assertEquals(Verdict.FAIL, told("172.17.0.1", docker, false, true).verdict());
        assertEquals(Verdict.WARN, told("172.17.0.2", inside, true, true).verdict());
        assertEquals(Verdict.OK, told("127.0.0.1", inside, false, true).verdict());
        assertEquals(Verdict.FAIL, told("127.0.0.1", inside, false, false).verdict());
        assertEquals(
                Verdict.FAIL, told("no-such-host.invalid", inside, false, true).verdict());
    }

    private static Finding told(String host, Candidate own, boolean inContainer, boolean local) {
        return new AdvertisedAddressCheck(List.of(own), inContainer)
                .look(new NetworkConfig("127.0.0.1", host, 0, 0, 10, AddressAliases.NONE, GrpcConfig.OFF), local);
    }
}
