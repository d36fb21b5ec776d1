/** Formats names and durations for log lines and exception messages. */
@NullMarked
package io.distsync.internal.message;

import org.jspecify.annotations.NullMarked;
