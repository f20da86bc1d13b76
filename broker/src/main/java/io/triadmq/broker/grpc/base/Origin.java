package io.triadmq.broker.grpc.base;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The client of a call, as its metadata and its connection describe it. Forwarding keeps all of it.
 *
 * @param clientId empty when the header is missing
 * @param language as the SDK names it; Node's says {@code HTTP}
 * @param authorization the header of that name; null for an unsigned call
 * @param signedTime the text that the signature covers
 */
public record Origin(
        String clientId,
        String language,
        InetSocketAddress address,
        @Nullable String authorization,
        @Nullable String signedTime) {

    public SdkProfile sdk() {
        return SdkProfile.of(language);
    }

    /** The client's IP address, as access rules name it. */
    public String host() {
        return address.getAddress().getHostAddress();
    }

    /** Leaves the signature out: it is as good as a password. */
    @Override
    public String toString() {
        return clientId + " at " + host() + ":" + address.getPort();
    }
}
