/** The queue that combines appends into commits and checks their expectations. Start at {@code Appender}. */
@NullMarked
package io.distsync.event.internal.append;

import org.jspecify.annotations.NullMarked;
