package io.triadmq.protocol.tls;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the signature algorithms and the groups that a client offers in its first TLS record (RFC 8446, sections 4.1.2, 4.2.3
 * and 4.2.7). A server must choose its engine before it sees the client's certificate, and a client whose library offers an
 * algorithm may have a key for it.
 */
final class ClientHello {
    /** The record header, the handshake header, the version and the random bytes. */
    private static final int FIXED_BYTES = 5 + 4 + 2 + 32;

    private static final int SUPPORTED_GROUPS = 10;
    private static final int SIGNATURE_ALGORITHMS = 13;
    private static final int ECDSA_P521 = 0x0603;
    /** Ed25519, Ed448 and the three algorithms for RSA-PSS keys have consecutive numbers. */
    private static final int ED25519 = 0x0807;

    private static final int RSA_PSS_PSS_SHA512 = 0x080b;

    private ClientHello() {}

    /** Whether the client offers an algorithm that BoringSSL does not verify. Also true if the bytes end before the answer. */
    static boolean mayNeedJdk(ByteBuffer firstBytes) {
        List<Integer> offered = signatureAlgorithms(firstBytes);
        return offered.isEmpty()
                || offered.stream()
                        .anyMatch(algorithm ->
                                algorithm == ECDSA_P521 || (algorithm >= ED25519 && algorithm <= RSA_PSS_PSS_SHA512));
    }

    static List<Integer> signatureAlgorithms(ByteBuffer firstBytes) {
        return numbersOf(SIGNATURE_ALGORITHMS, firstBytes);
    }

    static List<Integer> groups(ByteBuffer firstBytes) {
        return numbersOf(SUPPORTED_GROUPS, firstBytes);
    }

    /** Empty if the bytes do not hold the whole extension. */
    private static List<Integer> numbersOf(int extension, ByteBuffer firstBytes) {
        ByteBuffer hello = firstBytes.slice();
        try {
            skip(hello, FIXED_BYTES);
            skip(hello, Byte.toUnsignedInt(hello.get())); // session id
            skip(hello, uint16(hello)); // cipher suites
            skip(hello, Byte.toUnsignedInt(hello.get())); // compression methods
            skip(hello, 2); // length of all extensions
            while (uint16(hello) != extension) {
                skip(hello, uint16(hello));
            }
            skip(hello, 2); // length of this extension
            List<Integer> numbers = new ArrayList<>();
            for (int left = uint16(hello); left > 0; left -= 2) {
                numbers.add(uint16(hello));
            }
            return List.copyOf(numbers);
        } catch (BufferUnderflowException e) {
            return List.of();
        }
    }

    private static int uint16(ByteBuffer bytes) {
        return Short.toUnsignedInt(bytes.getShort());
    }

    private static void skip(ByteBuffer bytes, int count) {
        bytes.position(Math.min(bytes.limit(), bytes.position() + count));
    }
}
