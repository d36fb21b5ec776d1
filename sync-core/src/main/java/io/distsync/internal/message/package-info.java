/** Formats names and durations for log lines and exception messages, and checks ranges. */
@NullMarked
package io.distsync.internal.message;

import org.jspecify.annotations.NullMarked;
