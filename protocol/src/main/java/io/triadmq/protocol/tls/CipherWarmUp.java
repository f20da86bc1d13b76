package io.triadmq.protocol.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Makes the JIT compile AES-GCM before a broker that cannot use BoringSSL receives traffic.
 *
 * <p>The JDK uses the processor's AES instructions only in code that C2 has compiled, which takes thousands of calls. Until
 * then TLS is about 50 times slower, and full records need tens of megabytes to get there. A restarted follower then
 * answers large entries too late, and the leader loses its majority. Short records reach the same count in about 1 s.
 */
public final class CipherWarmUp {
    private static final int RECORDS = 40_000;
    private static final int FULL_RECORD_BYTES = 16 * 1024;
    private static final int TAG_BITS = 128;

    /** A prime, so that short records end at every position within a cipher block. */
    private static final int SHORT_RECORD_BYTES = 67;

    private CipherWarmUp() {}

    /** Encrypts and decrypts zeros on the calling thread. Does nothing in a JVM that runs without C2. */
    public static void run() {
        if (System.getProperty("java.vm.info", "").contains("emulated-client")) {
            return;
        }
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            SecretKeySpec key = new SecretKeySpec(new byte[32], "AES");
            ByteBuffer heap = ByteBuffer.allocate(2 * FULL_RECORD_BYTES);
            ByteBuffer direct = ByteBuffer.allocateDirect(2 * FULL_RECORD_BYTES);
            for (int i = 0; i < RECORDS; i++) {
                // Compiled code is discarded at the first branch that the warm-up did not take, so all kinds occur.
                int length = i % 1_000 < 2 ? FULL_RECORD_BYTES + i % 2 : 1 + i % SHORT_RECORD_BYTES;
                byte[] nonce = ByteBuffer.allocate(12).putInt(i).array();
                ByteBuffer buffer = i % 2 == 0 ? heap : direct;
                int sealed = transform(cipher, Cipher.ENCRYPT_MODE, key, nonce, buffer, length);
                transform(cipher, Cipher.DECRYPT_MODE, key, nonce, buffer, sealed);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot use AES-GCM", e);
        }
    }

    /** Works in place, as TLS does. Returns the length of the result. */
    private static int transform(
            Cipher cipher, int mode, SecretKeySpec key, byte[] nonce, ByteBuffer buffer, int length)
            throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(nonce);
        return cipher.doFinal(buffer.duplicate().limit(length), buffer.duplicate());
    }
}
