package io.triadmq.chaos.workload.rollout;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.chaos.stock.GrpcSdkProgram;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.upgrade.Release;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.client.Programs;
import io.triadmq.chaos.workload.rollout.Member.Kind;
import io.triadmq.ops.cluster.LocalCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The clients of {@link CanaryRolloutsIT}, each with the kinds of consumer that the test runs. */
enum ClientLibrary {
    CURRENT(Kind.ORDERLY, Kind.CONCURRENT, Kind.SHARED),
    RELEASED(Kind.ORDERLY, Kind.SHARED),
    ROCKETMQ(Kind.ORDERLY, Kind.CONCURRENT, Kind.LITE_PULL),
    GRPC(Kind.SHARED);

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    final List<Kind> kinds;

    ClientLibrary(Kind... kinds) {
        this.kinds = List.of(kinds);
    }

    Programs programs(LocalCluster cluster, Path logs) throws IOException, InterruptedException {
        String nameServers = cluster.nameServerAddresses();
        if (this == ROCKETMQ) {
            return (name, listener) ->
                    StockProcess.start(LoadSpec.STOCK_VERSION, nameServers, logs, name, listener, "-Xmx512m");
        }
        List<String> command = this == GRPC
                ? GrpcSdkProgram.command(logs.resolve("grpc"), "sdk.ChaosLoad", cluster.grpcEndpoints())
                : OwnProgram.command(OwnMembersMain.class, nameServers);
        if (this == RELEASED) {
            int classPath = command.indexOf("-cp") + 1;
            command.set(classPath, Release.LAST.classPath() + File.pathSeparator + command.get(classPath));
        }
        return (name, listener) -> LineProcess.start(command, logs.resolve(name + ".txt"), listener);
    }
}
