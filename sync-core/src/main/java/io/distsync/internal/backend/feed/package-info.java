/** What the followers of a backend and the views of a service share. Internal: not for applications. */
@NullMarked
package io.distsync.internal.backend.feed;

import org.jspecify.annotations.NullMarked;
