package io.triadmq.bench.cluster;

import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.deploy.OutputDirectory;
import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.CertificateSpec;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.security.ClusterSecrets;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Gives RocketMQ mutual TLS and ACL 2.0, with the same kind of certificates as a secure TriadMQ cluster. */
final class RocketMqSecurity implements AutoCloseable {
    private static final String AUTH = "org.apache.rocketmq.auth.";

    private final Path directory;
    private final ClientAccess access;
    private final RpcClient rpc;

    RocketMqSecurity(Path directory) throws IOException {
        this.directory = directory;
        ClusterSecrets secrets = ClusterSecrets.generate();
        access = ClientAccess.of(secrets, directory);
        OutputDirectory files = new OutputDirectory(directory);
        files.write(access.files(secrets, "", CertificateAuthority.DEFAULT_VALIDITY));
        files.write(secrets.filesOf(
                new CertificateSpec("server", List.of(RocketMqPorts.HOST), true),
                directory,
                CertificateAuthority.DEFAULT_VALIDITY));
        rpc = RpcClients.create(access.credentials(), access.tls());
    }

    ClientAccess access() {
        return access;
    }

    RpcClient rpc() {
        return rpc;
    }

    /** Includes a client's flags, because brokers call the NameServer and each other. */
    List<String> jvmFlags() {
        List<String> flags = new ArrayList<>(access.stockOptions());
        flags.add("-Dtls.server.mode=enforcing");
        flags.add("-Dtls.server.certPath=" + directory.resolve("server.pem"));
        flags.add("-Dtls.server.keyPath=" + directory.resolve("server.pem"));
        flags.add("-Dtls.server.trustCertPath=" + access.environment().get("TRIAD_TLS_CA"));
        flags.add("-Dtls.server.authClient=true");
        flags.add("-Dtls.server.need.client.auth=require");
        return flags;
    }

    /** RocketMQ's documentation recommends the stateful strategies for speed. */
    Map<String, String> brokerSettings() {
        String user = access.credentials().accessKey();
        String password = access.credentials().secretKey();
        return Map.of(
                "authenticationEnabled",
                "true",
                "authenticationMetadataProvider",
                AUTH + "authentication.provider.LocalAuthenticationMetadataProvider",
                "authenticationStrategy",
                AUTH + "authentication.strategy.StatefulAuthenticationStrategy",
                "authorizationEnabled",
                "true",
                "authorizationMetadataProvider",
                AUTH + "authorization.provider.LocalAuthorizationMetadataProvider",
                "authorizationStrategy",
                AUTH + "authorization.strategy.StatefulAuthorizationStrategy",
                "initAuthenticationUser",
                "{\"username\":\"%s\",\"password\":\"%s\"}".formatted(user, password),
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"%s\",\"secretKey\":\"%s\"}".formatted(user, password));
    }

    @Override
    public void close() {
        rpc.close();
    }
}
