package io.triadmq.protocol.audit;

/** The requests of the audit trail. They share the number range of TriadMQ's other requests. */
public final class AuditCode {
    /** From a node or a NameServer: stores the JSON list of {@link AuditRecord}s in the body. */
    public static final int APPEND_AUDIT = 21190;

    /** Fields: those of {@link AuditQuery}. Answer: a JSON list of the newest matching records, oldest first, and whether there are {@code more}. */
    public static final int SEARCH_AUDIT = 21191;

    /** From a tool: records an {@code event} that no broker sees as such, with its {@code object}, {@code result} and {@code detail}. */
    public static final int REPORT_AUDIT = 21192;

    /** A field of any request: the person for whom a tool sends it. */
    public static final String ON_BEHALF_OF = "onBehalfOf";

    /** A field of a resend: the dead letter, as {@code broker group:queue:offset}. A resend of several has no offset here. */
    public static final String DEAD_LETTER = "deadLetter";

    /** The action of a resend. */
    public static final String RESEND = "dead-letter.resend";

    private AuditCode() {}
}
