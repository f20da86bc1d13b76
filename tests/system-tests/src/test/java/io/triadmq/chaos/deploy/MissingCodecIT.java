package io.triadmq.chaos.deploy;

import static io.triadmq.chaos.deploy.ConsumersOfEveryKind.KINDS;
import static io.triadmq.chaos.deploy.ConsumersOfEveryKind.TOPIC;
import static io.triadmq.chaos.deploy.ConsumersOfEveryKind.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Status;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Compression;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process that cannot load zstd's native library leaves the messages to others, and reads them once the host is repaired. A
 * file in the place of the temporary directory stands for a directory that is mounted noexec.
 */
@Tag("release")
final class MissingCodecIT {
    private static final String REMEDY = "-DZstdTempFolder=";

    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void sendThreeMessages() throws Exception {
        JvmSpec jvm =
                JvmSpec.likeThisOne().withArguments(List.of("-XX:TieredStopAtLevel=1", REMEDY + unusable("of-broker")));
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .grpc(true)
                .jvm(jvm)
                .build());
        cluster.awaitReady(Duration.ofMinutes(2));
        try (Admin admin = new Admin(cluster.nameServerAddresses(), Duration.ofMinutes(1))) {
            admin.putTopic(TopicSpec.of(TOPIC, 1));
            admin.awaitRoute(TOPIC, cluster.groups());
        }
        for (Compression compression : List.of(Compression.ZLIB, Compression.ZSTD, Compression.LZ4)) {
            try (Producer producer = Producer.builder("healthy")
                    .nameServers(cluster.nameServerAddresses())
                    .sendTimeout(Duration.ofMinutes(1))
                    .compression(compression)
                    .build()) {
                producer.send(message(compression.name()));
            }
        }
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void consumers_waitAtTheMessage_withoutSpendingAnAttempt() throws Exception {
        Path temporary = unusable("of-application");
        Program application = java(temporary, ConsumersOfEveryKind.class.getName(), cluster.nameServerAddresses());
        try {
            Program.await("a warning of each consumer", List.of(application), () -> {
                assertFalse(application.output().contains("unreadable"), application::toString);
                return KINDS.stream().allMatch(kind -> namesRemedy(application, "consumer group " + kind + " gets no"))
                        && namesRemedy(application, "poll failed");
            });
            assertEquals(List.of("ZLIB after 0 failures"), received(application, "pull"));

            repair(temporary);

            Program.await(
                    "all messages",
                    List.of(application),
                    () -> KINDS.stream()
                            .allMatch(kind -> received(application, kind).size() >= 4));
            List<String> all = Stream.of("ZLIB", "ZSTD", "LZ4", "own")
                    .map(text -> text + " after 0 failures")
                    .toList();
            assertEquals(all, received(application, "orderly"));
            for (String kind : KINDS) {
                assertTrue(received(application, kind).containsAll(all), application::toString);
            }
        } finally {
            ProcessHandle.of(application.pid()).ifPresent(ProcessHandle::destroyForcibly);
            application.exitCode();
        }
    }

    @Test
    void tool_namesTheRemedy_andDoesNotCallTheBodyCorrupt() throws Exception {
        String output = java(
                        unusable("of-tool"),
                        "io.triadmq.ops.cli.Triad",
                        "message",
                        "list",
                        TOPIC,
                        "--output=json",
                        "-n",
                        cluster.nameServerAddresses())
                .endWith(1);

        assertTrue(output.contains(REMEDY), output);
    }

    @Test
    void brokerThatExpandsForGrpc_spendsNoAttempt() throws Exception {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(cluster.grpcEndpoints())
                .usePlaintext()
                .build();
        try {
            List<Message> received = new ArrayList<>();
            assertEquals(Code.OK, receive(channel, received).getCode());
            Status refusal = receive(channel, received);
            assertEquals(Code.INTERNAL_SERVER_ERROR, refusal.getCode(), refusal::toString);
            assertTrue(refusal.getMessage().contains(REMEDY), refusal::toString);

            repair(directory.resolve("of-broker"));

            Program.await("the message", List.of(), () -> {
                receive(channel, received);
                return received.stream().anyMatch(MissingCodecIT::isZstd);
            });
            assertEquals(
                    List.of(1),
                    received.stream()
                            .filter(MissingCodecIT::isZstd)
                            .map(message -> message.getSystemProperties().getDeliveryAttempt())
                            .toList());
        } finally {
            channel.shutdownNow();
        }
    }

    private static Path unusable(String name) throws IOException {
        return Files.createFile(directory.resolve(name));
    }

    private static void repair(Path temporary) throws IOException {
        Files.delete(temporary);
        Files.createDirectories(temporary);
    }

    private static boolean isZstd(Message message) {
        return message.getBody().toStringUtf8().startsWith("ZSTD");
    }

    private static Status receive(ManagedChannel channel, List<Message> into) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "test@1");
        headers.put(Metadata.Key.of("x-mq-language", Metadata.ASCII_STRING_MARSHALLER), "JAVA");
        ReceiveMessageRequest request = ReceiveMessageRequest.newBuilder()
                .setGroup(Resource.newBuilder().setName("grpc"))
                .setMessageQueue(MessageQueue.newBuilder()
                        .setTopic(Resource.newBuilder().setName(TOPIC))
                        .setBroker(Broker.newBuilder().setName("broker-a")))
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("*"))
                .setBatchSize(32)
                .setInvisibleDuration(com.google.protobuf.Duration.newBuilder().setSeconds(600))
                .setLongPollingTimeout(com.google.protobuf.Duration.newBuilder().setSeconds(5))
                .build();
        List<ReceiveMessageResponse> responses = new ArrayList<>();
        MessagingServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .receiveMessage(request)
                .forEachRemaining(responses::add);
        responses.stream().filter(ReceiveMessageResponse::hasMessage).forEach(each -> into.add(each.getMessage()));
        return responses.get(0).getStatus();
    }

    private static Program java(Path temporary, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                UnpackedRelease.JAVA_HOME + "/bin/java",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-Dlogback.configurationFile=io/triadmq/ops/logback-cli.xml",
                "-Dtriad.log.level=WARN",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(1, JvmSpec.ACCESS_OPTIONS);
        command.addAll(List.of(arguments));
        return Program.start(directory, command);
    }

    private static boolean namesRemedy(Program program, String inLineWith) {
        return program.output().lines().anyMatch(line -> line.contains(inLineWith) && line.contains(REMEDY));
    }

    private static List<String> received(Program application, String kind) {
        String prefix = kind + " received ";
        return application
                .output()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }
}
