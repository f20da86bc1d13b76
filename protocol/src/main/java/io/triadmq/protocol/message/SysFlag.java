package io.triadmq.protocol.message;

/** Bits of a message's sysFlag (protocol/PROTOCOL.md#system-flags). */
public final class SysFlag {
    public static final int COMPRESSED = 0x1;
    public static final int MULTI_TAGS = 0x2;
    public static final int TRANSACTION_MASK = 0xC;
    public static final int TRANSACTION_NONE = 0;
    public static final int TRANSACTION_PREPARED = 0x4;
    public static final int TRANSACTION_COMMIT = 0x8;
    public static final int TRANSACTION_ROLLBACK = 0xC;
    public static final int BORN_HOST_IPV6 = 0x10;
    public static final int STORE_HOST_IPV6 = 0x20;
    public static final int NEED_UNWRAP = 0x40;
    public static final int INNER_BATCH = 0x80;
    public static final int COMPRESSION_MASK = 0x700;
    /** Old clients leave the compression bits zero and mean zlib. */
    public static final int COMPRESSION_UNSAID = 0;

    public static final int COMPRESSION_LZ4 = 0x100;
    public static final int COMPRESSION_ZSTD = 0x200;
    public static final int COMPRESSION_ZLIB = 0x300;

    /**
     * The message's id alone identifies it. TriadMQ's producers set this bit, and every broker stores it. It is no
     * property, because RocketMQ's clients copy those to a message that they forward.
     */
    public static final int UNIQUE_ID = 0x4000_0000;

    /** The relay of an outbox table has sent the message. It is a bit for the same reason as {@link #UNIQUE_ID}. */
    public static final int FROM_OUTBOX = 0x2000_0000;

    /** The bits that a client keeps when it sends a copy of a stored message for another attempt. */
    public static final int KEPT_IN_COPY = COMPRESSED | COMPRESSION_MASK | UNIQUE_ID;

    private SysFlag() {}

    public static int transaction(int sysFlag) {
        return sysFlag & TRANSACTION_MASK;
    }

    /** {@code sysFlag} with its transaction bits replaced by one of the {@code TRANSACTION_} values. */
    public static int withTransaction(int sysFlag, int transaction) {
        return (sysFlag & ~TRANSACTION_MASK) | (transaction & TRANSACTION_MASK);
    }

    public static boolean isCompressed(int sysFlag) {
        return (sysFlag & COMPRESSED) != 0;
    }

    static int bornHostSize(int sysFlag) {
        return (sysFlag & BORN_HOST_IPV6) == 0 ? HostAddress.IPV4_SIZE : HostAddress.IPV6_SIZE;
    }

    static int storeHostSize(int sysFlag) {
        return (sysFlag & STORE_HOST_IPV6) == 0 ? HostAddress.IPV4_SIZE : HostAddress.IPV6_SIZE;
    }
}
