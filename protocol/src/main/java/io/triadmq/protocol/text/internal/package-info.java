/** Wording that the servers and the tools share. Not part of the API. */
@NullMarked
package io.triadmq.protocol.text.internal;

import org.jspecify.annotations.NullMarked;
