/** Configures the JSON library for all modules. It is internal, and depends on no other package. */
@NullMarked
package io.triadmq.protocol.json;

import org.jspecify.annotations.NullMarked;
