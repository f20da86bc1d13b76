package io.triadmq.protocol.internal.access;

import java.util.List;

/** Says whether a server starts with its security settings, and whom it serves then. {@link StartRule} decides. */
public sealed interface StartVerdict {
    /** @param cause names the missing part and the lines that add it */
    record Refused(String cause) implements StartVerdict {}

    /** @param gaps one sentence for each protection that an explicit value leaves half open */
    record Starts(Audience audience, List<String> gaps) implements StartVerdict {
        public Starts {
            gaps = List.copyOf(gaps);
        }

        public boolean isLoopbackOnly() {
            return audience == Audience.LOOPBACK;
        }
    }

    /** The callers that a server serves. */
    enum Audience {
        /** Callers with a password, or with a certificate of the server's CA. */
        AUTHENTICATED,
        /** Every caller on this machine, and no other. */
        LOOPBACK,
        /** Every caller, as the configuration states. */
        ANYBODY
    }
}
