/** Log events with stable names, and formatting for messages. Internal: not for applications. */
@NullMarked
package io.distsync.log;

import org.jspecify.annotations.NullMarked;
