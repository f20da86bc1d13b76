package io.triadmq.ops.security;

import io.triadmq.client.Credentials;
import io.triadmq.protocol.command.SecondSecret;
import io.triadmq.protocol.text.TextFile;
import io.triadmq.protocol.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The CAs, the cluster key and the passwords of one cluster. It derives each node's files and settings from them, and
 * writes nothing itself: files are returned as their text by relative path. Immutable.
 *
 * <p>The Raft port has a CA of its own, because any certificate of that CA can read the whole log.
 */
public final class ClusterSecrets {
    /** The subdirectory with the secrets. No server needs it. */
    public static final String DIRECTORY = "secrets";

    static final String CA_FILE = "ca.crt";

    private static final String RAFT_CA_FILE = "raft-ca.crt";
    private static final String CLUSTER_KEY = "cluster.key";
    private static final String CA_WITH_KEY = "ca.pem";
    private static final String RAFT_CA_WITH_KEY = "raft-ca.pem";
    private static final String ADMIN_PASSWORD = "admin.password";
    private static final String NODE_PASSWORD = "node.password";

    /** The files that an operator adds during a rotation of the node credentials, by the field that they fill. */
    private static final Map<String, String> SECOND_NODE_PASSWORDS = Map.of(
            SecondSecret.Kind.NEXT.field(),
            "node.password.next",
            SecondSecret.Kind.PREVIOUS.field(),
            "node.password.previous");

    private static final String ADMIN = "admin";
    private static final String NODE_USER = "triad-node";
    private static final int MAX_FILE_BYTES = 64 << 10;

    private final CertificateAuthority ca;
    private final CertificateAuthority raftCa;
    /** By file name. */
    private final Map<String, String> texts;

    private ClusterSecrets(CertificateAuthority ca, CertificateAuthority raftCa, Map<String, String> texts) {
        this.ca = ca;
        this.raftCa = raftCa;
        this.texts = texts;
    }

    public static ClusterSecrets generate() {
        CertificateAuthority ca = CertificateAuthority.create("TriadMQ CA");
        CertificateAuthority raftCa = CertificateAuthority.create("TriadMQ Raft CA");
        Map<String, String> texts = new LinkedHashMap<>();
        texts.put(CA_WITH_KEY, ca.pemWithKey());
        texts.put(RAFT_CA_WITH_KEY, raftCa.pemWithKey());
        texts.put(CLUSTER_KEY, Base64.getEncoder().encodeToString(random(32)) + "\n");
        texts.put(ADMIN_PASSWORD, HexFormat.of().formatHex(random(20)) + "\n");
        texts.put(NODE_PASSWORD, HexFormat.of().formatHex(random(20)) + "\n");
        return new ClusterSecrets(ca, raftCa, texts);
    }

    public static boolean isIn(Path root) {
        return Files.isDirectory(root.resolve(DIRECTORY));
    }

    /**
     * @param root where {@link #files} were written
     * @throws IOException naming the file that is missing or cannot be used
     */
    public static ClusterSecrets read(Path root) throws IOException {
        Path directory = root.resolve(DIRECTORY);
        Map<String, String> texts = new LinkedHashMap<>();
        List<String> passwords = new ArrayList<>(List.of(ADMIN_PASSWORD, NODE_PASSWORD));
        SECOND_NODE_PASSWORDS.values().stream()
                .filter(name -> Files.exists(directory.resolve(name)))
                .forEach(passwords::add);
        for (String name : Stream.concat(Stream.of(CA_WITH_KEY, RAFT_CA_WITH_KEY, CLUSTER_KEY), passwords.stream())
                .toList()) {
            Path file = directory.resolve(name);
            try {
                texts.put(name, TextFile.read(file, MAX_FILE_BYTES));
            } catch (IOException e) {
                String reason = e instanceof NoSuchFileException ? "it does not exist" : e.getMessage();
                throw new IOException("cannot read " + file + ": " + reason, e);
            }
        }
        ClusterSecrets secrets = new ClusterSecrets(
                CertificateAuthority.read(directory.resolve(CA_WITH_KEY)),
                CertificateAuthority.read(directory.resolve(RAFT_CA_WITH_KEY)),
                texts);
        for (String name : passwords) {
            if (!secrets.text(name).strip().matches("[!-~&&[^\"'\\\\]]+")) {
                throw new IOException(directory.resolve(name)
                        + " must hold one password, in ASCII without blanks, quotes or backslashes");
            }
        }
        try {
            var unused = secrets.secondNodeSecret();
        } catch (IllegalArgumentException e) {
            throw new IOException("with the files " + directory.resolve(NODE_PASSWORD) + "*, " + e.getMessage(), e);
        }
        return secrets;
    }

    private @Nullable SecondSecret secondNodeSecret() {
        return SecondSecret.of(field ->
                text(SECOND_NODE_PASSWORDS.getOrDefault(field, NODE_PASSWORD)).strip());
    }

