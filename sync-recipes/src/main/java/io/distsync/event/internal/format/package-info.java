/**
 * The keys and the binary entries of an event store. Nodes of other releases read the same bytes. Start at
 * {@code Keys}.
 */
@NullMarked
package io.distsync.event.internal.format;

import org.jspecify.annotations.NullMarked;
