/** Stores how consumer groups got past their messages, and why they failed. Explanations and order barriers read these rows. */
@NullMarked
package io.triadmq.broker.store.history;

import org.jspecify.annotations.NullMarked;
