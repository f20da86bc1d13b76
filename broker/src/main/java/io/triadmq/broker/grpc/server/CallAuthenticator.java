package io.triadmq.broker.grpc.server;

import apache.rocketmq.v2.Code;
import io.grpc.Metadata;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.grpc.base.Backlog;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.Headers;
import io.triadmq.broker.grpc.base.Hop;
import io.triadmq.broker.grpc.base.Origin;
import io.triadmq.broker.grpc.base.Signatures;
import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.Logins;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.internal.access.Loopback;
import io.triadmq.protocol.internal.access.LoopbackGate;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a gRPC call from its metadata, and builds the {@link Call} that handlers get. gRPC and the remoting
 * protocol share their users. A call comes directly from a client, or from another node that forwards it. Thread-safe.
 *
 * <p>A call's timestamp must have the form {@code yyyyMMddTHHmmssZ} or that of RFC 3339. A client that uses the node
 * credentials is refused. The gRPC port has the TLS mode, certificates and client authentication of the remoting port,
 * so one port can serve TLS and plain connections.
 */
public final class CallAuthenticator {
    private static final int MAX_CLIENT_ID_CHARS = 255;

    /** Telemetry streams ask for decades, which would overflow a time in nanoseconds. */
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.DAYS.toNanos(365);

    private final AccessConfig config;
    private final boolean loopbackOnly;
    private final Logins logins;
    private final String ownGroup;
    private final BiConsumer<AuditRecord.Actor, String> refusals;

    /** For a broker that serves other machines too. */
    public CallAuthenticator(
            AccessConfig config, Logins logins, String ownGroup, BiConsumer<AuditRecord.Actor, String> refusals) {
        this(config, /* loopbackOnly= */ false, logins, ownGroup, refusals);
    }

    /**
     * @param loopbackOnly whether calls from other machines are refused
     * @param refusals learns of each refused login and denied call, with the reason
     */
    public CallAuthenticator(
            AccessConfig config,
            boolean loopbackOnly,
            Logins logins,
            String ownGroup,
            BiConsumer<AuditRecord.Actor, String> refusals) {
        this.loopbackOnly = loopbackOnly;
        this.refusals = refusals;
        this.config = config;
        this.logins = logins;
        this.ownGroup = ownGroup;
    }

    /**
     * @param peer the other end of the connection
     * @throws CallRefusal the call is not let in
     */
    Call authenticate(Metadata headers, InetSocketAddress peer, io.grpc.@Nullable Deadline deadline, Backlog backlog) {
        if (loopbackOnly && !Loopback.isCaller(peer)) {
            throw new CallRefusal(Code.UNAUTHORIZED, LoopbackGate.REFUSAL);
        }
        Hop hop = Headers.hopOf(headers);
        if (hop != Hop.CLIENT) {
            checkForwarder(headers, peer);
        }
        Origin origin = Headers.originOf(headers, hop, peer);
        String user = Signatures.userOf(origin.authorization());
        long revision = config.authenticate() ? logins.revision() : 0;
        Caller restricted = config.authenticate() ? verify(user, origin, hop) : null;
        if (origin.clientId().isBlank() || origin.clientId().length() > MAX_CLIENT_ID_CHARS) {
            throw new CallRefusal(
                    Code.CLIENT_ID_REQUIRED,
                    "the header x-mq-client-id must have 1 to " + MAX_CLIENT_ID_CHARS + " characters");
        }
        Duration timeout = deadline == null
                ? null
                : Duration.ofNanos(Math.min(MAX_TIMEOUT_NANOS, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
        return new Call(
                origin,
                hop,
                user,
                restricted,
                timeout,
                backlog,
                why -> refusals.accept(actor(user, /* authenticated= */ true, origin.address()), why),
                () -> config.authenticate() && logins.revision() != revision ? verify(user, origin, hop) : restricted);
    }

    /** Access rules trust the client address in a forwarded call, so only a node may set it. */
    private void checkForwarder(Metadata headers, InetSocketAddress peer) {
        if (config.authenticate() && !config.isSignedByNode(secret -> Signatures.isSignedByNode(headers, secret))) {
            throw refusal(
                    null,
                    peer,
                    "broker group " + ownGroup + " takes forwarded calls only from nodes with its"
                            + " innerClientAuthenticationCredentials");
        }
        String meant = headers.get(Headers.BROKER_GROUP);
        if (!ownGroup.equals(meant)) {
            throw new CallRefusal(
                    Code.INTERNAL_SERVER_ERROR,
                    "a call for broker group " + meant + " has reached a node of " + ownGroup
                            + "; check brokerIP1 and grpcPort of both");
        }
    }

    private @Nullable Caller verify(@Nullable String user, Origin origin, Hop hop) {
        if (user == null) {
            throw refusal(
                    user, origin.address(), "calls must be signed here: give the SDK an access key and its secret");
        }
        if (!Signatures.isTime(origin.signedTime())) {
            throw refusal(
                    user,
                    origin.address(),
                    "the header x-mq-date-time must be a time as yyyyMMddTHHmmssZ or in RFC 3339");
        }
        String problem = logins.problemWith(user, origin::host, secret -> Signatures.isSignedWith(origin, secret));
        if (problem != null) {
            throw refusal(user, origin.address(), problem);
        }
        if (hop == Hop.CLIENT && logins.isNode(user)) {
            throw refusal(
                    user,
                    origin.address(),
                    "the node credentials are not for gRPC clients; create a user for this client");
        }
        return logins.restrictionsOf(user, origin.host());
    }

    private CallRefusal refusal(@Nullable String user, InetSocketAddress from, String why) {
        refusals.accept(actor(user, /* authenticated= */ false, from), why);
        return new CallRefusal(Code.UNAUTHORIZED, why);
    }

    private static AuditRecord.Actor actor(@Nullable String user, boolean authenticated, InetSocketAddress from) {
        return new AuditRecord.Actor(
                Objects.requireNonNullElse(user, ""), authenticated, AuditRecord.Actor.text(from), "", "");
    }
}
