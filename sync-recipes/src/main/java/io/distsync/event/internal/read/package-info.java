/** The cursors that read events without gaps, and the watches that report new events. Start at {@code Cursor}. */
@NullMarked
package io.distsync.event.internal.read;

import org.jspecify.annotations.NullMarked;