    private String nodeCredentials() {
        SecondSecret second = secondNodeSecret();
        return "{\"accessKey\":\"" + NODE_USER + "\",\"secretKey\":\""
                + text(NODE_PASSWORD).strip()
                + (second == null ? "" : "\",\"" + second.kind().field() + "\":\"" + second.value()) + "\"}";
    }

    /** The secrets themselves, below {@link #DIRECTORY}. */
    public Map<String, String> files() {
        Map<String, String> files = new LinkedHashMap<>();
        texts.forEach((name, text) -> files.put(DIRECTORY + "/" + name, text));
        return files;
    }

    /** The first user, who has all rights. */
    public Credentials admin() {
        return new Credentials(ADMIN, text(ADMIN_PASSWORD).strip());
    }

    /**
     * The files that {@link #settings} name.
     *
     * @param target where they will be written; a certificate there that still fits is returned as it is
     * @throws IllegalArgumentException if the node's name or a host cannot be in a certificate
     */
    public Map<String, String> filesOf(SecureNode node, Path target, Duration validity) {
        Map<String, String> files =
                filesOf(new CertificateSpec(node.name(), node.hosts(), /* server= */ true), target, validity);
        if (node.broker()) {
            CertificateSpec raft = new CertificateSpec(node.name(), List.of(), /* server= */ true);
            String name = node.raftCertificateFile();
            files.put(name, keptOrIssued(raftCa, raft, target.resolve(name), validity));
            files.put(RAFT_CA_FILE, raftCa.pem());
            files.put(CLUSTER_KEY, text(CLUSTER_KEY));
        }
        return files;
    }

    /** One certificate with its key, and the CA's certificate. */
    public Map<String, String> filesOf(CertificateSpec spec, Path target, Duration validity) {
        Map<String, String> files = new LinkedHashMap<>();
        String name = spec.name() + ".pem";
        files.put(name, keptOrIssued(ca, spec, target.resolve(name), validity));
        files.put(CA_FILE, ca.pem());
        return files;
    }

    /**
     * The settings that enable TLS, authentication and authorization on a node.
     *
     * @param directory where the node finds its files
     */
    public Map<String, String> settings(SecureNode node, String directory) {
        String certificate = directory + "/" + node.certificateFile();
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("tls.server.mode", "enforcing");
        settings.put("tls.server.certPath", certificate);
        settings.put("tls.server.trustCertPath", directory + "/" + CA_FILE);
        settings.put("tls.server.need.client.auth", "require");
        settings.put("tls.enable", "true");
        settings.put("tls.client.certPath", certificate);
        settings.put("tls.client.trustCertPath", directory + "/" + CA_FILE);
        settings.put("tls.client.verifyHostName", "true");
        settings.put("authenticationEnabled", "true");
        settings.put("innerClientAuthenticationCredentials", nodeCredentials());
        if (node.broker()) {
            settings.put("authorizationEnabled", "true");
            settings.put(
                    "initAuthenticationUser",
                    "{\"username\":\"" + ADMIN + "\",\"password\":\"" + admin().secretKey() + "\"}");
            settings.put("clusterKeyFile", directory + "/" + CLUSTER_KEY);
            settings.put("raftTlsMode", "enforcing");
            settings.put("raftTlsCertPath", directory + "/" + node.raftCertificateFile());
            settings.put("raftTlsKeyPath", directory + "/" + node.raftCertificateFile());
            settings.put("raftTlsTrustCertPath", directory + "/" + RAFT_CA_FILE);
        }
        return settings;
    }

    /** Whether a value that the user gives to all brokers for this key of {@link #settings} is for the NameServers too. */
    public static boolean isShared(String key) {
        return key.startsWith("tls.") || key.equals("innerClientAuthenticationCredentials");
    }

    /**
     * Issues the certificate in a file again, with the same names and a new key.
     *
     * @throws IOException if neither CA has issued it
     */
    public String renew(Path file, Duration validity) throws IOException {
        X509Certificate old = PemFiles.certificates(file).get(0);
        CertificateAuthority issuer = Stream.of(ca, raftCa)
                .filter(each -> each.hasIssued(old))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(file + " is not a node or client certificate issued by this cluster's CAs"));
        try {
            return issuer.issue(CertificateSpec.of(old), validity);
        } catch (CertificateParsingException e) {
            throw new IOException("the certificate in " + file + " is corrupt", e);
        }
    }

    private static String keptOrIssued(
            CertificateAuthority issuer, CertificateSpec spec, Path file, Duration validity) {
        try {
            X509Certificate present = PemFiles.certificates(file).get(0);
            boolean fits = issuer.hasIssued(present)
                    && CertificateSpec.of(present).equals(spec)
                    && present.getNotAfter().toInstant().isAfter(Instant.now());
            return fits ? Files.readString(file) : issuer.issue(spec, validity);
        } catch (IOException | CertificateParsingException absentOrCorrupt) {
            return issuer.issue(spec, validity);
        }
    }

    private String text(String name) {
        return texts.getOrDefault(name, "");
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }
}
