/** Sends shared state to browsers as server-sent events. A controller returns a {@link io.distsync.boot.web.SyncStream}. */
@NullMarked
package io.distsync.boot.web;

import org.jspecify.annotations.NullMarked;
