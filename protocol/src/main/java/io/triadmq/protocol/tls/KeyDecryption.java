package io.triadmq.protocol.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys as OpenSSL writes them. The JDK reads PBES2 (RFC 8018) only with AES-128 and AES-256, not with AES-192
 * or Triple DES. It does not read keys with a {@code DEK-Info} header.
 *
 * <p>An unsupported scheme ends in {@link NoSuchAlgorithmException}. A wrong password ends in another exception or, rarely,
 * in bytes that are no key.
 */
final class KeyDecryption {
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final BigInteger MAX_ITERATIONS = BigInteger.valueOf(10_000_000);
    private static final int SALT_BYTES = 8;

    private static final Map<String, String> HASHES = Map.of(
            "2a864886f70d0207", "SHA1",
            "2a864886f70d0208", "SHA224",
            "2a864886f70d0209", "SHA256",
            "2a864886f70d020a", "SHA384",
            "2a864886f70d020b", "SHA512");

    private enum Scheme {
        AES_128("AES-128-CBC", "608648016503040102", "AES", 16),
        AES_192("AES-192-CBC", "608648016503040116", "AES", 24),
        AES_256("AES-256-CBC", "60864801650304012a", "AES", 32),
        TRIPLE_DES("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24);

        private final String openSslName;
        private final String oid;
        private final String algorithm;
        private final int keyBytes;

        Scheme(String openSslName, String oid, String algorithm, int keyBytes) {
            this.openSslName = openSslName;
            this.oid = oid;
            this.algorithm = algorithm;
            this.keyBytes = keyBytes;
        }

        static Scheme of(String nameOrOid) throws NoSuchAlgorithmException {
            for (Scheme scheme : values()) {
                if (scheme.openSslName.equals(nameOrOid) || scheme.oid.equals(nameOrOid)) {
                    return scheme;
                }
            }
            throw new NoSuchAlgorithmException(nameOrOid);
        }

        @SuppressWarnings("InsecureCryptoUsage") // The file names the cipher.
        byte[] decrypt(byte[] key, byte[] iv, byte[] data) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, keyBytes, algorithm), new IvParameterSpec(iv));
            return cipher.doFinal(data);
        }
    }

    private KeyDecryption() {}

    /** Decrypts an {@code ENCRYPTED PRIVATE KEY}. */
    static byte[] pkcs8(byte[] encoded, String password) throws IOException, GeneralSecurityException {
        Der info = Der.read(encoded);
        if (!info.child(0).child(0).hex().equals(PBES2)) {
            return pbes1(encoded, password);
        }
        Der derivation = info.child(0).child(1).child(0);
        Der encryption = info.child(0).child(1).child(1);
        if (!derivation.child(0).hex().equals(PBKDF2)) {
            throw new NoSuchAlgorithmException("a key derivation other than PBKDF2");
        }
        Scheme scheme = Scheme.of(encryption.child(0).hex());
        byte[] key = pbkdf2(derivation.child(1), password, scheme.keyBytes);
        return scheme.decrypt(key, encryption.child(1).content(), info.child(1).content());
    }

    private static byte[] pbkdf2(Der parameters, String password, int keyBytes)
            throws IOException, GeneralSecurityException {
        BigInteger iterations = parameters.child(1).number();
        if (iterations.compareTo(MAX_ITERATIONS) > 0) {
            throw new NoSuchAlgorithmException(iterations + " iterations");
        }
        List<Der> all = parameters.children();
        Der last = all.get(all.size() - 1);
        String hash = last.tag() == Der.SEQUENCE ? HASHES.get(last.child(0).hex()) : "SHA1";
        if (hash == null) {
            throw new NoSuchAlgorithmException("the hash function");
        }
        PBEKeySpec spec = new PBEKeySpec(
                password.toCharArray(), parameters.child(0).content(), iterations.intValue(), keyBytes * Byte.SIZE);
        return SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                .generateSecret(spec)
                .getEncoded();
    }

    /** The older schemes, such as PBE-SHA1-RC4-128 of RocketMQ's guide. */
    @SuppressWarnings("InsecureCryptoUsage") // The file names the cipher.
    private static byte[] pbes1(byte[] encoded, String password) throws IOException, GeneralSecurityException {
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encoded);
        Cipher cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password.toCharArray())),
                info.getAlgParameters());
        return cipher.doFinal(info.getEncryptedData());
    }

    /**
     * Decrypts a key with a {@code DEK-Info} header. The cipher's key comes from MD5, as in OpenSSL's EVP_BytesToKey.
     *
     * @param encryption {@code CIPHER,IV}
     */
    static byte[] traditional(String encryption, byte[] data, String password) throws GeneralSecurityException {
        String[] parts = encryption.split(",", 2);
        Scheme scheme = Scheme.of(parts[0]);
        if (parts.length < 2 || !parts[1].matches("(\\p{XDigit}{2}){8,16}")) {
            throw new NoSuchAlgorithmException(encryption);
        }
        byte[] iv = HexFormat.of().parseHex(parts[1]);
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        byte[] key = new byte[2 * md5.getDigestLength()];
        for (int filled = 0; filled < key.length; filled += md5.getDigestLength()) {
            md5.update(key, 0, filled);
            md5.update(password.getBytes(StandardCharsets.UTF_8));
            md5.update(iv, 0, SALT_BYTES);
            md5.digest(key, filled, md5.getDigestLength());
        }
        return scheme.decrypt(key, iv, data);
    }
}
