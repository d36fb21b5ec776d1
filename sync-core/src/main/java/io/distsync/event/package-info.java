/** Event streams, commands and projections. Start at {@link io.distsync.event.EventStore}. */
@NullMarked
package io.distsync.event;

import org.jspecify.annotations.NullMarked;
