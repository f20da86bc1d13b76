package io.triadmq.protocol.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads certificates and private keys from PEM or DER files. A key may be PKCS#8, PKCS#1 (RSA) or SEC 1 (EC), plain or
 * encrypted. Each {@link IOException} names the file and the cause.
 *
 * <p>A PEM file may hold the chain in any order, and the key too. Keys are RSA, EC on P-256, P-384 or P-521, or EdDSA.
 * Encrypted keys use PKCS#8 with PBKDF2 or an older PBE scheme, or OpenSSL's traditional format, with AES-CBC or 3DES;
 * scrypt is not accepted. A file has up to 1 MiB. A PEM file is UTF-8 with any line ends, and may have a byte order
 * mark, indentation, and text between the blocks.
 */
public final class PemFiles {
    /** Several times the bundle of all public CAs. */
    static final int MAX_BYTES = 1 << 20;

    private static final String RSA_OID = "2a864886f70d010101";
    private static final String EC_OID = "2a8648ce3d0201";
    private static final int EC_PARAMETERS = 0xa0;
    private static final int NULL = 0x05;
    /** The label given to the only value of a binary file. */
    private static final String BINARY = "DER";

    private PemFiles() {}

    /** At least one certificate, in the order of the file. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            List<PemBlock> blocks = blocks(file);
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            List<X509Certificate> found = new ArrayList<>();
            for (PemBlock block : blocks) {
                InputStream in = new ByteArrayInputStream(block.bytes);
                if (block.label.endsWith("CERTIFICATE")) {
                    found.add((X509Certificate) factory.generateCertificate(in));
                } else if (block.label.equals("PKCS7") || block.label.equals(BINARY)) {
                    factory.generateCertificates(in).forEach(each -> found.add((X509Certificate) each));
                }
            }
            if (found.isEmpty()) {
                throw missing("CERTIFICATE", blocks);
            }
            return found;
        } catch (CertificateException e) {
            String said = String.valueOf(e.getMessage());
            String cause = said.contains("named curve") || said.contains("named ECParameters")
                    ? "has an unsupported curve (" + said + "); " + Curves.ADVICE
                    : "is corrupt";
            throw new IOException("cannot read the certificate file " + file + ": a certificate in it " + cause, e);
        } catch (IOException e) {
            throw new IOException("cannot read the certificate file " + file + ": " + e.getMessage(), e);
        }
    }

    /** The first private key of the file. A password for a key that is not encrypted is ignored. */
    public static PrivateKey privateKey(Path file, @Nullable String password) throws IOException {
        try {
            List<PemBlock> blocks = blocks(file);
            PemBlock block = blocks.stream()
                    .filter(each -> each.label.endsWith("PRIVATE KEY") || each.label.equals(BINARY))
                    .findFirst()
                    .orElseThrow(() -> missing("PRIVATE KEY", blocks));
            if (block.label.startsWith("OPENSSH")) {
                throw new IOException("it is an SSH key, not a key for TLS");
            }
            boolean encrypted =
                    block.encryption != null || Der.read(block.bytes).child(0).tag() == Der.SEQUENCE;
            return encrypted ? decrypted(block, password) : key(block.bytes);
        } catch (IOException e) {
            throw new IOException("cannot read the key file " + file + ": " + e.getMessage(), e);
        }
    }

    /** The file's content. The message of a failure does not name the file. */
    static byte[] bytes(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(Files.isDirectory(file) ? "it is a directory" : "it is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            if (in.read() >= 0) {
                throw new IOException("it is larger than " + MAX_BYTES + " bytes");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new IOException("it does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        }
    }

    private static List<PemBlock> blocks(Path file) throws IOException {
        byte[] bytes = bytes(file);
        if (bytes.length > 2 && bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xed) {
            throw new IOException("it is a Java key store; export its content as PEM");
        }
        if (!isDer(bytes)) {
            return PemBlock.parse(bytes);
        }
        Der first = Der.read(bytes).child(0);
        if (first.tag() == Der.INTEGER && first.hex().equals("03")) {
            throw new IOException("it is a PKCS#12 store; convert it with: openssl pkcs12 -in FILE -out FILE.pem");
        }
        return List.of(new PemBlock(BINARY, null, bytes));
    }

    private static boolean isDer(byte[] bytes) {
        try {
            return bytes.length > 0
                    && bytes[0] == Der.SEQUENCE
                    && Der.read(bytes).tag() == Der.SEQUENCE;
        } catch (IOException e) {
            return false;
        }
    }

    private static IOException missing(String label, List<PemBlock> blocks) {
        List<String> others =
                blocks.stream().map(block -> block.label).distinct().toList();
        return new IOException("it has no block -----BEGIN " + label + "-----"
                + (others.isEmpty() ? "" : ", only " + String.join(" and ", others)));
    }

    private static PrivateKey decrypted(PemBlock block, @Nullable String password) throws IOException {
        if (password == null || password.isEmpty()) {
            throw new IOException("the key is encrypted, and no key password is set");
        }
        try {
            return key(
                    block.encryption == null
                            ? KeyDecryption.pkcs8(block.bytes, password)
                            : KeyDecryption.traditional(block.encryption, block.bytes, password));
        } catch (Curves.UnsupportedCurveException e) {
            throw e;
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(
                    "its encryption is not supported; convert it with: openssl pkcs8 -topk8 -v2 aes-256-cbc -in FILE",
                    e);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new IOException("the key password is wrong", e);
        }
    }

    /** The structure tells the format, because labels are often edited by hand. */
    private static PrivateKey key(byte[] encoded) throws IOException {
        Der key = Der.read(encoded);
        byte[] pkcs8 = switch (key.child(1).tag()) {
            case Der.INTEGER -> asPkcs8(RSA_OID, Der.encode(NULL), encoded);
            case Der.OCTET_STRING -> asPkcs8(EC_OID, curve(key), encoded);
            default -> encoded;
        };
        Der identifier = Der.read(pkcs8).child(1);
        if (identifier.child(0).hex().equals(EC_OID)) {
            Curves.requireSupported(identifier.child(1));
        }
        GeneralSecurityException last = null;
        for (String algorithm : List.of("EC", "RSA", "EdDSA", "RSASSA-PSS")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException e) {
                last = e;
            }
        }
        throw new IOException("it holds no RSA, EC or EdDSA key that this JDK supports", last);
    }

    private static byte[] curve(Der ecKey) throws IOException {
        Der parameters = ecKey.child(2);
        if (parameters.tag() != EC_PARAMETERS) {
            throw new IOException("the EC key does not name its curve");
        }
        return parameters.content();
    }

    private static byte[] asPkcs8(String algorithm, byte[] parameters, byte[] key) {
        return Der.encode(
                Der.SEQUENCE,
                Der.encode(Der.INTEGER, new byte[] {0}),
                Der.encode(Der.SEQUENCE, Der.oid(algorithm), parameters),
                Der.encode(Der.OCTET_STRING, key));
    }
}
