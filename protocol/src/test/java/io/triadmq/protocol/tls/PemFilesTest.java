package io.triadmq.protocol.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files come from the real {@code openssl}; without it the tests are skipped. */
final class PemFilesTest {
    private static final String PASSWORD = "s3cret#1";

    @TempDir
    static Path directory;

    @BeforeAll
    static void makeChains() throws Exception {
        String version = openssl("version");
        assumeTrue(version.startsWith("OpenSSL"), "needs the options of OpenSSL, found " + version);
        String ec = "ec -pkeyopt ec_paramgen_curve:P-256";
        openssl("req -x509 -nodes -newkey " + ec + " -subj /CN=root -keyout root.key -out root.crt");
        issue("middle", ec, "root");
        issue("ec", "ec -pkeyopt ec_paramgen_curve:P-384", "middle");
        issue("rsa", "rsa:2048", "middle");
        issue("ed", "ed25519", "middle");
    }

    private static void issue(String name, String key, String issuer) throws Exception {
        openssl("req -nodes -newkey %s -subj /CN=%s -keyout %2$s.key -out %2$s.csr".formatted(key, name));
        openssl("x509 -req -in %s.csr -CA %s.crt -CAkey %2$s.key -set_serial 2 -out %1$s.crt".formatted(name, issuer));
    }

    private static String openssl(String arguments) throws Exception {
        return OpenSslTool.run(directory, arguments);
    }

    private static Path file(String name) {
        return directory.resolve(name);
    }

    private static String text(String name) throws IOException {
        return Files.readString(file(name));
    }

    private static List<String> chain(Path certificates, Path key, @Nullable String password) throws IOException {
        return OwnCertificate.read(certificates, key, password).chain().stream()
                .map(X509Certificate::getSubjectX500Principal)
                .map(Object::toString)
                .toList();
    }

    private static void assertRefused(String cause, Path certificates, Path key, @Nullable String password) {
        String message = assertThrows(IOException.class, () -> chain(certificates, key, password))
                .getMessage();
        assertTrue(message.contains(cause) && message.contains(directory.toString()), message);
    }

    @ParameterizedTest
    @CsvSource({
        "rsa, pkey",
        "ec, pkey",
        "ed, pkey",
        "rsa, pkey -traditional",
        "ec, ec",
        "ec, ec -outform DER",
        "rsa, pkcs8 -topk8 -nocrypt -outform DER",
        "rsa, pkey -traditional -aes256",
        "ec, ec -aes128",
        "ec, ec -des3",
        "rsa, pkcs8 -topk8",
        "ec, pkcs8 -topk8 -v2 aes-128-cbc -v2prf hmacWithSHA1",
        "ed, pkcs8 -topk8 -v2 des3 -v2prf hmacWithSHA512",
        "rsa, pkcs8 -topk8 -v1 PBE-SHA1-3DES"
    })
    void everyKeyFormatOfOpenSsl_matchesItsCertificate(String name, String conversion) throws Exception {
        openssl(conversion + " -in " + name + ".key -out converted.key -passout pass:" + PASSWORD);

        assertEquals(List.of("CN=" + name), chain(file(name + ".crt"), file("converted.key"), PASSWORD));
    }

    @Test
    void chainInAnyOrderWithItsKey_isPresentedLeafFirstHoweverTheFileWasSaved() throws Exception {
        String all = text("root.crt") + "Bag Attributes\n" + text("ec.key") + text("rsa.crt") + text("middle.crt")
                + text("ec.crt");
        for (byte[] saved : List.of(
                all.getBytes(StandardCharsets.UTF_8),
                ("\uFEFF" + all.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
                ("friendlyName: Müller\n" + all).getBytes(StandardCharsets.ISO_8859_1),
                all.indent(4).getBytes(StandardCharsets.UTF_8),
                all.replace("\n", " ").getBytes(StandardCharsets.UTF_8),
                all.replace("\n", "\\n").getBytes(StandardCharsets.UTF_8))) {
            Path file = Files.write(file("saved.pem"), saved);

            assertEquals(List.of("CN=ec", "CN=middle", "CN=root"), chain(file, file, null));
        }
    }

    @Test
    void eachUsualMistake_isNamedWithItsFile() throws Exception {
        openssl("pkcs8 -topk8 -in ec.key -out locked.key -passout pass:" + PASSWORD);
        openssl("pkcs8 -topk8 -scrypt -in ec.key -out scrypt.key -passout pass:" + PASSWORD);
        openssl("pkcs12 -export -in ec.crt -inkey ec.key -out store.p12 -passout pass:" + PASSWORD);
        Path certificate = file("ec.crt");
        Path key = file("ec.key");
        Path half = Files.writeString(
                file("half.crt"), text("ec.crt") + text("middle.crt").substring(0, 200));
        Path huge = Files.writeString(file("huge.crt"), "x".repeat(PemFiles.MAX_BYTES + 1));

        assertRefused("no key password is set", certificate, file("locked.key"), null);
        assertRefused("password is wrong", certificate, file("locked.key"), "other");
        assertRefused("encryption is not supported", certificate, file("scrypt.key"), PASSWORD);
        assertRefused("does not belong", certificate, file("middle.key"), null);
        assertRefused("does not belong", certificate, file("rsa.key"), null);
        assertRefused("only PRIVATE KEY", key, certificate, null);
        assertRefused("only CERTIFICATE REQUEST", file("ec.csr"), key, null);
        assertRefused("PKCS#12", file("store.p12"), key, null);
        assertRefused("incomplete", half, key, null);
        assertRefused("larger than", huge, key, null);
        assertRefused("does not exist", file("absent.crt"), key, null);
        assertRefused("directory", directory, key, null);
    }

    @ParameterizedTest
    @CsvSource({
        "secp256k1, secp256k1",
        "brainpoolP256r1, brainpoolP256r1",
        "secp224r1, secp224r1",
        "brainpoolP256t1, 1.3.36.3.3.2.8.1.1.8",
        "P-256 -pkeyopt ec_param_enc:explicit, named"
    })
    void keyOnAnUnsupportedCurve_isRefusedWithTheCurve(String curve, String said) throws Exception {
        issue("odd", "ec -pkeyopt ec_paramgen_curve:" + curve, "middle");
        openssl("ec -aes128 -in odd.key -out odd-locked.key -passout pass:" + PASSWORD);

        assertRefused(said, file("odd.crt"), file("odd.key"), null);
        assertRefused(said, file("ec.crt"), file("odd-locked.key"), PASSWORD);
    }
}
