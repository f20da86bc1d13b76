/**
 * Calls a listener in the order of each queue or of each sharding key, while the member holds the queue's lock.
 *
 * <p>With {@code keysInParallel} ({@code KeyedAssignedQueue}), messages finish out of offset order. So each commit
 * carries the finished offsets as run lengths, in one command ({@code SaveProgress}). The lock epoch and the reset
 * number fence it. The broker discards the finished offsets at any other change of the offset, at an accepted loss, and
 * when a lock owner does not skip them. For broadcasting consumers they are not stored, and the other keys run at most
 * 10 times the flow-control limit ahead.
 */
@NullMarked
package io.triadmq.client.consume.internal.orderly;

import org.jspecify.annotations.NullMarked;
