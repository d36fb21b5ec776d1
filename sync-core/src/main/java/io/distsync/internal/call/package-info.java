/**
 * The base of all calls to the store, and the calls that change no entry. Internal: not for applications.
 *
 * <p>An {@link io.distsync.internal.call.Operation} holds the outcome and the deadline of one call. The {@link
 * io.distsync.internal.call.TopicClient} sends its requests, as far as the {@link io.distsync.internal.call.Throttle} permits.
 */
@NullMarked
package io.distsync.internal.call;

import org.jspecify.annotations.NullMarked;
