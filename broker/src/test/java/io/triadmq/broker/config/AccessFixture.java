package io.triadmq.broker.config;

import org.jspecify.annotations.Nullable;

/** Builds access settings without a first user, a cluster key or a second node secret. */
public final class AccessFixture {
    private AccessFixture() {}

    public static AccessConfig of(boolean authenticate, boolean authorize, AccessConfig.@Nullable Login node) {
        return new AccessConfig(
                authenticate,
                authorize,
                null,
                node,
                null,
                /* loginsWaitForCatalog= */ false,
                null,
                /* statedOff= */ false,
                /* bindAddressUnset= */ false);
    }
}
