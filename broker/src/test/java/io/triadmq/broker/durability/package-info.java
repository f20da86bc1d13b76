/** Cuts the power under everything that writes durably. See tests/README.md, and start at {@code DurabilityIT}. */
@NullMarked
package io.triadmq.broker.durability;

import org.jspecify.annotations.NullMarked;
